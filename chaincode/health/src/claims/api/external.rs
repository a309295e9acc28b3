//! What an insurer's own system states for an external plan, in the terms of an X12 835 (decision 112).

use carecord_chaincode::json_object;

use crate::{
    claims::api::{
        annex::PriorResult, benefits::CostSharing, coverage::AuthorisationDetails,
        filing::OtherPayer,
    },
    ids::{Commitment, Id},
    vocabulary::vocabulary,
};

vocabulary! {
    /// Who bears an adjustment: X12's claim adjustment group code.
    open AdjustmentGroup {
        /// The provider writes it off under its contract.
        Contractual = "CO",
        /// The member owes it.
        Patient = "PR",
        /// Another cause, such as another insurer's payment.
        Other = "OA",
        /// The insurer reduces the payment, and the member does not owe it.
        Payer = "PI",
    }
}

json_object! {
    /// A part of a line's charge that the insurer does not pay.
    pub struct LineAdjustment {
        /// Who bears it.
        pub group: AdjustmentGroup,
        /// The claim adjustment reason code (CARC), such as `45`.
        pub reason: String,
        /// The amount, in minor units.
        pub amount: u64,
    }
}

json_object! {
    /// The insurer's decision on one line. The payment and the adjustments add up to the line's charge.
    #[derive(Default)]
    pub struct StatedLine {
        /// What the insurer pays, in minor units.
        pub paid: u64,
        /// Why it does not pay the rest.
        pub adjustments: Vec<LineAdjustment>,
        /// Remittance advice remark codes (RARC), such as `N130`.
        pub remarks: Vec<String>,
    }
}

json_object! {
    /// The insurer's decision on a claim.
    #[derive(Default)]
    pub struct StatedDecision {
        /// One for each line, in the claim's order.
        pub lines: Vec<StatedLine>,
        /// The lines' codes for the hospital's remittance, encrypted under the plan's key, in hexadecimal.
        pub codes: Option<String>,
    }
}

json_object! {
    /// What an insurer's own system needs of a claim, besides its explanation and its record.
    #[derive(Default)]
    #[non_exhaustive]
    pub struct ClaimFacts {
        /// The insurer's number for the member.
        pub member_number: Option<String>,
        /// What an insurer that pays first has paid.
        pub other_payer: Option<OtherPayer>,
        /// The same for each line. Empty if the hospital gave only the total.
        pub prior_results: Vec<PriorResult>,
        /// Empty unless the claim's present decision was stated.
        pub stated: Vec<StatedLine>,
    }
}

json_object! {
    /// The stated decisions behind one claim of a remittance.
    #[non_exhaustive]
    pub struct RemittedDecision {
        /// The claim.
        pub claim: Id,
        /// The decision that this payee's previous remittance had.
        pub reversed: Option<StatedDecision>,
        /// The decision that is paid now. Absent for a claim that is denied or cancelled as a whole.
        pub decision: Option<StatedDecision>,
    }
}

json_object! {
    /// What the member pays for one kind of service.
    pub struct ServiceBenefit {
        /// Its name. Absent for the services that are in no category.
        pub name: Option<String>,
        /// Absent if it is not covered.
        pub sharing: Option<CostSharing>,
    }
}

json_object! {
    /// A member's benefits, as the insurer's own system states them.
    #[derive(Default)]
    pub struct BenefitStatement {
        /// What the member pays for each kind of service.
        pub services: Vec<ServiceBenefit>,
        /// The deductible that is left, in minor units.
        pub deductible_left: Option<u64>,
        /// What is left until the out-of-pocket maximum, in minor units.
        pub out_of_pocket_left: Option<u64>,
    }
}

json_object! {
    /// What a front desk needs besides a member's cover.
    #[non_exhaustive]
    pub struct DeskBenefits {
        /// Whether the insurer's own system decides the plan's claims. The plan's terms then mean nothing.
        pub external: bool,
        /// Whether the member has consented to claims. Only a practitioner is told.
        pub has_consent: Option<bool>,
        /// Absent if the plan's schedule was not given, or if the insurer has stated nothing for this benefit year.
        pub benefits: Option<BenefitStatement>,
        /// When the insurer stated them, seconds since 1970.
        pub stated: Option<i64>,
    }
}

json_object! {
    /// A request for prior authorisation that an external plan has not answered.
    #[non_exhaustive]
    pub struct OpenAuthorisation {
        /// The request.
        pub details: AuthorisationDetails,
        /// The service's code, encrypted under the plan's key, in hexadecimal. An earlier release's client sends none.
        pub code: Option<String>,
    }
}

json_object! {
    /// The days of one period of cover.
    #[derive(Copy)]
    pub struct CoverPeriod {
        /// The first covered day, days since 1970.
        pub from: i64,
        /// The last covered day, days since 1970.
        pub until: i64,
    }
}

json_object! {
    /// All of a member's cover under one plan. Repeating it changes nothing.
    pub struct CoverPeriods {
        /// A random id, from which those of new enrolments are derived.
        pub id: Id,
        /// The plan.
        pub plan: Id,
        /// The member.
        pub patient: Id,
        /// The commitment to the member's secret, used if a new enrolment is needed.
        pub secret: Commitment,
        /// In order, without overlaps. Every other day is not covered.
        pub periods: Vec<CoverPeriod>,
    }
}

json_object! {
    /// An insurance card that a patient has shown at a front desk, and that the insurer has not matched yet.
    #[non_exhaustive]
    pub struct PresentedCard {
        /// The plan.
        pub plan: Id,
        /// Who has shown it.
        pub patient: Id,
        /// The member number and the date of birth, encrypted under the plan's key, in hexadecimal.
        pub sealed: String,
    }
}
