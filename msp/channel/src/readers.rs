//! Who may read what: the one table of readers against read paths (decision 0042).
//!
//! Place in the flow: peers, orderers, vaults and portals look here after the channel's own policy has admitted a caller.
//! The table only narrows: it never admits a caller whom that policy refuses.

use carecord_msp::Identity;
use carecord_proto::common::msp_role::MspRoleType;

use crate::policy::dsl;

const ROLE_ATTRIBUTE: &str = "carecord.role";
const PATIENT: &str = "patient";
const REGISTRAR: &str = "hospital-admin";

/// A column of the table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reader {
    /// A certificate without a Carecord role: a node, or the client of another Fabric application.
    NoRole,
    /// A registrar, or an administrator of an organisation.
    Operator,
    /// Any other role, including roles that this version does not know.
    Staff,
    /// A patient, whether a registrar registered them or they signed up at a portal.
    Patient,
    /// A patient or a staff member whom the ledger lists as suspended.
    Suspended,
    /// A certificate that no longer stands for its person, or whose person's status cannot be read.
    Unverified,
}

/// A row of the table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReadPath {
    /// Whole blocks at a peer, with or without private data: Deliver and `qscc`.
    Blocks,
    /// Anything that an orderer delivers. An orderer has no state, so it cannot tell who is suspended.
    OrdererBlocks,
    /// Filtered blocks. Limited: without the events of the health chaincode.
    FilteredBlocks,
    /// A chain's height, its block headers, and a peer's signed statement about either.
    Headers,
    /// The channel's configuration, its configuration blocks and its chaincode definitions.
    Configuration,
    /// One transaction by its id. Limited: those that the reader signed.
    Transaction,
    /// A peer's signed statement about an audit entry that the reader already has.
    AuditProof,
    /// A transaction's validation code. Limited: the cause of a failure only for those that the reader signed.
    CommitStatus,
    /// Events of the health chaincode. Limited: those that the reader is party to.
    HealthEvents,
    /// Events of any other chaincode.
    OtherEvents,
    /// Service discovery.
    Discovery,
    /// A peer's receipt for purged private data.
    PurgeReceipts,
    /// What concerns a peer as a whole: its list of channels, snapshots, installed and approved chaincode.
    Node,
    /// Contents and key shares in a vault. Limited: as the vault decides from registrations and consents.
    Vault,
    /// A portal's names of staff. Limited: those asked for by id or by name.
    StaffNames,
    /// A portal's names of bilateral channels. Limited: those in which the reader is registered.
    CircleNames,
    /// A portal's list of applicants and its status of the nodes.
    PortalDesk,
}

/// A cell of the table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Access {
    /// Everything that the channel's or the node's own policy allows.
    Full,
    /// The part that the path's description names.
    Limited,
    /// Nothing.
    Denied,
}

/// A reader asked for something that the table denies them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{} may not read {}", .reader.description(), .path.description())]
pub struct Denied {
    /// Who asked.
    pub reader: Reader,
    /// What they asked for.
    pub path: ReadPath,
}

