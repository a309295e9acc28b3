//! FHIR R4 claims, as far as a plan needs them.
//!
//! ```text
//! Document ─▶ filed: whose claim, and what for ─▶ Filed::invoice under a plan's Tariff ─▶ Invoice ─▶ Person::bill
//! ```
//!
//! Each claim is read by itself, so a bad one stops no other; its [`Refusal`] names claim, field and line.
//! `docs/guides/claim-files.md` has the rules.

mod billing;
mod codes;
mod days;
mod field;
mod filed;
mod invoice;
mod items;
mod price;
mod tariff;
mod whose;

pub use billing::{Billing, Claim, Item, Paid, billing};
pub use field::Refusal;
pub use filed::{Filed, Use, filed};
pub use invoice::{Invoice, Service};
pub use tariff::Tariff;
pub use whose::Whose;

#[cfg(test)]
mod tests;
