//! What the portal does during an outage (decision 109): it says that its host is cut off, and forwards to the downtime reader.

use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::Json;
use axum::extract::State;
use axum::http::HeaderMap;
use carecord_client::downtime::{Forwarded, ReaderDirectory};
use serde_json::value::RawValue;
use serde_json::{Value, json};
use tokio::sync::Mutex;

use crate::Portal;
use crate::refusal::{Answer, Refusal};
use crate::signed::{Signed, claimed};

/// How long the result of probing the other members is reused. Anybody may ask for it.
const REACH_AGE: Duration = Duration::from_secs(5);
/// The reader first waits for the ledger, to see whether there is an outage.
const READER_TIMEOUT: Duration = Duration::from_secs(30);

/// When the other members were last probed, and whether none answered.
#[derive(Default)]
pub(crate) struct Reach(Mutex<Option<(Instant, bool)>>);

pub(crate) fn has_reader(portal: &Portal) -> bool {
    ReaderDirectory::of(portal.folder.view().session.dir()).switch().exists()
}

/// `GET /api/reach`.
pub(crate) async fn reach(State(portal): State<Arc<Portal>>) -> Json<Value> {
    let mut known = portal.reach.0.lock().await;
    let is_cut_off = match *known {
        Some((at, is_cut_off)) if at.elapsed() < REACH_AGE => is_cut_off,
        _ => {
            let is_cut_off = portal.folder.view().session.is_cut_off().await;
            *known = Some((Instant::now(), is_cut_off));
            is_cut_off
        }
    };
    Json(json!({"isCutOff": is_cut_off}))
}

/// `POST /api/downtime`. The portal checks only the device. It can read neither a note nor the answer.
pub(crate) async fn forward(
    State(portal): State<Arc<Portal>>,
    headers: HeaderMap,
    Signed(_, body): Signed<Box<RawValue>>,
) -> Answer<Vec<u8>> {
    if !has_reader(&portal) {
        return Err(Refusal::Gone);
    }
    let request = Forwarded { signature: claimed(&headers)?, body: body.get().to_owned() };
    let reader = ReaderDirectory::of(portal.folder.view().session.dir());
    let answer = tokio::time::timeout(READER_TIMEOUT, reader.ask(&request)).await;
    answer.unwrap_or_else(|late| Err(late.into())).map_err(|error| {
        tracing::warn!(%error, "the downtime reader does not answer");
        Refusal::Broken
    })
}
