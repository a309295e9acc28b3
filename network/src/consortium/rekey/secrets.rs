//! The secrets that no certificate covers: the vault's key, the CA's enrolment secrets and the metrics token.

use std::io::ErrorKind;
use std::sync::Arc;

use carecord_ca::service::Ca;
use carecord_client::commands::key::back_up_new_keys;

use super::{Progress, START_TIMEOUT};
use crate::admin::ca_client::failure as ca_failure;
use crate::base::launch;
use crate::base::node_config::NodeConfig;
use crate::base::node_data::CUSTODIAN_KEY;
use crate::base::{ca_registrar, metrics_token};
use crate::clock::now_unix_s;
use crate::consortium::{enrolment, processes};
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::output::Output;
use crate::session::Session;
use crate::state::{NetworkDir, NodeEntry, remove_if_present, replace_secret};

pub(super) async fn replace(dir: &NetworkDir, progress: &Progress, output: Output) -> Outcome<()> {
    let whole = Session::open(dir.root())?;
    for ca in whole.file().nodes_of("ca") {
        bringup::stop_nodes(&[ca])?;
        replace_enrolment_secrets(ca)?;
    }
    metrics_token::replace(dir.root(), &whole.file().organisation(&progress.organisation)?.msp_id)?;

    let session = progress.session_without_ca(dir)?;
    for peer in session.file().nodes_of("peer").filter(|peer| progress.has_old_vault_key(peer)) {
        // The peer creates a new key, and recovers its break-glass shares for it from the other holders.
        bringup::stop_nodes(&[peer])?;
        remove_if_present(&peer.data_dir.join(CUSTODIAN_KEY))?;
    }
    bringup::start(session.file(), START_TIMEOUT, output)?;
    back_up_new_keys(dir, output).await?;
    let main = &session.file().channel(None)?.name;
    let circles = session.file().circles(main, &progress.organisation).map(|circle| &circle.name);
    for channel in std::iter::once(main).chain(circles) {
        enrolment::register_organisation(&session, channel, &progress.organisation).await?;
    }
    restart_services(dir)
}

/// The CA must be stopped, so that nobody enrols with a copied secret in between.
fn replace_enrolment_secrets(node: &NodeEntry) -> Outcome<()> {
    let secret = carecord_ca::make_secret().map_err(ca_failure)?;
    replace_secret(&ca_registrar::secret(node), secret.as_bytes())?;
    for config in &NodeConfig::load(&node.config_file)?.cas {
        let ca = Ca::open(config, Arc::new(now_unix_s)).map_err(ca_failure)?;
        ca.replace_secrets(&ca_registrar::id(node)?, &secret).map_err(ca_failure)?;
    }
    // The registrar enrols again, with a new key, when it is next needed.
    let enrolled = ca_registrar::msp(node);
    match std::fs::remove_dir_all(&enrolled) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(Failure::file(&enrolled, &error)),
        _ => Ok(()),
    }
}

/// Portals and synchronisations have loaded their users' keys when they started.
pub(super) fn restart_services(dir: &NetworkDir) -> Outcome<()> {
    for service in processes::services(dir)? {
        launch::stop(&service.name, &service.pid_file, START_TIMEOUT)?;
        crate::consortium::services::start(&service)?;
    }
    Ok(())
}
