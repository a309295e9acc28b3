//! All vaults of an organisation need the same custodian key, because they replicate the shares that are encrypted to it.

use std::path::Path;

use carecord_health::error::ABSENT;
use carecord_health::{home, keys};
use carecord_sdk::health::calls;
use carecord_sdk::vault::{PeerAt, Vault};
use carecord_sdk::wrap::SUITE;

use super::status::TIMEOUT;
use crate::base::node_config::NodeConfig;
use crate::codes::Code;
use crate::consortium::homes::Main;
use crate::error::{Failure, Outcome};
use crate::session::{Session, from_sdk};
use crate::state::NodeEntry;

/// Gives a peer from another system its first key. No shares exist yet, so it may differ from those of the other hosts.
pub(crate) fn create_first_key(data_dir: &Path) -> Outcome<()> {
    let path = data_dir.join(crate::base::node_data::CUSTODIAN_KEY);
    let vault = path.with_file_name("");
    carecord_files::create_directory(&vault).map_err(|error| Failure::file(&vault, &error))?;
    let created = carecord_vault::custodian_key(&path);
    created.map(drop).map_err(|error| Failure::new(Code::Vault, error).at(path.display()))
}

/// Keeps a vault that has lost its key from generating another one while the organisation has further hosts.
pub(crate) fn require_shared_key(config: &NodeConfig, key_file: &Path) -> Outcome<()> {
    if key_file.exists() {
        return Ok(());
    }
    let Some(dir) = config.network_dir() else { return Ok(()) };
    let file = dir.read()?;
    let Some(other) = file.peers().find(|it| it.msp_id == config.msp_id && !it.is_here()) else {
        return Ok(());
    };
    let cause = "the vault's key for break-glass access is missing, and a new one would differ from that of the organisation's other hosts";
    Err(Failure::new(Code::Vault, cause).at(key_file.display()).hint(format!(
        "copy this file from the host of {}. If all hosts have lost it, see \"Lost vault\" in the recovery guide",
        other.address
    )))
}

/// Fails if the key of `own` is not the registered one, and another host of its organisation has a different key.
///
/// All hosts must answer before a registered key is replaced.
pub(crate) async fn refuse_other_key(
    session: &Session,
    channel: &str,
    own: &NodeEntry,
) -> Outcome<()> {
    let (file, name) = (session.file(), &own.organisation);
    let others = Vec::from_iter(file.peers_of(name).filter(|it| !it.is_here()));
    if others.is_empty() {
        return Ok(());
    }
    let main = Main { session, name: home::or_circle_parent(channel).unwrap_or(channel) };
    let registered = match main.call(name, calls::identity::custodian(&main.msp_id(name)?)).await {
        Err(failure) if failure.is(ABSENT) => None,
        key => Some(key?.registration.kid),
    };
    let key = public_key(main, own).await?;
    if registered == Some(keys::kid(SUITE, &key)) {
        return Ok(());
    }
    for other in others {
        let problem = match tokio::time::timeout(TIMEOUT, public_key(main, other)).await {
            Ok(Ok(theirs)) if theirs != key => "differs from",
            Ok(Err(_)) | Err(_) if registered.is_some() => "cannot be compared with",
            _ => continue,
        };
        let cause = format!(
            "this host's vault/custodian.key {problem} that of {}, so it was not registered",
            other.address
        );
        return Err(Failure::new(Code::Vault, cause).hint(
            "all your hosts must run with the same key. See \"Lost vault\" in the recovery guide",
        ));
    }
    Ok(())
}

async fn public_key(Main { session, name }: Main<'_>, peer: &NodeEntry) -> Outcome<Vec<u8>> {
    let registrar = session.file().registrar(&peer.organisation)?;
    let at = PeerAt { channel: session.connect(peer, registrar)?, address: peer.address.clone() };
    let vault = Vault::new(&at, &peer.msp_id, name, session.signer(registrar)?);
    Box::pin(vault.custodian_key()).await.map_err(|it| from_sdk(&it))
}
