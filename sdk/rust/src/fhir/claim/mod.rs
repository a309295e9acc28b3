//! FHIR R4 claims, as far as a plan needs them.
//!
//! ```text
//! Document ─▶ filed: whose claim, and what for ─▶ Filed::submission under a plan's Tariff ─▶ Submission
//! ```
//!
//! Each claim is read by itself, so a bad one stops no other; its [`Refusal`] names claim, field and line.
//! `docs/reference/claim-files.md` has the rules.

mod annex;
mod as_sent;
mod billing;
mod codes;
mod correction;
mod days;
mod field;
mod filed;
mod identity;
mod insurance;
mod invoice;
mod items;
mod lines;
mod other_payer;
mod party;
mod payee;
mod payer;
mod prescription;
mod price;
mod submission;
mod tariff;
mod unsupported;
mod whose;

pub use as_sent::AsSent;
pub use billing::{Billing, Claim, Item, Paid, billing};
pub use field::Refusal;
pub use filed::{CLAIM_TYPES, Filed, Use, filed, select_insurer};
pub use invoice::{Invoice, Service};
pub(super) use lines::{BODY_SITE, SUB_SITE};
pub use payer::{Payer, SeveralInsurers};
pub use submission::{
    Action, Intent, OtherPayment, Payee, RequestedService, ServiceLine, Submission,
};
pub use tariff::Tariff;
pub use whose::Whose;

#[cfg(test)]
mod tests;
