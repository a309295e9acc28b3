//! Draws one member's events of one round.

use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, IteratorRandom};

use super::generator::{Counts, ROUND_DAYS, YEAR_DAYS};
use super::reference::{Entry, Member, State};
use crate::checks::claims::scenario::{
    Action, Authorisation, CHECK_UP, COSMETIC, Claim, Cover, Day, Event, Line, STAY, THERAPY,
    VISIT, X_RAY, hospitals_of,
};

/// A claim whose services are all this recent was decided within the period for appeals.
const APPEAL_DAYS: i64 = 180;

/// Each method that returns an `Option` does nothing if its event is not possible for this member now.
pub(super) struct Draw<'a> {
    pub(super) random: &'a mut StdRng,
    pub(super) member: &'a mut Member,
    pub(super) counts: &'a mut Counts,
    pub(super) index: usize,
    /// Makes claim numbers unique.
    pub(super) prefix: String,
    pub(super) plans: usize,
    pub(super) start: Day,
    /// How far the year has come.
    pub(super) now: Day,
    /// The ledger's day.
    pub(super) today: Day,
    /// A service that ends on this day would become late if the run passed midnight.
    pub(super) avoided: Day,
    pub(super) events: Vec<Event>,
}

impl Draw<'_> {
    pub(super) fn emit(&mut self, kind: &'static str, event: Event) {
        self.count(kind);
        self.member.apply(&event, self.today);
        self.events.push(event);
    }

    fn count(&mut self, kind: &'static str) {
        *self.counts.entry(kind).or_default() += 1;
    }

    pub(super) fn pick(&mut self, states: &[State]) -> Option<Entry> {
        self.member
            .claims
            .iter()
            .filter(|it| states.contains(&it.state))
            .choose(self.random)
            .cloned()
    }

    pub(super) fn busy_round(&mut self, is_first: bool) {
        use State::{Decided, Denied, Pended, Waiting};
        if is_first && self.random.random_bool(0.6) {
            self.authorise();
        }
        if self.random.random_bool(0.7) {
            self.original();
        }
        match self.random.random_range(0..20) {
            0..=5 => self.correct(),
            6..=7 => self.void(),
            8 => self.early_void(),
            9..=10 => self.act("denial", Action::Deny, &[Waiting, Decided]),
            11..=13 => self.act("appeal", Action::Appeal, &[Decided, Denied]),
            14 => self.act("pending", Action::Pend, &[Waiting, Decided]),
            15 => self.act("reopening", Action::Reopen, &[Pended, Denied, Decided]),
            16 => self.resend(),
            17 => self.authorise(),
            _ => self.original(),
        };
        self.change_cover();
    }

    fn change_cover(&mut self) -> Option<()> {
        let Cover { plan, from, until } = *self.member.covers.last()?;
        let past = self.now - self.random.random_range(1..2 * ROUND_DAYS);
        // Some changes fall in the middle of a stay.
        let stay = self.lines().find(|it| it.until > it.from && it.from > past).map(|it| it.from);
        let (last_day, end) = (stay.unwrap_or(past), self.start + YEAR_DAYS);
        let is_within = from <= last_day && last_day < until;
        match self.random.random_range(0..12) {
            0 if is_within => self.emit("past termination", Event::Terminate { plan, last_day }),
            1 if is_within => {
                let plan = (plan + self.random.random_range(1..self.plans)) % self.plans;
                self.emit(
                    "plan change",
                    Event::ChangePlan(Cover { plan, from: last_day + 1, until }),
                );
            }
            2..=7 if until < end.min(self.now + ROUND_DAYS) => {
                self.emit("renewal", Event::Renew { plan, until: end });
            }
            _ => {}
        }
        Some(())
    }

    fn authorise(&mut self) -> Option<()> {
        let from = self.recent_day();
        let authorisation = Authorisation {
            hospital: *hospitals_of(self.index).choose(self.random)?,
            plan: self.member.plan_on(from)?,
            from,
            until: from + self.random.random_range(60..360),
            units: self.random.random_range(1..=5),
        };
        self.emit("authorisation", Event::Authorise(authorisation));
        Some(())
    }

    pub(super) fn original(&mut self) -> Option<()> {
        let claim = self.new_claim()?;
        if self.member.claims.iter().any(|it| it.claim.hospital != claim.hospital) {
            self.count("claim at a second hospital");
        }
        if claim.other_payer.is_some() {
            self.count("second insurer");
        }
        self.emit("claim", Event::Submit(claim));
        Some(())
    }

    /// A claim whose first line is covered and on no other claim, so that it is accepted.
    fn new_claim(&mut self) -> Option<Claim> {
        let first = self.line()?;
        let plan = self.member.plan_on(first.from)?;
        if self.member.gap(plan, &first).is_some() || self.lines().any(|it| it.from == first.from) {
            return None;
        }
        let other_payer =
            self.random.random_bool(0.12).then(|| self.random.random_range(1..=first.charge));
        let mut lines = vec![first];
        for _ in 0..self.random.random_range(0..3) {
            lines.extend(self.further_line());
        }
        let number = format!("{}-{}", self.prefix, self.events.len());
        let hospital = *hospitals_of(self.index).choose(self.random)?;
        Some(Claim { number, version: 1, hospital, plan, lines, other_payer })
    }

    fn correct(&mut self) -> Option<()> {
        let is_under_wrong_plan = |it: &&Entry| {
            it.state == State::Decided
                && self.member.gap(it.claim.plan, &it.claim.lines[0]) == Some("other plan")
        };
        let entry = self.member.claims.iter().find(is_under_wrong_plan).cloned();
        let entry =
            entry.or_else(|| self.pick(&[State::Waiting, State::Decided, State::Denied]))?;
        let kind = if entry.shares().0 > 0 { "correction after payment" } else { "correction" };
        let mut claim = entry.claim.clone();
        claim.version += 1;
        // The last digit is the version's, so that no two versions are equal.
        claim.lines[0].charge =
            self.random.random_range(300..4_000) * 10 + i64::from(claim.version);
        claim.other_payer = claim.other_payer.map(|paid| paid.min(claim.lines[0].charge));
        match self.random.random_range(0..3) {
            0 => claim.lines.truncate(1),
            1 => claim.lines.extend(self.further_line()),
            _ => {}
        }
        // A claim that spans a plan change cannot move.
        let mut lines = claim.lines.iter().chain(&entry.claim.lines);
        let stays = lines.any(|it| self.member.plan_on(it.from) == Some(claim.plan));
        let plan =
            self.member.plan_on(claim.lines[0].from).filter(|_| !stays).unwrap_or(claim.plan);
        if plan != claim.plan {
            self.count("correction to another plan");
        }
        self.emit(kind, Event::Submit(Claim { plan, ..claim }));
        Some(())
    }

    fn resend(&mut self) -> Option<()> {
        let entry = self.pick(&[State::Waiting, State::Decided, State::Denied, State::Voided])?;
        self.emit("repeated submission", Event::Submit(entry.claim));
        Some(())
    }

    fn void(&mut self) -> Option<()> {
        let entry = self.pick(&[State::Waiting, State::Decided, State::Pended])?;
        let kind = if entry.shares().0 > 0 { "void after payment" } else { "void" };
        self.emit(kind, Event::Void(entry.claim));
        Some(())
    }

    fn early_void(&mut self) -> Option<()> {
        let claim = self.new_claim()?;
        self.emit("void before its claim", Event::Void(claim.clone()));
        self.emit("claim", Event::Submit(claim));
        Some(())
    }

    fn act(&mut self, kind: &'static str, action: Action, states: &[State]) -> Option<()> {
        let claim = self.pick(states)?.claim;
        if action == Action::Appeal && claim.lines[0].from + APPEAL_DAYS <= self.now {
            return None;
        }
        self.emit(kind, Event::Act(action, claim));
        Some(())
    }

    fn lines(&self) -> impl Iterator<Item = &Line> {
        self.member.claims.iter().flat_map(|it| &it.claim.lines)
    }

    /// A new service, or one that was billed before, perhaps for the other side of the body.
    fn further_line(&mut self) -> Option<Line> {
        let billed = Vec::from_iter(self.lines().cloned());
        match (billed.choose(self.random).cloned(), self.random.random_range(0..6)) {
            (Some(line), 0) => Some(line),
            (Some(line), 1) => Some(Line { modifier: Some("RT"), ..line }),
            _ => self.line(),
        }
    }

    fn line(&mut self) -> Option<Line> {
        let codes =
            [VISIT, VISIT, X_RAY, X_RAY, CHECK_UP, THERAPY, THERAPY, THERAPY, STAY, STAY, COSMETIC];
        let code = *codes.choose(self.random)?;
        let units =
            if [THERAPY, STAY].contains(&code) { self.random.random_range(1..=4) } else { 1 };
        let from = self.recent_day();
        let until = if code == STAY { from + units } else { from };
        let charge = self.random.random_range(500..4_000) * units * 10 + 1;
        let modifier = (code == X_RAY).then_some("LT");
        (until != self.avoided).then_some(Line { code, modifier, from, until, units, charge })
    }

    /// Mostly a day of this round. A stay that starts on it has ended by now.
    fn recent_day(&mut self) -> Day {
        let first = if self.random.random_bool(0.1) { self.start } else { self.now - ROUND_DAYS };
        self.random.random_range(first..self.now - 4)
    }
}
