//! Recovery after expiry. Certificates are extended offline, for long enough to start the network and renew them.

use std::path::{Path, PathBuf};

use carecord_ca::{Issuing, Validity};

use crate::admin::ca_client::failure as ca_failure;
use crate::admin::trusted_roots::leaves::{self, Leaves};
use crate::base::certificates::Certificate;
use crate::base::tls_pairs;
use crate::clock::now_unix_s;
use crate::consortium::renewal;
use crate::error::Outcome;
use crate::session::Session;
use crate::state::read_text;

/// Days for which `cert recover` extends an expired certificate.
pub(crate) const EXTENSION_DAYS: i64 = 14;
const DAY_S: i64 = 86_400;

/// The files whose certificates had expired, or would have within a day.
#[derive(Debug, Default)]
pub(crate) struct Expired {
    pub(crate) extended: Vec<PathBuf>,
    /// The directory does not have their issuer's key.
    pub(crate) skipped: Vec<PathBuf>,
}

/// The certificate files of the directory's nodes and users, except users who are excluded from renewal.
pub(crate) fn certificate_files(session: &Session) -> Outcome<Vec<PathBuf>> {
    let (file, settings) = (session.file(), renewal::Settings::load(session)?);
    let mut files = Vec::new();
    for organisation in &file.organisations {
        for holder in Leaves::all(file, &organisation.name)? {
            if file.own_node(&holder.name).is_ok() || !settings.except.contains(&holder.name) {
                files.extend(holder.files().cloned());
            }
        }
    }
    Ok(files)
}

/// Extends the expired certificates among `files`, in place, and those that a wrong clock has dated in the future.
pub(crate) fn extend_expired(session: &Session, files: Vec<PathBuf>) -> Outcome<Expired> {
    let _lock = renewal::lock(session.dir())?;
    let (issuers, now, mut expired) = (issuers(session)?, now_unix_s(), Expired::default());
    for path in files {
        let certificate = leaves::read(&path)?;
        let is_early = now < certificate.not_before_unix_s;
        if !is_early && certificate.lasts_s(now) >= DAY_S {
            continue;
        }
        match extend(&issuers, &path, now, is_early)? {
            true => expired.extended.push(path),
            false => expired.skipped.push(path),
        }
    }
    Ok(expired)
}

/// Backdates the certificates that were renewed while the clock was ahead, and returns how many. No node needs to run.
pub(crate) fn backdate_early(session: &Session) -> Outcome<usize> {
    let now = now_unix_s();
    let is_early = |path: &PathBuf| {
        leaves::read(path).is_ok_and(|certificate| now < certificate.not_before_unix_s)
    };
    let mut files = certificate_files(session)?;
    files.retain(is_early);
    if files.is_empty() {
        return Ok(0);
    }
    let _lock = renewal::lock(session.dir())?;
    let mut issuers = issuers(session)?;
    // If the CA itself has not begun, it is the present clock that is wrong.
    issuers.retain(|issuer| earliest_start(issuer, now) <= now);
    let mut backdated = 0;
    // Another node may have repaired them while this one waited for the lock.
    for path in files.into_iter().filter(is_early) {
        backdated += usize::from(extend(&issuers, &path, now, true)?);
    }
    Ok(backdated)
}

fn extend(issuers: &[Issuing], path: &Path, now: i64, is_early: bool) -> Outcome<bool> {
    let pem = read_text(path)?;
    for issuer in issuers {
        let extended = match is_early {
            true => issuer.backdate(&pem, earliest_start(issuer, now)),
            false => issuer.extend(&pem, now + EXTENSION_DAYS * DAY_S),
        };
        if let Some(extended) = extended.map_err(ca_failure)? {
            return tls_pairs::write_public(path, &extended).map(|()| true);
        }
    }
    Ok(false)
}

/// An MSP refuses a certificate that starts before its CA, which a clock that is behind would ask for.
fn earliest_start(issuer: &Issuing, now: i64) -> i64 {
    let ca = Certificate::of_pem(issuer.certificate_pem().as_bytes());
    let start = Validity::days_from(now, 0).not_before;
    ca.first().map_or(start, |it| start.max(it.not_before_unix_s))
}

/// Every CA whose key is in the directory.
fn issuers(session: &Session) -> Outcome<Vec<Issuing>> {
    let mut issuers = Vec::new();
    for organisation in &session.file().organisations {
        let keys = renewal::folder_of(session, &organisation.name)?.root_keys();
        if keys.iter().any(|it| it.active.exists()) {
            let (_, cas) = renewal::organisation(session, &organisation.name)?;
            for ca in cas.signing_cas().chain(cas.tls_cas()) {
                issuers.push(ca.issuing().map_err(ca_failure)?);
            }
        }
    }
    Ok(issuers)
}
