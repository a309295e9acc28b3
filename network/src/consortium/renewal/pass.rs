//! One pass over a network directory, which renews every certificate that is due.

use std::fs::File;

use bytes::Bytes;

use super::issuers::Issuers;
use super::settings::Settings;
use super::{CA, Holder, Renewed, person};
use crate::admin::ca_client::{ca_of, client, registrar, said};
use crate::admin::configuring;
use crate::base::ca_registrar;
use crate::clock::now_unix_s;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::host::newest_kept;
use crate::state::{ChannelEntry, NetworkDir, OrganisationEntry};

/// Each holder who was due, and the result.
pub(super) type Results = Vec<(Holder, Outcome<Renewed>)>;

/// Keeps other processes from renewing or revoking the directory's certificates until the result is dropped.
pub fn lock(dir: &NetworkDir) -> Outcome<File> {
    let organizations = Some(dir.organizations()).filter(|path| path.exists());
    let path = organizations.unwrap_or_else(|| dir.root().join("users"));
    let locked = File::open(&path).and_then(|file| file.lock().map(|()| file));
    locked.map_err(|error| Failure::file(&path, &error))
}

/// Renews what is due and not revoked, and returns the result by name. Calls to a CA block the thread.
pub async fn due(session: &Session) -> Outcome<Vec<(String, Outcome<Renewed>)>> {
    let results = run(session, &Settings::load(session)?).await?;
    Ok(results.into_iter().map(|(holder, result)| (holder.name, result)).collect())
}

pub(super) async fn run(session: &Session, settings: &Settings) -> Outcome<Results> {
    // Until a restored host has caught up, it does not know who was revoked.
    if crate::host::catch_up::is_pending(session.file()) {
        return Ok(Vec::new());
    }
    let mut holders = Holder::all(session);
    holders.retain(|holder| !settings.except.contains(&holder.name));
    let mut results = Vec::new();
    for organisation in &session.file().organisations {
        results.extend(renew_organisation(session, organisation, &holders).await?);
    }
    for (holder, _) in results.iter().filter(|(_, result)| result.is_ok()) {
        person::announce(session, &holder.name).await;
    }
    for ca in session.file().nodes_of(CA).filter(|ca| ca_registrar::msp(ca).exists()) {
        // Renews the registrar if it is due. A failure is harmless: its secret still works after expiry.
        let _ = registrar(ca);
    }
    Ok(results)
}

async fn renew_organisation(
    session: &Session,
    organisation: &OrganisationEntry,
    holders: &[Holder],
) -> Outcome<Results> {
    let issuers = Issuers::of(session, organisation);
    let own = holders.iter().filter(|holder| holder.organisation == organisation.name);
    let pending =
        Vec::from_iter(own.filter(|it| !matches!(issuers.due(it, now_unix_s()), Ok(None))));
    if pending.is_empty() {
        return Ok(Vec::new());
    }
    let _lock = lock(session.dir())?;
    let crls = Box::pin(revocation_lists(session, &organisation.name)).await;
    let renew = |holder: &Holder| -> Outcome<Option<Renewed>> {
        // Another process may have renewed it while this one waited for the lock.
        let Some(holder) = issuers.due(holder, now_unix_s())? else { return Ok(None) };
        let is_revoked = holder.is_revoked(crls.as_ref().map_err(Failure::clone)?)?;
        (!is_revoked).then(|| holder.reissue(session)).transpose()
    };
    Ok(pending.into_iter().filter_map(|it| Some((it.clone(), renew(it).transpose()?))).collect())
}

/// The CRLs of the channels and of the CA node. Either may list a certificate that the other does not.
pub(crate) async fn revocation_lists(session: &Session, organisation: &str) -> Outcome<Vec<Bytes>> {
    // One unavailable circle must not let a host's certificates expire.
    let may_use_stored = |position| position > 0 && session.file().is_host();
    let mut crls = lists_of_channels(session, organisation, may_use_stored).await?;
    crls.extend(lists_of_ca(session, organisation)?);
    Ok(crls)
}

/// The CRLs of an organisation's channels. `may_use_stored` says, by position, which unreachable channels are read from the directory.
pub(super) async fn lists_of_channels(
    session: &Session,
    organisation: &str,
    may_use_stored: impl Fn(usize) -> bool,
) -> Outcome<Vec<Bytes>> {
    let (file, mut crls) = (session.file(), Vec::new());
    let channels = file.channels.iter().filter(|channel| is_on(session, channel, organisation));
    for (position, channel) in channels.enumerate() {
        let reading = configuring::current(session, channel, file.reader(organisation)?);
        let bundle = match Box::pin(reading).await {
            Ok(current) => current.bundle,
            Err(_) if may_use_stored(position) => newest_kept(&channel.genesis_file)?.1.into(),
            Err(failure) => return Err(failure),
        };
        if let Some(root) = &bundle.config().channel_group {
            crls.extend(configuring::lists(root, organisation)?);
        }
    }
    Ok(crls)
}

/// The CRLs of the directory's CA node. A CA on another machine checks its own records when a holder enrols again.
pub(super) fn lists_of_ca(session: &Session, organisation: &str) -> Outcome<Vec<Bytes>> {
    let Some(ca) = ca_of(session.file(), organisation).ok().filter(|ca| ca.is_here()) else {
        return Ok(Vec::new());
    };
    let (client, registrar) = (client(ca)?, registrar(ca)?);
    let list = |tls| client.gencrl(&registrar, tls).map(Bytes::from).map_err(said);
    Ok(vec![list(false)?, list(true)?])
}

/// Whether the organisation is a member of the channel, or orders it. A home channel takes members' MSPs from its main channel.
pub(crate) fn is_on(session: &Session, channel: &ChannelEntry, organisation: &str) -> bool {
    if crate::consortium::homes::members::is_copied(session.file(), channel, organisation) {
        return false;
    }
    let of =
        |node: &String| session.file().node(node).is_ok_and(|n| n.organisation == organisation);
    channel.organisations.iter().any(|name| name == organisation) || channel.orderers.iter().any(of)
}
