//! Counts the patients who were cared for on each kind of channel, from the ledger files of stopped networks.

use std::collections::BTreeSet;
use std::path::Path;

use carecord::error::{Failure, Outcome};
use carecord::session::Session;
use carecord::state::{ChannelEntry, NetworkFile};
use carecord_health::home;
use carecord_health::ids::Id;

use super::Homes;
use crate::{Finding, disk};

/// What precedes the patient's id in a record, a grant or a guardianship.
const MARK: &str = r#""patient":""#;

/// Adds the counts for the networks in `work` to a finding. A check that runs in another process is counted there.
pub(super) fn judge(work: &Path, homes: Homes, finding: Finding) -> Outcome<Finding> {
    let entries = std::fs::read_dir(work).map_err(|error| Failure::file(work, &error))?;
    let networks = Vec::from_iter(entries.flatten().flat_map(|it| Session::open(&it.path())));
    if networks.is_empty() {
        return Ok(finding);
    }
    let (mut at_home, mut on_main) = (BTreeSet::new(), BTreeSet::new());
    for file in networks.iter().map(Session::file) {
        on_main.extend(patients(file, file.channel(None)?)?);
        for channel in file.channels.iter().filter(|it| home::parent(&it.name).is_some()) {
            at_home.extend(patients(file, channel)?);
        }
    }
    let (at_home, on_main) = (at_home.len(), on_main.difference(&at_home).count());
    let ok = finding.ok && at_home > 0 && (homes == Homes::All || on_main > 0);
    let figure = format!(
        "{}; patients: {at_home} on home channels, {on_main} on the main channel",
        finding.figure
    );
    Ok(Finding { figure, ok, ..finding })
}

fn patients(file: &NetworkFile, channel: &ChannelEntry) -> Outcome<BTreeSet<Id>> {
    let mut ids = BTreeSet::new();
    let Some(peer) = file.peers_on(channel).next() else { return Ok(ids) };
    for (_, bytes) in disk::files(&peer.data_dir.join("ledgers").join(&channel.name))? {
        let text = String::from_utf8_lossy(&bytes);
        ids.extend(text.split(MARK).skip(1).filter_map(|rest| Id::new(rest.split_once('"')?.0)));
    }
    Ok(ids)
}
