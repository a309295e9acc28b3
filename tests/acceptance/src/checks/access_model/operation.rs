//! The operations of a history. Records and grants are numbered in the order in which they were created.

use super::cast::{Channel, Who};

/// What a grant says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Terms {
    pub(super) channel: Channel,
    pub(super) to: Who,
    pub(super) right: Right,
    /// The one record that it is limited to.
    pub(super) only: Option<usize>,
    /// Whether it expires the next time that the clock is set forward.
    pub(super) short: bool,
}

/// What a grant permits or forbids.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Right {
    Read,
    ReadAndWrite,
    ReadAndRefer,
    /// A denial of every verb and purpose.
    Denied,
}

/// The steps by which the parent becomes the patient's guardian, in their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Guardianship {
    Propose,
    Approve,
    Accept,
}

/// The steps of a key recovery, in their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Recovery {
    Start,
    DoctorVotes,
    ColleagueVotes,
    Approve,
    Finish,
}

/// One operation. Where it names nobody who acts, the responsible registrar does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Operation {
    Add {
        by: Who,
        channel: Channel,
    },
    Grant {
        by: Who,
        terms: Terms,
    },
    Revoke {
        by: Who,
        grant: usize,
    },
    /// Revokes a grant of a circle by a transaction on the main channel, which the insurer need not endorse.
    RevokeFromMain {
        by: Who,
        grant: usize,
    },
    /// The patient makes a grant of her guardian's her own.
    Keep {
        grant: usize,
    },
    /// Ends everything that one person may do with the patient's records.
    EndAccess {
        by: Who,
        of: Who,
    },
    Refer {
        by: Who,
        grant: usize,
        to: Who,
    },
    AcceptReferral {
        by: Who,
        grant: usize,
    },
    Hide {
        by: Who,
        record: usize,
    },
    Unhide {
        by: Who,
        record: usize,
    },
    Erase {
        by: Who,
        record: usize,
    },
    /// Without `by`, the registrar of the author's hospital withdraws the record.
    Withdraw {
        by: Option<Who>,
        record: usize,
    },
    Suspend(Who),
    Resume(Who),
    Guardianship(Guardianship),
    EndGuardianship,
    Recovery(Recovery),
    VetoRecovery,
    /// The patient lists her records on a channel. Her client then delivers the keys that readers lack.
    DeliverKeys(Channel),
}

impl Operation {
    /// Its name in the figures of a run.
    pub(super) fn kind(self) -> &'static str {
        match self {
            Self::Add { .. } => "add",
            Self::Grant { terms: Terms { right: Right::Denied, .. }, .. } => "deny",
            Self::Grant { by: Who::Parent, .. } => "grant as guardian",
            Self::Grant { .. } => "grant",
            Self::Revoke { by: Who::Parent, .. } => "revoke as guardian",
            Self::Revoke { .. } | Self::RevokeFromMain { .. } => "revoke",
            Self::Keep { .. } => "keep a guardian's grant",
            Self::EndAccess { .. } => "end access",
            Self::Refer { .. } => "refer",
            Self::AcceptReferral { .. } => "accept referral",
            Self::Hide { .. } => "hide",
            Self::Unhide { .. } => "unhide",
            Self::Erase { .. } => "erase",
            Self::Withdraw { .. } => "withdraw",
            Self::Suspend(_) => "suspend",
            Self::Resume(_) => "resume",
            Self::Guardianship(_) => "appoint guardian",
            Self::EndGuardianship => "end guardianship",
            Self::Recovery(Recovery::Finish) => "finish key recovery",
            Self::Recovery(_) => "prepare key recovery",
            Self::VetoRecovery => "veto key recovery",
            Self::DeliverKeys(_) => "deliver keys",
        }
    }

    /// Who acts; `None` for a registrar.
    pub(super) fn actor(self) -> Option<Who> {
        match self {
            Self::Add { by, .. }
            | Self::Grant { by, .. }
            | Self::Revoke { by, .. }
            | Self::RevokeFromMain { by, .. }
            | Self::EndAccess { by, .. }
            | Self::Refer { by, .. }
            | Self::AcceptReferral { by, .. }
            | Self::Hide { by, .. }
            | Self::Unhide { by, .. }
            | Self::Erase { by, .. } => Some(by),
            Self::Withdraw { by, .. } => by,
            Self::Guardianship(Guardianship::Accept) => Some(Who::Parent),
            Self::Recovery(Recovery::DoctorVotes) => Some(Who::Doctor),
            Self::Recovery(Recovery::ColleagueVotes) => Some(Who::Colleague),
            Self::Recovery(Recovery::Finish)
            | Self::VetoRecovery
            | Self::Keep { .. }
            | Self::DeliverKeys(_) => Some(Who::Patient),
            Self::Suspend(_)
            | Self::Resume(_)
            | Self::Guardianship(_)
            | Self::EndGuardianship
            | Self::Recovery(_) => None,
        }
    }
}
