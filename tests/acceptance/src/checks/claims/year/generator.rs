//! Makes a random benefit year from a seed. It asks the reference calculator which events are possible.

use std::collections::BTreeMap;

use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use time::{Date, Month};

use super::events::Draw;
use super::reference::{Member, State};
use crate::checks::claims::scenario::{
    Action, CHECK_UP, COSMETIC, Claim, Cover, Day, Disturbance, Event, Fee, HOSPITALS, Line, Plan,
    Round, STAY, Scenario, THERAPY, VISIT, X_RAY,
};

const PLANS: usize = 3;
const ROUNDS: usize = 6;
/// The last round reaches into the next benefit year.
pub(super) const ROUND_DAYS: i64 = 70;
pub(super) const YEAR_DAYS: i64 = ROUNDS as i64 * ROUND_DAYS;
/// If the clock cannot be set, services in so many days at the start of the year are filed late.
const LATE_DAYS: i64 = 10;
/// More than all overpayments of a year.
const CLOSING_CHARGE: i64 = 100_000_000;

/// How often each kind of event and each rule occurred.
pub(super) type Counts = BTreeMap<&'static str, usize>;

#[derive(Clone, Copy)]
pub(super) struct Settings {
    pub(super) seed: u64,
    pub(super) members: usize,
    /// So many of the members have events in every round. The others have one claim.
    pub(super) busy_members: usize,
    pub(super) calendar_year: i32,
    /// Today on a real network, whose clock cannot be set. Without it, time passes with the rounds.
    pub(super) today: Option<Day>,
}

/// A scenario, and the result that the reference calculator expects.
pub(super) struct Year {
    pub(super) scenario: Scenario,
    pub(super) members: Vec<Member>,
    pub(super) counts: Counts,
}

struct Generator {
    settings: Settings,
    random: StdRng,
    start: Day,
    next_year: Day,
    year: Year,
}

pub(super) fn generate(settings: Settings) -> Year {
    let mut random = StdRng::seed_from_u64(settings.seed);
    let month = if random.random() { Month::January } else { Month::July };
    let [start, next_year] = [0, 1].map(|later| {
        let date = Date::from_calendar_date(settings.calendar_year + later, month, 1);
        date.expect("the first of a month").midnight().assume_utc().unix_timestamp() / 86_400
    });
    let filing_days = settings.today.map_or(120, |today| today - start - LATE_DAYS);
    let plans = (0..PLANS).map(|at| plan(&mut random, at, filing_days)).collect();
    let scenario =
        Scenario { seed: settings.seed, start_month: month.into(), plans, rounds: Vec::new() };
    let members = vec![Member::default(); settings.members];
    let year = Year { scenario, members, counts: Counts::new() };
    let mut generator = Generator { settings, random, start, next_year, year };
    for round in 0..=ROUNDS {
        generator.round(round);
    }
    generator.year
}

fn plan(random: &mut StdRng, at: usize, filing_days: i64) -> Plan {
    let mut fee = |code| Fee {
        code,
        allowed: random.random_range(8_000..30_000),
        copay: if code == VISIT { 2_500 } else { 0 },
        deductible: code != CHECK_UP,
        authorisation: code == THERAPY,
        excluded: code == COSMETIC,
    };
    let fees = [VISIT, X_RAY, CHECK_UP, THERAPY, COSMETIC].map(&mut fee).to_vec();
    let deductible = random.random_range(5_000..40_000);
    Plan {
        deductible,
        coinsurance_percent: *[10, 20, 25, 35, 50].choose(random).expect("a list of five"),
        out_of_pocket_max: deductible + random.random_range(5_000..50_000),
        filing_days,
        covers_unscheduled: at != PLANS - 1,
        fees,
    }
}

impl Generator {
    fn round(&mut self, round: usize) {
        let now = self.start + (round as i64 + 1) * ROUND_DAYS;
        let today = self.settings.today.unwrap_or(now);
        let events =
            (0..self.settings.members).map(|at| self.events(at, round, now, today)).collect();
        let disturbance = match round % 3 {
            0 => Disturbance::None,
            1 => Disturbance::BothClerks,
            _ => Disturbance::Kill(self.random.random_range(1..=self.settings.busy_members / 2)),
        };
        self.year.scenario.rounds.push(Round { today, events, clerk: round % 2, disturbance });
        for member in &mut self.year.members {
            for rule in member.decide(&self.year.scenario.plans, self.next_year) {
                *self.year.counts.entry(rule).or_default() += 1;
            }
        }
    }

    fn events(&mut self, index: usize, round: usize, now: Day, today: Day) -> Vec<Event> {
        let is_busy = (HOSPITALS..HOSPITALS + self.settings.busy_members).contains(&index);
        let days =
            if is_busy { self.random.random_range(150..600).min(YEAR_DAYS) } else { YEAR_DAYS };
        let plan = if index < HOSPITALS { 0 } else { self.random.random_range(0..PLANS) };
        let mut draw = Draw {
            random: &mut self.random,
            member: &mut self.year.members[index],
            counts: &mut self.year.counts,
            index,
            prefix: format!("S{}-M{index}-R{round}", self.settings.seed),
            plans: PLANS,
            start: self.start,
            now,
            today,
            avoided: self.start + LATE_DAYS,
            events: Vec::new(),
        };
        if round == 0 {
            draw.emit(
                "enrolment",
                Event::Enrol(Cover { plan, from: self.start, until: self.start + days }),
            );
        }
        match round {
            ROUNDS if index < HOSPITALS => close(&mut draw),
            ROUNDS => {}
            _ if is_busy => draw.busy_round(round == 0),
            _ if round == index % ROUNDS => drop(draw.original()),
            _ => {}
        }
        if round == ROUNDS - 1 {
            // A pended claim keeps its payment, so none may be left at the end.
            while let Some(entry) = draw.pick(&[State::Pended]) {
                draw.emit("reopening", Event::Act(Action::Reopen, entry.claim));
            }
        }
        draw.events
    }
}

/// One large claim of each hospital ends the year. Every remaining overpayment must be offset against it.
fn close(draw: &mut Draw<'_>) {
    let day = draw.start + YEAR_DAYS;
    let line = Line {
        code: STAY,
        modifier: None,
        from: day,
        until: day,
        units: 1,
        charge: CLOSING_CHARGE,
    };
    let (number, hospital) = (draw.prefix.clone(), draw.index);
    let claim =
        Claim { number, version: 1, hospital, plan: 0, lines: vec![line], other_payer: None };
    draw.emit("claim", Event::Submit(claim));
}
