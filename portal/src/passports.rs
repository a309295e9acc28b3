//! Revokes passports whose record was corrected, retracted, withdrawn or erased (decision 45).
//!
//! An issuer tells the portal which record a revocation id stands for. The ledger must not hold that pair: it would lead from a
//! passport to its patient's pseudonym.

mod lapsing;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Weak};
use std::time::Duration;

use axum::Json;
use axum::extract::State;
use carecord_client::clock::now_unix_s;
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::{read_text, replace_secret};
use carecord_health::error::TAKEN;
use carecord_health::ids::{Id, KeyHash};
use carecord_health::passport::{CertifiedVersion, Issuer, Standing};
use carecord_sdk::health::calls;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::Portal;
use crate::ledger::Ledger;
use crate::limits::{PASSPORTS_PER_ISSUER, REVOCATION_BATCH_SECONDS};
use crate::refusal::{Answer, Refusal};
use crate::signed::Signed;

const DIRECTORY: &str = "passports";

/// An issuer's key, and a revocation id under it.
pub(crate) type Revocation = (KeyHash, Id);

/// What a passport was made from.
#[derive(Clone, Serialize, Deserialize)]
struct Certified {
    certifies: CertifiedVersion,
    /// A record's id is unique only on its patient's channel. Earlier releases named no patient.
    patient: Option<Id>,
}

#[derive(Deserialize)]
pub(crate) struct Registration {
    rid: Id,
    #[serde(flatten)]
    certified: Certified,
}

/// The content of one file.
#[derive(Serialize, Deserialize)]
struct Stored {
    issuer: KeyHash,
    rid: Id,
    #[serde(flatten)]
    certified: Certified,
}

/// The registered passports that are not yet revoked on the ledger.
pub(crate) struct Passports {
    known_lapsed: Mutex<BTreeSet<Revocation>>,
    directory: PathBuf,
    by_issuer: Mutex<BTreeMap<KeyHash, BTreeMap<Id, Certified>>>,
}

impl Passports {
    pub(crate) fn open(home: &Path) -> Outcome<Self> {
        let (directory, mut by_issuer) =
            (home.join(DIRECTORY), BTreeMap::<_, BTreeMap<_, _>>::new());
        for path in crate::members::json_files(&directory)? {
            let Stored { issuer, rid, certified } = serde_json::from_str(&read_text(&path)?)
                .map_err(|error| Failure::new(Code::File, error).at(path.display()))?;
            by_issuer.entry(issuer).or_default().insert(rid, certified);
        }
        Ok(Self { directory, by_issuer: Mutex::new(by_issuer), known_lapsed: Mutex::default() })
    }

    /// The revocation ids whose record no longer holds.
    pub(crate) async fn lapsed(&self, ledger: &Ledger) -> Outcome<BTreeSet<Revocation>> {
        let registered = self.registered();
        let mut lapsed = Box::pin(lapsing::find(ledger, &registered)).await?;
        // A home channel that stops answering must not make a lapsed passport valid again.
        let mut known = self.known_lapsed.lock();
        lapsed.extend(registered.into_iter().map(|it| it.0).filter(|it| known.contains(it)));
        known.clone_from(&lapsed);
        Ok(lapsed)
    }

    fn registered(&self) -> Vec<(Revocation, Certified)> {
        let mut all = Vec::new();
        for (issuer, passports) in self.by_issuer.lock().iter() {
            all.extend(
                passports.iter().map(|(rid, it)| ((issuer.clone(), rid.clone()), it.clone())),
            );
        }
        all
    }

    /// Whether the id stands for this version now. It does not if it was registered for another one before.
    fn add(&self, stored: Stored) -> Answer<bool> {
        let mut by_issuer = self.by_issuer.lock();
        let passports = by_issuer.entry(stored.issuer.clone()).or_default();
        if let Some(known) = passports.get(&stored.rid) {
            return Ok(known.certifies == stored.certified.certifies);
        }
        if passports.len() >= PASSPORTS_PER_ISSUER {
            return Err(Refusal::TooMany("this issuer has as many passports as a portal follows"));
        }
        let text = serde_json::to_vec(&stored).expect("it is plain data");
        replace_secret(&self.path(&stored.issuer, &stored.rid), &text)?;
        passports.insert(stored.rid, stored.certified);
        Ok(true)
    }

    fn remove(&self, issuer: &KeyHash, rid: &Id) -> Outcome<()> {
        let (mut by_issuer, path) = (self.by_issuer.lock(), self.path(issuer, rid));
        std::fs::remove_file(&path).map_err(|error| Failure::file(&path, &error))?;
        by_issuer.entry(issuer.clone()).or_default().remove(rid);
        Ok(())
    }

    fn path(&self, issuer: &KeyHash, rid: &Id) -> PathBuf {
        self.directory.join(format!("{issuer}-{rid}.json"))
    }
}

/// By an active issuer of this portal's hospital, or one whose passports name this portal.
pub(crate) async fn register(
    State(portal): State<Arc<Portal>>,
    Signed(key, Registration { rid, certified }): Signed<Registration>,
) -> Answer<Json<Value>> {
    let view = portal.folder.view();
    let is_served = |it: &Issuer| {
        it.org.as_str() == view.msp_id || it.address.as_str() == portal.config.address()
    };
    let issuers = crate::issuers::trusted(&view.ledger).await?;
    if !issuers
        .iter()
        .any(|it| it.key == key.hash && it.standing == Standing::Active && is_served(it))
    {
        return Err(Refusal::Forbidden("the caller is no active issuer of this portal"));
    }
    let stored = Stored { issuer: key.hash, rid, certified };
    let is_registered = portal.at_work(move |it| it.passports.add(stored)).await?;
    Ok(Json(json!({"registered": is_registered})))
}

/// Writes the revocations to the ledger, from which the other portals publish them.
///
/// This happens at the start and at each full hour. A revocation that directly followed its record's retraction would point to that record.
pub(crate) async fn revoke_lapsed(portal: Weak<Portal>) {
    while let Some(portal) = portal.upgrade() {
        if let Err(failure) = revoke_all(&portal).await {
            tracing::warn!(code = failure.code(), "lapsed passports could not be looked up");
        }
        drop(portal);
        let left =
            REVOCATION_BATCH_SECONDS - now_unix_s().unsigned_abs() % REVOCATION_BATCH_SECONDS;
        tokio::time::sleep(Duration::from_secs(left)).await;
    }
}

async fn revoke_all(portal: &Portal) -> Outcome<()> {
    let view = portal.folder.view();
    for (issuer, rid) in portal.passports.lapsed(&view.ledger).await? {
        match view.ledger.call(calls::passport::revoke(&issuer, &rid)).await {
            Err(failure) if !failure.is(TAKEN) => {
                tracing::warn!(code = failure.code(), "a passport is revoked at this portal only");
            }
            _ => portal.passports.remove(&issuer, &rid)?,
        }
    }
    Ok(())
}
