//! Plans, periods of cover, benefits and prior authorisations.

use carecord_chaincode::json_object;

use crate::{
    claims::model::{Authorisation, Enrolment, Plan},
    ids::{Commitment, Id, MspId},
    vocabulary::{Decision, vocabulary},
};

json_object! {
    /// Settings of a plan besides its terms.
    #[derive(Default)]
    pub struct PlanOptions {
        /// The month in which the benefit year starts. The default is 1.
        pub year_start_month: Option<u32>,
        /// The day of that month. The default is 1.
        pub year_start_day: Option<u32>,
        /// The ISO 4217 code of the currency in which claims are billed.
        pub billed: Option<String>,
        /// The number of decimal places of that currency.
        pub decimals: Option<u32>,
    }
}

json_object! {
    /// A plan with its settings.
    pub struct PlanDetails {
        /// The plan.
        pub plan: Plan,
        /// Its settings.
        pub options: PlanOptions,
        /// False while `Migrate` has older data of this channel left to index.
        pub migrated: bool,
    }
}

json_object! {
    /// The result of one step of `Migrate`.
    pub struct MigrationProgress {
        /// Whether all older data is indexed.
        pub done: bool,
    }
}

vocabulary! {
    /// How a member's cover changes.
    CoverAction {
        /// Adds a period from `from` to `until`. An overlap is refused.
        Enrol = "enrol",
        /// Extends the member's latest cover under the plan to `until`.
        Renew = "renew",
        /// Ends all cover before `from`, and starts the plan on that day.
        ChangePlan = "changePlan",
        /// Covers `from` to `until`: extends cover under the same plan, and replaces another plan.
        Extend = "extend",
        /// Ends all cover with this insurer after `until`.
        Terminate = "terminate",
    }
}

json_object! {
    /// A change of a member's cover. Repeating it changes nothing.
    pub struct CoverChange {
        /// What to do.
        pub action: CoverAction,
        /// A random id, used if a new enrolment is needed.
        pub id: Id,
        /// The plan.
        pub plan: Id,
        /// The member.
        pub patient: Id,
        /// The commitment to the member's secret, used if a new enrolment is needed.
        pub secret: Commitment,
        /// The first covered day, days since 1970.
        pub from: Option<i64>,
        /// The last covered day, days since 1970. A plan change keeps the present one by default.
        pub until: Option<i64>,
    }
}

json_object! {
    /// A member's cover after a change.
    pub struct CoverResult {
        /// The enrolment that was made or changed. It ends before it starts if no day is left.
        pub enrolment: Enrolment,
        /// The plan whose cover a plan change has shortened.
        pub previous_plan: Option<Id>,
        /// Whether decided claims may be affected, so that `Review` is due.
        pub review: bool,
    }
}

json_object! {
    /// A member whose claims must be checked against changed cover.
    pub struct CoverReview {
        /// The member.
        pub patient: Id,
        /// All plans that the member has had.
        pub plans: Vec<Id>,
        /// The hospitals that have claims for the member.
        pub providers: Vec<MspId>,
    }
}

json_object! {
    /// The result of one step of `Review`.
    pub struct ReviewProgress {
        /// The claims that now wait for a new decision.
        pub reopened: Vec<Id>,
        /// Whether all of the member's claims have been checked.
        pub done: bool,
    }
}

json_object! {
    /// A member's benefits on one day. Without cover, the optional fields are absent.
    pub struct Benefits {
        /// The member.
        pub patient: Id,
        /// The day, days since 1970.
        pub day: i64,
        /// Whether the member is covered on that day.
        pub covered: bool,
        /// The cover.
        pub enrolment: Option<Enrolment>,
        /// The plan with its terms.
        pub plan: Option<Plan>,
        /// The currency in which claims are billed, if the ledger knows it.
        pub currency: Option<String>,
        /// Whether the calling hospital, or else the member's own, is in the plan's network.
        pub in_network: bool,
        /// The first day of the benefit year, days since 1970.
        pub year_start: Option<i64>,
        /// The last day of the benefit year, days since 1970.
        pub year_end: Option<i64>,
        /// False if what is left is unknown, because a key is missing or decisions are not adopted.
        pub complete: bool,
        /// The deductible that is left, in minor units. Absent if unknown.
        pub deductible_left: Option<u64>,
        /// What is left until the out-of-pocket maximum, in minor units. Absent if unknown or unlimited.
        pub out_of_pocket_left: Option<u64>,
        /// When usage at other hospitals was last updated, seconds since 1970.
        pub elsewhere_as_of: Option<i64>,
    }
}

json_object! {
    /// A request for prior authorisation.
    pub struct AuthorisationRequest {
        /// Chosen by the client.
        pub id: Id,
        /// The plan.
        pub plan: Id,
        /// The member.
        pub patient: Id,
        /// The commitment to the service, with the salt that the member's key gives for `id`.
        pub service: Commitment,
        /// The first day, days since 1970. The default is today.
        pub from: Option<i64>,
        /// The last day, days since 1970.
        pub until: Option<i64>,
        /// The number of units. Absent means no limit.
        pub units: Option<u32>,
    }
}

json_object! {
    /// The insurer's answer to a request for prior authorisation.
    pub struct AuthorisationAnswer {
        /// The request.
        pub id: Id,
        /// Whether it is approved.
        pub decision: Decision,
        /// The first day, days since 1970. The default is the request's.
        pub from: Option<i64>,
        /// The last day, days since 1970. The default is 90 days from today, or the request's if that is later.
        pub until: Option<i64>,
        /// The number of units. The default is the request's.
        pub units: Option<u32>,
    }
}

json_object! {
    /// A prior authorisation with its limits.
    pub struct AuthorisationDetails {
        /// The request and its answer.
        pub authorisation: Authorisation,
        /// The plan.
        pub plan: Id,
        /// The member.
        pub patient: Id,
        /// The first day, days since 1970. Absent means no limit.
        pub from: Option<i64>,
        /// The last day, as requested or as approved, days since 1970.
        pub until: Option<i64>,
        /// The number of units. Absent means no limit.
        pub units: Option<u32>,
        /// The units that decided claims have used. Only `Authorisations` gives it, with a key.
        pub used: Option<u32>,
        /// The day from which it is withdrawn, days since 1970.
        pub withdrawn: Option<i64>,
    }
}
