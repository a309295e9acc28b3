//! Contract `claims`: plans, claims and who pays what of them.
//!
//! The ledger knows of a claim who, whose, where it stands, and commitments. Its codes and diagnoses lie sealed in the
//! vault, as a record that the patient lets the insurer read. Its lines, with tags in place of codes, are handed to the
//! peers of insurer and provider when a call needs them, and are checked against the commitments: see [`opening`]. Both
//! then run the pure function of [`adjudication`], so neither can decide otherwise, and both must endorse each change.

pub mod adjudication;
mod carry;
mod decide;
mod decisions;
pub mod encounters;
pub mod events;
pub mod instalments;
mod keys;
mod lists;
mod lookup;
mod model;
pub mod opening;
pub mod outcome;
mod payplan;
mod plans;
pub(crate) mod record;
mod remit;
pub mod rounding;
mod submit;
pub mod terms;

use carecord_chaincode::{Contract, Function, codes};

use crate::error::*;
use events::*;

pub use carry::{CARRIED_MAX, Carried, Carry};
pub use decide::{ADJUDICATE_TRANSIENT, facts};
pub use decisions::{DecidedYear, PAST_MAX, PastDecision};
pub(crate) use instalments::INSTALMENTS_MAX;
pub use lists::ClaimFilter;
pub use model::{Authorisation, Claim, Encounter, Enrolment, Plan, Sums};
pub(crate) use opening::OPENING_BYTES_MAX;
pub(crate) use outcome::{CODES_MAX, DIAGNOSES_MAX, LINES_MAX, UNITS_MAX};
pub use payplan::{DAYS_MAX, NewPaymentPlan, Payment, PaymentPlan};
pub use plans::{Eligibility, NETWORK_MAX, NewAuthorisation, NewEnrolment, NewPlan};
pub(crate) use record::Claimed;
pub use record::record_tag;
pub use remit::{CLAIMS_MAX, NewRemittance, Remittance};
pub use submit::{APPEAL_SECONDS_MAX, AUTHORISATIONS_MAX, NewAppeal, NewClaim};
pub(crate) use terms::{AMOUNT_MAX, EXCLUDED_MAX, SERVICES_MAX};

const INSURER: &[&str] = &["insurer"];
const PROVIDER: &[&str] = &["practitioner"];
const PATIENT: &[&str] = &["patient"];
const PARTIES: &[&str] = &["patient", "practitioner", "insurer"];
const SIDES: &[&str] = &["practitioner", "insurer"];
const APPELLANTS: &[&str] = &["patient", "practitioner"];

/// The contract's declaration.
pub(crate) fn contract() -> Contract {
    let contract = Contract::new("claims", "insurance plans, claims, adjudication and payments");
    carrying(reading(paying(flagging(claiming(planning(contract))))))
}

fn planning(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit("RegisterPlan", "registers an insurance plan", &["plan"], plans::register)
                .roles(INSURER)
                .errors(&[PERSON, ABSENT, TAKEN, codes::VALUE])
                .events(&[CLAIM_PLAN_CHANGED]),
        )
        .function(
            Function::submit("Enroll", "enrols a patient as a member of a plan", &["enrolment"], plans::enroll)
                .roles(INSURER)
                .errors(&[PERSON, ABSENT, TAKEN, codes::VALUE])
                .events(&[CLAIM_PLAN_CHANGED]),
        )
        .function(
            Function::evaluate(
                "CheckEligibility",
                "returns whether a member is covered today and the caller is in-network",
                &["enrolmentId"],
                plans::check_eligibility,
            )
            .roles(PARTIES)
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::submit(
                "PriorAuth",
                "requests prior authorisation for a service",
                &["authorisation"],
                plans::prior_auth,
            )
            .roles(PROVIDER)
            .errors(&[PERSON, ABSENT, TAKEN])
            .events(&[CLAIM_PLAN_CHANGED]),
        )
        .function(
            Function::submit(
                "DecidePriorAuth",
                "denies a prior authorisation, or approves it until a day given in days since 1970",
                &["authorisationId", "decision", "until"],
                plans::decide_prior_auth,
            )
            .roles(INSURER)
            .errors(&[PERSON, ABSENT, STATE, codes::VALUE])
            .events(&[CLAIM_PLAN_CHANGED]),
        )
        .function(
            Function::evaluate(
                "Authorisation",
                "returns a prior-authorisation request and its decision to the provider and the insurer",
                &["authorisationId"],
                plans::authorisation,
            )
            .roles(SIDES)
            .errors(&[PERSON, ABSENT]),
        )
}

fn claiming(contract: Contract) -> Contract {
    contract
        .function(
            Function::evaluate(
                "CheckClaim",
                "returns whether Submit would accept a claim, before its record is stored",
                &["claim"],
                submit::check,
            )
            .roles(PROVIDER)
            .transient(&["claim", "member"])
            .errors(&[PERSON, ABSENT, TAKEN, STATE, OPENING, codes::VALUE]),
        )
        .function(
            Function::submit("Submit", "submits a claim", &["claim"], submit::submit)
                .roles(PROVIDER)
                .transient(&["claim", "member"])
                .errors(&[PERSON, ABSENT, TAKEN, STATE, OPENING, codes::VALUE])
                .events(&[CLAIM_CHANGED]),
        )
        .function(
            Function::submit(
                "Adjudicate",
                "adjudicates a claim, deciding who pays what",
                &["claimId"],
                decide::adjudicate,
            )
            .roles(INSURER)
            .transient(ADJUDICATE_TRANSIENT)
            .errors(&[PERSON, ABSENT, STATE, OPENING, codes::VALUE])
            .events(&[CLAIM_CHANGED]),
        )
        .function(
            Function::submit(
                "Appeal",
                "appeals against a decision, optionally with corrected lines",
                &["appeal"],
                submit::appeal,
            )
            .roles(APPELLANTS)
            .transient(&["claim", "before", "member"])
            .errors(&[PERSON, ABSENT, TAKEN, STATE, OPENING, codes::VALUE])
            .events(&[CLAIM_CHANGED]),
        )
}

