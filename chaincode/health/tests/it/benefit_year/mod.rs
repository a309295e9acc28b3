//! Claims in member accounts, from filing to payment. The plan has a deductible of 100.00 and 20 % coinsurance.

mod adoption;
mod categories;
mod concurrency;
mod coverage;
mod external;
mod fixture;
mod holds;
mod life_cycle;
mod payments;
mod privacy;
mod rules;
