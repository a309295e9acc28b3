//! The vault in a peer's process: it believes this peer's ledger.

use std::ffi::OsString;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use carecord_channel::Bundle;
use carecord_comm::MAX_MESSAGE_BYTES;
use carecord_comm::vault::maintenance_server::MaintenanceServer;
use carecord_comm::vault::moves_server::MovesServer;
use carecord_comm::vault::recovery_server::RecoveryServer;
use carecord_comm::vault::replication_server::ReplicationServer;
use carecord_comm::vault::vault_server::VaultServer;
use carecord_health::access::{MainChannel, denials_at_home, key_at_home, value_in_circle};
use carecord_health::home;
use carecord_health::homes::{current_keepers, value_at_home};
use carecord_msp::Signer;
use carecord_peer::{Channel, Peer};
use carecord_proto::protos::TxValidationCode;
use carecord_proto::transaction;
use carecord_proto::vault_name;
use carecord_vault::limits::{RANGE_MAX, REPAIR_PAUSE};
use carecord_vault::{
    Committed, Contents, Ledger, Limits, Neighbour, Store, VaultService, custodian_key,
};
use tonic::service::Routes;
use tonic::service::interceptor::InterceptedService;

use super::hsm_probe::Gate;
use crate::base::node_config::{NodeConfig, VaultConfig};
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::catch_up::CatchUp;
use crate::host::own_ledger::{READER, stored};

const CONTENTS: &str = "contents";
const WRAPS: &str = "wraps";
const CUSTODIAN: &str = "custodian.key";

/// What the vault asks of the peer.
struct OwnLedger(Arc<Peer>);

/// Starts the vault over its stores in `dir`, which hold primary data.
pub(super) fn start(config: &NodeConfig, peer: &Arc<Peer>, dir: &Path) -> Outcome<VaultService> {
    let failed = |error: carecord_vault::Error| Failure::new(Code::Vault, error).at(dir.display());
    let store = Store::open(&dir.join(WRAPS), now_unix_s()).map_err(|it| {
        failed(it).hint("see `carecord explain CR-VLT-021`. Keep the file custodian.key")
    })?;
    let settings = config.vault.clone().unwrap_or_default();
    let contents = match &settings.contents {
        Some(address) => Contents::at(address, store_options()),
        None => Contents::open(&dir.join(CONTENTS)),
    };
    let contents = contents.map_err(failed)?;
    let name = vault_name(&config.msp_id, settings.address.as_ref().unwrap_or(&config.address));
    let ledger = Arc::new(OwnLedger(Arc::clone(peer)));
    crate::consortium::further_host::require_shared_key(config, &dir.join(CUSTODIAN))?;
    let custodian = custodian_key(&dir.join(CUSTODIAN)).map_err(failed)?;
    let metrics = peer.config().metrics.vault.clone();
    let limits = limits(&settings);
    let service = VaultService::new(&name, ledger, contents, store, custodian, limits, metrics);
    if config.refresh_key_shares {
        service.allow_refreshes();
    }
    let pause = settings.repair_seconds;
    let pause = pause.map_or(REPAIR_PAUSE, |seconds| Duration::from_secs(seconds.max(1).into()));
    let background = service.start(pause);
    let following = super::vault_blocks::follow(Arc::clone(peer), service.clone());
    tokio::spawn(async move {
        let _background = background;
        following.await;
    });
    Ok(service)
}

/// Adds the vault's services to `routes`. After a restore they refuse calls until the peer has caught up.
pub(super) fn add_to(routes: Routes, vault: &VaultService, gate: &Gate<CatchUp>) -> Routes {
    let clients = VaultServer::new(vault.clone()).max_decoding_message_size(MAX_MESSAGE_BYTES);
    let replicas =
        ReplicationServer::new(vault.clone()).max_decoding_message_size(MAX_MESSAGE_BYTES);
    let recovery = RecoveryServer::new(vault.clone()).max_decoding_message_size(MAX_MESSAGE_BYTES);
    routes
        .add_service(InterceptedService::new(clients, gate.clone()))
        .add_service(InterceptedService::new(MaintenanceServer::new(vault.clone()), gate.clone()))
        .add_service(InterceptedService::new(recovery, gate.clone()))
        .add_service(InterceptedService::new(MovesServer::new(vault.clone()), gate.clone()))
        .add_service(InterceptedService::new(replicas, gate.clone()))
}

/// Options of the object store, secrets among them: they come by the environment, not by a file.
fn store_options() -> impl Iterator<Item = (String, String)> {
    let readable = |(name, value): (OsString, OsString)| {
        Some((name.into_string().ok()?, value.into_string().ok()?))
    };
    std::env::vars_os().filter_map(readable).filter(|(name, _)| name.starts_with("AWS_"))
}

