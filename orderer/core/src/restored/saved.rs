//! A replay's state as protobuf, for the checkpoints of the log. Uncommitted entries are read from the log again.

use bytes::Bytes;
use carecord_proto::etcdraft::BlockMetadata;
use prost::Message;

use super::{Replay, Restored};
use crate::chain::Tip;
use crate::fetched::{Fetched, Fingerprint};
use crate::raft::{Members, TermSpans};
use crate::reader::LogReader;
use crate::record::HardState;

#[derive(Clone, PartialEq, Message)]
struct Saved {
    #[prost(uint64, tag = "1")]
    term: u64,
    #[prost(uint64, tag = "2")]
    vote: u64,
    #[prost(uint64, tag = "3")]
    commit: u64,
    #[prost(uint64, repeated, tag = "4")]
    voters: Vec<u64>,
    #[prost(uint64, repeated, tag = "5")]
    learners: Vec<u64>,
    #[prost(uint64, repeated, tag = "6")]
    spans: Vec<u64>,
    /// The committed tip, and the newest fetched block if there is one.
    #[prost(message, repeated, tag = "7")]
    tips: Vec<SavedTip>,
    #[prost(fixed64, repeated, tag = "8")]
    fingerprints: Vec<u64>,
    #[prost(uint64, repeated, tag = "9")]
    overwritten: Vec<u64>,
}

#[derive(Clone, PartialEq, Message)]
struct SavedTip {
    #[prost(uint64, tag = "1")]
    number: u64,
    #[prost(bytes = "vec", tag = "2")]
    hash: Vec<u8>,
    #[prost(uint64, tag = "3")]
    raft_index: u64,
    #[prost(uint64, tag = "4")]
    last_config: u64,
    #[prost(message, required, tag = "5")]
    consenters: BlockMetadata,
}

impl SavedTip {
    fn new(Tip { number, hash, raft_index, last_config, consenters }: Tip) -> Self {
        Self { number, hash: hash.into(), raft_index, last_config, consenters }
    }

    fn tip(self) -> Option<Tip> {
        let Self { number, hash, raft_index, last_config, consenters } = self;
        Some(Tip { number, hash: hash.try_into().ok()?, raft_index, last_config, consenters })
    }
}

impl Replay {
    /// The state so far, for [`Self::resume`].
    pub fn save(&self) -> Bytes {
        let Restored { hard_state, members, spans, tail: _, tip, fetched, overwritten } =
            &self.state;
        let saved = Saved {
            term: hard_state.term,
            vote: hard_state.vote,
            commit: hard_state.commit,
            voters: members.voters.clone(),
            learners: members.learners.clone(),
            spans: spans.to_numbers(),
            tips: [tip].into_iter().chain(fetched.newest()).cloned().map(SavedTip::new).collect(),
            fingerprints: fetched.fingerprints.iter().map(|it| u64::from_le_bytes(it.0)).collect(),
            overwritten: overwritten.iter().flat_map(|it| [it.0, it.1]).collect(),
        };
        saved.encode_to_vec().into()
    }

    /// Continues a replay. `log` has the entries as they were when it was saved. `None` if either cannot be read.
    pub fn resume(saved: &[u8], log: &dyn LogReader) -> Option<Self> {
        let saved = Saved::decode(saved).ok()?;
        let spans = TermSpans::from_numbers(&saved.spans)?;
        let tail = match spans.last_index().checked_sub(saved.commit)? {
            0 => Vec::new(),
            _ => {
                log.entries(saved.commit + 1, spans.last_index().checked_add(1)?, u64::MAX).ok()?
            }
        };
        let tips: Vec<Tip> = saved.tips.into_iter().map(SavedTip::tip).collect::<Option<_>>()?;
        let fingerprints = saved.fingerprints.iter().map(|it| Fingerprint(it.to_le_bytes()));
        let state = Restored {
            hard_state: HardState { term: saved.term, vote: saved.vote, commit: saved.commit },
            members: Members { voters: saved.voters, learners: saved.learners },
            spans,
            tail: tail.into(),
            tip: tips.first()?.clone(),
            fetched: Fetched { newest: tips.get(1).cloned(), fingerprints: fingerprints.collect() },
            overwritten: saved.overwritten.first_chunk().map(|[index, number]| (*index, *number)),
        };
        Some(Self { state })
    }

    /// The numbers of the blocks that a node reads when it starts in this state.
    pub fn blocks_needed(&self) -> [u64; 5] {
        let (tip, newest) = (&self.state.tip, self.state.newest());
        [0, tip.last_config, tip.number, newest.last_config, newest.number]
    }
}
