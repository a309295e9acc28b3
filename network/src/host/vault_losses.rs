//! Asks the vaults of a directory's channels, also those of other members, which records they cannot complete.
//!
//! The holder of a record's last key share lacks nothing, so only the other holders know of the loss.

use std::collections::BTreeMap;

use carecord_proto::carecord::vault::{Acknowledgement, Loss};
use carecord_sdk::vault::{PeerAt, Vault};
use serde::Serialize;

use crate::error::{Exit, Failure, Outcome};
use crate::host::verdict::is_abandoned;
use crate::output::printable_line;
use crate::session::{Session, from_sdk};
use crate::state::NodeEntry;

/// The vault's own code for an acknowledgement that it refuses.
const NOT_LOST: &str = "CR-VLT-032";

/// What one vault reports of one record.
#[derive(Serialize)]
pub(crate) struct Finding {
    pub(crate) record: String,
    pub(crate) channel: String,
    pub(crate) node: String,
    pub(crate) state: State,
    pub(crate) acknowledged: Option<Acknowledged>,
}

/// From the state that needs the least attention to the one that needs the most.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum State {
    Acknowledged,
    Lost,
    /// It may still be repaired.
    Incomplete,
}

#[derive(Serialize)]
pub(crate) struct Acknowledged {
    /// `None` if the record was retracted.
    pub(crate) by: Option<String>,
    pub(crate) unix_s: i64,
    pub(crate) reason: String,
}

/// The answers of all vaults.
#[derive(Default)]
pub(crate) struct Losses {
    pub(crate) findings: Vec<Finding>,
    /// One for each vault and channel that could not be asked.
    pub(crate) failures: Vec<Failure>,
}

impl Losses {
    pub(crate) async fn ask(session: &Session) -> Self {
        let file = session.file();
        let mut losses = Self::default();
        for channel in &file.channels {
            let is_member =
                file.organisations.iter().any(|own| channel.organisations.contains(&own.name));
            if !is_member {
                continue;
            }
            for peer in file.peers_on(channel) {
                match Box::pin(findings_at(session, peer, &channel.name)).await {
                    Ok(findings) => losses.findings.extend(findings),
                    // Its vaults can still report losses, but the one of the member that left never answers.
                    Err(_) if !peer.is_here() && is_abandoned(file, channel) => {}
                    Err(failure) => losses.failures.push(failure),
                }
            }
        }
        losses.findings.sort_by(|one, other| one.record.cmp(&other.record));
        losses
    }

    /// Has every vault that reports these records as lost store the acknowledgement. The others fetch it when they need it.
    pub(crate) async fn acknowledge(
        &self,
        session: &Session,
        records: &[String],
        reason: &str,
    ) -> Outcome<()> {
        let mut by_vault = BTreeMap::<(&str, &str), Vec<String>>::new();
        for record in records {
            let findings = Vec::from_iter(self.findings.iter().filter(|one| one.record == *record));
            if findings.iter().all(|finding| finding.state == State::Incomplete) {
                let cause = match findings.is_empty() {
                    true => format!("no vault reports that record {record} is lost"),
                    false => format!("record {record} may still be repaired"),
                };
                return Err(Failure::foreign(NOT_LOST, Exit::Failed, cause)
                    .hint("nothing was acknowledged. See `carecord explain CR-VLT-032`"));
            }
            for finding in findings.iter().filter(|finding| finding.state == State::Lost) {
                by_vault.entry((&finding.node, &finding.channel)).or_default().push(record.clone());
            }
        }
        for peer in session.file().peers() {
            for ((_, channel), records) in by_vault.iter().filter(|(key, _)| key.0 == peer.name) {
                let vault = vault_of(session, peer, channel)?;
                let stored = vault.acknowledge_losses(records, reason).await;
                stored.map_err(|error| from_sdk(&error).at(&peer.name))?;
            }
        }
        Ok(())
    }
}

async fn findings_at(session: &Session, peer: &NodeEntry, channel: &str) -> Outcome<Vec<Finding>> {
    let vault = vault_of(session, peer, channel)?;
    let finding = |record: &str, state, acknowledged| Finding {
        record: printable_line(record),
        channel: channel.to_owned(),
        node: peer.name.clone(),
        state,
        acknowledged,
    };
    let mut findings = Vec::new();
    let mut cursor = String::new();
    loop {
        let page = vault.losses_page(&cursor).await;
        let page =
            page.map_err(|error| from_sdk(&error).at(format!("{} on {channel}", peer.name)))?;
        for Loss { record_id, acknowledgement, .. } in page.losses {
            let state = if acknowledgement.is_some() { State::Acknowledged } else { State::Lost };
            findings.push(finding(&record_id, state, acknowledgement.map(Acknowledged::from)));
        }
        for record in page.incomplete {
            findings.push(finding(&record, State::Incomplete, None));
        }
        if page.cursor <= cursor {
            return Ok(findings);
        }
        cursor = page.cursor;
    }
}

fn vault_of(session: &Session, peer: &NodeEntry, channel: &str) -> Outcome<Vault> {
    let admin = session.file().reader(&peer.organisation)?;
    let at = PeerAt { channel: session.connect(peer, admin)?, address: peer.address.clone() };
    Ok(Vault::new(&at, &peer.msp_id, channel, session.signer(admin)?))
}

impl From<Acknowledgement> for Acknowledged {
    fn from(Acknowledgement { by, at, reason }: Acknowledgement) -> Self {
        let by = (!by.is_empty()).then(|| printable_line(&by));
        Self { by, unix_s: at, reason: printable_line(&reason) }
    }
}
