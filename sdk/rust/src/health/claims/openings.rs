//! What opens the ledger's commitments to an insurer's decisions, and how it is found again.
//!
//! An insurer keeps its decisions in files. What these lack comes again from the ledger (what was decided in which order), the
//! vaults (for which lines), the plan, and salts that follow from a key of the insurer's own.

use std::collections::BTreeMap;

use aws_lc_rs::hmac;
use carecord_health::claims::opening::{AuthorisedService, Kind, Salts};
use carecord_health::claims::outcome::{Accumulators, Outcome};
use carecord_health::claims::{Claim, DecidedYear, PastDecision};
use carecord_health::ids::{Commitment, Id};
use zeroize::Zeroizing;

use super::{Basis, Decided, Insurance, sealed};
use crate::Error;
use crate::health::Person;
use crate::health::agreeing::answer;
use crate::health::calls;
use crate::wrap::EncryptionKey;

const KEY_DOMAIN: &[u8] = b"carecord-decision-key-v1";
const OUTCOME: &[u8] = b"carecord-decision-outcome-v1";
const ACCUMULATORS: &[u8] = b"carecord-decision-accumulators-v1";

/// What the salts of an insurer's decisions follow from.
///
/// It is the insurer's alone: the hospitals know a plan's key, and would find out by trying what its members have paid elsewhere.
#[derive(Clone)]
pub struct DecisionKey(Zeroizing<[u8; 32]>);

/// Decisions and what members have paid, by the commitments that the ledger has of them.
#[derive(Clone, Debug, Default)]
pub struct Openings {
    decisions: BTreeMap<Commitment, (Outcome, Accumulators)>,
    paid: BTreeMap<Commitment, Accumulators>,
}

// === impl DecisionKey ===

impl DecisionKey {
    /// The key that belongs to an encryption key. It is to be kept when that one is exchanged: earlier decisions need it.
    pub fn of(encryption: &EncryptionKey) -> Self {
        let key = hmac::Key::new(hmac::HMAC_SHA256, encryption.to_bytes().as_ref());
        Self::new(hmac::sign(&key, KEY_DOMAIN).as_ref()).expect("an HMAC-SHA256 has 32 bytes")
    }

    /// The key of one who has no more than [`EncryptionKey::agree`], as in a browser or with a key service.
    pub fn agreed(encryption: &EncryptionKey) -> Result<Self, Error> {
        let key = hmac::Key::new(hmac::HMAC_SHA256, encryption.own_secret()?.as_slice());
        Ok(Self::new(hmac::sign(&key, b"decisions").as_ref()).expect("an HMAC-SHA256 has 32 bytes"))
    }

    /// A key that was kept; none if these are not 32 bytes.
    pub fn new(bytes: &[u8]) -> Option<Self> {
        Some(Self(Zeroizing::new(bytes.try_into().ok()?)))
    }

    /// Its 32 bytes.
    pub fn as_bytes(&self) -> &[u8] {
        self.0.as_slice()
    }

    /// The salts of the decision that follows on a claim's present state.
    pub fn salts(&self, claim: &Claim) -> Salts {
        Salts { outcome: self.salt(OUTCOME, claim), accumulators: self.salt(ACCUMULATORS, claim) }
    }

    fn salt(&self, domain: &[u8], claim: &Claim) -> Id {
        let mut context = hmac::Context::with_key(&hmac::Key::new(hmac::HMAC_SHA256, &*self.0));
        context.update(domain);
        // The plan's id is the insurer's choice: no hospital gets the salts of another one's claim by using its id elsewhere.
        context.update(claim.plan.as_str().as_bytes());
        context.update(claim.id.as_str().as_bytes());
        context.update(&claim.round.to_be_bytes());
        Id::new(hex::encode(&context.sign().as_ref()[..16])).expect("16 bytes are 32 hex digits")
    }
}

impl std::fmt::Debug for DecisionKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("DecisionKey(..)")
    }
}

// === impl Openings ===

impl Openings {
    /// Adds a decision, whether or not the ledger took it.
    pub fn add(&mut self, outcome: &Outcome, paid: &Accumulators) {
        if let Ok((_, commitment)) = sealed(Kind::Outcome, outcome) {
            self.decisions.insert(commitment, (outcome.clone(), paid.clone()));
        }
        if let Ok((_, commitment)) = sealed(Kind::Accumulators, paid) {
            self.paid.insert(commitment, paid.clone());
        }
    }

    /// The decision behind a claim as the ledger has it.
    pub fn decided(&self, claim: &Claim) -> Option<Decided> {
        let (outcome, paid) = self.decisions.get(claim.outcome.as_ref()?)?.clone();
        Some(Decided { claim: claim.clone(), outcome, paid })
    }

    /// The outcome behind a commitment.
    pub fn outcome(&self, commitment: &Commitment) -> Option<&Outcome> {
        Some(&self.decisions.get(commitment)?.0)
    }

    /// What a member has paid, behind a commitment.
    pub fn paid(&self, commitment: &Commitment) -> Option<&Accumulators> {
        self.paid.get(commitment)
    }

