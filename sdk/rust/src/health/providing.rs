//! A provider's work for contract `storage`, done out of its organisation's vault: bytes never leave the vault for it, but for
//! the block that a challenge asks for.

use carecord_health::error::{ABSENT, STATE};
use carecord_health::ids::{Id, MspId};
use carecord_health::merkle::Hash;
use carecord_health::storage::{
    model::{Challenge, Duty, Object, StorageTask},
    words::{ChallengeStatus, ReplicaStatus, StorageAction},
};
use carecord_health::token::Currency;

use super::{Person, calls};
use crate::Error;
use crate::effect::persist;
use crate::vault::Vault;

/// An argument of [`Person::tend`]. It holds nothing, because the ledger lists the unpaid rent.
#[derive(Clone, Debug, Default)]
pub struct Settled(());

/// The result of [`Person::provide`].
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Provided {
    /// The work on the provider's own copies, and all failures.
    pub tended: Tended,
    /// Steps of challenges, repairs and expiries.
    pub steps: u64,
}

/// What a provider did in a round.
#[derive(Debug, Default)]
pub struct Tended {
    /// Objects that were placed with it.
    pub objects: u64,
    /// Objects that it took on now.
    pub kept: u64,
    /// Challenges that it passed.
    pub answered: u64,
    /// Epochs for which it was paid.
    pub paid: u64,
    /// Objects with which something did not go: the next round tries again.
    pub troubles: Vec<(Id, Error)>,
}

// === impl Tended ===

impl Tended {
    /// How many were done: one, or none and a trouble more.
    fn note(&mut self, object: &Object, done: Result<(), Error>) -> u64 {
        match done {
            Ok(()) => 1,
            Err(error) => {
                self.troubles.push((object.placed.id.clone(), error));
                0
            }
        }
    }
}

// === impl Person ===

impl Person {
    /// The same as [`Self::provide`]. The arguments are not used.
    pub async fn tend(&self, _settled: &mut Settled, _now: i64) -> Result<Tended, Error> {
        Ok(self.provide().await?.tended)
    }

    /// One round of a provider: accepts placements, answers challenges, collects rent, and challenges the other providers.
    ///
    /// It keeps no state between rounds. One challenge takes up to four rounds of three organisations.
    pub async fn provide(&self) -> Result<Provided, Error> {
        let (mut tended, mut steps) = (Box::pin(self.tend_copies()).await?, 0);
        for task in self.all_pages(calls::storage::list_tasks).await? {
            match persist(|| Box::pin(self.perform(&task))).await {
                Ok(()) if task.action == StorageAction::Settle => tended.paid += 1,
                Ok(()) => steps += 1,
                Err(error) if is_overtaken(&task, &error) => {}
                Err(error) => tended.troubles.push((task.object, error)),
            }
        }
        if tended.paid > 0 {
            // Each payment is a pending credit, and a balance can be read only up to a limit of those.
            Box::pin(persist(|| self.compact(Currency::Care))).await?;
        }
        Ok(Provided { tended, steps })
    }

    async fn tend_copies(&self) -> Result<Tended, Error> {
        let own = self.gateway().signer().msp_id().to_owned();
        let own = MspId::new(own).ok_or(Error::Answer("the caller's organisation"))?;
        let vault = self.vault(&own)?;
        let mut tended = Tended::default();
        for Duty { object, challenge } in self.all_pages(calls::storage::list_duties).await? {
            tended.objects += 1;
            let replica = object.replicas.iter().find(|replica| replica.provider == *self.id());
            let is_new = replica.is_some_and(|replica| replica.status == ReplicaStatus::Assigned);
            if is_new {
                let kept = persist(|| self.take_on(&vault, &object)).await;
                tended.kept += tended.note(&object, kept);
            }
            if let Some(asked) = challenge.filter(|one| one.status == ChallengeStatus::Asked) {
                let answered = persist(|| self.answer(&vault, &object, &asked)).await;
                tended.answered += tended.note(&object, answered);
            }
        }
        Ok(tended)
    }

    /// Says that the provider keeps an object, if its vault has just these bytes.
    async fn take_on(&self, vault: &Vault, object: &Object) -> Result<(), Error> {
        let placed = &object.placed;
        let shown = vault.prove(placed.cid.as_str(), 0).await?;
        if shown.size != placed.size || Hash::of(&shown.root) != placed.root {
            return Err(Error::Untrusted("the bytes are not those of the object"));
        }
        self.call(calls::storage::keep(&placed.id)).await
    }

    async fn answer(
        &self,
        vault: &Vault,
        object: &Object,
        challenge: &Challenge,
    ) -> Result<(), Error> {
        let block = challenge.block.ok_or(Error::Answer("a challenge without a block"))?;
        let shown = vault.prove(object.placed.cid.as_str(), block).await?;
        self.show(challenge, shown.block, &shown.path).await.map(drop)
    }

    async fn perform(&self, task: &StorageTask) -> Result<(), Error> {
        let StorageTask { action, object, provider, challenge, epoch } = task;
        let challenge = || challenge.clone().ok_or(Error::Answer("a task without its challenge"));
        match action {
            StorageAction::Challenge => self.challenge(object, provider).await.map(drop),
            StorageAction::Draw => self.draw(&challenge()?).await.map(drop),
            StorageAction::Reveal => {
                self.reveal(&self.own_challenge(challenge()?)?).await.map(drop)
            }
            StorageAction::Lapse => self.lapse(&challenge()?).await.map(drop),
            StorageAction::Settle => self.settle_epoch(object, *epoch).await.map(drop),
            StorageAction::Repair => self.repair(object).await.map(drop),
            StorageAction::Drop => self.drop_object(object).await,
        }
    }
}

/// Whether another provider took the step first. A refused payment or repair is always reported.
fn is_overtaken(task: &StorageTask, error: &Error) -> bool {
    !matches!(task.action, StorageAction::Settle | StorageAction::Repair)
        && (error.is_refused(STATE.id) || error.is_refused(ABSENT.id))
}
