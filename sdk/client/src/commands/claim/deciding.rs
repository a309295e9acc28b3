//! The insurer decides what was handed in. Several workers may do so at once, with one file of books or with one each.

use std::collections::BTreeSet;

use carecord_health::claims::outcome::{Accumulators, Outcome as Decision};
use carecord_health::claims::{Claim, DecidedYear, Sums};
use carecord_health::ids::{Commitment, Id};
use carecord_health::vocabulary::ClaimStatus;
use carecord_sdk::health::Person;
use carecord_sdk::health::claims::{Asked, Basis, Decided, Insurance, Lines, OpenedBill, Openings};
use serde_json::{Value, json};

use super::books::Books;
use super::insurer::BooksAt;
use super::papers::PlanPaper;
use crate::codes::Code;
use crate::commands::acting::Acting;
use crate::error::{Failure, Missing, Outcome};
use crate::session::from_sdk;

/// An insurer's clerk at work, with all that decisions can be opened with.
pub(crate) struct Desk {
    pub(crate) me: Acting,
    pub(crate) insurance: Insurance,
    pub(super) books: Books,
    /// The claim that was opened last: each opening stands in its patient's trail.
    opened: Option<(Commitment, OpenedBill)>,
}

/// What a decision rests on, and what it comes to.
struct Proposal {
    lines: Lines,
    authorised: Vec<Asked>,
    sums: Option<Sums>,
    paid: Option<Accumulators>,
    earlier: Option<Decision>,
    decided: Decided,
}

/// Decides all claims on the plan that wait, in the order in which they were handed in.
///
/// One that cannot be decided, as its patient no longer lets the insurer read it, keeps no other from it.
pub(super) async fn adjudicate(me: &Acting, step: BooksAt) -> Outcome<()> {
    let (mut shown, mut undecided) = (Vec::new(), None);
    for part in PlanPaper::read(&step.plan)?.parts() {
        undecided = Desk::open(me, &part, &step).await?.decide_all(&mut shown).await?.or(undecided);
    }
    if let Some(failure) = undecided.filter(|_| shown.is_empty()) {
        return Err(failure);
    }
    let columns = [
        ("CLAIM", "/claim"),
        ("PATIENT", "/patient"),
        ("ASKED", "/totals/submitted"),
        ("INSURER PAYS", "/totals/insurer"),
        ("PATIENT PAYS", "/totals/patient"),
        ("WRITTEN OFF", "/totals/writeOff"),
    ];
    me.list("decisions", &shown, columns);
    Ok(())
}

// === impl Desk ===

impl Desk {
    pub(super) async fn open(me: &Acting, part: &PlanPaper, step: &BooksAt) -> Outcome<Self> {
        let me = step.witnesses.of(&part.desk_of(me).await?)?;
        Ok(Self {
            insurance: part.insurance()?,
            books: Books::open(&me, &step.books)?,
            me,
            opened: None,
        })
    }

    /// The same with books in memory.
    pub(crate) async fn of_program(me: &Acting, part: &PlanPaper) -> Outcome<Self> {
        let (me, books) =
            (part.desk_of(me).await?, Books::in_memory(me.session.decision_keys(&me.user)?));
        Ok(Self { insurance: part.insurance()?, books, me, opened: None })
    }

    /// The claims on its plan.
    pub(super) async fn claims(&self) -> Outcome<Vec<Claim>> {
        let claims = self.me.ask(async |person| person.claims().await).await?;
        Ok(claims.into_iter().filter(|claim| claim.plan == self.insurance.plan.id).collect())
    }

    /// What a member has paid under this plan in a year.
    pub(super) async fn paid(
        &mut self,
        enrolment: &Id,
        year: i64,
    ) -> Outcome<Option<Accumulators>> {
        let years = self.me.ask(async |person| person.decisions(enrolment).await).await?;
        let Some(year) = years.into_iter().find(|it| it.year == year) else { return Ok(None) };
        self.complete(&year, |openings| openings.paid(&year.sums.paid).is_some()).await?;
        Ok(self.books.openings().paid(&year.sums.paid).cloned())
    }

