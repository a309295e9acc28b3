//! What `chaincode deploy --source` and `chaincode dev` share.

use sha2::{Digest, Sha256};

use crate::chaincodes::{self, Log, Package};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;
use crate::state::ChannelEntry;

const VERSION_BYTES: usize = 6;
/// Lines of output that are shown of chaincode that does not start.
const SHOWN_LINES: usize = 30;

/// A version that changes with the code, so that all peers switch at the same block.
pub(super) fn version(package: &Package) -> String {
    hex::encode(&Sha256::digest(&package.bytes)[..VERSION_BYTES])
}

/// Whether `version` is what [`version`] gives for the package with this id.
pub(super) fn is_version_of(version: &str, package_id: &str) -> bool {
    package_id.rsplit_once(':').and_then(|(_, hash)| hash.get(..2 * VERSION_BYTES)) == Some(version)
}

pub(super) fn logs(session: &Session, channel: &ChannelEntry, id: &str) -> Outcome<Vec<Log>> {
    let peers = session.file().peers_on(channel).filter(|peer| peer.is_here());
    peers.map(|peer| Log::of(peer, id)).collect()
}

/// Waits for the chaincode's processes. If one does not start, shows its last output and fails.
pub(super) async fn require_started(
    session: &Session,
    channel: &ChannelEntry,
    name: &str,
    package_id: &str,
    output: Output,
) -> Outcome<()> {
    let unreached = chaincodes::unreached(session, channel, name).await;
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