fn flagging(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "SignEncounter",
                "records the caller's signed statement of when they treated a patient",
                &["encounterId", "patientId", "facts"],
                encounters::sign,
            )
            .roles(PROVIDER)
            .errors(&[PERSON, ABSENT, TAKEN])
            .events(&[CLAIM_PLAN_CHANGED]),
        )
        .function(
            Function::submit(
                "ConfirmEncounter",
                "confirms that an encounter took place as the practitioner signed it",
                &["encounterId"],
                encounters::confirm,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[CLAIM_PLAN_CHANGED]),
        )
        .function(
            Function::submit(
                "ReportOverlap",
                "flags a claim whose practitioner was in another encounter at the same time",
                &["claimId", "encounterId"],
                encounters::report_overlap,
            )
            .roles(INSURER)
            .transient(&["claim", "other"])
            .errors(&[PERSON, ABSENT, OPENING, codes::VALUE])
            .events(&[CLAIM_CHANGED]),
        )
        .function(
            Function::submit(
                "ClearFlags",
                "releases a flagged claim for payment",
                &["claimId"],
                encounters::clear_flags,
            )
            .roles(INSURER)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[CLAIM_CHANGED]),
        )
}

fn paying(contract: Contract) -> Contract {
    let contract = contract
        .function(
            Function::submit(
                "Remit",
                "pays a practitioner for claims",
                &["remittance"],
                remit::remit,
            )
            .roles(INSURER)
            .transient(&["outcomes", "paid"])
            .errors(&[PERSON, NOT_TRANSFERABLE, ABSENT, TAKEN, STATE, FUNDS, OPENING, codes::VALUE])
            .events(&[CLAIM_PAYMENT]),
        )
        .function(
            Function::submit(
                "CreatePlan",
                "proposes a payment plan with instalments to a patient",
                &["plan"],
                payplan::create,
            )
            .roles(INSURER)
            .transient(&["outcomes"])
            .errors(&[PERSON, ABSENT, TAKEN, STATE, OPENING, codes::VALUE])
            .events(&[CLAIM_PAYMENT]),
        )
        .function(
            Function::submit(
                "MarkLate",
                "marks an instalment as late after its grace period",
                &["planId", "number"],
                payplan::mark_late,
            )
            .roles(INSURER)
            .errors(&[PERSON, ABSENT, STATE, codes::VALUE])
            .events(&[CLAIM_PAYMENT]),
        )
        .function(
            Function::submit(
                "Default",
                "makes the whole remainder due after three late instalments",
                &["planId"],
                payplan::default,
            )
            .roles(INSURER)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[CLAIM_PAYMENT]),
        );
    owing(contract)
}

fn owing(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit("AcceptPlan", "accepts a payment plan", &["planId"], payplan::accept)
                .roles(PATIENT)
                .errors(&[PERSON, ABSENT, STATE])
                .events(&[CLAIM_PAYMENT]),
        )
        .function(
            Function::submit(
                "DeclinePlan",
                "declines a payment plan",
                &["planId"],
                payplan::decline,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[CLAIM_PAYMENT]),
        )
        .function(
            Function::submit(
                "PayInstallment",
                "pays the next instalment",
                &["payment"],
                payplan::pay_installment,
            )
            .roles(PATIENT)
            .errors(&[PERSON, NOT_TRANSFERABLE, ABSENT, STATE, FUNDS, codes::VALUE])
            .events(&[CLAIM_PAYMENT]),
        )
        .function(
            Function::evaluate(
                "PaymentPlan",
                "returns a payment plan to its patient or insurer",
                &["planId"],
                payplan::get,
            )
            .roles(&["patient", "insurer"])
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate(
                "PaymentPlans",
                "lists the payment plans of the calling patient or insurer",
                &["after", "limit"],
                payplan::list,
            )
            .roles(&["patient", "insurer"])
            .errors(&[PERSON, codes::VALUE]),
        )
}

fn reading(contract: Contract) -> Contract {
    contract
        .function(
            Function::evaluate(
                "Remittance",
                "returns a remittance to its insurer and its payee",
                &["remittanceId"],
                remit::get,
            )
            .roles(SIDES)
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate("Get", "returns a claim to its parties", &["claimId"], lists::get)
                .roles(PARTIES)
                .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate(
                "Statement",
                "lists the claims of the calling patient, insurer or hospital",
                &["after", "limit", "filter"],
                lists::statement,
            )
            .roles(PARTIES)
            .errors(&[PERSON, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "Decisions",
                "returns all decisions on a member's claims, in order, to the insurer",
                &["enrolmentId"],
                decisions::decisions,
            )
            .roles(INSURER)
            .errors(&[PERSON, ABSENT, LIMIT]),
        )
}

fn carrying(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "CarrySums",
                "transfers a member's accumulators from other circles, once the insurer and then the member have submitted the same values",
                &["carry"],
                carry::carry,
            )
            .roles(&["patient", "insurer"])
            .errors(&[PERSON, ABSENT, STATE, LIMIT, codes::VALUE])
            .events(&[CLAIM_PLAN_CHANGED]),
        )
        .function(
            Function::evaluate("Carried", "returns the transferred accumulators to the member and the insurer", &["enrolmentId"], carry::carried)
                .roles(&["patient", "insurer"])
                .errors(&[PERSON, ABSENT]),
        )
}
