//! Every state key of this contract, in one table.
//!
//! | key | value |
//! |---|---|
//! | `claimplan` id | [`super::Plan`] |
//! | `enrolment` id | [`super::Enrolment`] |
//! | `encounter` id | [`super::Encounter`] |
//! | `claimauth` id | [`super::Authorisation`] |
//! | `claim` id | [`super::Claim`] |
//! | `claimonce` mark | id of the claim that has this service: see [`super::opening::service_mark`] |
//! | `claimsum` enrolment, year | [`super::Sums`]: what the member has paid, as a commitment |
//! | `claimcarry` enrolment | [`super::Carried`] |
//! | `claimof` `p`/`i`/`o`, patient or msp, claim | a mark |
//! | `payplan` id | [`super::PaymentPlan`] |
//! | `payplanrefund` plan | the sum of its refunds |
//! | `payplanof` `p`/`i`/`o`, patient or msp, plan | a mark |
//! | `remittance` id | [`super::Remittance`] |
//! | `claimindexed`  | a mark: the indexes are complete |
//! | `claimmigration`  | how far `Migrate` has come |
//! | `claimoptions` plan | [`super::api::PlanOptions`] |
//! | `claimrules` plan | [`super::api::BenefitRules`], encrypted |
//! | `claimlimits` plan | a list of [`super::api::YearlyLimit`] |
//! | `claimprices` plan | a list of [`super::api::DatedPrice`], encrypted |
//! | `claimlonglist` plan | `true`: its prices are in `claimpricepart` |
//! | `claimpricepart` plan, the first two digits of a blinded code | the prices of those codes, encrypted |
//! | `claimcover` patient, enrolment | a mark |
//! | `claimreview` insurer, patient | the last claim that `Review` has checked |
//! | `claimstate` claim | the claim's life cycle |
//! | `claimqueue` insurer, queue, claim | a mark |
//! | `claimrecord` patient, record, claim | a mark |
//! | `claimnumber` blinded | the id of the claim with this number |
//! | `claimaccount` insurer, patient | a mark: the account exists |
//! | `claimcounted` insurer, patient | a mark: the account has accumulators that `claimsum` lacks |
//! | `claimslot` blinded | an account's key, encrypted |
//! | `claimdata` blinded | a value of an account, encrypted |
//! | `claimgroup` blinded, patient | a mark |
//! | `claimauthlimits` id | [`super::api::AuthorisationDetails`] |
//! | `claimauthof` patient, id | a mark |
//! | `claimpayees` hospital | a list of [`super::api::ProviderPayee`] |
//! | `claimremittance` id | [`super::api::RemittanceDetails`] |
//! | `claimoverpaid` plan, payee | [`super::api::Overpayment`] |
//! | `claimrefund` id | [`super::api::OverpaymentRefund`] |
//! | `claimexternal` plan | `true`: the insurer's own system decides |
//! | `claimauthopen` insurer, id | the encrypted code of an external plan's unanswered request, or null |
//! | `claimcard` insurer, plan, patient | the encrypted card that the patient has shown |
//! | `claimunsent` insurer, remittance | a mark: it is recorded, and not yet transferred |
//! | `claimauthend` patient, plan, provider, last day, id | a mark, unless it is denied |
//!
//! Attributes are random ids, MSP ids, years, and marks: hashes that nobody can guess without the member's secret.

use carecord_chaincode::{Context, ContractError};

pub(super) use crate::state_keys::claims::{CLAIM, CLAIM_OF, CLAIM_OF_RECORD, claim, indexed};
use crate::{
    calendar,
    claims::api::{AuthorisationDetails, ClaimQueue},
    ids::{Commitment, Id, MspId},
    store::{build, padded},
};

pub(super) const COVER: &str = "claimcover";
pub(super) const REVIEW: &str = "claimreview";
pub(super) const QUEUE: &str = "claimqueue";
pub(super) const GROUP: &str = "claimgroup";
pub(super) const AUTHORISATION_OF: &str = "claimauthof";
pub(super) const OVERPAYMENT: &str = "claimoverpaid";
pub(super) const ENROLMENT: &str = "enrolment";
pub(super) const AUTHORISATION: &str = "claimauth";
pub(super) const REMITTANCE: &str = "remittance";
pub(super) const AUTHORISATION_BY_END: &str = "claimauthend";
pub(super) const OPEN_AUTHORISATION: &str = "claimauthopen";
pub(super) const CARD: &str = "claimcard";
pub(super) const UNSENT: &str = "claimunsent";
pub(super) const SUMS: &str = "claimsum";
pub(super) const PAYMENT_PLAN_OF: &str = "payplanof";

pub(super) fn plan(id: &Id) -> String {
    build("claimplan", &[id.as_str()])
}

pub(super) fn external(plan: &Id) -> String {
    build("claimexternal", &[plan.as_str()])
}

/// The read stays out of the read set, so that transactions under a computed plan are the same as on an older peer.
/// That is safe because the mark is written with its plan, and never changes.
pub(super) fn is_external(context: &mut Context<'_>, plan: &Id) -> Result<bool, ContractError> {
    Ok(context.peek::<bool>(&external(plan))?.is_some())
}

pub(super) fn open_authorisation(insurer: &MspId, id: &Id) -> String {
    build(OPEN_AUTHORISATION, &[insurer.as_str(), id.as_str()])
}

pub(super) fn unsent(insurer: &MspId, remittance: &Id) -> String {
    build(UNSENT, &[insurer.as_str(), remittance.as_str()])
}

pub(super) fn rules(plan: &Id) -> String {
    build("claimrules", &[plan.as_str()])
}

pub(super) fn limits(plan: &Id) -> String {
    build("claimlimits", &[plan.as_str()])
}

