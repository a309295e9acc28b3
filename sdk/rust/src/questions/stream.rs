//! Numbers that only those who have a key can tell from chance.

use aws_lc_rs::hmac;

/// HMAC-SHA256 of a label and a counter.
pub(super) struct Stream<'a> {
    key: &'a hmac::Key,
    label: String,
    blocks: u64,
    rest: Vec<u64>,
}

impl<'a> Stream<'a> {
    pub(super) fn new(key: &'a hmac::Key, label: String) -> Self {
        Self { key, label, blocks: 0, rest: Vec::new() }
    }

    pub(super) fn number(&mut self) -> u64 {
        if self.rest.is_empty() {
            self.blocks += 1;
            self.rest = numbers(
                hmac::sign(self.key, &[&self.blocks.to_be_bytes(), self.label.as_bytes()].concat())
                    .as_ref(),
            );
        }
        self.rest.pop().expect("a block has four numbers")
    }

    /// Each number below `end` as likely as any other.
    pub(super) fn below(&mut self, end: u64) -> u64 {
        let whole = u64::MAX - u64::MAX % end;
        self.find(|number| *number < whole).expect("the stream has no end") % end
    }
}

impl Iterator for Stream<'_> {
    type Item = u64;

    fn next(&mut self) -> Option<u64> {
        Some(self.number())
    }
}

/// Big-endian.
pub(super) fn numbers(bytes: &[u8]) -> Vec<u64> {
    bytes.as_chunks().0.iter().copied().map(u64::from_be_bytes).collect()
}
