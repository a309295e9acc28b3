//! A registrar moves a patient to their hospital's home channel (decision 75).

use std::collections::BTreeMap;
use std::time::Duration;

use carecord_health::home;
use carecord_health::ids::Id;
use carecord_health::moves::{MoveStatus, PatientMove, PatientState, StateRow};
use futures::future::join_all;

use super::calls::{self, moves};
use super::{Person, json};
use crate::effect::persist;
use crate::{Contract, Error, operation};

/// How often the steps are tried while peers lag behind, or care interrupts them.
const ATTEMPTS: u32 = 20;
/// How many of those attempts may fail because a node is unavailable.
const OUTAGES_MAX: u32 = 4;
const PAUSE: Duration = Duration::from_millis(250);
/// The size of one import. A contract takes arguments of up to 64 KiB.
const IMPORT_BYTES: usize = 60_000;
/// How a peer refuses a step if it lacks the previous one, or if the round is over.
const OUT_OF_STEP: [&str; 4] = ["CR-CC-008", "CR-CC-010", "CR-CC-030", "CR-CC-050"];

impl Person {
    /// As a registrar: moves a patient's care to the own hospital's home channel. Returns `None` if it is there already.
    ///
    /// Another hospital's patient needs `moves:Approve` first. After any failure, call it again to resume.
    pub async fn move_patient(&self, patient: &Id) -> Result<Option<PatientMove>, Error> {
        operation(async {
            let main = self.on_channel(self.main_channel()).await?;
            let Some(moving) = persist(|| main.begin_move(patient)).await? else { return Ok(None) };
            let source = self.on_channel(&moving.source).await?.contract;
            let destination = self.on_channel(&moving.destination).await?.contract;
            Mover { main, source, destination, moving }.run().await.map(Some)
        })
        .await
    }

    async fn begin_move(&self, patient: &Id) -> Result<Option<PatientMove>, Error> {
        let own = home::name(self.main_channel(), self.gateway().signer().msp_id());
        if calls::homes::channel_of(patient).send(&self.contract).await? == own {
            return Ok(None);
        }
        moves::begin(patient).send(&self.contract).await.map(Some)
    }
}

struct Mover {
    main: Person,
    source: Contract,
    destination: Contract,
    moving: PatientMove,
}

impl Mover {
    async fn run(&self) -> Result<PatientMove, Error> {
        let may_pass = |error: &Error| {
            error.is_transient()
                || error.is_unsure()
                || OUT_OF_STEP.iter().any(|it| error.is_refused(it))
        };
        let mut outages = 1..OUTAGES_MAX;
        for _ in 1..ATTEMPTS {
            match Box::pin(self.attempt()).await {
                Err(error) if error.is_unreached() && outages.next().is_none() => {
                    return Err(error);
                }
                Err(error) if may_pass(&error) => tokio::time::sleep(PAUSE).await,
                outcome => return outcome,
            }
        }
        Box::pin(self.attempt()).await
    }

    /// Every step is idempotent, and copies only what has changed.
    async fn attempt(&self) -> Result<PatientMove, Error> {
        let latest = moves::get(&self.moving.patient).send(&self.main.contract).await?;
        let moved = match latest.filter(|it| it.first_round == self.moving.first_round) {
            Some(it) if it.status == MoveStatus::Finished => it,
            _ => self.transfer().await?,
        };
        self.fill_vaults(moved.round, true).await.map(|()| moved)
    }

    async fn transfer(&self) -> Result<PatientMove, Error> {
        let patient = &self.moving.patient;
        let state = moves::export(patient).send(&self.source).await?;
        while !moves::prepare(patient).send(&self.destination).await? {}
        self.import(&state).await?;
        self.fill_vaults(0, false).await?;

        let round = moves::freeze(patient).send(&self.source).await?;
        let state = persist(|| self.frozen(round)).await?;
        self.import(&state).await?;
        moves::accept(patient, round, &state.digest).send(&self.destination).await?;
        self.fill_vaults(round, false).await?;
        moves::finish(patient, &state.digest).send(&self.main.contract).await
    }

    async fn frozen(&self, round: u64) -> Result<PatientState, Error> {
        let state = moves::export(&self.moving.patient).send(&self.source).await?;
        let behind =
            || Error::gateway("evaluate", tonic::Status::unavailable("the peer lacks the freeze"));
        (state.frozen == Some(round)).then_some(state).ok_or_else(behind)
    }

    async fn import(&self, state: &PatientState) -> Result<(), Error> {
        let patient = &self.moving.patient;
        let imported = moves::imported(patient).send(&self.destination).await?;
        for batch in batches(changes(imported.rows, &state.rows)) {
            let call = moves::import(patient, &batch);
            persist(|| call.send(&self.destination)).await?;
        }
        Ok(())
    }

    async fn fill_vaults(&self, round: u64, finished: bool) -> Result<(), Error> {
        let mut filling = Vec::new();
        for org in &self.moving.holders {
            let vault = self.main.vault(org)?;
            filling.push(async move {
                persist(|| vault.receive_patient(&self.moving, round, finished)).await
            });
        }
        join_all(filling).await.into_iter().collect()
    }
}

/// The rows that turn `imported` into `wanted`.
fn changes(imported: Vec<StateRow>, wanted: &[StateRow]) -> Vec<StateRow> {
    let mut imported = BTreeMap::from_iter(imported.into_iter().map(|it| (it.key, it.value)));
    let changed = wanted.iter().filter(|it| imported.remove(&it.key).as_ref() != Some(&it.value));
    let mut rows = Vec::from_iter(changed.cloned());
    rows.extend(imported.into_keys().map(|key| StateRow { key, value: String::new() }));
    rows
}

fn batches(rows: Vec<StateRow>) -> Vec<Vec<StateRow>> {
    let (mut all, mut bytes) = (Vec::<Vec<StateRow>>::new(), 0);
    for row in rows {
        let size = json(&row).len() + 1;
        bytes += size;
        match all.last_mut().filter(|_| bytes <= IMPORT_BYTES) {
            Some(batch) => batch.push(row),
            None => {
                all.push(vec![row]);
                bytes = size;
            }
        }
    }
    all
}
