//! Claims: listed, opened, decided.

use carecord_health::claims::outcome::Line;
use carecord_health::error::ABSENT;
use serde::Serialize;

use super::{Claim, ClaimFilter, ClaimStatus, Decision, Error, Id, Insurer};
use crate::codes::Code;
use crate::commands::claim::deciding::Desk;
use crate::error::{Failure, Outcome};

/// See [`Insurer::claims`].
pub struct Claims<'a>(pub(super) &'a Insurer);

/// What was done, and for how much.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Bill {
    /// The first day of service, days since 1970.
    pub from: i64,
    /// The last one.
    pub until: i64,
    /// The services.
    pub lines: Vec<BillLine>,
}

/// A service; one without units is another code of the service before it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct BillLine {
    /// As `system|code`.
    pub code: String,
    /// In minor units.
    pub charge: u64,
    /// How often it was given.
    pub units: u32,
}

impl Claims<'_> {
    /// Those that a filter takes, the oldest first.
    pub async fn list(&self, filter: &ClaimFilter) -> Result<Vec<Claim>, Error> {
        let mut all = Vec::new();
        for (plan, desk) in &self.0.desks {
            let me = desk.lock().await.me.clone();
            let listed = self
                .0
                .patiently(async || me.ask(async |it| it.claims_where(filter).await).await)
                .await?;
            all.extend(listed.into_iter().filter(|claim| claim.plan == *plan));
        }
        all.sort_by_key(|claim| claim.submitted);
        Ok(all)
    }

    /// The one that an event names; none if it is on another plan.
    pub async fn get(&self, id: &str) -> Result<Option<Claim>, Error> {
        let id = Id::new(id).ok_or_else(|| {
            Failure::new(Code::Argument, "a claim's id has 32 hexadecimal digits")
        })?;
        for (plan, desk) in &self.0.desks {
            let me = desk.lock().await.me.clone();
            match self.0.patiently(async || me.ask(async |it| it.claim(&id).await).await).await {
                Ok(claim) if claim.plan == *plan => return Ok(Some(claim)),
                Err(error) if error.code != ABSENT.id => return Err(error),
                _ => {}
            }
        }
        Ok(None)
    }

    /// Those that are to be decided.
    pub async fn waiting(&self) -> Result<Vec<Claim>, Error> {
        let states = Some(vec![ClaimStatus::Submitted, ClaimStatus::Appealed]);
        self.list(&ClaimFilter { states, ..ClaimFilter::default() }).await
    }

    /// Those that are decided and not paid; one with flags is paid once it is cleared.
    pub async fn unpaid(&self) -> Result<Vec<Claim>, Error> {
        let states = Some(vec![ClaimStatus::Adjudicated]);
        self.list(&ClaimFilter { states, unpaid: Some(true), ..ClaimFilter::default() }).await
    }

    /// Opens the sealed claim, which stands in its patient's trail.
    pub async fn open(&self, claim: &Claim) -> Result<Bill, Error> {
        let bill = self.at_desk(claim, async |desk, claim| desk.bill(&claim).await).await?;
        let (written, line) = (bill.lines.lines, |(it, code): (&Line, _)| BillLine {
            code,
            charge: it.charge,
            units: it.units,
        });
        Ok(Bill {
            from: written.from,
            until: written.until,
            lines: written.lines.iter().zip(bill.codes).map(line).collect(),
        })
    }

    /// Who pays what, as it is decided or would be now; no decision is sent.
    pub async fn propose(&self, claim: &Claim) -> Result<Decision, Error> {
        self.at_desk(claim, async |desk, claim| desk.propose(&claim).await).await
    }

    /// Decides it, or answers what is decided.
    pub async fn decide(&self, claim: &Claim) -> Result<Decision, Error> {
        let decide = async |desk: &mut Desk, claim: Claim| match claim.status {
            ClaimStatus::Adjudicated => desk.propose(&claim).await,
            _ => desk.decide(claim).await,
        };
        self.at_desk(claim, decide).await
    }

    /// Lets it be paid although it has flags.
    pub async fn clear(&self, claim: &Claim) -> Result<Claim, Error> {
        let clear = async |desk: &mut Desk, claim: Claim| match claim.flags.is_empty() {
            true => Ok(claim),
            false => desk.me.change(async |person| person.clear_flags(&claim.id).await).await,
        };
        self.at_desk(claim, clear).await
    }

    /// Works on the claim as the ledger has it now, and again if another worker has changed it meanwhile.
    async fn at_desk<T>(
        &self,
        claim: &Claim,
        work: impl AsyncFn(&mut Desk, Claim) -> Outcome<T>,
    ) -> Result<T, Error> {
        let now =
            async |desk: &Desk| desk.me.ask(async |person| person.claim(&claim.id).await).await;
        let call = async || {
            let mut desk = self.0.desk(claim)?.lock().await;
            let before = now(&desk).await?;
            match work(&mut desk, before.clone()).await {
                Err(failure) => {
                    let after =
                        Some(now(&desk).await?).filter(|after| *after != before).ok_or(failure)?;
                    work(&mut desk, after).await
                }
                done => done,
            }
        };
        self.0.patiently(call).await
    }
}
