//! Small values that a user's devices share, such as read marks and drafts.
//!
//! The browser encrypts and pads each value, and replaces its name with an HMAC: see `web/app/private-store.js`.

mod disk;

use std::sync::Arc;

use axum::extract::{DefaultBodyLimit, State};
use axum::middleware::from_fn_with_state;
use axum::routing::post;
use axum::{Json, Router};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use carecord_health::ids::{Id, Kid};
use serde::Deserialize;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::limits::QUESTION_BYTES;
use crate::refusal::{Answer, Refusal};
use crate::signed::{Key, Signed};
use crate::{Portal, relay};
pub(crate) use disk::PrivateStore;
use disk::{Place, UserValues};

/// One encrypted value.
const VALUE_BYTES_MAX: usize = 512 << 10;
const REQUEST_BYTES_MAX: usize = VALUE_BYTES_MAX / 3 * 4 + QUESTION_BYTES;

#[derive(Deserialize)]
struct Write {
    place: Place,
    /// The version that was read; none if there was no value.
    version: Option<String>,
    /// Base64; none deletes.
    value: Option<String>,
}

#[derive(Deserialize)]
struct Rekey {
    from: Place,
    kid: Kid,
    /// The new slot and value; none discards a value whose key is lost.
    to: Option<(Id, String)>,
}

pub(crate) fn routes(portal: &Arc<Portal>) -> Router<Arc<Portal>> {
    let large = (
        DefaultBodyLimit::max(REQUEST_BYTES_MAX),
        from_fn_with_state(Arc::clone(portal), relay::held),
    );
    Router::new()
        .route("/api/private/write", post(write))
        .route("/api/private/rekey", post(rekey))
        .layer(large)
        .route("/api/private/read", post(read).layer(DefaultBodyLimit::max(QUESTION_BYTES)))
}

/// While a value is still under an earlier encryption key, the response is that one, for the browser to re-encrypt.
async fn read(
    State(portal): State<Arc<Portal>>,
    Signed(key, place): Signed<Place>,
) -> Answer<Json<Value>> {
    let work = move |portal: &Portal| {
        let values = values_of(portal, &key, &place.kid)?;
        let outdated = values.places()?.into_iter().find(|it| it.kid != place.kid);
        let value = values.get(outdated.as_ref().unwrap_or(&place))?;
        let (version, value) = value.map(|it| (version_of(&it), STANDARD.encode(it))).unzip();
        Ok(Json(json!({"value": value, "version": version, "outdated": outdated})))
    };
    portal.at_work(work).await
}

/// Compare-and-swap. A request that is repeated because its response was lost succeeds again.
async fn write(
    State(portal): State<Arc<Portal>>,
    Signed(key, Write { place, version, value }): Signed<Write>,
) -> Answer<Json<Value>> {
    let work = move |portal: &Portal| {
        let value = value.as_deref().map(decoded).transpose()?;
        let values = values_of(portal, &key, &place.kid)?;
        let stored = values.get(&place)?;
        let is_current = stored.as_deref().map(version_of) == version;
        if is_current {
            values.check_room(stored.as_deref(), value.as_deref())?;
            values.set(&place, value.as_deref())?;
        }
        Ok(Json(json!({"written": is_current || stored == value})))
    };
    portal.at_work(work).await
}

/// Replaces a value under an earlier key with its copy under the current one. It works in a full store too.
async fn rekey(
    State(portal): State<Arc<Portal>>,
    Signed(key, Rekey { from, kid, to }): Signed<Rekey>,
) -> Answer<Json<()>> {
    let work = move |portal: &Portal| {
        let values = values_of(portal, &key, &kid)?;
        let Some(old) = values.get(&from)?.filter(|_| from.kid != kid) else { return Ok(Json(())) };
        if let Some((slot, value)) = to {
            let value = decoded(&value)?;
            if value.len() > old.len() {
                return Err(Refusal::Malformed("a re-encrypted value cannot be larger"));
            }
            values.set(&Place { kid, slot }, Some(value.as_slice()))?;
        }
        Ok(Json(values.set(&from, None)?))
    };
    portal.at_work(work).await
}

/// A device with an earlier encryption key is refused, because the others would not see what it writes.
fn values_of<'a>(portal: &'a Portal, key: &Key, kid: &Kid) -> Answer<UserValues<'a>> {
    let user = portal.active_caller(key)?;
    if !user.encryption_key.is_some_and(|it| it.registration.kid == *kid && it.revoked.is_none()) {
        return Err(Refusal::Forbidden(
            "this device's encryption key is out of date; sign in again",
        ));
    }
    Ok(portal.private_store.of(&user.id))
}

fn decoded(value: &str) -> Answer<Vec<u8>> {
    let bytes = STANDARD.decode(value).ok().filter(|it| it.len() <= VALUE_BYTES_MAX);
    bytes.ok_or(Refusal::Malformed("a private value is base64 of at most 512 KiB"))
}

fn version_of(value: &[u8]) -> String {
    hex::encode(Sha256::digest(value))
}
