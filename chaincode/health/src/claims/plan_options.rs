//! A plan's benefit year and billing currency.

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    calendar,
    claims::{
        api::{PlanDetails, PlanOptions},
        coverage::Covers,
        index, keys,
        model::Plan,
    },
    error,
    ids::Id,
    model::Subject,
    person,
    vocabulary::Role,
};

/// The days of each month. A benefit year cannot start on 29 February.
const MONTH_DAYS: [u32; 12] = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];
const DECIMALS_MAX: u32 = 18;

impl PlanOptions {
    pub(super) fn check(&self) -> Result<(), ContractError> {
        let (month, day) = self.start();
        let days = month.checked_sub(1).and_then(|index| MONTH_DAYS.get(index as usize));
        if !days.is_some_and(|days| (1..=*days).contains(&day)) {
            return Err(codes::VALUE
                .because("a benefit year must start on a day that every year has")
                .at("/options/yearStartDay"));
        }
        if self.decimals.is_some_and(|it| it > DECIMALS_MAX) {
            return Err(codes::VALUE
                .because("the currency has too many decimal places")
                .at("/options/decimals"));
        }
        self.billed.as_ref().map_or(Ok(()), |code| self.check_currency(code, "/options/billed"))
    }

    /// Refuses a currency in which this plan is not billed.
    pub(super) fn check_currency(&self, code: &str, at: &str) -> Result<(), ContractError> {
        let is_code =
            (3..=6).contains(&code.len()) && code.bytes().all(|it| it.is_ascii_uppercase());
        if is_code && self.billed.as_ref().is_none_or(|billed| billed == code) {
            return Ok(());
        }
        Err(codes::VALUE
            .because("this is not the code of the currency in which the plan is billed")
            .at(at))
    }

    pub(super) fn is_calendar_year(&self) -> bool {
        self.start() == (1, 1)
    }

    /// The first day of the benefit year that contains `day`.
    pub(super) fn year_start(&self, day: i64) -> i64 {
        let year = calendar::year(day);
        Some(self.start_in(year))
            .filter(|start| *start <= day)
            .unwrap_or_else(|| self.start_in(year - 1))
    }

    /// The day on which a benefit year starts in a calendar year from 1899 on.
    pub(super) fn start_in(&self, year: i64) -> i64 {
        let (month, day) = self.start();
        let earlier: u32 = MONTH_DAYS.iter().take(month as usize - 1).sum();
        let in_1899 = calendar::DAY_MIN - 365 + i64::from(earlier + day - 1);
        calendar::years_later(in_1899, u32::try_from(year - 1899).unwrap_or(0))
    }

    fn start(&self) -> (u32, u32) {
        (self.year_start_month.unwrap_or(1), self.year_start_day.unwrap_or(1))
    }
}

/// The last day of the benefit year that starts on `start`.
pub(super) fn year_end(start: i64) -> i64 {
    calendar::years_later(start, 1) - 1
}

pub(super) fn load(
    context: &mut Context<'_>,
    id: &Id,
) -> Result<(Plan, PlanOptions), ContractError> {
    let plan = context.get(&keys::plan(id))?.ok_or_else(absent)?;
    Ok((plan, context.get(&keys::plan_options(id))?.unwrap_or_default()))
}

/// A plan of the clerk's own insurer.
pub(super) fn of_clerk(
    context: &mut Context<'_>,
    clerk: &Subject,
    id: &Id,
) -> Result<(Plan, PlanOptions), ContractError> {
    Some(load(context, id)?).filter(|(plan, _)| plan.insurer == clerk.msp).ok_or_else(absent)
}

/// `PlanDetails(planId)`: for its insurer, its members, and any practitioner who was given the id.
pub(crate) fn details(context: &mut Context<'_>, id: Id) -> Result<PlanDetails, ContractError> {
    let caller = person::caller(context)?;
    let (plan, options) = load(context, &id)?;
    let may_read = match caller.role {
        Role::Insurer => plan.insurer == caller.msp,
        Role::Patient => Covers::load(context, &plan.insurer, &caller.id)?.latest(&id).is_some(),
        _ => true,
    };
    let migrated = index::is_complete(context)?;
    may_read.then_some(PlanDetails { plan, options, migrated }).ok_or_else(absent)
}

fn absent() -> ContractError {
    error::ABSENT.because("no such plan of the caller")
}