    /// Adds each decision to `shown`; answers why the last claim that is left waits.
    async fn decide_all(&mut self, shown: &mut Vec<Value>) -> Outcome<Option<Failure>> {
        let mut claims = self.claims().await?;
        claims.retain(|it| it.status != ClaimStatus::Adjudicated);
        claims.sort_by_key(|claim| claim.submitted);
        let (mut undecided, mut away) = (None, BTreeSet::new());
        for claim in claims {
            if away.contains(&claim.provider) {
                continue;
            }
            let (id, patient, provider) =
                (claim.id.clone(), claim.patient.clone(), claim.provider.clone());
            match self.decide(claim).await {
                Ok(Decision { totals, .. }) => {
                    shown.push(json!({"claim": id, "patient": patient, "totals": totals}))
                }
                Err(failure) if failure.code() == Code::Witness.text() => return Err(failure),
                Err(failure) => {
                    self.me.note(&format!(
                        "claim {id} waits: {} {}",
                        failure.code(),
                        failure.cause()
                    ));
                    if failure.is_of_network() {
                        away.insert(provider);
                    }
                    undecided = Some(failure);
                }
            }
        }
        Ok(undecided)
    }

    /// What was done, with its codes.
    pub(crate) async fn bill(&mut self, claim: &Claim) -> Outcome<OpenedBill> {
        if let Some((_, bill)) = self.opened.as_ref().filter(|(lines, _)| *lines == claim.lines) {
            return Ok(bill.clone());
        }
        let bill =
            self.me.ask(async |person| person.open_coded(&self.insurance, claim).await).await?;
        Ok(self.opened.insert((claim.lines.clone(), bill)).1.clone())
    }

    /// Who pays what, as it is decided or would be now; nothing is sent.
    pub(crate) async fn propose(&mut self, claim: &Claim) -> Outcome<Decision> {
        match claim.status {
            ClaimStatus::Adjudicated => Ok(self.decided(claim).await?.outcome),
            _ => Ok(self.proposal(claim).await?.decided.outcome),
        }
    }

    async fn proposal(&mut self, claim: &Claim) -> Outcome<Proposal> {
        let OpenedBill { lines, services, .. } = self.bill(claim).await?;
        let services = [services.as_slice(), self.books.services()].concat();
        let authorised =
            answered(self.me.ask(async |person| person.authorised(claim, &services).await).await?)?;
        let sums = self.year_before(claim, lines.lines.year()).await?.map(|year| year.sums);
        let openings = self.books.openings();
        let paid = sums.as_ref().and_then(|sums| openings.paid(&sums.paid)).cloned();
        let earlier = claim.outcome.as_ref().and_then(|outcome| openings.outcome(outcome)).cloned();
        let basis = Basis {
            lines: &lines,
            paid: paid.as_ref(),
            earlier: earlier.as_ref(),
            authorised: &authorised,
        };
        let carried = self.me.ask(async |person| person.carried(&claim.enrolment).await).await?;
        let left = self.insurance.less(carried.in_force(lines.lines.year()));
        let decided =
            left.propose_under(self.books.key(), claim, basis).map_err(|error| from_sdk(&error))?;
        Ok(Proposal { lines, authorised, sums, paid, earlier, decided })
    }

    /// Decides one claim, or says what another worker has decided.
    pub(crate) async fn decide(&mut self, claim: Claim) -> Outcome<Decision> {
        let (me, insurance, id) = (self.me.clone(), self.insurance.clone(), claim.id.clone());
        let mut tried = None;
        loop {
            let Proposal { lines, authorised, sums, paid, earlier, decided } =
                self.proposal(&claim).await?;
            let basis = Basis {
                lines: &lines,
                paid: paid.as_ref(),
                earlier: earlier.as_ref(),
                authorised: &authorised,
            };
            self.books.enter(&decided)?;
            let send = async |person: &Person| person.adjudicate(&insurance, &decided, basis).await;
            let failure = match me.change(send).await {
                Ok(decided) => return Ok(decided.outcome),
                Err(failure) => failure,
            };
            // It may be decided all the same: an answer was lost, or another worker was faster.
            let now = me.change(async |person| person.claim(&id).await).await?;
            if now.status == ClaimStatus::Adjudicated {
                return Ok(self.decided(&now).await?.outcome);
            }
            // Another worker decided on another claim of the member; if nobody did, the refusal stands.
            if failure.is_of_network() || tried.replace(sums.clone()) == Some(sums) {
                return Err(failure);
            }
        }
    }

