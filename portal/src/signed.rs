//! A question that somebody's key has signed. There are no cookies.
//!
//! Headers `carecord-key` (SubjectPublicKeyInfo), `carecord-time` (seconds since 1970) and `carecord-signature`, over the lines
//! `carecord-portal-v1`, the portal's MSP id, the path, the time, and the body.

use std::sync::Arc;

use axum::extract::{FromRequest, Request};
use axum::http::HeaderMap;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use carecord_client::signed::Signature;
use carecord_health::ids::KeyHash;
use serde::de::DeserializeOwned;

use crate::Portal;
use crate::devices::Token;
use crate::refusal::{Answer, Refusal};

const UNSIGNED: Refusal = Refusal::Forbidden("the question is not signed, or not now");

/// A question, and the key that asks. A device that was signed out is refused.
pub(crate) struct Signed<T>(pub(crate) Key, pub(crate) T);

/// The same without the check of the device. Only for enrolment, which needs another proof.
pub(crate) struct SignedByKey<T>(pub(crate) Key, pub(crate) T);

/// The same from anybody.
pub(crate) struct Plain<T>(pub(crate) T);

pub(crate) struct Key {
    pub(crate) spki: Vec<u8>,
    pub(crate) hash: KeyHash,
}

impl<T: DeserializeOwned> FromRequest<Arc<Portal>> for Signed<T> {
    type Rejection = Refusal;

    async fn from_request(request: Request, portal: &Arc<Portal>) -> Answer<Self> {
        let device = Token::in_headers(request.headers())?;
        let SignedByKey(key, question) = SignedByKey::<T>::from_request(request, portal).await?;
        portal.devices.admit(&key.hash, device.as_ref())?;
        Ok(Self(key, question))
    }
}

impl<T: DeserializeOwned> FromRequest<Arc<Portal>> for SignedByKey<T> {
    type Rejection = Refusal;

    async fn from_request(request: Request, portal: &Arc<Portal>) -> Answer<Self> {
        let signature = claimed(request.headers())?;
        let path = request.uri().path().to_owned();
        let body = body(request).await?;
        let hash = signature.signer(&portal.folder.view().msp_id, &path, &body).ok_or(UNSIGNED)?;
        Ok(Self(Key { spki: signature.key, hash }, read(&body)?))
    }
}

impl<T: DeserializeOwned, S: Sync> FromRequest<S> for Plain<T> {
    type Rejection = Refusal;

    async fn from_request(request: Request, _: &S) -> Answer<Self> {
        read(&body(request).await?).map(Self)
    }
}

pub(crate) fn claimed(headers: &HeaderMap) -> Answer<Signature> {
    let text = |name| headers.get(name)?.to_str().ok();
    let bytes = |name| STANDARD.decode(text(name)?).ok();
    Ok(Signature {
        key: bytes("carecord-key").ok_or(UNSIGNED)?,
        time: text("carecord-time").and_then(|time| time.parse().ok()).ok_or(UNSIGNED)?,
        signature: bytes("carecord-signature").ok_or(UNSIGNED)?,
    })
}

async fn body(request: Request) -> Answer<Bytes> {
    Bytes::from_request(request, &())
        .await
        .map_err(|_| Refusal::Malformed("the question is too long"))
}

fn read<T: DeserializeOwned>(body: &[u8]) -> Answer<T> {
    serde_json::from_slice(body).map_err(|_| Refusal::Malformed("the question cannot be read"))
}