/// The table. Its columns are in the order of [`Reader`].
#[rustfmt::skip]
const fn row(path: ReadPath) -> [Access; 6] {
    use Access::{Denied, Full, Limited};
    match path {
        //                           no role  operator staff    patient  suspended unverified
        ReadPath::Blocks         => [Full,    Full,    Denied,  Denied,  Denied,   Denied],
        ReadPath::OrdererBlocks  => [Full,    Full,    Denied,  Denied,  Denied,   Denied],
        ReadPath::FilteredBlocks => [Full,    Full,    Limited, Denied,  Denied,   Denied],
        ReadPath::Headers        => [Full,    Full,    Full,    Full,    Denied,   Denied],
        ReadPath::Configuration  => [Full,    Full,    Full,    Full,    Denied,   Denied],
        ReadPath::Transaction    => [Full,    Full,    Limited, Limited, Denied,   Denied],
        ReadPath::AuditProof     => [Full,    Full,    Full,    Full,    Denied,   Denied],
        ReadPath::CommitStatus   => [Full,    Full,    Limited, Limited, Limited,  Limited],
        ReadPath::HealthEvents   => [Full,    Full,    Limited, Limited, Limited,  Denied],
        ReadPath::OtherEvents    => [Full,    Full,    Full,    Full,    Full,     Full],
        ReadPath::Discovery      => [Full,    Full,    Full,    Denied,  Denied,   Denied],
        ReadPath::PurgeReceipts  => [Full,    Full,    Full,    Full,    Denied,   Denied],
        ReadPath::Node           => [Full,    Full,    Denied,  Denied,  Denied,   Denied],
        ReadPath::Vault          => [Limited, Limited, Limited, Limited, Denied,   Denied],
        ReadPath::StaffNames     => [Full,    Full,    Full,    Limited, Denied,   Denied],
        ReadPath::CircleNames    => [Full,    Full,    Full,    Limited, Denied,   Denied],
        ReadPath::PortalDesk     => [Denied,  Full,    Denied,  Denied,  Denied,   Denied],
    }
}

impl Reader {
    /// The reader as far as a certificate tells. A person's status on the ledger can narrow it.
    pub fn of(identity: &Identity) -> Self {
        let by_role = Self::of_role(identity.attributes().get(ROLE_ATTRIBUTE).map(String::as_str));
        let is_admin =
            || identity.satisfies(&dsl::role(identity.msp_id(), MspRoleType::Admin)).is_ok();
        if by_role.is_person() && is_admin() { Self::Operator } else { by_role }
    }

    /// The reader with this value of the certificate attribute `carecord.role`.
    pub fn of_role(role: Option<&str>) -> Self {
        match role {
            None | Some("") => Self::NoRole,
            Some(REGISTRAR) => Self::Operator,
            Some(PATIENT) => Self::Patient,
            Some(_) => Self::Staff,
        }
    }

    /// Whether the ledger keeps a status for this kind of reader.
    pub fn is_person(self) -> bool {
        !matches!(self, Self::NoRole | Self::Operator)
    }

    /// The cell of the table.
    pub fn access(self, path: ReadPath) -> Access {
        row(path)[self as usize]
    }

    /// The same, with a denial as an error.
    pub fn check(self, path: ReadPath) -> Result<Access, Denied> {
        match self.access(path) {
            Access::Denied => Err(Denied { reader: self, path }),
            access => Ok(access),
        }
    }

    fn description(self) -> &'static str {
        match self {
            Self::NoRole => "a certificate without a role",
            Self::Operator => "an operator",
            Self::Staff => "a staff member",
            Self::Patient => "a patient",
            Self::Suspended => "a suspended person",
            Self::Unverified => {
                "a person whose certificate cannot be confirmed on the main channel"
            }
        }
    }
}

impl ReadPath {
    fn description(self) -> &'static str {
        match self {
            Self::Blocks => "blocks",
            Self::OrdererBlocks => "blocks at an orderer",
            Self::FilteredBlocks => "filtered blocks",
            Self::Headers => "block headers",
            Self::Configuration => "the channel's configuration",
            Self::Transaction => "this transaction",
            Self::AuditProof => "proofs of audit entries",
            Self::CommitStatus => "commit statuses",
            Self::HealthEvents => "health events",
            Self::OtherEvents => "chaincode events",
            Self::Discovery => "service discovery",
            Self::PurgeReceipts => "purge receipts",
            Self::Node => "a peer's channels, snapshots and packages",
            Self::Vault => "a vault",
            Self::StaffNames => "names of staff",
            Self::CircleNames => "names of bilateral channels",
            Self::PortalDesk => "applicants and the status of nodes",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_role_that_is_not_known_reads_no_blocks() {
        let refused = Reader::of_role(Some("pharmacist")).check(ReadPath::Blocks).unwrap_err();
        assert_eq!(refused.to_string(), "a staff member may not read blocks");
        assert_eq!(Reader::of_role(None).access(ReadPath::Blocks), Access::Full);
    }
}
