//! Contract `claims`: plans, claims and who pays what of them.
//!
//! A claim's `header` is public. Its codes and diagnoses are an encrypted record in the vault. Its lines, decisions and
//! payments are in the member's encrypted `account`, which the peers of insurer and provider open during a call.
//! Both run the same `pricer`, and both must endorse each change. The path of a claim is `filing`, `deciding`, `payment`.
//!
//! `Submit`, `Adjudicate` and `Remit` work on commitments alone: see [`opening`]. `adoption` moves their data into accounts.

mod account;
pub mod adjudication;
mod adoption;
mod amounts;
pub mod api;
mod authorisations;
mod benefits;
mod carry;
mod case;
mod categories;
mod cipher;
pub mod code_forms;
mod compatibility;
mod coordination;
mod cost_sharing;
mod counters;
mod cover_change;
mod coverage;
mod decide;
mod deciding;
mod decisions;
mod details;
mod double_cover;
mod duplicates;
pub mod encounters;
pub mod events;
mod explanation;
mod filing;
mod functions;
pub(crate) mod header;
mod holds;
mod index;
pub mod instalments;
mod keys;
mod lifecycle;
mod line_rules;
mod lists;
mod lookup;
pub mod member_keys;
mod members;
mod migration;
mod model;
mod names;
mod number_systems;
pub mod opening;
pub mod outcome;
mod overpayments;
mod payees;
mod payment;
mod payment_consent;
mod payplan;
mod permits;
mod plan_options;
mod plan_rules;
mod plans;
mod possible_duplicates;
mod pricer;
mod prices;
mod pricing;
mod queues;
mod remit;
mod remittances;
mod replay;
mod reused_numbers;
mod review;
mod review_queue;
pub mod rounding;
mod submission;
mod submit;
mod tally;
pub mod terms;
mod text;
pub mod trial;
mod usage;
mod version;

pub use crate::claimed_records::record_tag;

use carecord_chaincode::{Contract, Function, codes};

use crate::error::*;
use events::*;
use functions::{INSURER, PARTIES, PROVIDER, SIDES};

pub use account::{KEYS_MAX, MEMBERS_MAX};
pub use authorisations::AUTHORISATIONS_MAX;
pub use carry::{CARRIED_MAX, Carried, Carry};
pub use case::HISTORY_MAX;
pub use categories::{CATEGORIES_MAX, CATEGORY_CODES_MAX, CATEGORY_NAME_BYTES_MAX};
pub use coverage::ENROLMENTS_MAX;
pub use decide::{ADJUDICATE_TRANSIENT, facts};
pub use decisions::{DecidedYear, PAST_MAX, PastDecision};
pub(crate) use instalments::INSTALMENTS_MAX;
pub use lists::ClaimFilter;
pub use members::GROUPS_MAX;
pub use model::{Authorisation, Claim, Encounter, Enrolment, Plan, Remittance, Sums};
pub(crate) use opening::OPENING_BYTES_MAX;
pub(crate) use outcome::{CODES_MAX, DIAGNOSES_MAX, LINES_MAX, UNITS_MAX};
pub use payees::PAYEES_MAX;
pub use payment::OFFSET_PLANS_MAX;
pub use payplan::{DAYS_MAX, NewPaymentPlan, Payment, PaymentPlan, ReceivedInstalment};
pub use plans::{Eligibility, NETWORK_MAX, NewAuthorisation, NewEnrolment, NewPlan};
pub use prices::{PRICES_MAX, UNPRICED};
pub use remit::{CLAIMS_MAX, NewRemittance};
pub use replay::EVIDENCE_MAX;
pub use submission::NAMES_MAX;
pub use submit::{APPEAL_SECONDS_MAX, NewAppeal, NewClaim};
pub(crate) use terms::{AMOUNT_MAX, EXCLUDED_MAX, SERVICES_MAX};
pub use text::{REFERENCE_BYTES_MAX, TEXT_BYTES_MAX};
pub use usage::ELSEWHERE_MAX;
pub use version::VERSIONS_MAX;

const PATIENT: &[&str] = &["patient"];
const APPELLANTS: &[&str] = &["patient", "practitioner"];

/// The contract's declaration.
pub(crate) fn contract() -> Contract {
    let contract = Contract::new("claims", "insurance plans, claims, adjudication and payments");
    functions::declare(carrying(reading(paying(flagging(claiming(planning(contract)))))))
}

fn planning(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit("RegisterPlan", "registers an insurance plan", &["plan", "options"], plans::register)
                .roles(INSURER)
                .transient(&["schedule", "rules", "prices"])
                .errors(&[PERSON, ABSENT, TAKEN, LIMIT, OPENING, codes::VALUE])
                .events(&[CLAIM_PLAN_CHANGED]),
        )
        .function(
            Function::submit("Enroll", "enrols a patient as a member of a plan", &["enrolment"], plans::enroll)
                .roles(INSURER)
                .errors(&[PERSON, ABSENT, TAKEN, STATE, LIMIT, codes::VALUE])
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
                authorisations::decide,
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
            Function::submit(
                "RecordInstalment",
                "records that the caller's organisation has received an instalment by bank",
                &["payment"],
                payplan::record,
            )
            .roles(&["practitioner", "insurer"])
            .errors(&[PERSON, ABSENT, FOREIGN, STATE, codes::VALUE])
            .events(&[CLAIM_PAYMENT]),
        )
        .function(
            Function::submit(
                "RefundInstalments",
                "refunds overpaid instalments in CARE, or records their refund by bank",
                &["planId", "amount"],
                payplan::refund,
            )
            .roles(&["practitioner", "insurer"])
            .errors(&[PERSON, NOT_TRANSFERABLE, ABSENT, FOREIGN, FUNDS, codes::VALUE])
            .events(&[CLAIM_PAYMENT]),
        )
        .function(
            Function::evaluate(
                "PaymentPlan",
                "returns a payment plan to its patient, hospital or insurer",
                &["planId"],
                payplan::get,
            )
            .roles(PARTIES)
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate(
                "PaymentPlans",
                "lists the payment plans of the calling patient, hospital or insurer",
                &["after", "limit"],
                payplan::list,
            )
            .roles(PARTIES)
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
