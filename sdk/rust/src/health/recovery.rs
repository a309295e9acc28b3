//! A lost certificate key: who agrees to another, and what others see of a person's keys over time.

use carecord_health::ids::{Id, Kid};
use carecord_health::keys::EncryptionKey as Registered;

use super::Person;
use crate::effect::persist;
use crate::health::Call;
use crate::health::calls;
use crate::{Error, operation};

/// Most transactions that bring one fact of a home channel to the main channel.
const STEPS_MAX: usize = 3;

/// What happened to somebody's encryption key since it was last seen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyChange {
    /// Nothing.
    Same,
    /// Its owner replaced it.
    Rotated,
    /// It was recovered under a new certificate key: ask the person before trusting it.
    Recovered,
    /// The key that was seen is not in the chain at all.
    Unknown,
}

impl Person {
    /// Puts the caller's new certificate and encryption key in the place of lost ones.
    ///
    /// For a patient of a home channel that takes several transactions. If it is interrupted, call it again.
    pub async fn finish_recovery(&self) -> Result<(), Error> {
        operation(async {
            let home = self.at(&self.id).await?;
            if home.is_on_home_channel() {
                let main = self.on_channel(self.main_channel()).await?;
                for there in [&*home, &main] {
                    there.submit_until_done(calls::identity::confirm_recovery(&self.id)).await?;
                }
            }
            self.replace_lost_key().await
        })
        .await
    }

    /// Calls a function about a person until it returns true.
    pub(super) async fn submit_until_done(&self, step: Call<bool>) -> Result<(), Error> {
        for _ in 0..STEPS_MAX {
            let is_done = persist(|| self.call(step.clone())).await?;
            if is_done {
                return Ok(());
            }
        }
        Err(Error::Answer("a confirmation by the home channel's holders"))
    }

    async fn replace_lost_key(&self) -> Result<(), Error> {
        let last = self.agreed_subject(self.id()).await?.encryption_key.map(|key| key.registration);
        let (seq, previous) = last.map_or((1, None), |last| (last.seq + 1, Some(last.kid)));
        self.call(calls::identity::finish_recovery(self.id(), &self.statement(seq, previous)?))
            .await
    }

    /// In a circle, after [`Person::finish_recovery`] on the main channel: registers the new encryption key here, too. Idempotent.
    ///
    /// The new certificate key counts in circles without this. Their records need it to be re-wrapped for the caller.
    pub async fn follow_recovery(&self) -> Result<(), Error> {
        let known = self.subject(self.id()).await?;
        let Some(lost) = known.encryption_key.filter(|key| key.signer != known.key_hash) else {
            return Ok(());
        };
        let statement = self.statement(lost.registration.seq + 1, Some(lost.registration.kid))?;
        self.call(calls::identity::rotate_key(&statement)).await
    }

    /// What happened to somebody's encryption key since this client saw `pinned`.
    pub async fn key_change(&self, id: &Id, pinned: &Kid) -> Result<KeyChange, Error> {
        let chain = self.at(&self.id).await?.agreed_call(calls::identity::keys(id)).await?;
        Ok(change(&chain, pinned))
    }
}

fn change(chain: &[Registered], pinned: &Kid) -> KeyChange {
    let Some(seen) = chain.iter().position(|key| key.registration.kid == *pinned) else {
        return KeyChange::Unknown;
    };
    match &chain[seen + 1..] {
        [] => KeyChange::Same,
        // The signer changes by a recovery only; a peer that hides the entry's mark shows the new signer all the same.
        later if later.iter().all(|key| key.signer == chain[seen].signer) => KeyChange::Rotated,
        _ => KeyChange::Recovered,
    }
}
