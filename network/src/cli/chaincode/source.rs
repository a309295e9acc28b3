//! What the commands that put a package into service share.

use std::time::{Duration, Instant};

use carecord_wait::{holds, until};
use sha2::{Digest, Sha256};

use crate::admin::chaincodes::{self, Log, Package, Supervised};
use crate::codes::Code;
use crate::error::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::session::Session;
use crate::state::ChannelEntry;

const VERSION_BYTES: usize = 6;
/// Lines of output that are shown of chaincode that does not start.
const SHOWN_LINES: usize = 30;
/// Longer than the five minutes after which a peer itself gives up a start.
const START_TIMEOUT: Duration = Duration::from_secs(330);

/// A version that changes with the code, so that all peers switch at the same block.
pub(super) fn version(package: &Package) -> String {
    hex::encode(&Sha256::digest(&package.bytes)[..VERSION_BYTES])
}

/// Whether `version` is what [`version`] gives for the package with this id.
pub(super) fn is_version_of(version: &str, package_id: &str) -> bool {
    package_id.rsplit_once(':').and_then(|(_, hash)| hash.get(..2 * VERSION_BYTES)) == Some(version)
}

/// Whether `version` was derived from a package other than this one.
pub(in crate::cli) fn is_version_of_other(version: &str, package: &Package) -> bool {
    hex::decode(version).is_ok_and(|it| it.len() == VERSION_BYTES)
        && version != self::version(package)
}

/// Says how to make the init call, if the chaincode waits for one.
pub(super) async fn note_init(
    session: &Session,
    channel: &ChannelEntry,
    name: &str,
    output: Output,
) {
    if Box::pin(chaincodes::awaits_init(session, channel, name)).await {
        output.note(&format!(
            "  this version needs its init call first: carecord chaincode invoke --init -C {} --as USER {name} FUNCTION",
            channel.name
        ));
    }
}

/// Waits until no local peer is building or starting the package. Returns why peers cannot call it.
pub(super) async fn start_problems(
    session: &Session,
    channel: &ChannelEntry,
    name: &str,
    package_id: &str,
    output: Output,
) -> Outcome<Vec<String>> {
    let states = || {
        let peers = session.file().peers_on(channel).filter(|peer| peer.is_here());
        Vec::from_iter(
            peers.flat_map(Supervised::on).filter(|it| it.status.package_id == package_id),
        )
    };
    let is_pending =
        || states().iter().any(|it| ["building", "starting"].contains(&&*it.status.state));
    let deadline = Instant::now() + START_TIMEOUT;
    // This call also makes each peer launch the package.
    let unreached = chaincodes::unreached(session, channel, name).await;
    if states().iter().all(|it| it.status.state == "external") {
        return Ok(unreached);
    }
    if is_pending() {
        output.note("waiting for the chaincode to start");
    }
    let still_starting = || {
        Failure::new(Code::ChaincodeRefused, format!("{name} is still starting"))
            .exit(Exit::Timeout)
            .hint("the definition is committed. `carecord network status` shows when it runs")
    };
    until(deadline, || async { holds(!is_pending(), still_starting) }).await?;
    let problem = |it: Supervised| {
        Some(format!(
            "{}: could not launch chaincode {package_id}: {}",
            it.peer, it.status.problem?
        ))
    };
    Ok(states().into_iter().filter_map(problem).collect())
}

pub(super) fn logs(session: &Session, channel: &ChannelEntry, id: &str) -> Outcome<Vec<Log>> {
    let peers = session.file().peers_on(channel).filter(|peer| peer.is_here());
    peers.map(|peer| Log::of(peer, id)).collect()
}

/// Waits for the chaincode's processes. If one does not start, shows its last output and fails.
pub(in crate::cli) async fn require_started(
    session: &Session,
    channel: &ChannelEntry,
    name: &str,
    package_id: &str,
    output: Output,
) -> Outcome<()> {
    let unreached = start_problems(session, channel, name, package_id, output).await?;
    let Some(first) = unreached.first() else { return Ok(()) };
    let mut logs = logs(session, channel, package_id)?.into_iter();
    if let Some(mut log) = logs.find(|log| first.starts_with(&format!("{}: ", log.peer))) {
        let lines = log.new_lines().unwrap_or_default();
        output.note(&format!("{}:", log.path.display()));
        for line in &lines[lines.len().saturating_sub(SHOWN_LINES)..] {
            output.note(&format!("  {line}"));
        }
    }
    Err(Failure::new(Code::ChaincodeRefused, first).hint(
        "the definition is committed, and the peers keep trying to start it. Fix the chaincode and deploy it again",
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_generated_version_is_told_from_a_chosen_one() {
        let package = Package { bytes: vec![1] };
        assert!(is_version_of(&version(&package), &package.id("a")));
        assert!(!is_version_of(&version(&package)[..1], &package.id("a")));
    }
}
