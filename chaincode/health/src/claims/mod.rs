//! Contract `claims`: plans, claims and who pays what of them.
//!
//! A claim's `header` is public. Its codes and diagnoses are an encrypted record in the vault. Its lines, decisions and
//! payments are in the member's encrypted `account`, which the peers of insurer and provider open during a call.
//! Both run the same `pricer`, and both must endorse each change. The path of a claim is `filing`, `deciding`, `payment`.
//! Under an `external` plan, the insurer's own system takes the place of `deciding`.
//!
//! `Submit`, `Adjudicate` and `Remit` work on commitments alone: see [`opening`]. `adoption` moves their data into accounts.

mod account;
pub mod adjudication;
pub(crate) mod adoption;
mod amounts;
pub mod api;
pub(crate) mod authorisations;
pub(crate) mod benefits;
pub(crate) mod cards;
pub(crate) mod carry;
mod case;
mod categories;
mod cipher;
pub mod code_forms;
mod compatibility;
mod coordination;
mod cost_sharing;
mod counters;
pub(crate) mod cover_change;
mod coverage;
pub(crate) mod decide;
pub(crate) mod deciding;
pub(crate) mod decisions;
pub(crate) mod desk;
mod details;
mod double_cover;
mod duplicates;
pub mod encounters;
pub mod events;
pub(crate) mod explanation;
pub(crate) mod external;
pub(crate) mod filing;
pub(crate) mod header;
pub(crate) mod holds;
mod index;
pub mod instalments;
mod keys;
pub(crate) mod lifecycle;
mod line_rules;
pub(crate) mod lists;
mod lookup;
pub mod member_keys;
pub(crate) mod members;
pub(crate) mod migration;
mod model;
mod names;
mod number_systems;
pub mod opening;
pub mod outcome;
pub(crate) mod overpayments;
pub(crate) mod payees;
pub(crate) mod payment;
mod payment_consent;
pub(crate) mod payplan;
mod permits;
pub(crate) mod plan_options;
pub(crate) mod plan_rules;
pub(crate) mod plans;
mod possible_duplicates;
mod pricer;
mod prices;
mod pricing;
pub(crate) mod queues;
pub(crate) mod remit;
pub(crate) mod remittances;
pub(crate) mod replay;
mod reused_numbers;
pub(crate) mod review;
mod review_queue;
pub mod rounding;
mod stated_lines;
mod submission;
pub(crate) mod submit;
mod tally;
pub mod terms;
mod text;
pub(crate) mod transfers;
pub mod trial;
mod usage;
mod version;

pub use crate::claimed_records::record_tag;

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
pub use prices::{PRICES_MAX, PRICES_PER_VALUE, UNPRICED};
pub use remit::{CLAIMS_MAX, NewRemittance};
pub use replay::EVIDENCE_MAX;
pub use stated_lines::ADJUSTMENTS_MAX;
pub use submission::NAMES_MAX;
pub use submit::{APPEAL_SECONDS_MAX, NewAppeal, NewClaim};
pub(crate) use terms::{AMOUNT_MAX, EXCLUDED_MAX, SERVICES_MAX};
pub use text::{REFERENCE_BYTES_MAX, TEXT_BYTES_MAX};
pub use usage::ELSEWHERE_MAX;
pub use version::VERSIONS_MAX;
