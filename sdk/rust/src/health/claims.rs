//! Claims: what insurers, providers and patients keep beside the ledger, and the calls that show it to each other's peers.
//!
//! A call with private values goes to the peers of insurer and provider only, see `docs/decisions/0010-claims.md`. Every
//! decision is computed here as well; one whose commitment is another than the ledger's is not believed.

mod bill;
mod carry;
mod insurer;
mod openings;
mod provider;
mod record;
mod sealed;

use std::collections::BTreeSet;

use carecord_health::claims::adjudication::{self, accumulate, take_back};
use carecord_health::claims::opening::{self, AuthorisedService, Kind, MemberSecret, Salts};
use carecord_health::claims::outcome::{Accumulators, ClaimLines, Outcome};
use carecord_health::claims::terms::Schedule;
use carecord_health::claims::{Authorisation, Carry, Claim, Enrolment, Plan};
use carecord_health::ids::{Commitment, Id, MspId};
use carecord_health::vocabulary::Decision;
use serde::{Deserialize, Serialize};

use super::{Person, json, random_id};
use crate::Error;
use crate::fhir::amount::Currency;
use crate::fhir::claim::Tariff;
use crate::health::Call;

pub use bill::Bill;
pub use openings::{DecisionKey, Openings};
pub use record::{ClaimRecord, RecordDetails};
pub use sealed::{OpenedBill, WholeClaim};

/// A plan with what insurer and providers keep to themselves.
#[derive(Clone, Debug)]
pub struct Insurance {
    /// As on the ledger.
    pub plan: Plan,
    /// The schedule, in the exact bytes that the ledger has the commitment of.
    pub schedule: Vec<u8>,
    /// The key under which codes become tags.
    pub tag_key: [u8; 32],
}

/// A member's place in a plan with what insurer, member and providers keep to themselves.
#[derive(Clone, Debug)]
pub struct Membership {
    /// As on the ledger.
    pub enrolment: Enrolment,
    /// What makes the marks of the member's services unguessable.
    pub secret: MemberSecret,
}

/// A claim's lines, in the exact bytes that the ledger has the commitment of.
#[derive(Clone, Debug)]
pub struct Lines {
    /// What they say.
    pub lines: ClaimLines,
    /// How they are written.
    pub bytes: Vec<u8>,
}

/// A decision, and what the member has paid after it.
#[derive(Clone, Debug)]
pub struct Decided {
    /// The claim afterwards.
    pub claim: Claim,
    /// Who pays what.
    pub outcome: Outcome,
    /// For the next decision of the benefit year.
    pub paid: Accumulators,
}

/// A service that a provider asks to be authorised, with what the ledger has the commitment of: insurer and provider both keep it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Asked {
    /// As on the ledger; the insurer's answer takes its place.
    pub authorisation: Authorisation,
    /// Which service.
    pub service: AuthorisedService,
}

/// What a decision rests on beside the claim, see [`Insurance::decide`].
#[derive(Clone, Copy, Debug)]
pub struct Basis<'a> {
    /// What was done, and for how much.
    pub lines: &'a Lines,
    /// What the member had paid in the benefit year; none before its first decision.
    pub paid: Option<&'a Accumulators>,
    /// The decision that this one replaces.
    pub earlier: Option<&'a Outcome>,
    /// What the claim refers to, in its order, as it was decided.
    pub authorised: &'a [Asked],
}

