//! `carecord chaincode deploy` and `approve NAME.definition` on a host of several.

use std::path::Path;
use std::time::{Duration, Instant};

use serde_json::json;

use crate::admin::chaincodes::{self, Definition, Deployment, Proposed};
use crate::cli::host;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::{Output, shell_word};
use crate::session::Session;
use crate::state::ChannelEntry;

const PATIENCE: Duration = Duration::from_secs(30);

/// Writes the definition for the others, and approves it.
pub(super) async fn deploy(
    session: &Session,
    channel: &ChannelEntry,
    wanted: &Deployment<'_>,
    out: &Path,
    output: Output,
) -> Outcome<()> {
    let proposed = chaincodes::propose(session, channel, wanted).await?;
    proposed.write(out)?;
    agree(session, &proposed, out, output).await
}

/// Approves the definition in a file, with its package or the one that is named.
pub(super) async fn approve(
    session: &Session,
    path: &Path,
    package_id: Option<String>,
    output: Output,
) -> Outcome<()> {
    host::required(session.file(), "`carecord chaincode deploy` approves for all of them")?;
    let mut proposed = Proposed::read(path)?;
    proposed.package_id = package_id.or(proposed.package_id);
    if proposed.package_id.is_none() {
        let (channel, name) =
            (session.file().channel(Some(&proposed.channel))?, &proposed.definition.name);
        let kept =
            chaincodes::kept_packages(session, channel, name, &channel.organisations).await?;
        proposed.package_id = kept.into_values().next();
    }
    let Some(id) = &proposed.package_id else {
        chaincodes::refuse_unknown(&proposed.definition.name)?;
        return agree(session, &proposed, path, output).await;
    };
    for peer in session.file().nodes_of("peer") {
        let installed =
            chaincodes::installed(session, peer, session.file().admin(&peer.organisation)?).await?;
        if installed.iter().all(|it| it.package_id != *id) {
            return Err(Failure::new(Code::ChaincodePackage, format!("the package {id:?} is not installed"))
                .at(&peer.name)
                .hint("`carecord chaincode install FILE` installs it, --package-id names another; nothing was approved"));
        }
    }
    agree(session, &proposed, path, output).await
}

async fn agree(session: &Session, proposed: &Proposed, path: &Path, output: Output) -> Outcome<()> {
    let mut lines = proposed.changes(session).await?;
    let missing = chaincodes::agree(session, proposed, Instant::now() + PATIENCE).await?;
    let Proposed { channel, definition: Definition { name, version, sequence, .. }, package_id } =
        proposed;
    let value = json!({
        "schema": "carecord.chaincode-agreement/v1", "name": name, "channel": channel, "version": version, "sequence": sequence,
        "package_id": package_id, "changes": lines, "in_force": missing.is_empty(), "missing": missing, "file": path,
    });
    lines.push(match missing.is_empty() {
        true => format!("{name} {version}, sequence {sequence}: in force on {channel}"),
        false => format!(
            "{name} {version}, sequence {sequence}: approved here, not yet by {}\nthey run `carecord chaincode approve {}`; who completes the majority commits it",
            missing.join(", "),
            shell_word(path)
        ),
    });
    if let Some(id) = package_id.as_ref().filter(|_| !missing.is_empty()) {
        lines.push(format!(
            "That needs the package {id} on their peers. A member without it runs the same `carecord chaincode deploy` instead, with a copy of the source directory or package file"
        ));
    }
    output.result(&value, || lines.join("\n"));
    super::source::note_init(session, session.file().channel(Some(channel))?, name, output).await;
    Ok(())
}