    /// Whether both are there.
    pub fn has(&self, past: &PastDecision) -> bool {
        let outcome = past.claim.outcome.as_ref();
        outcome.is_some_and(|it| self.decisions.contains_key(it))
            && self.paid.contains_key(&past.paid)
    }
}

// === impl Insurance ===

impl Insurance {
    /// Decides a claim for [`Person::adjudicate`], under salts that come again: who loses the decision finds it with [`Person::decide_again`].
    pub fn propose_under(
        &self,
        key: &DecisionKey,
        claim: &Claim,
        basis: Basis<'_>,
    ) -> Result<Decided, Error> {
        self.salted(claim, basis, &key.salts(claim))
    }
}

// === impl Person ===

impl Person {
    /// What was decided on a member's claims, year after year.
    ///
    /// Another organisation's peer is asked if the own one joined too late to know it all.
    pub async fn decisions(&self, enrolment: &Id) -> Result<Vec<DecidedYear>, Error> {
        let call = calls::claims::decisions(enrolment);
        let own = call.send(&self.contract).await?;
        if is_whole(&own) {
            return Ok(own);
        }
        for org in self.organisations()? {
            let network = self.network_at(&org)?;
            let answer = answer(&network, org.as_str(), call.function(), call.arguments()).await;
            let years = answer.and_then(|answer| call.decode(&answer));
            if let Ok(years) = years
                && is_whole(&years)
            {
                return Ok(years);
            }
        }
        Ok(own)
    }

    /// Decides a claim as it was decided before, under one of these keys; `past` are the year's decisions up to this one.
    ///
    /// `known` are the openings of those before it, and what hospitals asked to be authorised, as far as their claims do not tell.
    pub async fn decide_again(
        &self,
        insurance: &Insurance,
        keys: &[DecisionKey],
        past: &[PastDecision],
        (openings, services): (&Openings, &[AuthorisedService]),
    ) -> Result<Decided, Error> {
        let unknown = || Error::Untrusted("a decision before it cannot be proven");
        let (this, before) = past.split_last().ok_or_else(unknown)?;
        let paid = before.last().map(|last| openings.paid(&last.paid).ok_or_else(unknown));
        let replaced = before.iter().rfind(|it| it.claim.id == this.claim.id);
        let replaced = replaced.and_then(|it| it.claim.outcome.as_ref());
        let earlier = replaced.map(|it| openings.outcome(it).ok_or_else(unknown)).transpose()?;
        let claim = Claim { round: this.claim.round.saturating_sub(1), ..this.claim.clone() };
        let (lines, told) = self.open_bill(insurance, &claim).await?;
        let authorised = self.authorised(&claim, &[told.as_slice(), services].concat()).await?;
        let basis =
            Basis { lines: &lines, paid: paid.transpose()?, earlier, authorised: &authorised };
        // The ledger does not note which of the member's sums from other circles counted then.
        let carried = self.carried(&claim.enrolment).await?.agreed;
        let carried = carried.iter().rev().map(Some).chain([None]);
        for (elsewhere, key) in carried.flat_map(|it| keys.iter().map(move |key| (it, key))) {
            let decided = insurance.less(elsewhere).propose_under(key, &claim, basis)?;
            let paid = sealed(Kind::Accumulators, &decided.paid)?.1;
            if paid == this.paid && decided.is_of(&this.claim) {
                return Ok(Decided { claim: this.claim.clone(), ..decided });
            }
        }
        Err(Error::Untrusted("another clerk decided it, or an earlier version of this program"))
    }
}

/// Whether no decision is missing.
fn is_whole(years: &[DecidedYear]) -> bool {
    years.iter().all(|year| year.decisions.len() as u64 == year.sums.count)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn claim(plan: char, id: char, round: u32) -> Claim {
        let [plan, id, other] = [plan, id, 'f'].map(|digit| digit.to_string().repeat(32));
        let claim = serde_json::json!({
            "id": id, "plan": plan, "round": round, "enrolment": other, "patient": other,
            "insurer": "InsurerMSP", "provider": "HospitalMSP", "practitioner": other, "record": other,
            "lines": "f".repeat(64), "authorisations": [], "flags": [], "status": "submitted", "submitted": 0,
        });
        serde_json::from_value(claim).unwrap()
    }

    #[test]
    fn salts_come_again_from_the_clerks_key_and_no_two_decisions_have_the_same() {
        let (key, other) = (EncryptionKey::random(), EncryptionKey::random());
        let salts = |key: &EncryptionKey, claim: Claim| {
            let Salts { outcome, accumulators } = DecisionKey::of(key).salts(&claim);
            [outcome, accumulators]
        };
        assert_eq!(salts(&key, claim('a', 'b', 0)), salts(&key, claim('a', 'b', 0)));
        let all = [
            salts(&key, claim('a', 'b', 0)),
            salts(&key, claim('a', 'b', 1)),
            salts(&key, claim('a', 'c', 0)),
            salts(&key, claim('c', 'b', 0)),
            salts(&other, claim('a', 'b', 0)),
        ];
        let different: std::collections::BTreeSet<&Id> = all.iter().flatten().collect();
        assert_eq!(different.len(), 10);
    }
}
