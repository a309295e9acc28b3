//! What a consenter that was restored from a backup waits for (decision 41).
//!
//! Its log looks complete, and it has no pins. A majority of such consenters would accept each other, and order new blocks in
//! the place of those that only an absent one has.

use carecord_consensus::NodeId;
use carecord_consensus::onboarding::{Answer, Obstacle};

use crate::cluster::Reply;

/// Whether some voter has kept its data. Its pins then decide whether a restored consenter may vote.
pub(super) fn has_intact_voter(replies: &[(NodeId, Reply)]) -> bool {
    replies.iter().any(|(_, reply)| {
        reply.unconfirmed_height.is_none() && matches!(reply.answer, Answer::Joined(it) if it.votes)
    })
}

/// Without an intact voter, all consenters must answer, and none may have more blocks than `stored`.
pub(super) fn obstacle(stored: u64, replies: &[(NodeId, Reply)]) -> Option<Obstacle> {
    replies.iter().find_map(|(id, reply)| match reply.answer {
        Answer::Unreachable => Some(Obstacle::Unreachable(*id)),
        Answer::Joined(it) if reply.unconfirmed_height.unwrap_or(it.height) > stored => {
            Some(Obstacle::OtherHeight(*id))
        }
        Answer::Joined(_) | Answer::Absent => None,
    })
}

/// Treats the consenters that do not answer as having no data.
pub(super) fn ignore_unreachable(replies: &mut [(NodeId, Reply)]) {
    for (_, reply) in replies.iter_mut().filter(|it| it.1.answer == Answer::Unreachable) {
        reply.answer = Answer::Absent;
    }
}
