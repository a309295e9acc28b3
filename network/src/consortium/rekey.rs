//! Replaces every key of a restored host, because an intruder has read the old host's disk (decision 108).
//!
//! ```text
//! CA stopped ─▶ new roots ─▶ administrators, peer, users ─▶ orderer, with the members' approval ─▶ old roots retired ─▶ secrets ─▶ CA started
//! ```
//!
//! Invariant: no copied key ever gets a certificate from a new root. So the CA, which would renew the intruder's certificates, stays
//! down until the old roots are gone. Each step finds from the files whether it is done, so the command can be repeated.

mod exposure;
mod progress;
mod secrets;
mod users;

use std::time::Duration;

use crate::admin::configuring::{Current, Proposal};
use crate::admin::trusted_roots::leaves::{self, Leaves};
use crate::admin::trusted_roots::record::Roots;
use crate::codes::Code;
use crate::consortium::roots::{Phase, Retirement, Rotation};
use crate::consortium::{homes, renewal};
use crate::error::Outcome;
use crate::host::bringup::{self, CA_DAYS};
use crate::host::verdict;
use crate::output::Output;
use crate::session::Session;
use crate::state::{NetworkDir, NodeEntry};

pub(crate) use exposure::Exposure;
use progress::Progress;
pub(crate) use progress::{is_unfinished, refuse_ca_start};

const START_TIMEOUT: Duration = Duration::from_secs(120);

/// How far one run got.
pub(crate) enum Rekeying {
    Done(Exposure),
    /// The members must approve this update, and the command is then repeated.
    Needs(Box<(Current, Proposal)>),
}

pub(crate) async fn run(dir: &NetworkDir, output: Output) -> Outcome<Rekeying> {
    let session = Session::open(dir.root())?;
    let (progress, _alone) = Box::pin(Progress::begin_or_resume(&session)).await?;
    if !progress.has_retired_old_roots(&session)? {
        bringup::stop_nodes(&Vec::from_iter(session.file().nodes_of("ca")))?;
        if let Some(update) = Box::pin(replace_roots(dir, &progress, output)).await? {
            secrets::restart_services(dir)?;
            return Ok(Rekeying::Needs(Box::new(update)));
        }
    }
    output.note("replacing the vault's key and the remaining secrets");
    Box::pin(secrets::replace(dir, &progress, output)).await?;
    let exposure = Exposure::of(&Session::open(dir.root())?);
    progress.end(dir)?;
    bringup::start(session.file(), START_TIMEOUT, output)?;
    let is_complete = || async { verdict::finish_restore(dir, session.file()) };
    if let Err(failure) = homes::repeat(START_TIMEOUT, output, is_complete).await {
        output.warning(&format!(
            "{}. It continues in the background, and `carecord network status` shows it",
            failure.cause()
        ));
    }
    Ok(Rekeying::Done(exposure))
}

async fn replace_roots(
    dir: &NetworkDir,
    progress: &Progress,
    output: Output,
) -> Outcome<Option<(Current, Proposal)>> {
    let organisation = &progress.organisation;
    let session = progress.session_without_ca(dir)?;
    let rotation = Rotation::without_ca(&session, organisation)?;
    if rotation.phase()? != Some(Phase::Retiring) {
        output.note("issuing from new roots");
        if matches!(rotation.phase()?, None | Some(Phase::Adding)) {
            Box::pin(rotation.add(CA_DAYS)).await?;
        }
        let old = Box::pin(rotation.issue_from_new_roots()).await?.old;
        let whole = Session::open(dir.root())?;
        for node in whole.file().nodes.iter().filter(|node| node.role != "orderer") {
            if uses_roots(&whole, node, &old)? {
                Box::pin(renewal::node(&session, node, None)).await?;
            }
        }
        Box::pin(users::replace(&session, organisation, &old, output)).await?;
        if let Some(update) =
            Box::pin(replace_orderers(&progress.session_without_ca(dir)?, &old)).await?
        {
            return Ok(Some(update));
        }
    }
    drop(rotation);
    output.note("retiring the old roots");
    // The first session's connections still show the old certificates.
    let session = progress.session_without_ca(dir)?;
    match Box::pin(Rotation::without_ca(&session, organisation)?.retire(true)).await? {
        Retirement::Done => Ok(None),
        Retirement::Needs(update) => Ok(Some(*update)),
    }
}

/// The channels name an orderer's TLS certificate, so the members must approve the new one.
async fn replace_orderers(session: &Session, old: &Roots) -> Outcome<Option<(Current, Proposal)>> {
    for node in session.file().nodes_of("orderer") {
        // A renewal that the backup has interrupted ends with a copied key, and is followed by a second one.
        while uses_roots(session, node, old)? {
            homes::members::settle(session).await?;
            if session.file().channels.iter().any(|channel| channel.orderers.contains(&node.name)) {
                match Box::pin(renewal::propose(session, node, None)).await {
                    Err(failure) if failure.code() == Code::ConfigSame.text() => {}
                    proposed => return proposed.map(Some),
                }
            }
            Box::pin(renewal::node(session, node, None)).await?;
        }
    }
    Ok(None)
}

fn uses_roots(session: &Session, node: &NodeEntry, roots: &Roots) -> Outcome<bool> {
    let holders = Leaves::all(session.file(), &node.organisation)?;
    for holder in holders.iter().filter(|holder| holder.name == node.name) {
        for file in holder.files() {
            if roots.issued(&leaves::read(file)?) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}
