//! Numbers, byte strings, keys and checksums in LevelDB's files. `None` means malformed input.

/// The CRC-32C polynomial, bit-reversed.
const CASTAGNOLI: u32 = 0x82f6_3b78;
const CHECKSUM_MASK: u32 = 0xa282_ead8;
const CRC_TABLE: [u32; 256] = {
    let (mut table, mut byte) = ([0; 256], 0);
    while byte < 256 {
        let (mut crc, mut bit) = (byte as u32, 0);
        while bit < 8 {
            crc = (crc >> 1) ^ ((crc & 1) * CASTAGNOLI);
            bit += 1;
        }
        table[byte] = crc;
        byte += 1;
    }
    table
};

/// The kinds of a row.
pub(super) const DELETION: u8 = 0;
pub(super) const VALUE: u8 = 1;

/// The masked CRC-32C, as it is stored.
pub(super) fn checksum(bytes: &[u8]) -> [u8; 4] {
    let step = |crc: u32, byte: &u8| (crc >> 8) ^ CRC_TABLE[usize::from(crc as u8 ^ byte)];
    (!bytes.iter().fold(!0, step)).rotate_right(15).wrapping_add(CHECKSUM_MASK).to_le_bytes()
}

pub(super) fn varint(rest: &mut &[u8]) -> Option<u64> {
    prost::encoding::decode_varint(rest).ok()
}

pub(super) fn take<'a>(rest: &mut &'a [u8], length: u64) -> Option<&'a [u8]> {
    rest.split_off(..usize::try_from(length).ok()?)
}

/// A byte string with its length in front.
pub(super) fn string<'a>(rest: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = varint(rest)?;
    take(rest, length)
}

/// Splits a table's key into the user's key, the sequence number and the kind.
pub(super) fn internal_key(key: &[u8]) -> Option<(&[u8], u64, u8)> {
    let (key, trailer) = key.split_last_chunk::<8>()?;
    Some((key, u64::from_le_bytes(*trailer) >> 8, trailer[0]))
}

/// Whether `key` sorts after every key that starts with `prefix`.
pub(super) fn is_beyond(key: &[u8], prefix: &[u8]) -> bool {
    key > prefix && !key.starts_with(prefix)
}
