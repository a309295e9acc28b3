//! The routes for an account's devices and passkeys (decision 51).
//!
//! All devices of an account have the same signing key, so the portal tells them apart by a token in the header
//! `carecord-device`. Enrolling a token needs a proof that no device stores: the recovery phrase's, or a passkey's.

mod account;
mod sign_outs;
mod store;
mod token;

use std::sync::Arc;

use axum::extract::State as Shared;
use axum::routing::post;
use axum::{Json, Router};
use carecord_client::clock::now_unix_s;
use carecord_health::ids::KeyHash;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Value, json};

use crate::Portal;
use crate::members::{Member, State};
use crate::refusal::{Answer, Refusal};
use crate::signed::{Plain, Signed, SignedByKey};
use account::{NewDevice, NewPasskey, Proof};
pub(crate) use sign_outs::{keep_recording, record_now};
pub(crate) use store::Devices;
pub(crate) use token::Token;

#[derive(Deserialize)]
struct Enrolment {
    proof: Proof,
    device: NewDevice,
}

/// From a browser that cannot sign yet, because its keys are still encrypted.
#[derive(Deserialize)]
struct Unlock {
    account: KeyHash,
    token: Token,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
enum Lost {
    Device(String),
    AllOthers {},
}

#[derive(Deserialize)]
struct Removal {
    id: String,
}

pub(crate) fn routes() -> Router<Arc<Portal>> {
    Router::new()
        .route("/api/devices/enrol", post(enrol))
        .route("/api/devices/resume", post(resume))
        .route("/api/devices/list", post(list))
        .route("/api/devices/leave", post(leave))
        .route("/api/devices/sign-out", post(sign_out))
        .route("/api/passkeys/add", post(add_passkey))
        .route("/api/passkeys/open", post(open_passkey))
        .route("/api/passkeys/remove", post(remove_passkey))
}

/// Idempotent. Staff who are not admitted learn their state, and get no device.
async fn enrol(
    Shared(portal): Shared<Arc<Portal>>,
    SignedByKey(key, Enrolment { proof, device }): SignedByKey<Enrolment>,
) -> Answer<Json<Value>> {
    let work = move |portal: &Portal| {
        let Json(member) = portal.finished(member_of(portal, &key.hash)?)?;
        if member.state != State::Admitted {
            return Ok(Json(json!({"member": member})));
        }
        portal.devices.change(&key.hash, |account| {
            let secret = account.enrol(&proof, device, now_unix_s())?;
            let passkeys = account.passkey_count();
            Ok(Json(json!({"member": member, "secret": secret, "passkeys": passkeys})))
        })
    };
    portal.at_work(work).await
}

/// Returns the secret that decrypts the device's stored keys, and the current certificate.
async fn resume(
    Shared(portal): Shared<Arc<Portal>>,
    Plain(Unlock { account, token }): Plain<Unlock>,
) -> Answer<Json<Value>> {
    let work = move |portal: &Portal| {
        portal.devices.admit(&account, Some(&token))?;
        let stored = member_of(portal, &account)?;
        // A renewal that fails is tried again next time.
        let member = portal.finished(stored.clone()).map_or(stored, |renewed| renewed.0);
        let secret = portal.devices.change(&account, |it| it.resume(&token, now_unix_s()))?;
        Ok(Json(json!({"secret": secret, "certificate": member.certificate.map(|it| it.0)})))
    };
    portal.at_work(work).await
}

async fn list(
    Shared(portal): Shared<Arc<Portal>>,
    caller: Token,
    Signed(key, _): Signed<IgnoredAny>,
) -> Answer<Json<Value>> {
    Ok(Json(portal.devices.read(&key.hash)?.listing(&caller, now_unix_s())))
}

/// A device signs itself out. Passkeys and other clients are not affected.
async fn leave(
    Shared(portal): Shared<Arc<Portal>>,
    caller: Token,
    Signed(key, _): Signed<IgnoredAny>,
) -> Answer<Json<()>> {
    let work = move |portal: &Portal| {
        portal.devices.change_as(&key.hash, &caller, |account| {
            account.leave(&caller);
            Ok(Json(()))
        })
    };
    recorded(portal, work).await
}

/// The remaining devices get a new certificate, so that an operator can revoke the one that the lost device has.
async fn sign_out(
    Shared(portal): Shared<Arc<Portal>>,
    caller: Token,
    Signed(key, lost): Signed<Lost>,
) -> Answer<Json<()>> {
    let work = move |portal: &Portal| {
        let only = match &lost {
            Lost::Device(id) => Some(id.as_str()),
            Lost::AllOthers {} => None,
        };
        portal.devices.change_as(&key.hash, &caller, |account| {
            account.sign_out(&caller, only)?;
            Ok(portal.devices.sign_outs.enqueue(&key.hash, sign_outs::LOST)?)
        })?;
        portal.replace_certificate(&key.hash).map(Json)
    };
    recorded(portal, work).await
}

async fn add_passkey(
    Shared(portal): Shared<Arc<Portal>>,
    caller: Token,
    Signed(key, new): Signed<NewPasskey>,
) -> Answer<Json<()>> {
    let work = move |portal: &Portal| {
        portal.devices.change_as(&key.hash, &caller, |it| it.add_passkey(new, now_unix_s()))
    };
    portal.at_work(work).await.map(Json)
}

/// Returns the account's keys, which only the passkey can decrypt.
async fn open_passkey(
    Shared(portal): Shared<Arc<Portal>>,
    Plain(Unlock { account, token }): Plain<Unlock>,
) -> Answer<Json<Value>> {
    let work = move |portal: &Portal| {
        let keys = portal.devices.read(&account)?.encrypted_keys(&token)?;
        member_of(portal, &account)?;
        Ok(Json(json!({"keys": keys})))
    };
    portal.at_work(work).await
}

async fn remove_passkey(
    Shared(portal): Shared<Arc<Portal>>,
    caller: Token,
    Signed(key, Removal { id }): Signed<Removal>,
) -> Answer<Json<()>> {
    let work = move |portal: &Portal| {
        portal.devices.change_as(&key.hash, &caller, |account| {
            account.remove_passkey(&id);
            Ok(Json(()))
        })
    };
    recorded(portal, work).await
}

/// Runs `work`, and records what it has signed out on the channel.
async fn recorded(
    portal: Arc<Portal>,
    work: impl FnOnce(&Portal) -> Answer<Json<()>> + Send + 'static,
) -> Answer<Json<()>> {
    let answer = Arc::clone(&portal).at_work(work).await?;
    record_now(&portal).await;
    Ok(answer)
}

/// Fails if the account is unknown or revoked.
fn member_of(portal: &Portal, key: &KeyHash) -> Answer<Member> {
    let member = portal.members.find(key)?.ok_or(Refusal::Stranger)?;
    if member.state == State::Revoked { Err(Refusal::Revoked) } else { Ok(member) }
}
