//! Every declared function that changes state writes to a patient's audit log, unless it is listed here with a reason.

use std::collections::{BTreeMap, BTreeSet};

use carecord_chaincode::test_util::MemoryLedger;
use carecord_health::audit::Entry;

const UNLOGGED: &[(&str, &str)] = &[
    // These concern organisations and staff, and no one patient.
    ("audit", "ApproveMandate NameRegulator"),
    ("governance", "SetRetentionPolicy SetSeat SetRevision StartCampaign EndCampaign"),
    ("homes", "Agree ReplaceWitness FinishReplacement Post"),
    (
        "identity",
        "RegisterOrg RegisterPractitioner RegisterMember RegisterCustodian RecordSignOuts",
    ),
    ("identity", "NameEmergency ApproveEmergency"),
    ("identity", "AttestProvider DisputeAttestation AskVerification SettleVerification"),
    ("office", "Appoint Dismiss AddKeys"),
    ("passport", "NameIssuer EndIssuer Revoke"),
    ("questions", "OpenPool NameAnswerer Ask Answer"),
    ("records", "SetFeed"),
    ("research", "PublishStudy Approve Suspend Settle Search AnswerSearch"),
    // These log only the running emergencies that they revoke.
    ("identity", "EndEmergency ApplyReview"),
    // A new account has no data, and a person's new key changes nobody's rights.
    ("homes", "RegisterPatient"),
    ("identity", "RegisterPatient UpsertProfile RegisterKey RotateKey RevokeKey"),
    // Another function of the same procedure writes the entry. Of the last two, that depends on the patient's channel.
    ("moves", "Begin Interrupt Finish Freeze Prepare Import"),
    ("telemetry", "EraseFormerBatches"),
    ("records", "MoveOn Derive"),
    ("identity", "ProveGuardianship ConfirmRecovery FinishRecovery"),
    // The rest let nobody read. A guardian who uses them goes through `identity:ActFor`, which logs.
    (
        "appointments",
        "Qualify SetProfile PublishSlots WithdrawSlot Request Amend Cancel Claim ClaimBecause",
    ),
    (
        "appointments",
        "FreezeBatch RunMatching SubmitMatching Accept Decline Release Confirm CheckIn Start",
    ),
    (
        "appointments",
        "Stop NoShow OfferSlots Book ReserveSlots ReleaseSlots OpenDeposit RefundDeposit",
    ),
    (
        "channels",
        "Open Accept Cancel TopUp Delegate Invoice PayInvoice CloseCooperative CloseUnilateral",
    ),
    ("channels", "Expire Challenge Witness Finalize PayPart"),
    ("claims", "RecordInstalment RefundInstalments SetPrices Unlink"),
    (
        "claims",
        "RegisterPlan Enroll PriorAuth DecidePriorAuth SignEncounter ConfirmEncounter ReportOverlap",
    ),
    (
        "claims",
        "ClearFlags Remit CreatePlan MarkLate Default AcceptPlan DeclinePlan PayInstallment CarrySums",
    ),
    (
        "claims",
        "Migrate SetCover Review UpdateAccount Adopt RequestAuthorisation AnswerAuthorisation",
    ),
    ("claims", "WithdrawAuthorisation SetPayee Pay RecordRefund"),
    ("governance", "AttestGoal ClaimReward"),
    ("research", "Offer Decline"),
    (
        "storage",
        "RegisterProvider Exit ReportLatency BuyQuota CloseQuota Settle Place Keep Repair Remove Drop",
    ),
    ("storage", "Challenge Draw Reveal Respond Lapse"),
    ("telemetry", "LinkDevice AcceptLink UnlinkDevice SetRule EndRule RaiseAlert Ack Escalate"),
    ("token", "Init Mint Burn Transfer Approve TransferFrom Compact CompactBurnt Hold ReleaseHold"),
    ("token", "RecordReceipt WriteNote RedeemNote TransferOnce BurnOnce"),
];

/// For each function that was committed, whether a call of it wrote an entry about a patient.
#[derive(Default)]
pub(super) struct Logged(BTreeMap<String, bool>);

impl Logged {
    pub(super) fn note(&mut self, function: &str, tx_id: &str, ledger: &MemoryLedger) {
        let key = |end: char| ("health".to_owned(), format!("\0audit\0{tx_id}{end}"));
        let mut entries = ledger
            .state()
            .range(key('\0')..key('\u{1}'))
            .map(|it| serde_json::from_slice::<Entry>(&it.1.value).unwrap());
        *self.0.entry(function.trim_start_matches("main:").to_owned()).or_default() |=
            entries.any(|it| it.patient.is_some());
    }

    /// The journey itself fails if it leaves out a declared function.
    pub(super) fn assert_complete(&self) {
        let mut excused = BTreeSet::from_iter(UNLOGGED.iter().flat_map(|(contract, names)| {
            names.split(' ').map(move |it| format!("{contract}:{it}"))
        }));
        let declared = carecord_health::chaincode()
            .table()
            .into_iter()
            .map(|(contract, name, _)| format!("{contract}:{name}"));
        let silent = Vec::from_iter(
            declared.filter(|it| !excused.remove(it) && self.0.get(it) == Some(&false)),
        );
        assert!(silent.is_empty(), "these write no audit log entry: {silent:?}");
        assert!(excused.is_empty(), "these are not declared: {excused:?}");
        assert_eq!(self.0.get("records:Add"), Some(&true));
    }
}