fn limits(settings: &VaultConfig) -> Limits {
    let Limits {
        wraps_per_version,
        wraps_per_record,
        shares_per_reader,
        shares_per_organisation,
        unnamed_bytes_per_person,
        unnamed_contents_per_person,
        unnamed_bytes_per_organisation,
        unnamed_seconds,
        free_bytes,
    } = Limits::default();
    let mib = |set: Option<u32>, default| set.map_or(default, |mib| u64::from(mib) << 20);
    let count = |set: Option<u32>, default| set.map_or(default, |count| count as usize);
    let contents = settings.unnamed_contents_per_person;
    Limits {
        wraps_per_version: count(settings.wraps_per_version, wraps_per_version),
        wraps_per_record: count(settings.wraps_per_record, wraps_per_record),
        shares_per_reader: settings.emergency_shares_per_reader.unwrap_or(shares_per_reader),
        shares_per_organisation: settings
            .emergency_shares_per_organisation
            .unwrap_or(shares_per_organisation),
        unnamed_bytes_per_person: mib(settings.unnamed_mib_per_person, unnamed_bytes_per_person),
        unnamed_contents_per_person: contents.map_or(unnamed_contents_per_person, u64::from),
        unnamed_bytes_per_organisation: mib(
            settings.unnamed_mib_per_organisation,
            unnamed_bytes_per_organisation,
        ),
        unnamed_seconds: settings
            .unnamed_hours
            .map_or(unnamed_seconds, |hours| 3600 * i64::from(hours)),
        free_bytes: mib(settings.free_mib, free_bytes),
    }
}

// === impl OwnLedger ===

impl OwnLedger {
    /// The first `limit` keys and values in a range of the health chaincode's state.
    fn rows(
        &self,
        channel: &str,
        (start, end): (&str, &str),
        limit: usize,
    ) -> Option<Vec<(String, Vec<u8>)>> {
        let channel = self.0.channel(channel)?;
        let mut state = channel.ledger().simulator(READER).ok()?;
        let range = state.range(carecord_health::NAME, start, end).ok()?;
        let mut rows = Vec::new();
        while rows.len() < limit
            && let Some((key, value)) = state.next(range).ok()?
        {
            rows.push((key, value.to_vec()));
        }
        Some(rows)
    }
}

impl Ledger for OwnLedger {
    fn signer(&self) -> Arc<dyn Signer> {
        self.0.signer()
    }

    fn neighbours(&self, channel: &str) -> Vec<Neighbour> {
        let neighbours = self.0.connections(channel).into_iter();
        neighbours
            .map(|(msp_id, address, connection)| Neighbour { msp_id, address, connection })
            .collect()
    }

    fn height(&self, channel: &str) -> u64 {
        self.0.channel(channel).map_or(0, |channel| *channel.height().borrow())
    }

    fn heights(&self, channel: &str) -> Option<tokio::sync::watch::Receiver<u64>> {
        Some(self.0.channel(channel)?.height())
    }

    fn has_transaction(&self, channel: &str, tx_id: &str) -> bool {
        let Some(channel) = self.0.channel(channel) else { return false };
        let status = channel.ledger().tx_status(tx_id).ok().flatten();
        status.is_some_and(|it| it.code == TxValidationCode::Valid)
    }

    fn is_unopened(&self, channel: &str) -> bool {
        self.0.unopened_channels().iter().any(|it| it == channel)
    }

    fn bundle(&self, channel: &str) -> Option<Arc<Bundle>> {
        Some(self.0.channel(channel)?.bundle())
    }

    fn valid_transaction(&self, channel: &str, tx_id: &str) -> Option<Committed> {
        let channel = self.0.channel(channel)?;
        let status = channel.ledger().tx_status(tx_id).ok()??;
        if status.code != TxValidationCode::Valid {
            return None;
        }
        let payload = channel.envelope_at(status.block, status.tx).ok()??.payload;
        let opened = transaction::Opened::open_judged(&payload).ok()?;
        let event = opened.event().ok()?;
        Some(Committed { creator: opened.envelope.signature_header.creator, event })
    }

    fn health_value(&self, channel: &str, key: &str) -> Option<Vec<u8>> {
        let own = self.0.channel(channel)?;
        let Some(main) = home::or_circle_parent(channel) else { return stored(&own, key) };
        let is_home = home::parent(channel).is_some();
        if !is_home {
            let own_home = || home::name(main, self.0.signer().msp_id());
            if let Some(key) = key_at_home(key) {
                return self.0.channel(&own_home()).and_then(|it| stored(&it, &key));
            }
            let denials =
                denials_at_home(key, |start, end| self.health_range(&own_home(), start, end));
            if denials.is_some() {
                return denials;
            }
        }
        let value = if is_home { value_at_home } else { value_in_circle };
        let serves = if is_home { Channel::serves_homes } else { Channel::serves_circles };
        let here = |key: &str| stored(&own, key);
        let Some(main) = self.0.channel(main).filter(|main| serves(main)) else {
            return value(&here, None, key);
        };
        let state = &|key: &str| stored(&main, key);
        let is_member = &|msp_id: &str| main.has_member(msp_id, self.0.signer().msp_id());
        let found = value(&here, Some(&MainChannel { state, is_member }), key)?;
        Some(if is_home { current_keepers(state, channel, key, found) } else { found })
    }

    fn health_range(
        &self,
        channel: &str,
        start: &str,
        end: &str,
    ) -> Option<Vec<(String, Vec<u8>)>> {
        self.rows(channel, (start, end), RANGE_MAX + 1).filter(|rows| rows.len() <= RANGE_MAX)
    }

    fn health_keys(
        &self,
        channel: &str,
        start: &str,
        end: &str,
        limit: usize,
    ) -> Option<Vec<String>> {
        Some(self.rows(channel, (start, end), limit)?.into_iter().map(|(key, _)| key).collect())
    }

    fn channels(&self) -> Vec<String> {
        self.0.channels().iter().map(|channel| channel.id().to_owned()).collect()
    }

    fn time(&self, channel: &str) -> Option<i64> {
        let channel = self.0.channel(channel)?;
        let newest = channel.ledger().height().checked_sub(1)?;
        let newest = channel.ledger().block(newest).ok()??;
        crate::chain::time_of(&newest)
    }
}
