//! Adopting what earlier versions stored. The client collects evidence, and the contract verifies it.

use carecord_health::claims::Claim;
use carecord_health::claims::opening::AuthorisedService;
use carecord_health::error::STATE;
use carecord_health::ids::Id;
use carecord_health::vocabulary::Role;
use carecord_sdk::health::Call;
use carecord_sdk::health::calls::claims as calls;

use super::api::ClaimEvidence;
use super::keys::WithKeys;
use super::{Client, Part, is_refused};
use crate::acting::Acting;
use crate::error::{Failure, Missing, Outcome};

impl Client {
    /// Evaluates a call about a member, after adopting their older claims if the contract asks for that.
    pub(super) async fn query_adopted<T: Clone>(
        &self,
        there: &Acting,
        patient: &Id,
        call: Call<T>,
    ) -> Outcome<T> {
        self.adopting(there, patient, || there.query(call.clone())).await
    }

    /// The same for a submit about a claim.
    pub(super) async fn send_adopted<T: Clone>(
        &self,
        there: &Acting,
        claim: &Claim,
        call: Call<T>,
    ) -> Outcome<T> {
        let call = self.between_parties(claim, call);
        self.adopting(there, &claim.patient, || there.send(call.clone())).await
    }

    async fn adopting<T, F: Future<Output = Outcome<T>>>(
        &self,
        there: &Acting,
        patient: &Id,
        call: impl Fn() -> F,
    ) -> Outcome<T> {
        match call().await {
            Err(failure) if needs_adoption(&failure) && self.has_role(Role::Insurer) => {}
            result => return result.map_err(with_adoption_hint),
        }
        self.adopt(there, patient).await?;
        call().await.map_err(|it| if needs_adoption(&it) { lost(patient) } else { it })
    }

    /// Adopts a member's older claims, as far as the client's plan files and evidence allow.
    pub(super) async fn adopt(&self, there: &Acting, patient: &Id) -> Outcome<()> {
        let claims = there.query(calls::unadopted(patient)).await?;
        for part in Vec::from_iter(self.known_parts()) {
            let claims = Vec::from_iter(claims.iter().filter(|it| it.plan == part.plan.id));
            if !claims.is_empty() {
                Box::pin(self.adopt_under(there, patient, part, &claims)).await?;
            }
        }
        Ok(())
    }

    async fn adopt_under(
        &self,
        there: &Acting,
        patient: &Id,
        part: &Part,
        claims: &[&Claim],
    ) -> Outcome<()> {
        let plans = [vec![part], self.plans_of(there, patient).await?].concat();
        let (keys, mut evidence) = (self.keys_under(there, patient, &plans)?, Vec::new());
        for claim in claims {
            evidence.push(self.evidence(there, part, claim).await?);
        }
        let replay = calls::replay(patient, &part.plan.id, &part.billed)
            .keys(&keys)
            .transient("schedule", part.schedule.clone())
            .transient_json("evidence", &evidence);
        for adoption in there.query(replay).await?.adoptions {
            let Some(claim) = claims.iter().find(|it| it.id == adoption.claim) else { continue };
            let call = calls::adopt(&claim.id)
                .keys(&keys)
                .transient("schedule", part.schedule.clone())
                .transient_json("adoption", &adoption);
            there.send(self.between_parties(claim, call)).await?;
        }
        Ok(())
    }

    async fn evidence(&self, there: &Acting, part: &Part, claim: &Claim) -> Outcome<ClaimEvidence> {
        let bill = match self.open_if_permitted(there, part, claim).await {
            Err(failure) if failure.is_of_network() => return Err(failure),
            // A damaged record must not keep the member's other claims from being adopted.
            opened => opened.ok().flatten(),
        };
        let (mut authorised, mut lines) = (self.cached_services(claim), None);
        if let Some(bill) = bill {
            authorised.extend(bill.services);
            lines = String::from_utf8(bill.lines.bytes).ok();
        }
        let keys = [there.session.decision_keys(&there.user)?, self.books.keys.clone()].concat();
        let rounds = (0..claim.round).map(|round| Claim { round, ..claim.clone() });
        let salts =
            rounds.flat_map(|it| keys.iter().map(move |key| key.salts(&it).outcome)).collect();
        let outcomes = self.books.outcomes.get(&claim.id).cloned().unwrap_or_default();
        Ok(ClaimEvidence { claim: claim.id.clone(), lines, authorised, outcomes, salts })
    }

    /// The services of a claim's older prior authorisations, from the adjudication cache.
    pub(super) fn cached_services(&self, claim: &Claim) -> Vec<AuthorisedService> {
        claim.authorisations.iter().filter_map(|id| self.books.services.get(id).cloned()).collect()
    }

    /// Indexes a channel's older claims and enrolments. Without the index, lists are right but slower.
    pub(super) async fn migrate(&self, there: &Acting) -> Outcome<()> {
        let Some(part) = self.parts().find(|it| self.channel_of(it) == there.channel) else {
            return Ok(());
        };
        let mut done = there.query(calls::plan_details(&part.plan.id)).await?.migrated;
        while !done {
            done = there.send(calls::migrate()).await?.done;
        }
        Ok(())
    }
}

fn needs_adoption(failure: &Failure) -> bool {
    is_refused(failure, STATE, "/adopt")
}

/// Tells a hospital or a member who can adopt a claim.
pub(super) fn with_adoption_hint(failure: Failure) -> Failure {
    match needs_adoption(&failure) {
        true => failure.hint("an earlier version stored this claim. Ask the insurer to run `carecord claim show` on it with the plan file, which converts it"),
        false => failure,
    }
}

pub(super) fn lost(patient: &Id) -> Failure {
    let cause = format!(
        "a claim or decision that an earlier version stored for member {patient} cannot be rebuilt"
    );
    Failure::missing(Missing::Decision, cause).hint(
        "give the files of all the member's plans, and that version's adjudication cache with --books. Without the cache, the clerk who decided must run this, and must be able to open the claims' records. If a decision is lost, enter its amounts with `carecord claim adjust --replaces-lost`. The hospital can resend an unreadable claim with --replaces",
    )
}
