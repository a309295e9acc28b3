//! SMART Health Links: a patient leaves sealed files, and who has the link gets them once the ledger has counted it (decision 35).
//!
//! The key is in the link alone. Of the secret in its address and of its passcode only hashes lie here.
//! The link's id on the ledger is random, and only this portal knows which address belongs to it.

mod copies;

use std::collections::HashMap;
use std::sync::{Arc, Weak};
use std::time::Instant;

use aws_lc_rs::hmac;
use axum::Json;
use axum::extract::{Path, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use carecord_client::clock::now_unix_s;
use carecord_client::error::Outcome;
use carecord_health::ids::{Commitment, Id};
use carecord_health::links::LinkStatus;
use carecord_health::vocabulary::Decision;
use carecord_sdk::health::calls;
use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::json;
use sha2::{Digest, Sha256};

use crate::Portal;
use crate::codes::reference;
use crate::expiry::ledger_time;
use crate::limits::{
    OPENING, SWEEP_PAUSE_FACTOR, SWEEP_PAUSE_MAX, SWEEP_PAUSE_MIN, TICKET, TICKETS,
};
use crate::refusal::{Answer, Refusal};
use crate::relay::Memory;
use crate::signed::{Plain, Signed};
use crate::visitor::Visitor;
use copies::{About, Copies, Kind};

/// The sealed files, and who may fetch one.
pub(crate) struct Links {
    copies: Copies,
    tickets: Mutex<HashMap<String, Ticket>>,
    /// When each link was last asked for. Its last opening is on the ledger before its tickets exist.
    asked: Mutex<HashMap<Id, Instant>>,
}

struct Ticket {
    link: Id,
    file: usize,
    given: Instant,
}

#[derive(Deserialize)]
pub(crate) struct Left {
    id: Id,
    /// The first half of SHA-256 of the secret in the link's address. Earlier clients use it as the id.
    lookup: Option<Id>,
    /// HMAC of the passcode under the secret in the link's address.
    passcode: Option<Commitment>,
    files: Vec<(Kind, String)>,
}

#[derive(Deserialize)]
pub(crate) struct Asked {
    /// The standard wants it. Nothing proves it, so it is not kept.
    #[serde(rename = "recipient")]
    _recipient: String,
    passcode: Option<String>,
}

/// Bytes that count as held until they are sent.
struct Held(Vec<u8>, #[expect(dead_code, reason = "it is only held")] Memory);

impl AsRef<[u8]> for Held {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

impl Links {
    pub(crate) fn open(home: &std::path::Path) -> Outcome<Self> {
        Ok(Self { copies: Copies::open(home)?, tickets: Mutex::default(), asked: Mutex::default() })
    }

    fn has_room(&self) -> bool {
        let mut tickets = self.tickets.lock();
        tickets.retain(|_, ticket| ticket.given.elapsed() < TICKET);
        tickets.len() < TICKETS
    }

    fn ticket(&self, link: &Id, file: usize) -> String {
        let (name, link) = (reference() + &reference(), link.clone());
        self.tickets.lock().insert(name.clone(), Ticket { link, file, given: Instant::now() });
        name
    }

    fn is_awaited(&self, link: &Id) -> bool {
        self.asked.lock().get(link).is_some_and(|at| at.elapsed() < OPENING)
            || self
                .tickets
                .lock()
                .values()
                .any(|it| it.link == *link && it.given.elapsed() < TICKET)
    }

    fn note_opening(&self, link: &Id) {
        let mut asked = self.asked.lock();
        asked.retain(|_, at| at.elapsed() < OPENING);
        asked.insert(link.clone(), Instant::now());
    }
}

/// By the patient whose link it is on the ledger.
pub(crate) async fn leave(
    State(portal): State<Arc<Portal>>,
    Signed(key, left): Signed<Left>,
) -> Answer<Json<()>> {
    let view = portal.folder.view();
    let link = view.ledger.call(calls::links::get(&left.id)).await.map_err(Refusal::gone)?;
    let patient = view.ledger.call(calls::identity::get(&link.patient)).await?;
    if patient.key_hash != key.hash || link.status != LinkStatus::Open {
        return Err(Refusal::Gone);
    }
    if !(1..=link.records.len()).contains(&left.files.len()) {
        return Err(Refusal::Malformed("a link needs a file, and has at most one for each record"));
    }
    let (kinds, files): (Vec<_>, Vec<_>) = left.files.into_iter().unzip();
    let about = About { passcode: left.passcode, kinds, lookup: left.lookup };
    portal.at_work(move |it| it.links.copies.keep(&left.id, &about, &files).map(Json)).await
}

/// The answer waits for the ledger whether the passcode is right or wrong, so that no guess goes uncounted.
pub(crate) async fn manifest(
    State(portal): State<Arc<Portal>>,
    Path(secret): Path<String>,
    Plain(asked): Plain<Asked>,
) -> Answer<Response> {
    let lookup = Id::new(hex::encode(&Sha256::digest(&secret)[..16])).ok_or(Refusal::Broken)?;
    let id = portal.links.copies.id_of(&lookup)?;
    let copy = portal.links.copies.find(&id)?;
    let _place =
        portal.work.try_acquire().ok().filter(|_| portal.links.has_room()).ok_or(Refusal::Busy)?;
    let is_right =
        copy.passcode.is_none_or(|it| fits(&secret, &asked.passcode.unwrap_or_default(), &it));
    portal.links.note_opening(&id);
    let decision = if is_right { Decision::Permit } else { Decision::Deny };
    let view = portal.folder.view();
    let link = view.ledger.call(calls::links::open(&id, &decision)).await.map_err(Refusal::gone)?;
    if !is_right {
        return Ok((StatusCode::UNAUTHORIZED, Json(json!({"remainingAttempts": link.tries})))
            .into_response());
    }
    let files = copy.kinds.iter().enumerate().map(|(file, kind)| {
        let location =
            format!("{}/files/{}", portal.config.address(), portal.links.ticket(&id, file));
        json!({"contentType": kind, "location": location})
    });
    Ok(Json(json!({"files": Vec::from_iter(files)})).into_response())
}

/// A ticket serves once, and not after the link's records were hidden, changed or erased.
pub(crate) async fn file(
    State(portal): State<Arc<Portal>>,
    Path(name): Path<String>,
    visitor: Visitor,
) -> Answer<Response> {
    let link = portal.links.tickets.lock().get(&name).map(|it| it.link.clone());
    if !serves(&portal, &link.ok_or(Refusal::Gone)?).await? {
        return Err(Refusal::Gone);
    }
    let read = move |portal: &Portal| {
        let Links { copies, tickets, .. } = &portal.links;
        let named =
            |it: &Ticket| (it.given.elapsed() < TICKET).then(|| copies.path(&it.link, it.file));
        let path = tickets.lock().get(&name).and_then(named).ok_or(Refusal::Gone)?;
        let size = path.metadata().map_err(|_| Refusal::Gone)?.len();
        let place = portal.relayed.hold(visitor.address, size)?;
        tickets.lock().remove(&name).ok_or(Refusal::Gone)?;
        Ok(Bytes::from_owner(Held(std::fs::read(path).map_err(|_| Refusal::Gone)?, place)))
    };
    Ok(([(header::CONTENT_TYPE, "application/jose")], portal.at_work(read).await?).into_response())
}

/// Deletes the files of links that have ended, for as long as the portal lives.
pub(crate) async fn sweep(portal: Weak<Portal>) {
    while let Some(portal) = portal.upgrade() {
        let begun = Instant::now();
        for id in portal.links.copies.all() {
            if is_over(&portal, &id).await.is_ok_and(|is_over| is_over) {
                portal.links.copies.delete(&id);
            }
        }
        drop(portal);
        let pause = begun.elapsed().saturating_mul(SWEEP_PAUSE_FACTOR);
        tokio::time::sleep(pause.clamp(SWEEP_PAUSE_MIN, SWEEP_PAUSE_MAX)).await;
    }
}

/// Whether the link has ended, and no file of its last opening may still be fetched.
async fn is_over(portal: &Portal, id: &Id) -> Outcome<bool> {
    let link = portal.folder.view().ledger.call(calls::links::get(id)).await?;
    if link.status != LinkStatus::Ended {
        return Ok(false);
    }
    // The query ran at this host's time, which may be wrong.
    if link.until <= now_unix_s() && ledger_time(portal).await? < link.until {
        return Ok(false);
    }
    Ok(!portal.links.is_awaited(id) || !serves(portal, id).await?)
}

async fn serves(portal: &Portal, id: &Id) -> Outcome<bool> {
    portal.folder.view().ledger.call(calls::links::serves(id)).await
}

fn fits(secret: &str, passcode: &str, kept: &Commitment) -> bool {
    let key = hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes());
    hex::decode(kept.as_str())
        .is_ok_and(|kept| hmac::verify(&key, passcode.as_bytes(), &kept).is_ok())
}
