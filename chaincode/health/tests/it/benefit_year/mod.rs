//! Claims in member accounts, from filing to payment. The plan has a deductible of 100.00 and 20 % coinsurance.

mod adoption;
mod concurrency;
mod coverage;
mod fixture;
mod life_cycle;
mod payments;
mod privacy;
mod rules;
