//! The facts of claims and accounts that the released types have no fields for.

use carecord_chaincode::json_object;

use crate::{
    claims::api::{
        account::{MemberKey, YearUsage},
        benefits::CostSharing,
        decision::ExplainedLine,
    },
    ids::Id,
};

json_object! {
    /// The transient field `annex` of a filing.
    #[derive(Default)]
    pub struct FilingAnnex {
        /// The claim's code in FHIR's `claim-type` system.
        pub claim_type: Option<String>,
        /// Whether its type of bill says that it corrects no other claim.
        pub stated_original: bool,
        /// The inpatient stay that it bills.
        pub stay: Option<InpatientStay>,
        /// What the provider has collected from the member, in minor units.
        pub patient_paid: u64,
        /// What the first insurer has allowed for the whole claim, in minor units.
        pub other_allowed: Option<u64>,
        /// One entry for each line of the filing.
        pub lines: Vec<LineAnnex>,
        /// The identifier systems of its claim numbers. This is all that a void needs.
        pub number_systems: Option<NumberSystems>,
    }
}

json_object! {
    /// The identifier systems that tell equal claim numbers apart.
    #[derive(Default)]
    pub struct NumberSystems {
        /// That of the filing's own number.
        pub own: Option<String>,
        /// That of the first name in its `replaces`.
        pub replaced: Option<String>,
    }
}

json_object! {
    /// What a service can share with a different one.
    pub struct ServiceGroups {
        /// Blinded codes of its groups, such as a revenue code or the code of all medications.
        pub codes: Vec<Id>,
        /// The blinded systems of its own codes. Two services of a group can be told apart only in a common system.
        pub systems: Vec<Id>,
    }
}

json_object! {
    /// The days of an inpatient stay.
    #[derive(Copy)]
    pub struct InpatientStay {
        /// The day of admission, days since 1970.
        pub from: i64,
        /// The day of discharge, days since 1970.
        pub until: i64,
    }
}

json_object! {
    /// Further facts of one line.
    #[derive(Default)]
    pub struct LineAnnex {
        /// Blinded codes that select rules and identify no duplicate, such as a revenue code.
        pub codes: Vec<Id>,
        /// The blinded systems of the service's codes.
        pub systems: Vec<Id>,
        /// The blinded systems of its diagnoses.
        pub diagnosis_systems: Vec<Id>,
        /// The blinded place of service.
        pub place: Option<Id>,
        /// The quantity in thousandths of a unit, if it differs from the line's whole units.
        pub thousandths: Option<u64>,
        /// Whether the quantity may not be in the units that a price is for, such as minutes.
        pub unclear_units: Option<bool>,
        /// The first insurer's result. Either all lines have one, or none has.
        pub other_payer: Option<PriorResult>,
        /// Absent if each of its codes identifies the service.
        pub groups: Option<ServiceGroups>,
    }
}

json_object! {
    /// What the insurers that pay first have decided.
    #[derive(Copy, Default)]
    pub struct PriorResult {
        /// What they have paid, in minor units.
        pub paid: u64,
        /// What they have allowed, in minor units.
        pub allowed: Option<u64>,
        /// What is still owed after their payments and write-offs, in minor units.
        pub remaining: Option<u64>,
    }
}

json_object! {
    /// The rule by which a line was decided.
    #[derive(Default)]
    pub struct AppliedBenefit {
        /// Its benefit category.
        pub category: Option<String>,
        /// Absent if the line is not covered, or an earlier version has decided it.
        pub sharing: Option<CostSharing>,
        /// The quantity in thousandths of a unit, if the line has no whole number of units.
        pub thousandths: Option<u64>,
        /// The names of the limits that were reached.
        pub reached: Vec<String>,
    }
}

json_object! {
    /// What a claim's explanation does not have.
    #[derive(Default)]
    pub struct ClaimBreakdown {
        /// One entry for each line. Empty while the claim is undecided.
        pub benefits: Vec<AppliedBenefit>,
        /// What the provider has collected from the member, in minor units.
        pub patient_paid: u64,
    }
}

json_object! {
    /// The lines of one claim in a remittance. Its payment is their benefit minus that of `reversed`.
    pub struct RemittedServices {
        /// The claim.
        pub claim: Id,
        /// The insurer's number for the member.
        pub member_number: Option<String>,
        /// The lines as this payee's previous remittance had them.
        pub reversed: Vec<ExplainedLine>,
        /// The lines as they are decided now. Empty if the claim has moved to another payee.
        pub lines: Vec<ExplainedLine>,
    }
}

json_object! {
    /// The members who share a subscriber's limits.
    pub struct MemberFamily {
        /// The subscriber id.
        pub subscriber: String,
        /// The group keys that find and open the family's accounts.
        pub keys: Vec<MemberKey>,
        /// What the relatives had used when they were last read. Only `Family` gives it.
        pub relatives: Option<Vec<YearUsage>>,
    }
}
