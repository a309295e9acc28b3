//! Test signatures with a node's keys in a token, so that an outage shows before a request needs them.

use std::sync::Arc;
use std::time::Duration;

use carecord_monitoring::{CertificateMetrics, HealthCheck, Registry};
use carecord_msp::keystore::pkcs11::Key;
use tokio::sync::watch;

use super::config::NodeConfig;
use crate::codes::Code;
use crate::hsm;

const INTERVAL: Duration = Duration::from_secs(10);
const TIMEOUT: Duration = Duration::from_secs(10);

/// Probes until the runtime stops. A node without keys in a token always passes.
pub(super) fn start(config: &NodeConfig, registry: &Registry) -> HealthCheck {
    let (config, gauge) = (Arc::new(config.clone()), CertificateMetrics::hsm_unavailable(registry));
    let (sender, has_failed) = watch::channel(false);
    let report = move |outcome: Result<(), String>| {
        gauge.set(outcome.is_err().into());
        match (sender.send_replace(outcome.is_err()), outcome) {
            (_, Err(reason)) => tracing::error!(code = Code::Hsm.text(), %reason, "cannot sign"),
            (true, Ok(())) => tracing::info!("the PKCS#11 token signs again"),
            (false, Ok(())) => {}
        }
    };
    tokio::spawn(async move {
        loop {
            tokio::time::sleep(INTERVAL).await;
            let config = Arc::clone(&config);
            let mut running = tokio::task::spawn_blocking(move || probe(&config));
            let ended = loop {
                match tokio::time::timeout(TIMEOUT, &mut running).await {
                    Ok(ended) => break ended,
                    Err(_) => report(Err("the test signature timed out".to_owned())),
                }
            };
            report(ended.unwrap_or_else(|error| Err(error.to_string())));
        }
    });
    // Anyone may ask for a node's health, so only the log has the details.
    Arc::new(move || match *has_failed.borrow() {
        true => Err("the PKCS#11 token does not sign".to_owned()),
        false => Ok(()),
    })
}

fn probe(config: &NodeConfig) -> Result<(), String> {
    let sign = |uri: &String| Key::open(uri)?.sign(b"carecord token probe").map(drop);
    hsm::uris_of(config).iter().try_for_each(sign).map_err(|error| error.to_string())
}
