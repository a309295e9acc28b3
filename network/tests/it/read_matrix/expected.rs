//! Who must get what, written down from the requirements.

use carecord_proto::protos::ChaincodeEvent;

use super::home::VISITING_PEER;
use super::scene::{Actor, Stage, subject_of};

/// The columns of [`PATHS`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Administrator,
    Registrar,
    NoRole,
    Staff,
    Patient,
    Suspended,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Path {
    DeliverBlock,
    DeliverPrivateData,
    OrdererBlock,
    OrdererHeader,
    BlockByNumber,
    BlockByHash,
    BlockByTransaction,
    FilteredBlock,
    EventNamesInFilteredBlock,
    Header,
    ChainInfo,
    BlockStatement,
    Introduction,
    ConfigBlock,
    ChannelConfig,
    Definitions,
    OwnTransaction,
    OthersTransaction,
    OthersTransactionStatement,
    ProofOfKnownEntry,
    ProofOfGuessedEntry,
    CommitStatus,
    OthersConflictCause,
    OwnHealthEvents,
    OthersHealthEvents,
    OtherChaincodeEvents,
    Discovery,
    VaultCiphertext,
    ChannelList,
    InstalledPackages,
    PendingSnapshots,
    StaffList,
    StaffByName,
    CircleName,
    Applicants,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Scope {
    EachChannel,
    Once,
}

/// `Y`: gets it. `-`: does not. `R`: gets it if registered in the channel. `O`: gets it if registered; else not tried.
/// `C`: gets it if their organisation is in the circle. `E`: gets it if registered in the circle. A space: not tried.
///
/// Columns: administrator, registrar, no role, staff, patient, suspended.
#[rustfmt::skip]
pub(super) const PATHS: &[(Path, Scope, &str)] = {
    use {Path::*, Scope::*};
    &[
        (DeliverBlock,               EachChannel, "YYY---"),
        (DeliverPrivateData,         EachChannel, "YYY---"),
        (OrdererBlock,               EachChannel, "YYY---"),
        (OrdererHeader,              EachChannel, "YYY---"),
        (BlockByNumber,              EachChannel, "YYY---"),
        (BlockByHash,                EachChannel, "YYY---"),
        (BlockByTransaction,         EachChannel, "YYY---"),
        (FilteredBlock,              EachChannel, "YYYY--"),
        (EventNamesInFilteredBlock,  EachChannel, "YYY---"),
        (Header,                     EachChannel, "YYYYY-"),
        (ChainInfo,                  EachChannel, "YYYYY-"),
        (BlockStatement,             EachChannel, "YYYYY-"),
        (Introduction,               EachChannel, "YYYYY-"),
        (ConfigBlock,                EachChannel, "YYYYY-"),
        (ChannelConfig,              EachChannel, "YYYYY-"),
        (Definitions,                EachChannel, "YYYYY-"),
        (OwnTransaction,             EachChannel, "   OO-"),
        (OthersTransaction,          EachChannel, "YYY---"),
        (OthersTransactionStatement, EachChannel, "YYY---"),
        (ProofOfKnownEntry,          EachChannel, "YYYYY-"),
        (ProofOfGuessedEntry,        EachChannel, "------"),
        (CommitStatus,               EachChannel, "YYYYYY"),
        (OthersConflictCause,        Once,        "YYY---"),
        (OwnHealthEvents,            EachChannel, "   OOO"),
        (OthersHealthEvents,         EachChannel, "YYY---"),
        (OtherChaincodeEvents,       EachChannel, "YYYYYY"),
        (Discovery,                  EachChannel, "YYYY--"),
        (VaultCiphertext,            EachChannel, "---RR-"),
        (ChannelList,                Once,        "YYY---"),
        (InstalledPackages,          Once,        "Y-----"),
        (PendingSnapshots,           Once,        "Y-----"),
        (StaffList,                  Once,        "YYYY--"),
        (StaffByName,                Once,        "YYYYY-"),
        (CircleName,                 Once,        "YYYCE-"),
        (Applicants,                 Once,        "YY----"),
    ]
};

/// The row for an organisation that does not hold a home channel, asked at a holder or an orderer.
fn of_visitors(path: Path) -> &'static str {
    match path {
        Path::CommitStatus => "YYYYYY",
        Path::VaultCiphertext => "---RR-",
        Path::ProofOfKnownEntry => "---YY-",
        // Fabric's ACLs open these to every writer.
        Path::Definitions => "YYYYY-",
        _ => "------",
    }
}

/// Whether `actor` must get it; `None` if it is not tried.
pub(super) fn cell(path: Path, cells: &str, actor: &Actor, stage: &Stage) -> Option<bool> {
    let cells = match (stage.is_home, actor.is_visitor()) {
        (true, _) if matches!(path, Path::OwnTransaction) && actor.visit.is_none() => return None,
        (true, true) if actor.user.name == VISITING_PEER => return Some(false),
        (true, true) => of_visitors(path),
        (false, true) => return None,
        (_, false) => cells,
    };
    let is_registered = actor.id.is_some() && (!stage.is_circle || actor.is_entered);
    let expected = match cells.as_bytes()[actor.kind as usize] {
        b'Y' => true,
        b'R' => is_registered,
        b'O' if is_registered => true,
        b'C' => actor.is_of_circle(),
        b'E' => actor.is_entered,
        b'-' => false,
        _ => return None,
    };
    Some(expected && (!stage.is_circle || actor.is_of_circle()))
}

/// Whether an event of the scene concerns `actor`: it is about them, a grant to them, or a claim on their insurer.
pub(super) fn concerns(actor: &Actor, stage: &Stage, event: &ChaincodeEvent) -> bool {
    let is_clerk = actor.user.role.as_deref() == Some("insurer") && actor.kind == Kind::Staff;
    match event.event_name.as_str() {
        _ if actor.visit.as_ref() == Some(&event.tx_id) => true,
        "ConsentGranted" => actor.user.name == stage.grantee,
        "ClaimPlanChanged" => is_clerk,
        _ => actor.id.is_some() && subject_of(event) == actor.id,
    }
}
