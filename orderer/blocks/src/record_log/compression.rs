//! Compresses each record by itself with zstd, so that any record can be read without its neighbours (decision 76).
//!
//! Most of a small block repeats the blocks before it: certificates, key names and JSON fields. The most recent bytes of the
//! segment therefore serve as a dictionary. One record carries that dictionary, and the next ones refer to that record.
//! [`super::format`] specifies the bytes.

use bytes::Bytes;
use parking_lot::Mutex;
use zstd_safe::{CCtx, DCtx};

use super::format::PLAIN_LEN_MAX;

const LEVEL: i32 = 1;
/// Shorter records are stored as they are.
const PLAIN_LEN_MIN: usize = 256;
const DICTIONARY_BYTES: usize = 32 << 10;
/// A longer record repeats itself enough. It neither uses a dictionary nor carries one.
const SHARING_BYTES_MAX: usize = 1 << 20;
/// Stored bytes after which the first dictionary of a segment is made. The distance then doubles, up to the second value.
const DICTIONARY_DISTANCE: [usize; 2] = [16 << 10, 512 << 10];
/// The mode and its number.
const PREFIX: usize = 9;
/// Idle compression contexts that all logs of a process share. Each takes up to 600 KiB.
const IDLE_CONTEXTS_MAX: usize = 2;

static COMPRESSORS: Mutex<Vec<CCtx<'static>>> = Mutex::new(Vec::new());

/// How a record is compressed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Mode {
    Alone,
    /// The frame begins with a dictionary of this length.
    Carrier(u64),
    /// The frame needs the dictionary of the record at this offset of the same segment.
    Dependent(u64),
}

/// The state of the segment that is being written.
#[derive(Debug, Default)]
pub(super) struct Compressor {
    /// The end of the latest small records.
    recent: Vec<u8>,
    /// The current dictionary, with the offset of its carrier.
    dictionary: Option<(u64, Vec<u8>)>,
    /// Stored bytes of the records that share dictionaries, since the last dictionary, and between the last two.
    since: usize,
    distance: usize,
}

impl Compressor {
    /// The stored form of the record at `offset`, unless that would be no shorter.
    pub(super) fn compress(&mut self, offset: u64, body: &[u8]) -> Option<Vec<u8>> {
        if !(PLAIN_LEN_MIN..=PLAIN_LEN_MAX).contains(&body.len()) {
            return None;
        }
        let is_shorter = |stored: &Vec<u8>| stored.len() < body.len();
        if body.len() > SHARING_BYTES_MAX {
            return encode(Mode::Alone, body, &[]).filter(is_shorter);
        }
        let [first, longest] = DICTIONARY_DISTANCE;
        let stored = match &self.dictionary {
            _ if self.since >= (2 * self.distance).clamp(first, longest) => {
                self.carrier(offset, body)
            }
            Some((at, dictionary)) => {
                encode(Mode::Dependent(*at), body, dictionary).filter(is_shorter)
            }
            None => encode(Mode::Alone, body, &[]).filter(is_shorter),
        };
        self.since += stored.as_ref().map_or(body.len(), Vec::len);
        remember(&mut self.recent, body);
        stored
    }

    fn carrier(&mut self, offset: u64, body: &[u8]) -> Option<Vec<u8>> {
        let (dictionary, stored) = encode_carrier(&self.recent, body)?;
        self.dictionary = Some((offset, dictionary));
        self.distance = std::mem::take(&mut self.since);
        Some(stored)
    }
}

/// The new dictionary, and the stored form. A large record offers its own beginning, which takes no extra space.
fn encode_carrier(recent: &[u8], body: &[u8]) -> Option<(Vec<u8>, Vec<u8>)> {
    let content = if body.len() > DICTIONARY_BYTES { &body[..DICTIONARY_BYTES] } else { recent };
    // The zero keeps zstd from taking a record's bytes for the header of a trained dictionary.
    let dictionary = [&[0], content].concat();
    let stored =
        encode(Mode::Carrier(dictionary.len() as u64), &[&dictionary, body].concat(), &[])?;
    Some((dictionary, stored))
}

/// Repairs of stored logs depend on this rule, so it must not change.
fn remember(recent: &mut Vec<u8>, body: &[u8]) {
    if !(PLAIN_LEN_MIN..=DICTIONARY_BYTES).contains(&body.len()) {
        return;
    }
    recent.drain(..(recent.len() + body.len()).saturating_sub(DICTIONARY_BYTES));
    recent.extend_from_slice(body);
}

