//! For who verifies passports: the ledger's issuers and revocations, in the forms of SMART Health Cards (decision 34).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Instant;

use axum::extract::{Path, State};
use axum::http::header;
use axum::response::IntoResponse;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use bytes::Bytes;
use carecord_client::clock::{moment, now_unix_s};
use carecord_client::error::Outcome;
use carecord_health::ids::Id;
use carecord_health::passport::{Issuer, Standing};
use carecord_sdk::health::calls;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::ledger::Ledger;
use crate::limits::TRUST_AGE;
use crate::passports::Passports;
use crate::refusal::{Answer, Refusal};
use crate::{Portal, issuers};

const LIST: &str = "trust-list.json";

/// The files by their paths, and when they were made.
pub(crate) type Published = tokio::sync::Mutex<Option<(Instant, BTreeMap<String, Bytes>)>>;

/// What is published under one `iss`.
#[derive(Default)]
struct Keys {
    keys: Vec<Value>,
    crls: Vec<Value>,
}

pub(crate) async fn list(State(portal): State<Arc<Portal>>) -> Answer<impl IntoResponse> {
    file(&portal, LIST).await
}

pub(crate) async fn of_issuer(
    State(portal): State<Arc<Portal>>,
    Path(path): Path<String>,
) -> Answer<impl IntoResponse> {
    file(&portal, &format!("{}/issuers/{path}", portal.config.address())).await
}

/// However many ask, the ledger is asked once.
async fn file(portal: &Portal, name: &str) -> Answer<impl IntoResponse + use<>> {
    let mut published = portal.trust.lock().await;
    if published.as_ref().is_none_or(|(made, _)| made.elapsed() > TRUST_AGE) {
        let files = files(portal).await?;
        *published = Some((Instant::now(), files));
    }
    let file = published.as_ref().and_then(|(_, files)| files.get(name).cloned());
    Ok(([(header::CONTENT_TYPE, "application/json")], file.ok_or(Refusal::Gone)?))
}

async fn files(portal: &Portal) -> Outcome<BTreeMap<String, Bytes>> {
    let (view, address) = (portal.folder.view(), portal.config.address());
    let (mut files, mut listed) = (BTreeMap::new(), Vec::new());
    for ((iss, org), Keys { keys, crls }) in by_iss(&view.ledger, &portal.passports).await? {
        files.insert(format!("{iss}/.well-known/jwks.json"), json!({"keys": keys}));
        for crl in &crls {
            let kid = crl["kid"].as_str().unwrap_or_default();
            files.insert(format!("{iss}/.well-known/crl/{kid}.json"), crl.clone());
        }
        let name = view.peers.get(&org).map_or(&org, |peer| &peer.organisation);
        listed.push(json!({"issuer": {"iss": iss, "name": name}, "keys": keys, "crls": crls}));
    }
    let list = json!({"directory": address, "time": moment(now_unix_s()), "issuerInfo": listed});
    files.insert(LIST.to_owned(), list);
    Ok(files.into_iter().map(|(name, file)| (name, file.to_string().into())).collect())
}

/// An `iss` ends with its hospital's MSP id, so that no hospital has a key under another's.
async fn by_iss(
    ledger: &Ledger,
    passports: &Passports,
) -> Outcome<BTreeMap<(String, String), Keys>> {
    let mut all = BTreeMap::<_, Keys>::new();
    // Asked first: an id leaves this set only after the ledger has it.
    let lapsed = passports.lapsed(ledger).await?;
    for issuer in issuers::trusted(ledger).await? {
        let Some(key) = jwk(&issuer) else { continue };
        let mut revoked: BTreeSet<Id> = match issuer.revoked {
            0 => BTreeSet::new(),
            _ => ledger.call(calls::passport::revoked(&issuer.key)).await?.into_iter().collect(),
        };
        revoked.extend(lapsed.iter().filter(|it| it.0 == issuer.key).map(|it| it.1.clone()));
        let iss = format!("{}/issuers/{}", issuer.address, issuer.org);
        all.entry((iss, issuer.org.to_string())).or_default().add(key, &revoked);
    }
    Ok(all)
}

/// Its `kid` is the thumbprint of RFC 7638; `retired` is ours.
fn jwk(issuer: &Issuer) -> Option<Value> {
    let [x, y] = issuer.point()?.map(|it| URL_SAFE_NO_PAD.encode(it));
    let thumbprint = Sha256::digest(format!(r#"{{"crv":"P-256","kty":"EC","x":"{x}","y":"{y}"}}"#));
    let kid = URL_SAFE_NO_PAD.encode(thumbprint);
    let mut key = json!({"kty": "EC", "kid": kid, "use": "sig", "alg": "ES256", "crv": "P-256", "x": x, "y": y});
    if issuer.standing == Standing::Retired {
        key["retired"] = issuer.since.into();
    }
    Some(key)
}

impl Keys {
    fn add(&mut self, mut key: Value, revoked: &BTreeSet<Id>) {
        let rids = revoked.iter().filter_map(|id| hex::decode(id.as_str()).ok());
        let rids = Vec::from_iter(rids.map(|id| URL_SAFE_NO_PAD.encode(id)));
        let version = 1 + rids.len();
        self.crls.push(json!({"kid": key["kid"], "method": "rid", "ctr": version, "rids": rids}));
        key["crlVersion"] = version.into();
        self.keys.push(key);
    }
}
