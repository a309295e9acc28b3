//! A patient's unfinished requests. A checkpoint keeps a long history from being read at every booking.

use carecord_chaincode::{Context, ContractError};

use crate::{
    appointments::{model::Request, store, words::RequestStatus},
    error,
    ids::Id,
    page::WHOLE_MAX,
};

/// How many of a patient's requests are looked through before a checkpoint is stored.
///
/// Peers of 0.3.0 store no checkpoint and refuse a patient with so many, so all releases endorse alike below it.
pub const KEPT_MAX: usize = 1000;
/// A checkpoint is this old, because the caller's clock dates a request.
const CHECKPOINT_AGE_SECONDS: i64 = 24 * 3600;

/// Every request from before `until` is finished, except for those in `unfinished`.
#[derive(Default, serde::Serialize, serde::Deserialize)]
struct Checkpoint {
    until: i64,
    unfinished: Vec<Id>,
}

pub(super) struct Unfinished {
    /// The open and the matched requests.
    pub(super) requests: Vec<Request>,
    looked_at: usize,
}

impl Unfinished {
    pub(super) fn of(context: &mut Context<'_>, patient: &Id) -> Result<Self, ContractError> {
        // An older checkpoint gives the same requests, so it need not be in the read set.
        let Checkpoint { until, unfinished } =
            context.peek(&store::checkpoint(patient))?.unwrap_or_default();
        let later =
            store::ids_between(context, "apmine", patient.as_str(), (until, i64::MAX), WHOLE_MAX)?;
        if later.len() == WHOLE_MAX {
            return Err(error::LIMIT.because("the patient has made too many requests in one day"));
        }
        let mut requests = Vec::new();
        for id in unfinished.iter().chain(&later) {
            requests.extend(context.get::<Request>(&store::request(id))?);
        }
        requests.retain(|it| matches!(it.status, RequestStatus::Open | RequestStatus::Matched));
        Ok(Self { requests, looked_at: later.len() })
    }

    /// The same for a patient who makes another request. It stores a checkpoint if one is due.
    pub(super) fn with_checkpoint(
        context: &mut Context<'_>,
        patient: &Id,
    ) -> Result<Self, ContractError> {
        let found = Self::of(context, patient)?;
        if found.looked_at >= KEPT_MAX {
            let until = context.now().saturating_sub(CHECKPOINT_AGE_SECONDS);
            let earlier = found.requests.iter().filter(|it| it.created < until);
            let unfinished = earlier.map(|it| it.id.clone()).collect();
            context.put(&store::checkpoint(patient), &Checkpoint { until, unfinished })?;
        }
        Ok(found)
    }
}
