//! Payments. A payment's id follows from the caller's key and from its claims, so another try finds it.

use std::collections::BTreeMap;

use carecord_health::claims::CLAIMS_MAX;
use carecord_health::error::{ABSENT, STATE, TAKEN};
use carecord_proto::hash::sha256;

use super::{Claim, Error, Id, Insurer, Remittance};
use crate::commands::claim::deciding::Desk;
use crate::commands::claim::paying::{is_due, send};
use crate::error::Outcome;

/// See [`Insurer::payments`].
pub struct Payments<'a>(pub(super) &'a Insurer);

impl Payments<'_> {
    /// Pays what is due of these claims, each practitioner's together. With the same key and claims it answers the same payments again,
    /// and pays only what has become due since.
    pub async fn remit(
        &self,
        claims: &[Claim],
        idempotency_key: &str,
    ) -> Result<Vec<Remittance>, Error> {
        let (mut payees, mut payments) = (BTreeMap::<_, BTreeMap<&Id, &Claim>>::new(), Vec::new());
        for claim in claims {
            payees.entry((&claim.plan, &claim.practitioner)).or_default().insert(&claim.id, claim);
        }
        // A practitioner whom the ledger does not pay, such as a suspended one, holds up nobody else's payment.
        let mut refused = None;
        for theirs in payees.into_values() {
            for some in Vec::from_iter(theirs.into_values()).chunks(CLAIMS_MAX) {
                let (desk, first) = (self.0.desk(some[0])?, id_of(idempotency_key, some));
                for id in std::iter::successors(Some(first), |id| Some(id_of(id.as_str(), some))) {
                    let paid = self
                        .0
                        .patiently(async || pay(&mut *desk.lock().await, &id, some).await)
                        .await;
                    match paid {
                        Ok(Some(payment)) => {
                            payments.push(payment);
                            continue;
                        }
                        Ok(None) => {}
                        Err(error) if error.code == STATE.id => refused = Some(error),
                        Err(error) => return Err(error),
                    }
                    break;
                }
            }
        }
        refused.map_or(Ok(payments), Err)
    }
}

async fn pay(desk: &mut Desk, id: &Id, claims: &[&Claim]) -> Outcome<Option<Remittance>> {
    let mut tried = None;
    loop {
        let mut due = Vec::new();
        for Claim { id, .. } in claims {
            let now = desk.me.ask(async |person| person.claim(id).await).await?;
            if is_due(&now) {
                due.push(desk.due(&now).await?);
            }
        }
        match desk.me.ask(async |person| person.remittance(id).await).await {
            Err(failure) if failure.is(ABSENT) => {}
            found => return found.map(Some),
        }
        if due.is_empty() {
            return Ok(None);
        }
        match send(desk, id.clone(), &due).await {
            // Another worker was faster, if fewer claims are due next time.
            Err(failure)
                if (failure.is(STATE) || failure.is(TAKEN))
                    && tried.replace(due.len()) != Some(due.len()) => {}
            sent => return sent,
        }
    }
}

fn id_of(key: &str, claims: &[&Claim]) -> Id {
    let ids = String::from_iter(claims.iter().map(|claim| claim.id.as_str()));
    let hash = sha256(&[b"carecord-remittance-v1", &sha256(&[key.as_bytes()]), ids.as_bytes()]);
    Id::new(hex::encode(&hash[..16])).expect("16 bytes are 32 hex digits")
}
