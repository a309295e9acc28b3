//! A plan's benefit categories, yearly limits and dated prices.

use carecord_chaincode::json_object;

use crate::{ids::Id, vocabulary::vocabulary};

vocabulary! {
    /// What one copay pays for.
    #[derive(Default)]
    open CopayUnit {
        /// All services of the category on one day at one hospital, on any number of claims.
        #[default]
        Visit = "visit",
        /// Each day of a stay, without the day of discharge.
        Day = "day",
        /// A whole stay.
        Stay = "stay",
        /// Each line of a claim.
        Item = "item",
    }
}

vocabulary! {
    /// How a plan pays after another insurer. It never pays more than its normal benefit, or than is still owed.
    #[derive(Default)]
    open Coordination {
        /// Both insurers together pay at most this plan's allowed amount.
        #[default]
        Standard = "standard",
        /// Both together pay at most the higher of their allowed amounts.
        HigherAllowed = "higher-allowed",
        /// Both together pay at most this plan's normal benefit.
        NonDuplication = "non-duplication",
    }
}

vocabulary! {
    /// A sum of what is paid in a benefit year.
    open Accumulator {
        /// The general deductible.
        Deductible = "deductible",
        /// The general out-of-pocket total.
        OutOfPocket = "out-of-pocket maximum",
        /// Replaces the general deductible for drugs.
        DrugDeductible = "drug deductible",
        /// Replaces the general out-of-pocket total for drugs.
        DrugOutOfPocket = "drug out-of-pocket maximum",
        /// Replaces the other deductibles out of network.
        OutsideDeductible = "out-of-network deductible",
        /// Replaces the other out-of-pocket totals out of network.
        OutsideOutOfPocket = "out-of-network out-of-pocket maximum",
        /// All coinsurance.
        Coinsurance = "coinsurance maximum",
        /// What the insurer has paid, over all categories.
        Benefit = "benefit maximum",
    }
}

json_object! {
    /// The limits of an accumulator. The member stops paying when either is reached.
    pub struct YearlyLimit {
        /// The accumulator.
        pub of: Accumulator,
        /// For one person, in minor units. Those of the two general accumulators are in the plan's terms instead.
        pub person: Option<u64>,
        /// For a family together, in minor units.
        pub family: Option<u64>,
    }
}

json_object! {
    /// What the member pays of an allowed amount.
    #[derive(Default)]
    pub struct CostSharing {
        /// The copay, in minor units.
        pub copay: u64,
        /// What one copay pays for.
        pub copay_per: CopayUnit,
        /// The most days of a stay that have a daily copay.
        pub copay_days_max: Option<u32>,
        /// Whether the copay is taken before the deductible.
        pub copay_first: bool,
        /// Whether a deductible applies.
        pub deductible: bool,
        /// The member's share of the rest, in basis points.
        pub coinsurance_bps: u32,
        /// The least coinsurance of a line, in minor units.
        pub coinsurance_min: Option<u64>,
        /// The most coinsurance of a line, in minor units.
        pub coinsurance_max: Option<u64>,
    }
}

json_object! {
    /// A row of a summary of benefits. A line must match each selector that is not empty.
    #[derive(Default)]
    pub struct BenefitCategory {
        /// Its name, which is unique in the plan.
        pub name: String,
        /// The first 12 digits of each blinded code, sorted and joined.
        pub codes: String,
        /// The blinded places of service.
        pub places: Vec<Id>,
        /// Codes of FHIR's `claim-type` system.
        pub claim_types: Vec<String>,
        /// Whether the plan's limits for drugs apply.
        pub drug: bool,
        /// Absent if the category is not covered.
        pub in_network: Option<CostSharing>,
        /// Absent if it is not covered out of network.
        pub out_of_network: Option<CostSharing>,
        /// Whether it is decided as in-network care at every hospital.
        pub emergency: bool,
        /// The most visits in a benefit year.
        pub visits_max: Option<u64>,
        /// The most units in a benefit year.
        pub units_max: Option<u64>,
        /// The most that the insurer pays in a benefit year, in minor units.
        pub benefit_max: Option<u64>,
    }
}

json_object! {
    /// A plan's rules besides its terms and its schedule. The default adds none.
    #[derive(Default)]
    pub struct BenefitRules {
        /// The first category that matches a line applies. Without one, the terms and the schedule do.
        pub categories: Vec<BenefitCategory>,
        /// At most one for each accumulator.
        pub limits: Vec<YearlyLimit>,
        /// How it pays after another insurer.
        pub coordination: Coordination,
        /// Whether a service without a price waits for a clerk.
        pub holds_unpriced: bool,
        /// The blinded code systems in which services can be billed. Empty means all.
        pub systems: Vec<Id>,
        /// The same for diagnoses.
        pub diagnosis_systems: Vec<Id>,
        /// The modifiers with a special meaning in the search for possible duplicates.
        pub modifiers: Option<ModifierRules>,
    }
}

json_object! {
    /// What blinded modifiers say about two lines with the same code and day.
    #[derive(Default)]
    pub struct ModifierRules {
        /// These mark a further service, such as a repeated test.
        pub separating: Vec<Id>,
        /// These only describe circumstances, such as telehealth.
        pub informational: Vec<Id>,
    }
}

json_object! {
    /// A price that takes precedence over the schedule's.
    pub struct DatedPrice {
        /// The blinded code.
        pub tag: Id,
        /// The blinded modifiers that a line must have, sorted.
        pub modifiers: Vec<Id>,
        /// The first day, days since 1970.
        pub from: i64,
        /// The last day, days since 1970.
        pub until: Option<i64>,
        /// The allowed amount of one unit, in minor units.
        pub allowed: u64,
    }
}
