//! The reasons of a decision in plain language, with their X12 claim adjustment reason codes (CARC).
//!
//! JavaScript's table is generated from this one.

use carecord_health::claims::api::LineReason;

/// The sentence for a reason, given as the contract writes it. An unknown reason is returned unchanged.
pub fn text(reason: &str) -> &str {
    LineReason::parse_word(reason).map_or(reason, |it| describe(it).2)
}

/// The CARC for a reason. None if the reason is unknown or is not an adjustment.
pub fn carc(reason: &str) -> Option<&'static str> {
    describe(LineReason::parse_word(reason)?).0
}

/// A reason in a few words, for a table cell.
pub fn label(reason: LineReason) -> &'static str {
    describe(reason).1
}

/// The CARC, the label and the sentence.
#[rustfmt::skip]
fn describe(reason: LineReason) -> (Option<&'static str>, &'static str, &'static str) {
    use LineReason::*;
    match reason {
        Late => (Some("29"), "filed late", "The claim was filed after the deadline."),
        Excluded => (Some("96"), "excluded", "The plan excludes this service or diagnosis."),
        NotCovered => (Some("204"), "not covered", "The plan does not cover this service."),
        Outside => (Some("242"), "out of network", "The provider is outside the plan's network."),
        Unauthorised => (Some("197"), "no prior authorisation", "The service needed prior authorisation and had none."),
        Covered => (None, "covered", "The plan covers this service."),
        AboveAllowed => (Some("45"), "above allowed amount", "The charge is above the amount that the plan allows."),
        Copay => (Some("3"), "copay", "A fixed copay applies."),
        Deductible => (Some("1"), "deductible", "The yearly deductible was not yet met."),
        Coinsurance => (Some("2"), "coinsurance", "The member pays a percentage as coinsurance."),
        Maximum => (None, "out-of-pocket maximum applied", "The yearly out-of-pocket maximum limits the share."),
        NoCoverage => (Some("177"), "no cover on that day", "The member had no cover on the date of service."),
        OtherPlan => (Some("109"), "bill the other plan", "Another plan covers this date. The provider must bill that plan."),
        PartlyCovered => (Some("239"), "cover ended during service", "Cover ended during this service. The provider must bill the covered days separately."),
        Duplicate => (Some("18"), "duplicate", "This service is already on another claim."),
        UnitsExceeded => (Some("198"), "authorised units exceeded", "More units were billed than were authorised."),
        OtherPayer => (Some("23"), "other insurer paid", "Another insurer paid first."),
        Denied => (Some("A1"), "denied", "The insurer denied the claim."),
        Voided => (None, "voided", "The claim was cancelled."),
        Closed => (Some("16"), "closed", "The claim was closed because its record was erased or withdrawn."),
    }
}
