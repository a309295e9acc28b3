//! The families of parsers, one module each.

pub mod der_pem;
pub mod envelopes;
pub mod fhir;
pub mod http_forms;
pub mod ledger_files;
pub mod packages;
pub mod policies;
pub mod rwsets;
pub mod topology;
pub mod wellformed;

/// Every target.
pub const ALL: [&crate::Target; 10] = [
    &wellformed::TARGET,
    &envelopes::TARGET,
    &rwsets::TARGET,
    &der_pem::TARGET,
    &policies::TARGET,
    &packages::TARGET,
    &ledger_files::TARGET,
    &http_forms::TARGET,
    &topology::TARGET,
    &fhir::TARGET,
];
