//! The reasons of a decision in plain language, with their X12 claim adjustment reason codes (CARC).
//!
//! JavaScript's table is generated from this one.

use carecord_health::claims::api::LineReason;

/// The sentence for a reason, given as the contract writes it. An unknown reason is returned unchanged.
pub fn text(reason: &str) -> &str {
    LineReason::parse_word(reason).map_or(reason, |it| describe(it).1)
}

/// The CARC for a reason. None if the reason is unknown or is not an adjustment.
pub fn carc(reason: &str) -> Option<&'static str> {
    describe(LineReason::parse_word(reason)?).0
}

#[rustfmt::skip]
fn describe(reason: LineReason) -> (Option<&'static str>, &'static str) {
    use LineReason::*;
    match reason {
        Late => (Some("29"), "The claim was filed after the deadline."),
        Excluded => (Some("96"), "The plan excludes this service or diagnosis."),
        NotCovered => (Some("204"), "The plan does not cover this service."),
        Outside => (Some("242"), "The provider is outside the plan's network."),
        Unauthorised => (Some("197"), "The service needed prior authorisation and had none."),
        Covered => (None, "The plan covers this service."),
        AboveAllowed => (Some("45"), "The charge is above the amount that the plan allows."),
        Copay => (Some("3"), "A fixed copay applies."),
        Deductible => (Some("1"), "The yearly deductible was not yet met."),
        Coinsurance => (Some("2"), "The member pays a percentage as coinsurance."),
        Maximum => (None, "The yearly out-of-pocket maximum is reached."),
        NoCoverage => (Some("177"), "The member had no cover on the date of service."),
        OtherPlan => (Some("109"), "Another plan covers this date. The provider must bill that plan."),
        PartlyCovered => (Some("239"), "Cover ended during this service. The provider must bill the covered days separately."),
        Duplicate => (Some("18"), "This service is already on another claim."),
        UnitsExceeded => (Some("198"), "More units were billed than were authorised."),
        OtherPayer => (Some("23"), "Another insurer paid first."),
        Denied => (Some("A1"), "The insurer denied the claim."),
        Voided => (None, "The claim was cancelled."),
        Closed => (Some("16"), "The claim was closed because its record was erased or withdrawn."),
    }
}