/// What a [`Compressor`] may have known, as far as the stored records show it. They do not show when it was restarted.
#[derive(Default)]
pub(super) struct History {
    recent: Vec<u8>,
    dictionary: Option<(u64, Vec<u8>)>,
}

impl History {
    /// Takes the next record, with its offset and dictionary if it carries one.
    pub(super) fn push(&mut self, body: &[u8], carried: Option<(u64, Vec<u8>)>) {
        remember(&mut self.recent, body);
        if carried.is_some() {
            self.dictionary = carried;
        }
    }

    /// Every way in which the next record can have been stored, the likeliest first. `None` is the uncompressed one.
    ///
    /// `stored` is the mode in the damaged bytes. It gives the length of a dictionary that began at a restart.
    pub(super) fn forms(&self, body: &[u8], stored: Option<Mode>) -> Vec<Option<Vec<u8>>> {
        if !(PLAIN_LEN_MIN..=PLAIN_LEN_MAX).contains(&body.len()) {
            return vec![None];
        }
        let dependent = self.dictionary.as_ref().filter(|_| body.len() <= SHARING_BYTES_MAX);
        let dependent = dependent.and_then(|(at, it)| encode(Mode::Dependent(*at), body, it));
        let shorter = dependent
            .into_iter()
            .chain(encode(Mode::Alone, body, &[]))
            .filter(|it| it.len() < body.len());
        let stated = if let Some(Mode::Carrier(length)) = stored {
            (length as usize).checked_sub(1)
        } else {
            None
        };
        let carriers = stated.into_iter().chain([self.recent.len()]).filter_map(|length| {
            let recent = self.recent.get(self.recent.len().checked_sub(length)?..)?;
            encode_carrier(recent, body).map(|(_, stored)| stored)
        });
        shorter.map(Some).chain([None]).chain(carriers.map(Some)).collect()
    }
}

fn encode(mode: Mode, plain: &[u8], dictionary: &[u8]) -> Option<Vec<u8>> {
    let idle = COMPRESSORS.lock().pop();
    let mut context = idle.or_else(CCtx::try_create)?;
    let mut frame = Vec::with_capacity(zstd_safe::compress_bound(plain.len()));
    context.compress_using_dict(&mut frame, plain, dictionary, LEVEL).ok()?;
    let mut idle = COMPRESSORS.lock();
    if idle.len() < IDLE_CONTEXTS_MAX {
        idle.push(context);
    }
    drop(idle);
    let (tag, number) = match mode {
        Mode::Alone => (0, 0),
        Mode::Carrier(length) => (1, length),
        Mode::Dependent(offset) => (2, offset),
    };
    Some([&[tag], &number.to_be_bytes()[..], &frame].concat())
}

/// A compressed record as it is stored.
pub(super) struct Compressed<'a> {
    pub(super) mode: Mode,
    frame: &'a [u8],
    plain_len: usize,
}

impl<'a> Compressed<'a> {
    pub(super) fn parse(stored: &'a [u8], plain_len: u32) -> Option<Self> {
        let ([tag, number @ ..], frame) = stored.split_first_chunk::<PREFIX>()?;
        let mode = match (tag, u64::from_be_bytes(*number)) {
            (0, 0) => Mode::Alone,
            (1, length) if length <= DICTIONARY_BYTES as u64 + 1 => Mode::Carrier(length),
            (2, offset) => Mode::Dependent(offset),
            _ => return None,
        };
        Some(Self { mode, frame, plain_len: plain_len as usize })
    }

    pub(super) fn is_carrier(&self) -> bool {
        matches!(self.mode, Mode::Carrier(_))
    }

    /// The dictionary that the record carries, which is empty for most, and its body.
    pub(super) fn expand(&self, dictionary: &[u8]) -> Option<(Bytes, Bytes)> {
        let carried = if let Mode::Carrier(length) = self.mode { length as usize } else { 0 };
        let mut plain = Vec::with_capacity(carried + self.plain_len);
        DCtx::try_create()?.decompress_using_dict(&mut plain, self.frame, dictionary).ok()?;
        let mut plain = (plain.len() == carried + self.plain_len).then(|| Bytes::from(plain))?;
        // A copy, because a cached dictionary would otherwise keep the whole record in memory.
        Some((Bytes::copy_from_slice(&plain.split_to(carried)), plain))
    }
}