pub(super) fn prices(plan: &Id) -> String {
    build("claimprices", &[plan.as_str()])
}

pub(super) fn long_list(plan: &Id) -> String {
    build("claimlonglist", &[plan.as_str()])
}

pub(super) fn price_part(plan: &Id, tag: &Id) -> String {
    build("claimpricepart", &[plan.as_str(), &tag.as_str()[..2]])
}

pub(super) fn card(insurer: &MspId, plan: &Id, patient: &Id) -> String {
    build(CARD, &[insurer.as_str(), plan.as_str(), patient.as_str()])
}

pub(super) fn enrolment(id: &Id) -> String {
    build(ENROLMENT, &[id.as_str()])
}

pub(super) fn encounter(id: &Id) -> String {
    build("encounter", &[id.as_str()])
}

pub(super) fn authorisation(id: &Id) -> String {
    build(AUTHORISATION, &[id.as_str()])
}

pub(super) fn once(mark: &Commitment) -> String {
    build("claimonce", &[mark.as_str()])
}

pub(super) fn sums(enrolment: &Id, year: i64) -> String {
    build(SUMS, &[enrolment.as_str(), &format!("{year:04}")])
}

pub(super) fn carried(enrolment: &Id) -> String {
    build("claimcarry", &[enrolment.as_str()])
}

pub(super) fn claim_of_patient(patient: &Id, claim: &Id) -> String {
    build(CLAIM_OF, &["p", patient.as_str(), claim.as_str()])
}

pub(super) fn claim_of_insurer(msp: &MspId, claim: &Id) -> String {
    build(CLAIM_OF, &["i", msp.as_str(), claim.as_str()])
}

pub(super) fn claim_of_provider(msp: &MspId, claim: &Id) -> String {
    build(CLAIM_OF, &["o", msp.as_str(), claim.as_str()])
}

pub(super) fn payment_plan_refund(id: &Id) -> String {
    build("payplanrefund", &[id.as_str()])
}

pub(super) fn payment_plan(id: &Id) -> String {
    build("payplan", &[id.as_str()])
}

/// Lists a plan for one of its parties, see [`super::lists::side`].
pub(super) fn payment_plan_of(kind: &str, whose: &str, plan: &Id) -> String {
    build(PAYMENT_PLAN_OF, &[kind, whose, plan.as_str()])
}

pub(super) fn remittance(id: &Id) -> String {
    build(REMITTANCE, &[id.as_str()])
}

pub(super) fn migration() -> String {
    build("claimmigration", &[])
}

pub(super) fn plan_options(plan: &Id) -> String {
    build("claimoptions", &[plan.as_str()])
}

pub(super) fn cover(patient: &Id, enrolment: &Id) -> String {
    build(COVER, &[patient.as_str(), enrolment.as_str()])
}

pub(super) fn review(insurer: &MspId, patient: &Id) -> String {
    build(REVIEW, &[insurer.as_str(), patient.as_str()])
}

pub(super) fn tracking(claim: &Id) -> String {
    build("claimstate", &[claim.as_str()])
}

pub(super) fn queue(insurer: &MspId, queue: ClaimQueue, claim: &Id) -> String {
    build(QUEUE, &[insurer.as_str(), queue.as_str(), claim.as_str()])
}

pub(super) fn claim_of_record(patient: &Id, record: &Id, claim: &Id) -> String {
    build(CLAIM_OF_RECORD, &[patient.as_str(), record.as_str(), claim.as_str()])
}

pub(super) fn number(blinded: &Id) -> String {
    build("claimnumber", &[blinded.as_str()])
}

pub(super) fn account(insurer: &MspId, patient: &Id) -> String {
    build("claimaccount", &[insurer.as_str(), patient.as_str()])
}

pub(super) fn counted(insurer: &MspId, patient: &Id) -> String {
    build("claimcounted", &[insurer.as_str(), patient.as_str()])
}

pub(super) fn slot(blinded: &Id) -> String {
    build("claimslot", &[blinded.as_str()])
}

pub(super) fn account_value(blinded: &Id) -> String {
    build("claimdata", &[blinded.as_str()])
}

pub(super) fn group(blinded: &Id, patient: &Id) -> String {
    build(GROUP, &[blinded.as_str(), patient.as_str()])
}

pub(super) fn authorisation_details(id: &Id) -> String {
    build("claimauthlimits", &[id.as_str()])
}

pub(super) fn authorisation_of(patient: &Id, id: &Id) -> String {
    build(AUTHORISATION_OF, &[patient.as_str(), id.as_str()])
}

pub(super) fn payees(hospital: &MspId) -> String {
    build("claimpayees", &[hospital.as_str()])
}

pub(super) fn remittance_details(id: &Id) -> String {
    build("claimremittance", &[id.as_str()])
}

pub(super) fn overpayment(plan: &Id, payee: &Id) -> String {
    build(OVERPAYMENT, &[plan.as_str(), payee.as_str()])
}

pub(super) fn refund(id: &Id) -> String {
    build("claimrefund", &[id.as_str()])
}

pub(super) fn authorisation_by_end(details: &AuthorisationDetails) -> String {
    let AuthorisationDetails { authorisation, patient, plan, until, .. } = details;
    let end = day(until.unwrap_or(calendar::DAY_MAX));
    build(
        AUTHORISATION_BY_END,
        &[
            patient.as_str(),
            plan.as_str(),
            authorisation.provider.as_str(),
            &end,
            authorisation.id.as_str(),
        ],
    )
}

/// A day in a form that sorts.
pub(super) fn day(day: i64) -> String {
    padded(day.max(calendar::DAY_MIN).abs_diff(calendar::DAY_MIN))
}
