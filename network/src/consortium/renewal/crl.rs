//! Keeps an organisation's CRLs in its channels' configurations.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use bytes::Bytes;
use carecord_proto::common::ConfigGroup;

use super::pass::lists_of_ca;
use super::{is_on, lock, organisation};
use crate::admin::configuring::{self, Change};
use crate::base::certificates::period_of_crl;
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::error::{Failure, Missing, Outcome};
use crate::host::verdict::maintained_channels;
use crate::output::Output;
use crate::session::{Session, takes_connections};
use crate::state::{ChannelEntry, UserEntry};

const PATIENCE: Duration = Duration::from_secs(60);
/// A CRL is replaced this many seconds before its next-update time. A CA's own CRL lasts 24 hours by default.
const REFRESH_BEFORE_S: i64 = 12 * 3_600;
/// A CRL that is dated further in the future was made by a wrong clock.
const SKEW_MAX_S: i64 = 3_600;

/// Replaces the CRLs that are due, for each organisation whose administrator is in the directory. Calls to a CA block the thread.
pub(crate) async fn refresh_crls(session: &Session) -> Outcome<()> {
    let (file, mut outcome) = (session.file(), Ok(()));
    if file.nodes.is_empty() || crate::host::catch_up::is_pending(file) {
        return outcome;
    }
    for admin in file.organisations.iter().filter_map(|it| file.admin(&it.name).ok()) {
        for channel in maintained_channels(session)
            .await
            .into_iter()
            .filter(|it| is_on(session, it, &admin.organisation))
        {
            if is_due(session, channel, admin).await {
                outcome = outcome.and(Box::pin(refresh(session, channel, admin)).await);
            }
        }
    }
    outcome
}

/// A channel that cannot be read is not due. Its outage has alerts of its own.
async fn is_due(session: &Session, channel: &ChannelEntry, admin: &UserEntry) -> bool {
    lists_on(session, channel, admin).await.is_ok_and(|lists| are_due(&lists, now_unix_s()))
}

/// Whether there are lists that expect a successor, and none of them is current.
pub(super) fn are_due(lists: &[Bytes], now: i64) -> bool {
    let periods = Vec::from_iter(lists.iter().filter_map(|list| period_of_crl(list)));
    let is_current = |period: &std::ops::Range<i64>| {
        period.start <= now + SKEW_MAX_S && now <= period.end - REFRESH_BEFORE_S
    };
    !periods.is_empty() && !periods.iter().any(is_current)
}

/// The new list has the channel's entries, and whatever the CA has revoked since.
async fn refresh(session: &Session, channel: &ChannelEntry, admin: &UserEntry) -> Outcome<()> {
    let _lock = lock(session.dir())?;
    // Another node may have replaced it while this one waited for the lock.
    if !is_due(session, channel, admin).await {
        return Ok(());
    }
    let (_, authority) = organisation(session, &admin.organisation)?;
    let of_ca = lists_of_ca(session, &admin.organisation)?;
    let list = |root: &ConfigGroup| {
        let known = [configuring::lists(root, &admin.organisation)?, of_ca.clone()].concat();
        configuring::revocation_list(&authority, &[], &known, now_unix_s()).map(Bytes::from)
    };
    put_in_force(session, admin, std::slice::from_ref(&channel.name), list).await.map(drop)
}

/// Gives a new channel the main channel's CRLs of the organisations whose administrators are in `dir`, or warns that it could not.
pub(crate) async fn inherit_crls(dir: &Path, channel: &str, output: Output) {
    if let Err(failure) = Box::pin(copy_crls(dir, channel)).await {
        output.warning(&format!(
            "channel {channel} may accept revoked certificates, because the main channel's CRLs could not be copied: {}. \
             Repeat earlier revocations with `carecord cert revoke`",
            failure.cause()
        ));
    }
}

