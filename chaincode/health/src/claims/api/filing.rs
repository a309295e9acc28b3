//! What a provider sends to file, replace or void a claim.

use carecord_chaincode::json_object;

use crate::{
    claims::{model::Claim, opening::AuthorisedService},
    ids::{Commitment, Id},
    vocabulary::vocabulary,
};

json_object! {
    /// The public part of a filing.
    pub struct NewFiling {
        /// The id that the claim gets if it is new.
        pub id: Id,
        /// The plan.
        pub plan: Id,
        /// The member.
        pub patient: Id,
        /// The encrypted record with the codes. `File` needs it if `CheckFiling` says so.
        pub record: Option<Id>,
        /// The encounter behind the claim.
        pub encounter: Option<Id>,
        /// The ledger id of the claim to replace or void, if its number does not identify it.
        pub replaces: Option<Id>,
        /// The commitment to the grounds, if the replacement is an appeal.
        pub appeal: Option<Commitment>,
        /// Prior authorisations made with `PriorAuth`. Others are found without being named.
        pub authorisations: Option<Vec<Id>>,
        /// The practitioner of the caller's hospital who is to be paid.
        pub payee: Option<Id>,
    }
}

vocabulary! {
    /// What a filing asks for.
    FilingAction {
        /// A claim. It replaces an earlier one with the same number.
        Original = "original",
        /// A replacement of an earlier claim.
        Replace = "replace",
        /// The cancellation of a claim.
        Void = "void",
    }
}

json_object! {
    /// The private part of a filing, besides its lines.
    pub struct Filing {
        /// What it asks for.
        pub action: FilingAction,
        /// The provider's claim number.
        pub number: String,
        /// The blinded number, if it is unique among all claims of the provider.
        pub number_tag: Option<Commitment>,
        /// Other names by which a later filing can refer to this claim.
        pub aliases: Vec<String>,
        /// Names of the one claim that is replaced or voided. Empty means its own number.
        pub replaces: Vec<String>,
        /// When the provider wrote this version, seconds since 1970.
        pub created: Option<i64>,
        /// The currency in which it is billed.
        pub currency: String,
        /// One entry for each service in the transient field `claim`, in the same order.
        pub lines: Vec<FilingLine>,
        /// What an insurer that pays first has paid.
        pub other_payer: Option<OtherPayer>,
        /// Whether the member is to be paid.
        pub pay_member: bool,
        /// Identifiers of the billing provider, to find its registered payee.
        pub providers: Vec<String>,
        /// The services of the named prior authorisations.
        pub authorised: Vec<AuthorisedService>,
        /// The member's secret, to detect duplicates of claims made with `Submit`.
        pub secret: Option<Id>,
    }
}

json_object! {
    /// The dates and details of one service.
    pub struct FilingLine {
        /// The provider's line number. It can repeat.
        pub sequence: u32,
        /// The blinded modifiers, such as left and right.
        pub modifiers: Vec<Id>,
        /// The first day of service, days since 1970.
        pub from: i64,
        /// The last day of service, days since 1970.
        pub until: i64,
    }
}

json_object! {
    /// The result of the insurer that pays first.
    pub struct OtherPayer {
        /// What it has paid, in minor units.
        pub paid: u64,
        /// What it has left for the member to pay, in minor units.
        pub remaining: Option<u64>,
    }
}

vocabulary! {
    /// What a filing does.
    FilingEffect {
        /// It makes a new claim.
        Created = "created",
        /// It makes a new version of a claim.
        Replaced = "replaced",
        /// It voids a claim, or its void had arrived first.
        Voided = "voided",
        /// The ledger has it already.
        Unchanged = "unchanged",
        /// The ledger has a later version.
        Superseded = "superseded",
        /// It voids a claim that has not arrived. That claim will be void on arrival.
        AwaitingClaim = "awaitingClaim",
    }
}

vocabulary! {
    /// Something about an accepted filing that the provider should know.
    FilingWarning {
        /// The plan does not cover the member on some days of service.
        UncoveredLines = "uncoveredLines",
        /// Some lines are on another claim.
        DuplicateLines = "duplicateLines",
        /// The claim that it replaces is unknown, so it is a new claim.
        OriginalMissing = "originalMissing",
        /// A claim of another member has the same number.
        NumberInUse = "numberInUse",
        /// The billing provider has no registered payee, so the submitter is paid.
        PayeeNotRegistered = "payeeNotRegistered",
    }
}

json_object! {
    /// What `File` would do.
    pub struct FilingCheck {
        /// The effect.
        pub effect: FilingEffect,
        /// The existing claim that it concerns.
        pub claim: Option<Claim>,
        /// Whether the record must be stored before `File`.
        pub needs_record: bool,
        /// Whether `File` would change the ledger.
        pub needs_submit: bool,
        /// What the provider should know.
        pub warnings: Vec<FilingWarning>,
    }
}

json_object! {
    /// What `File` did.
    pub struct FilingResult {
        /// The effect.
        pub effect: FilingEffect,
        /// The claim. Absent if a void arrived before it.
        pub claim: Option<Claim>,
    }
}
