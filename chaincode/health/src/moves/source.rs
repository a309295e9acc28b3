//! The channel that a patient leaves.

use std::{cell::RefCell, collections::BTreeMap};

use bytes::Bytes;
use carecord_chaincode::{Context, ContractError, KeyValue, codes, key::split};
use serde_json::{Value, json};

use super::{
    model::{Mark, PatientMove, PatientState, Stage},
    registry,
    tables::table,
    walk,
};
use crate::{
    appointments, claims, error,
    home::on_main,
    homes::{model::Home, unconfirmed},
    ids::{Id, MspId},
    model::Version,
    page, storage,
    store::{MARK, build},
};

/// `Export(patientId)`.
pub(crate) fn export(context: &mut Context<'_>, id: Id) -> Result<PatientState, ContractError> {
    let moving = leaving(context, &id)?;
    let state = on_main(context, |main| Source::of(main, &moving))?.state(context)?;
    on_main(context, |main| check_storage(main, &moving, &state)).map(|()| state)
}

/// `Freeze(patientId)`: idempotent.
pub(crate) fn freeze(context: &mut Context<'_>, id: Id) -> Result<u64, ContractError> {
    let PatientMove { source: channel, round, .. } = leaving(context, &id)?;
    if context.get::<Mark>(&Mark::key(&id))?.is_some_and(|it| it.round > round) {
        return Err(codes::STALE.because("this peer does not know the move's latest round"));
    }
    Mark { channel, stage: Stage::Frozen, round, at: context.now(), entry: Vec::new() }
        .save(context, &id)
        .map(|()| round)
}

fn leaving(context: &mut Context<'_>, id: &Id) -> Result<PatientMove, ContractError> {
    let moving =
        Some(registry::running(context, id)?).filter(|it| it.source == context.channel_id());
    moving.ok_or_else(|| error::STATE.because("this is not the move's source channel"))
}

/// The ids of the studies that a patient was offered.
pub(super) fn studies(main: &mut Context<'_>, patient: &Id) -> Result<Vec<String>, ContractError> {
    Ok(page::whole(main, "studyof", &[patient.as_str()])?.concat())
}

/// What an export needs from the main channel.
pub(super) struct Source<'a> {
    moving: &'a PatientMove,
    home: Option<Home>,
    studies: Vec<String>,
}

impl<'a> Source<'a> {
    pub(super) fn of(
        main: &mut Context<'_>,
        moving: &'a PatientMove,
    ) -> Result<Self, ContractError> {
        let home = main.get(&Home::key(&moving.source))?;
        Ok(Self { moving, home, studies: studies(main, &moving.patient)? })
    }

    /// Reads the patient's state on the source channel.
    pub(super) fn state(&self, context: &mut Context<'_>) -> Result<PatientState, ContractError> {
        let patient = &self.moving.patient;
        self.check_settled(context)?;
        let mut rows = walk::rows(context.stub(), patient, &self.studies)?;
        if self.home.is_some() {
            rows = unconfirmed::without_forged(context.stub(), rows)?;
        }
        for row in &mut rows {
            row.value = self.translate(context, row)?;
        }
        let mark = context.get::<Mark>(&Mark::key(patient))?.filter(|it| it.stage == Stage::Frozen);
        Ok(PatientState { frozen: mark.map(|it| it.round), ..walk::state(&rows)? })
    }

    /// Claims and appointments stay on the old channel, where they could not be completed.
    fn check_settled(&self, context: &mut Context<'_>) -> Result<(), ContractError> {
        let patient = &self.moving.patient;
        if self.moving.source_holders.contains(&self.moving.from)
            && appointments::has_open(context, patient)?
        {
            return Err(
                error::STATE.because("the patient has an open appointment at the old hospital")
            );
        }
        if self.home.is_none() && claims::header::has_unsettled(context, patient)? {
            return Err(
                error::STATE.because("the patient has an unsettled claim on the main channel")
            );
        }
        Ok(())
    }

    /// A row's value on the destination.
    fn translate(&self, context: &mut Context<'_>, row: &KeyValue) -> Result<Bytes, ContractError> {
        let translated = match split(&row.key)? {
            // The entry's own key stays with its block, where a proof finds it.
            ("trail", parts) if row.value == MARK => {
                context.stub().peek_state(&build("audit", parts.get(3..).unwrap_or_default()))?
            }
            ("record" | "guardian" | "emergency" | "tllink", _) => self.at_new_hospital(row),
            _ => Some(row.value.clone()),
        };
        let damaged =
            || codes::FAILED.because(format!("a row of table {} is damaged", table(&row.key)));
        translated.ok_or_else(damaged)
    }

    fn at_new_hospital(&self, KeyValue { key, value }: &KeyValue) -> Option<Bytes> {
        let current = self.home.as_ref().map(|it| it.with_current_keepers(key, value.clone()));
        let mut object: Value = serde_json::from_slice(current.as_ref().unwrap_or(value)).ok()?;
        *object.get_mut("home")? = json!(self.moving.to);
        if let Some(keepers) = object.get_mut("keepers") {
            let before: Vec<MspId> = serde_json::from_value(keepers.take()).ok()?;
            *keepers = json!(self.moving.keepers(&before));
        }
        Some(object.to_string().into())
    }
}

/// A paid storage provider outside the new home channel would lose its copy, and then fail its challenges.
fn check_storage(
    main: &mut Context<'_>,
    moving: &PatientMove,
    state: &PatientState,
) -> Result<(), ContractError> {
    let rows =
        BTreeMap::from_iter(state.rows.iter().map(|it| (it.key.as_str(), it.value.as_bytes())));
    let main = RefCell::new(main);
    let read = |key: &str| match rows.get(key) {
        Some(value) => Some(value.to_vec()),
        None => main.borrow_mut().stub().peek_state(key).ok()?.map(Vec::from),
    };
    let versions = rows.iter().filter(|(key, _)| table(key) == "version");
    for Version { record, version, .. } in
        versions.filter_map(|it| serde_json::from_slice(it.1).ok())
    {
        let providers = storage::keepers(&read, &record, version).unwrap_or_default();
        if let Some(org) = providers.iter().find(|it| !moving.holders.contains(it)) {
            return Err(error::STATE.because(format!(
                "record {record} is placed with a storage provider of {org}, which does not hold the new home channel"
            )));
        }
    }
    Ok(())
}