async fn copy_crls(dir: &Path, channel: &str) -> Outcome<()> {
    let session = &Session::open(dir)?;
    let file = session.file();
    let (main, new) = (file.channel(None)?, file.channel(Some(channel))?);
    if main.name == new.name {
        return Ok(());
    }
    for admin in file.organisations.iter().filter_map(|it| file.admin(&it.name).ok()) {
        if ![main, new].iter().all(|it| is_on(session, it, &admin.organisation)) {
            continue;
        }
        let present = lists_on(session, new, admin).await?;
        for list in lists_on(session, main, admin).await?.iter().filter(|it| !present.contains(it))
        {
            put_in_force(session, admin, std::slice::from_ref(&new.name), |_| Ok(list.clone()))
                .await?;
        }
    }
    Ok(())
}

/// The CRLs that the administrator's organisation has on a channel.
async fn lists_on(
    session: &Session,
    channel: &ChannelEntry,
    admin: &UserEntry,
) -> Outcome<Vec<Bytes>> {
    let current = configuring::current(session, channel, admin).await?;
    let root = current.bundle.config().channel_group.as_ref();
    root.map_or(Ok(Vec::new()), |it| configuring::lists(it, &admin.organisation))
}

/// Where a revocation list has taken effect.
#[derive(Default)]
pub(crate) struct InForce {
    /// Each channel, with the block from which the list applies.
    pub(crate) channels: Vec<(String, u64)>,
    /// The nodes of those channels that accepted no connection.
    pub(crate) stopped_nodes: Vec<String>,
}

impl InForce {
    pub(crate) fn warn_of_stopped_nodes(&self, output: Output) {
        if !self.stopped_nodes.is_empty() {
            output.warning(&format!(
                "these nodes are stopped, and apply the revocation only after they have caught up: {}",
                self.stopped_nodes.join(", ")
            ));
        }
    }
}

/// Puts a revocation list into the channels of the administrator's organisation: those in `only`, or all if it is empty.
///
/// A channel that fails does not keep it from the others.
pub(crate) async fn put_in_force(
    session: &Session,
    admin: &UserEntry,
    only: &[String],
    list: impl Fn(&ConfigGroup) -> Outcome<Bytes>,
) -> Outcome<InForce> {
    let (organisation, mut done) = (&admin.organisation, Vec::new());
    let (mut first_failure, mut missed) = (None, Vec::new());
    let mut is_running = BTreeMap::new();
    for channel in maintained_channels(session).await {
        let named = only.is_empty() || only.contains(&channel.name);
        if !named || !is_on(session, channel, organisation) {
            continue;
        }
        // A stopped node gets the block when it catches up. Waiting for it would delay the later channels.
        let mut nodes = configuring::nodes_of(session, channel);
        nodes.retain(|it| {
            *is_running.entry(it.name.clone()).or_insert_with(|| takes_connections(it))
        });
        let change = Change {
            channel: &channel.name,
            signers: &[admin],
            nodes: &nodes,
            patience: PATIENCE,
            force: false,
        };
        let changed =
            crate::consortium::reconfiguration::change_or_retry(session, &change, |root| {
                let list = list(root)?;
                configuring::put_list(root, organisation, &list)
            });
        match changed.await {
            Ok(changed) => done.push((channel.name.clone(), changed.block)),
            Err(failure) if done.is_empty() && failure.code() == Code::ConfigDangerous.text() => {
                return Err(not_by(admin, failure));
            }
            Err(failure) => {
                first_failure.get_or_insert(failure);
                missed.push(channel.name.as_str());
            }
        }
    }
    if let Some(failure) = first_failure {
        let hint = format!(
            "the CRL is in force on the other channels. Repeat the command for {}",
            missed.join(", ")
        );
        return Err(if done.is_empty() { failure } else { failure.hint(hint) });
    }
    if done.is_empty() {
        let cause = "the organisation is on none of these channels";
        return Err(Failure::missing(Missing::Member, cause).at(organisation));
    }
    is_running.retain(|_, is_running| !*is_running);
    Ok(InForce { channels: done, stopped_nodes: is_running.into_keys().collect() })
}

/// An administrator whose list revokes them cannot see it into force; this command has no `--force` for it.
fn not_by(admin: &UserEntry, failure: Failure) -> Failure {
    failure.hint(format!(
        "nothing was submitted; let another administrator of {} sign with --as NAME",
        admin.organisation
    ))
}
