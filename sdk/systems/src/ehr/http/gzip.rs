//! gzip with a limit on the unpacked size.
//!
//! reqwest's own decoder stops without an error after the first member of a stream, and export files are often joined from several.

use std::io::Read;

pub(in crate::ehr) fn is_packed(bytes: &[u8]) -> bool {
    bytes.starts_with(&[0x1f, 0x8b])
}

/// All of the data, or why it cannot be had.
pub(in crate::ehr) fn unpacked(bytes: &[u8], bytes_max: usize) -> Result<Vec<u8>, String> {
    let mut plain = Vec::new();
    let mut reader = flate2::read::MultiGzDecoder::new(bytes).take(bytes_max as u64 + 1);
    match reader.read_to_end(&mut plain) {
        Ok(size) if size > bytes_max => {
            Err(format!("the unpacked data is larger than {} MiB", bytes_max >> 20))
        }
        Ok(_) => Ok(plain),
        Err(_) => Err("the gzip data is damaged or truncated".to_owned()),
    }
}
