//! What is stored about moves.
//!
//! | channel | key | value |
//! |---|---|---|
//! | main | `move` patient | the latest [`PatientMove`] |
//! | main | `moved` patient | the latest finished one |
//! | main | `moveapproval` patient, hospital | when the approval expires |
//! | main | `movefrom` channel, patient | a mark, while the move runs |
//! | main | `moveproof` patient, first round, side | a mark, whose key-level policy names that side's holders |
//! | main | `moveended` | the transaction that last ended a move |
//! | main | `aftermove` key | a mark: the key was written after its patient had left |
//! | both | `movemark` patient | [`Mark`] |
//! | both | `movemarks` | a mark: the channel has a `movemark` |
//! | destination | `imported` patient, key | a mark |

use carecord_chaincode::{Context, ContractError, json_object};
use serde::{Deserialize, Serialize};

use crate::{
    home,
    ids::{Commitment, Id, MspId},
    store::{MARK, build, padded},
    vocabulary::vocabulary,
};

/// How long an unfinished move keeps other hospitals from beginning one: a day.
pub const MOVE_SECONDS: i64 = 24 * 3600;
/// How long an abandoned move can disturb lists. It is twice the time for which a holder may lag behind the main channel.
const ARRIVAL_SECONDS: i64 = 60;

vocabulary! {
    /// How far a move is.
    MoveStatus {
        /// The patient is still on the source channel.
        Running = "running",
        /// The patient stays on the source channel.
        Cancelled = "cancelled",
        /// The patient is on the destination.
        Finished = "finished",
    }
}

json_object! {
    /// A patient's move to a home channel.
    pub struct PatientMove {
        /// The patient.
        pub patient: Id,
        /// The patient's hospital before the move.
        pub from: MspId,
        /// The patient's hospital after the move.
        pub to: MspId,
        /// The channel that the patient leaves.
        pub source: String,
        /// Its holders that are still members. Empty for the main channel.
        pub source_holders: Vec<MspId>,
        /// The new home channel.
        pub destination: String,
        /// Its holders, the hospital first.
        pub holders: Vec<MspId>,
        /// All hospitals of the patient before this move. Their certificates for the patient's key stay valid.
        pub former: Vec<MspId>,
        /// The round in which this move began.
        pub first_round: u64,
        /// A freeze counts only in its own round. Rounds are numbered across all of a patient's moves.
        pub round: u64,
        /// How far it is.
        pub status: MoveStatus,
        /// When it expires, or when it ended, seconds since 1970.
        pub until: i64,
    }
}

json_object! {
    /// One key of a patient's state.
    pub struct StateRow {
        /// The state key.
        pub key: String,
        /// The value. In an import, an empty value deletes the key.
        pub value: String,
    }
}

json_object! {
    /// A patient's state, in the form that the destination stores.
    pub struct PatientState {
        /// The rows, in the order in which they must be imported.
        pub rows: Vec<StateRow>,
        /// A hash of all rows.
        pub digest: Commitment,
        /// The round in which the state was last frozen.
        pub frozen: Option<u64>,
    }
}

impl PatientMove {
    /// A record's key-share holders after the move. An organisation on both sides keeps its share number.
    pub fn keepers(&self, before: &[MspId]) -> Vec<MspId> {
        if before.len() == 1 {
            // A single holder has whole wrapped keys, which no witness may get.
            return vec![self.to.clone()];
        }
        let mut new = self.holders.iter().filter(|it| !before.contains(it));
        let successor = |it| if self.holders.contains(it) { Some(it) } else { new.next() };
        before.iter().filter_map(successor).cloned().collect()
    }

    pub(super) fn is_running(&self, now: i64) -> bool {
        self.status == MoveStatus::Running && now < self.until
    }

    pub(super) fn proof_key(&self, side: &str) -> String {
        build("moveproof", &[self.patient.as_str(), &padded(self.first_round), side])
    }

    pub(super) fn save(&self, context: &mut Context<'_>) -> Result<(), ContractError> {
        let index = build("movefrom", &[&self.source, self.patient.as_str()]);
        match self.status {
            MoveStatus::Running => context.put_bytes(&index, MARK)?,
            _ => {
                context.delete(&index)?;
                let transaction = context.tx_id().to_owned();
                context.put(&changes_key(), &transaction)?;
            }
        }
        context.put(&move_key(&self.patient), self)
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Stage {
    Frozen,
    Importing,
    Accepted,
}

/// The last step of a patient's move on this channel. Every transaction that changes the patient's state reads it.
#[derive(Serialize, Deserialize)]
pub(super) struct Mark {
    /// This channel.
    pub(super) channel: String,
    pub(super) stage: Stage,
    pub(super) round: u64,
    /// When the stage began, seconds since 1970.
    pub(super) at: i64,
    /// The keys of the move's audit log entry, which a later round replaces.
    pub(super) entry: Vec<String>,
}

impl Mark {
    pub(super) fn key(patient: &Id) -> String {
        build("movemark", &[patient.as_str()])
    }

    pub(super) fn is(&self, stage: Stage, round: u64) -> bool {
        (self.stage, self.round) == (stage, round)
    }

    /// Whether the patient's state on this channel does not count, given their home channel.
    pub(super) fn is_away(&self, home: Option<&str>) -> bool {
        self.stage == Stage::Importing
            || home.or_else(|| home::parent(&self.channel)).is_some_and(|it| it != self.channel)
    }

    pub(super) fn is_frozen(&self, latest: Option<&PatientMove>) -> bool {
        self.stage == Stage::Frozen && self.is_current(latest)
    }

    /// Whether other peers may already have committed the move's last step.
    pub(super) fn is_arriving(&self, latest: Option<&PatientMove>, now: i64) -> bool {
        self.awaits_finish(latest) && now < self.at.saturating_add(ARRIVAL_SECONDS)
    }

    pub(super) fn awaits_finish(&self, latest: Option<&PatientMove>) -> bool {
        self.stage == Stage::Accepted && self.is_current(latest)
    }

    /// A peer that is behind on the main channel assumes that the mark's round goes on.
    fn is_current(&self, latest: Option<&PatientMove>) -> bool {
        let is_over = |it: &PatientMove| {
            it.round > self.round || (it.round == self.round && it.status == MoveStatus::Cancelled)
        };
        !latest.is_some_and(is_over)
    }

    pub(super) fn save(
        &self,
        context: &mut Context<'_>,
        patient: &Id,
    ) -> Result<(), ContractError> {
        context.put_bytes(&any_mark_key(), MARK)?;
        context.put(&Self::key(patient), self)
    }
}

/// A key of the main channel whose value changes whenever a move ends.
pub fn changes_key() -> String {
    build("moveended", &[])
}

pub(super) fn move_key(patient: &Id) -> String {
    build("move", &[patient.as_str()])
}

pub(super) fn any_mark_key() -> String {
    build("movemarks", &[])
}
