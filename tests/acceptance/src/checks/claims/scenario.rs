//! What happens in a benefit year, as plain data. Amounts are in cents.

/// Days since 1970.
pub(super) type Day = i64;

pub(super) const HOSPITALS: usize = 2;
pub(super) const VISIT: &str = "99213";
pub(super) const X_RAY: &str = "73560";
pub(super) const CHECK_UP: &str = "99395";
pub(super) const THERAPY: &str = "97110";
pub(super) const COSMETIC: &str = "15780";
/// No plan's fee schedule lists this service.
pub(super) const STAY: &str = "99223";

pub(super) struct Scenario {
    pub(super) seed: u64,
    /// The plans' benefit year starts on the first day of this month.
    pub(super) start_month: u8,
    pub(super) plans: Vec<Plan>,
    pub(super) rounds: Vec<Round>,
}

#[derive(Clone, Debug)]
pub(super) struct Plan {
    pub(super) deductible: i64,
    pub(super) coinsurance_percent: i64,
    pub(super) out_of_pocket_max: i64,
    pub(super) filing_days: i64,
    pub(super) covers_unscheduled: bool,
    pub(super) fees: Vec<Fee>,
}

#[derive(Clone, Debug)]
pub(super) struct Fee {
    pub(super) code: &'static str,
    pub(super) allowed: i64,
    pub(super) copay: i64,
    pub(super) deductible: bool,
    pub(super) authorisation: bool,
    pub(super) excluded: bool,
}

/// Events, after which the clerks decide and pay everything that waits.
pub(super) struct Round {
    pub(super) today: Day,
    /// Each member's events, in order.
    pub(super) events: Vec<Vec<Event>>,
    pub(super) clerk: usize,
    pub(super) disturbance: Disturbance,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Disturbance {
    None,
    /// Both clerks decide and pay at the same time.
    BothClerks,
    /// The clerk is killed after so many transactions, and the other clerk takes over.
    Kill(usize),
}

#[derive(Clone, Debug)]
pub(super) enum Event {
    Enrol(Cover),
    Renew {
        plan: usize,
        until: Day,
    },
    ChangePlan(Cover),
    Terminate {
        plan: usize,
        last_day: Day,
    },
    Authorise(Authorisation),
    /// An original, a correction or a repetition: the number and the version tell which.
    Submit(Claim),
    Void(Claim),
    Act(Action, Claim),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    Deny,
    Pend,
    Reopen,
    Appeal,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Cover {
    pub(super) plan: usize,
    pub(super) from: Day,
    pub(super) until: Day,
}

/// An approved request for [`THERAPY`].
#[derive(Clone, Copy, Debug)]
pub(super) struct Authorisation {
    pub(super) hospital: usize,
    pub(super) plan: usize,
    pub(super) from: Day,
    pub(super) until: Day,
    pub(super) units: i64,
}

#[derive(Clone, Debug)]
pub(super) struct Claim {
    pub(super) number: String,
    pub(super) version: u32,
    pub(super) hospital: usize,
    pub(super) plan: usize,
    pub(super) lines: Vec<Line>,
    /// What a first insurer has paid.
    pub(super) other_payer: Option<i64>,
}

#[derive(Clone, Debug)]
pub(super) struct Line {
    pub(super) code: &'static str,
    pub(super) modifier: Option<&'static str>,
    pub(super) from: Day,
    pub(super) until: Day,
    pub(super) units: i64,
    pub(super) charge: i64,
}

/// Every fifth member is a patient of both hospitals.
pub(super) fn hospitals_of(member: usize) -> Vec<usize> {
    if member % 5 == 4 { vec![0, 1] } else { vec![member % HOSPITALS] }
}
