//! Endorsements this peer made itself: the committer need not check those signatures again.
//!
//! Only the exact triple of key, signed bytes and signature is skipped, and only if this process made it, so the outcome
//! is the same with and without; it saves one verification per transaction (`design/limits.md`, L1). The bytes themselves are kept:
//! comparing them takes less than hashing them.

use std::collections::{HashMap, VecDeque};

use bytes::Bytes;
use parking_lot::Mutex;

/// Bytes of endorsements remembered: at 1,000 tx/s those of more than a second, after which most are committed.
const BYTES_MAX: usize = 4 << 20;

/// A bounded memory of endorsements made by this process.
#[derive(Debug, Default)]
pub struct OwnEndorsements {
    known: Mutex<Known>,
}

#[derive(Debug, Default)]
struct Known {
    by_signature: HashMap<Bytes, Signed>,
    /// The signatures with their sizes, oldest first. One that was taken still counts, which bounds this queue.
    order: VecDeque<(Bytes, usize)>,
    bytes: usize,
}

/// What this process signed, and as whom.
#[derive(Debug, PartialEq, Eq)]
struct Signed {
    response_payload: Bytes,
    endorser: Bytes,
}

impl OwnEndorsements {
    /// Remembers that this process signed `response_payload` as `endorser` with this signature.
    pub fn note(&self, response_payload: Bytes, endorser: Bytes, signature: Bytes) {
        let signed = Signed { response_payload, endorser };
        let mut known = self.known.lock();
        let size = signed.size();
        // Some keys sign the same bytes always the same way.
        if known.by_signature.insert(signature.clone(), signed).is_none() {
            known.bytes += size;
            known.order.push_back((signature, size));
        }
        known.forget_oldest();
    }

    /// Whether exactly this was noted. It is then forgotten, because a transaction is normally validated only once.
    pub(crate) fn take(
        &self,
        response_payload: &Bytes,
        endorser: &Bytes,
        signature: &Bytes,
    ) -> bool {
        let signed =
            Signed { response_payload: response_payload.clone(), endorser: endorser.clone() };
        let known = &mut self.known.lock().by_signature;
        known.get(signature) == Some(&signed) && known.remove(signature).is_some()
    }
}

impl Known {
    fn forget_oldest(&mut self) {
        while self.bytes > BYTES_MAX
            && let Some((oldest, size)) = self.order.pop_front()
        {
            self.bytes -= size;
            self.by_signature.remove(&oldest);
        }
    }
}

impl Signed {
    fn size(&self) -> usize {
        self.response_payload.len() + self.endorser.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bytes(text: &'static str) -> Bytes {
        Bytes::from_static(text.as_bytes())
    }

    #[test]
    fn an_endorsement_is_taken_once_and_only_by_its_exact_triple() {
        let own = OwnEndorsements::default();
        let take = |payload, endorser, signature| {
            own.take(&bytes(payload), &bytes(endorser), &bytes(signature))
        };
        assert!(!take("answer", "me", "sig"));
        own.note(bytes("answer"), bytes("me"), bytes("sig"));
        for (payload, endorser, signature) in
            [("answe", "rme", "sig"), ("answer", "me", "sih"), ("answer", "m", "esig")]
        {
            assert!(!take(payload, endorser, signature));
        }
        assert!(take("answer", "me", "sig"));
        assert!(!take("answer", "me", "sig"));
    }

    #[test]
    fn the_oldest_are_forgotten_when_there_are_too_many_bytes() {
        let own = OwnEndorsements::default();
        let large = Bytes::from(vec![0; BYTES_MAX / 2]);
        let note = |signature| own.note(large.clone(), Bytes::new(), bytes(signature));
        let known = |signature| own.known.lock().by_signature.contains_key(&bytes(signature));
        note("first");
        note("second");
        note("second");
        assert!(known("first") && known("second"));
        note("third");
        assert!(!known("first") && known("second") && known("third"));
    }
}
