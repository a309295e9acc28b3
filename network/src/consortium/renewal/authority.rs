//! The TLS certificate of a CA's service; its own certificates are what the organisation's MSP names, and stay.

use super::at_ca::{self, Asked};
use super::{Issuer, Outcome, Renewed, hosts, organisation, taken, until};
use crate::base::certificates::DAYS;
use crate::base::node_config::NodeConfig;
use crate::base::tls_pairs;
use crate::host::bringup::ca_tls;
use crate::session::Session;
use crate::state::NodeEntry;

/// What the service is registered as: a unit that no MSP gives a role to.
const KIND: &str = "ca-server";

/// The service as its own CA knows it.
pub(super) fn asked(node: &NodeEntry) -> Outcome<Asked> {
    Ok(Asked {
        id: node.tls_server_name.clone(),
        kind: KIND.to_owned(),
        attributes: Vec::new(),
        current: None,
        hosts: hosts(node)?,
        keep_key: false,
        token_key: None,
        tls_key: None,
    })
}

/// Gives the service another TLS certificate: its own, if it runs, else one made with the CA's keys.
pub(super) async fn renew(
    session: &Session,
    node: &NodeEntry,
    days: Option<u32>,
) -> Outcome<Renewed> {
    let tls = NodeConfig::load(&node.config_file)?.tls;
    let (issued, from) = match at_ca::running(session, &node.organisation) {
        Some(ca) => {
            at_ca::refuse_days(&ca, &node.name, days)?;
            let asked = asked(node)?;
            (at_ca::apart(move || asked.tls_only(&ca)).await?, Issuer::Ca)
        }
        None => {
            let (_, authority) = organisation(session, &node.organisation)?;
            (ca_tls(&authority, node, days.unwrap_or(DAYS))?, Issuer::Keys)
        }
    };
    let before = taken::counts(node);
    tls_pairs::put(&tls.certificate, &tls.key, &issued)?;
    taken::wait(node, "tls", before.tls).await?;
    Ok(Renewed { unix_s: until(&issued.certificate_pem), from })
}
