//! The hospital confirms that an account is one of its patients, by invitation or at the desk (decision 52).
//!
//! The portal learns which record number belongs to which account. Names and dates of birth pass through it only encrypted.

mod callers;
mod desk;
mod invitations;
mod lookups;
mod pending;

use std::path::Path;
use std::sync::{Arc, Weak};
use std::time::Duration;

use axum::extract::{DefaultBodyLimit, State};
use axum::routing::{MethodRouter, post};
use axum::{Json, Router};
use carecord_client::error::Outcome;
use carecord_client::record_numbers;
use carecord_health::ids::{Commitment, Id};
use carecord_sdk::health::Call;
use carecord_sdk::health::calls;
use parking_lot::{Mutex, MutexGuard};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::runtime::Handle;

use crate::Portal;
use crate::expiry::ledger_time;
use crate::refusal::{Answer, Refusal};
use crate::signed::Signed;
use callers::Caller;
use invitations::Invitation;
use pending::Pending;

/// Largest request, and so the largest encrypted details.
const REQUEST_BYTES: usize = 16 << 10;
/// How long a change waits for the one before it.
const LOCK_TIMEOUT: Duration = Duration::from_secs(5);
/// The pause between two deletions of what has expired.
const SWEEP_PAUSE: Duration = Duration::from_secs(600);

pub(crate) struct Confirmations {
    /// Held for the whole of a change, so that the files and the ledger change in the same order.
    stores: Mutex<Stores>,
    lookups: Mutex<lookups::Lookups>,
}

struct Stores {
    invitations: Pending<Invitation>,
    /// By account: details from the desk, encrypted for the patient, until their browser has stored them.
    waiting: Pending<String>,
}

/// What a member of staff states about a patient.
#[derive(Clone, Serialize, Deserialize)]
struct Statement {
    number: String,
    commitment: Commitment,
    /// The name, date of birth, number and salt, encrypted.
    sealed: String,
    /// The date of birth and the name, encrypted for each user who synchronises.
    #[serde(default, rename = "birthDates")]
    birth_dates: Vec<String>,
}

impl Confirmations {
    pub(crate) fn open(home: &Path) -> Outcome<Self> {
        let stores = Stores {
            invitations: Pending::open(home.join("confirmations/invitations"))?,
            waiting: Pending::open(home.join("confirmations/waiting"))?,
        };
        Ok(Self { stores: Mutex::new(stores), lookups: Mutex::default() })
    }

    /// Removes all invitations, and the details that wait for `patients`.
    pub(crate) fn cancel_pending(self, patients: &[Id]) -> Outcome<()> {
        let mut stores = self.stores.into_inner();
        stores.invitations.remove(|_| true)?;
        stores.waiting.remove(|it| patients.contains(&it.id))
    }

    fn stores(&self) -> Answer<MutexGuard<'_, Stores>> {
        self.stores.try_lock_for(LOCK_TIMEOUT).ok_or(Refusal::Busy)
    }
}

/// Also starts the task that deletes what has expired.
pub(crate) fn routes(portal: &Arc<Portal>) -> Router<Arc<Portal>> {
    tokio::spawn(sweep(Arc::downgrade(portal)));
    Router::new()
        .route("/api/confirmations/invite", signed(invitations::invite))
        .route("/api/confirmations/invitation", signed(invitations::status))
        .route("/api/confirmations/cancel", signed(invitations::cancel))
        .route("/api/confirmations/redeem", signed(invitations::redeem))
        .route("/api/confirmations/confirm", signed(desk::confirm))
        .route("/api/confirmations/sync-keys", signed(desk::sync_keys))
        .route("/api/confirmations/undo", signed(desk::undo))
        .route("/api/confirmations/waiting", signed(desk::waiting))
        .route("/api/confirmations/collected", signed(desk::collected))
        .route("/api/confirmations/find", signed(lookups::find))
        .route("/api/confirmations/code", signed(lookups::new_code))
        .route("/api/confirmations/resolve", signed(lookups::resolve))
        .layer(DefaultBodyLimit::max(REQUEST_BYTES))
}

async fn sweep(portal: Weak<Portal>) {
    while let Some(portal) = portal.upgrade() {
        // A failure is logged when it becomes a refusal, and the next sweep tries again.
        let _ = tokio::task::spawn_blocking(move || remove_expired(&portal)).await;
        tokio::time::sleep(SWEEP_PAUSE).await;
    }
}

fn remove_expired(portal: &Portal) -> Answer<()> {
    let stores = portal.confirmations.stores()?;
    if !stores.invitations.has_expired_entries() && !stores.waiting.has_expired_entries() {
        return Ok(());
    }
    drop(stores);
    let time = Handle::current().block_on(ledger_time(portal))?;
    let mut stores = portal.confirmations.stores()?;
    stores.invitations.remove_expired(time)?;
    Ok(stores.waiting.remove_expired(time)?)
}

/// A route for active users, whose handler may block.
fn signed<T: DeserializeOwned + Send + 'static>(
    handler: fn(&Portal, &Caller, T) -> Answer<Value>,
) -> MethodRouter<Arc<Portal>> {
    post(move |State(portal): State<Arc<Portal>>, Signed(key, request): Signed<T>| {
        portal.at_work(move |portal| handler(portal, &Caller::of(portal, &key)?, request).map(Json))
    })
}

impl Statement {
    /// The answer that refuses it, if the number or the account is linked otherwise.
    fn conflict(&self, portal: &Portal, patient: Option<&Id>) -> Answer<Option<Value>> {
        if !record_numbers::is_number(&self.number) {
            return Err(Refusal::Malformed("this is not a valid record number"));
        }
        let reason = record_numbers::current(&portal.home)?.iter().find_map(|link| {
            match (link.has_number(&self.number), Some(&link.patient) == patient) {
                (true, false) => Some("numberTaken"),
                (false, true) => Some("accountTaken"),
                _ => None,
            }
        });
        Ok(reason.map(|reason| json!({"refused": reason})))
    }

    /// Idempotent. The link is written first, so the desk can find and undo whatever is on the ledger.
    fn apply(&self, portal: &Portal, patient: &Id, by: &Id) -> Answer<()> {
        record_numbers::link(&portal.home, patient, &self.number, &self.birth_dates, by)?;
        submit(portal, calls::identity::confirm_patient(patient, &self.commitment))
    }
}

/// Submits a transaction that returns nothing.
fn submit(portal: &Portal, call: Call<()>) -> Answer<()> {
    Handle::current().block_on(portal.folder.view().ledger.call(call)).map_err(Refusal::gone)
}