    /// A decided claim with its decision, and with what was paid for it before its last appeal.
    pub(crate) async fn due(&mut self, claim: &Claim) -> Outcome<(Decided, Option<Decision>)> {
        let decided = self.decided(claim).await?;
        let Some(remitted) = &claim.remitted else { return Ok((decided, None)) };
        self.find(claim, |openings| openings.outcome(remitted).is_some()).await?;
        Ok((decided, self.books.openings().outcome(remitted).cloned()))
    }

    async fn decided(&mut self, claim: &Claim) -> Outcome<Decided> {
        self.find(claim, |openings| openings.decided(claim).is_some()).await?;
        self.books.openings().decided(claim).ok_or_else(|| lost(None))
    }

    /// Makes sure that the books have what is wanted of a claim that was decided.
    async fn find(&mut self, claim: &Claim, is_there: impl Fn(&Openings) -> bool) -> Outcome<()> {
        if is_there(self.books.openings()) {
            return Ok(());
        }
        let years = self.years(claim).await?;
        let of_claim =
            |year: &&DecidedYear| year.decisions.iter().any(|it| it.claim.id == claim.id);
        let year = years.iter().find(of_claim).ok_or_else(|| lost(None))?;
        self.complete(year, is_there).await
    }

    /// What a claim's next decision rests on, so that the books have it; nothing if it is the member's first in the year.
    async fn year_before(&mut self, claim: &Claim, year: i64) -> Outcome<Option<DecidedYear>> {
        let years = self.years(claim).await?;
        let Some(year) = years.into_iter().find(|it| it.year == year) else { return Ok(None) };
        let is_there = |openings: &Openings| {
            let earlier = claim.outcome.as_ref();
            openings.paid(&year.sums.paid).is_some()
                && earlier.is_none_or(|earlier| openings.outcome(earlier).is_some())
        };
        self.complete(&year, is_there).await?;
        Ok(Some(year))
    }

    async fn years(&self, claim: &Claim) -> Outcome<Vec<DecidedYear>> {
        self.me.ask(async |person| person.decisions(&claim.enrolment).await).await
    }

    /// Goes through a year's decisions again until the books have what is wanted.
    async fn complete(
        &mut self,
        year: &DecidedYear,
        is_there: impl Fn(&Openings) -> bool,
    ) -> Outcome<()> {
        let mut missing = None;
        for place in 0..year.decisions.len() {
            let (past, books) = (&year.decisions[..=place], &self.books);
            if is_there(books.openings()) {
                return Ok(());
            }
            if books.openings().has(&past[place]) {
                continue;
            }
            let again = async |person: &Person| {
                let known = (books.openings(), books.services());
                person.decide_again(&self.insurance, books.keys(), past, known).await
            };
            match self.me.ask(again).await {
                Ok(decided) => self.books.enter(&decided)?,
                Err(failure) if failure.is_of_network() => return Err(failure),
                Err(failure) => {
                    missing.get_or_insert(failure);
                }
            }
        }
        match is_there(self.books.openings()) {
            true => Ok(()),
            false => Err(lost(missing)),
        }
    }
}

/// What a claim refers to, once the insurer has answered it.
fn answered(authorised: Vec<Asked>) -> Outcome<Vec<Asked>> {
    match authorised.iter().all(|asked| asked.authorisation.decision.is_some()) {
        true => Ok(authorised),
        false => Err(Failure::missing(
            Missing::PriorAuthorisation,
            "the claim refers to a prior authorisation that is not answered yet",
        )
        .hint("answer the hospital's request first: `carecord claim authorise`")),
    }
}

/// A decision that neither the books nor ledger and vaults give.
fn lost(why: Option<Failure>) -> Failure {
    let why = why.map(|why| format!(": {} {}", why.code(), why.cause())).unwrap_or_default();
    Failure::missing(Missing::Decision, format!("an earlier decision for this member cannot be rebuilt{why}")).hint(
        "give the adjudication cache that contains it with --books. Otherwise the clerk who decided must run the command, and the earlier claims' records must still exist, be covered by consent and be wrapped for that clerk's key (`carecord key rewrap`)",
    )
}