/// Private values of a call, by the names of the contract's metadata.
type Fields = Vec<(&'static str, Vec<u8>)>;

// === impl Lines ===

impl Lines {
    /// Writes lines down.
    pub fn new(lines: ClaimLines) -> Result<Self, Error> {
        let bytes = sealed(Kind::Claim, &lines)?.0;
        Ok(Self { lines, bytes })
    }

    /// Reads lines that somebody handed over; they count if their commitment is the claim's.
    pub fn read(bytes: Vec<u8>, claim: &Claim) -> Result<Self, Error> {
        if opening::commitment(Kind::Claim, &bytes) != claim.lines {
            return Err(Error::Untrusted("the lines are not those of the claim on the ledger"));
        }
        let lines = serde_json::from_slice(&bytes).map_err(|_| Error::Answer("a claim's lines"))?;
        Ok(Self { lines, bytes })
    }

    /// What the ledger has of them.
    pub fn commitment(&self) -> Commitment {
        opening::commitment(Kind::Claim, &self.bytes)
    }
}

// === impl Insurance ===

impl Insurance {
    /// Decides a claim, as every party does for itself.
    ///
    /// `claim` is as before the decision, `paid` what the member had paid, `earlier` what is decided anew.
    pub fn decide(
        &self,
        claim: &Claim,
        lines: &ClaimLines,
        paid: Option<&Accumulators>,
        earlier: Option<&Outcome>,
        authorised: BTreeSet<Id>,
        salts: &Salts,
    ) -> Result<(Outcome, Accumulators), Error> {
        let impossible = |_| Error::Untrusted("the sums of the member do not fit the claim");
        let schedule = self.read_schedule()?;
        let zero =
            Accumulators { salt: salts.accumulators.clone(), deductible: 0, out_of_pocket: 0 };
        let mut before = paid.cloned().unwrap_or(zero);
        if let Some(earlier) = earlier {
            before = take_back(&before, earlier).map_err(impossible)?;
        }
        let plan = adjudication::Plan { terms: &self.plan.terms, schedule: &schedule };
        let salt = salts.outcome.clone();
        let facts = carecord_health::claims::facts(claim, &self.plan, lines, salt, authorised);
        let outcome =
            adjudication::adjudicate(plan, facts, &lines.lines, &before).map_err(impossible)?;
        let after = accumulate(&before, &outcome, salts.accumulators.clone());
        Ok((outcome, after.map_err(impossible)?))
    }

    /// The plan as it holds for a member who has paid `elsewhere`.
    pub fn less(&self, elsewhere: Option<&Carry>) -> Self {
        let mut left = self.clone();
        left.plan.terms = elsewhere.map_or(left.plan.terms, |it| it.left_of(&self.plan.terms));
        left
    }

    /// How claims in `currency` are read for this plan.
    pub fn tariff(&self, currency: Currency) -> Result<Tariff, Error> {
        Ok(Tariff { currency, schedule: self.read_schedule()?, tag_key: self.tag_key })
    }

    fn read_schedule(&self) -> Result<Schedule, Error> {
        serde_json::from_slice(&self.schedule).map_err(|_| Error::Answer("a plan's schedule"))
    }

    /// Decides a claim for [`Person::adjudicate`].
    ///
    /// To be stored before it is sent: the ledger gets its hash alone, and who has lost a decision can neither
    /// pay the claim nor decide the member's next one. [`Insurance::propose_under`] needs no such care. `again` is an earlier proposal for the claim, which may have arrived:
    /// with its salts the decision is the same, whichever is ordered.
    pub fn propose(
        &self,
        claim: &Claim,
        basis: Basis<'_>,
        again: Option<&Decided>,
    ) -> Result<Decided, Error> {
        let salts = match again {
            Some(again) => again.salts(),
            None => Salts { outcome: random_id()?, accumulators: random_id()? },
        };
        self.salted(claim, basis, &salts)
    }

    fn salted(&self, claim: &Claim, basis: Basis<'_>, salts: &Salts) -> Result<Decided, Error> {
        let Basis { lines: Lines { lines, .. }, paid, earlier, .. } = basis;
        let decided = self.decide(claim, lines, paid, earlier, basis.permitted(), salts);
        let (outcome, paid) = decided?;
        Ok(Decided { claim: claim.clone(), outcome, paid })
    }
}

// === impl Asked ===

impl Asked {
    /// Whether the service is the one that the ledger has the commitment of.
    pub fn is_open(&self) -> bool {
        sealed(Kind::Authorisation, &self.service)
            .is_ok_and(|(_, commitment)| commitment == self.authorisation.service)
    }
}

// === impl Basis ===

impl Basis<'_> {
    /// The services that were authorised for the days of service.
    fn permitted(&self) -> BTreeSet<Id> {
        let last = self.lines.lines.until;
        let holds = |asked: &&Asked| {
            let Authorisation { decision, until, .. } = &asked.authorisation;
            *decision == Some(Decision::Permit) && until.is_some_and(|until| last <= until)
        };
        self.authorised.iter().filter(holds).map(|asked| asked.service.tag.clone()).collect()
    }
}

// === impl Decided ===

impl Decided {
    /// Whether this is the decision that the ledger has of a claim.
    pub fn is_of(&self, claim: &Claim) -> bool {
        let own = sealed(Kind::Outcome, &self.outcome).ok().map(|(_, commitment)| commitment);
        self.claim.id == claim.id && own.is_some() && own == claim.outcome
    }

    fn salts(&self) -> Salts {
        Salts { outcome: self.outcome.salt.clone(), accumulators: self.paid.salt.clone() }
    }
}

/// What the calls have in common.
impl Person {
    /// The same person, who lets the peers of these organisations see claims' amounts, days and tags. Outside a circle the chaincode's
    /// policy may want more endorsers than insurer and hospital; without a witness such calls are refused.
    pub fn with_witnesses(self, witnesses: Vec<MspId>) -> Self {
        Self { witnesses, ..self }
    }

    fn own_msp(&self) -> Result<MspId, Error> {
        let own = self.gateway().signer().msp_id().to_owned();
        MspId::new(own).ok_or(Error::Answer("own MSP id"))
    }

    /// Submits a call whose private values the two sides' peers see, and no other unless the caller has named it a witness.
    async fn between<T>(
        &self,
        call: Call<T>,
        fields: Fields,
        sides: [&MspId; 2],
    ) -> Result<T, Error> {
        let mut proposal = call.proposal(&self.contract);
        for (name, bytes) in fields {
            proposal = proposal.transient(name, bytes);
        }
        let may_see =
            BTreeSet::from_iter(sides.into_iter().chain(&self.witnesses).map(MspId::as_str));
        let transaction = proposal.among(may_see).build()?.endorse().await?;
        let result = call.decode(transaction.result())?;
        transaction.commit().await?;
        Ok(result)
    }
}

fn outcomes(claims: &[Decided]) -> Result<Vec<u8>, Error> {
    openings(Kind::Outcome, claims.iter().map(|decided| &decided.outcome))
}

/// What opens several commitments, as a call takes it: a list with the text of each.
fn openings<T: Serialize>(kind: Kind, all: impl Iterator<Item = T>) -> Result<Vec<u8>, Error> {
    let mut texts = Vec::new();
    for one in all {
        let (bytes, _) = sealed(kind, &one)?;
        texts.push(String::from_utf8(bytes).map_err(|_| Error::Answer("our own JSON"))?);
    }
    Ok(json(&texts).into_bytes())
}

fn sealed<T: Serialize>(kind: Kind, value: &T) -> Result<(Vec<u8>, Commitment), Error> {
    opening::seal(kind, value).map_err(|_| Error::Answer("our own types are always JSON"))
}
