//! How long certificates last that a node shows or sees: as a metric, and in the log when one comes to its end.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use carecord_channel::Bundle;
use carecord_comm::TlsIdentity;
use carecord_monitoring::CertificateMetrics;
use tokio::sync::Notify;
use tokio::time::{Instant, timeout};

use super::guard;
use crate::admin::configuring::{is_listed, msps};
use crate::base::certificates::{self, Certificate, next_update_of_crl};
use crate::base::node_config::NodeConfig;
use crate::clock::now_unix_s;
use crate::consortium::renewal::Settings;
use crate::session::Session;

/// How often certificates are looked at.
const INTERVAL: Duration = Duration::from_secs(30);
/// How often one and the same certificate is warned of.
const WARN_EVERY: Duration = Duration::from_secs(3_600);
/// A certificate that lasts less is warned of, as Fabric does.
const WARN_BEFORE_S: i64 = 7 * 86_400;

/// The channels of a node, asked anew each time.
pub(super) type Channels = dyn Fn() -> Vec<Arc<Bundle>> + Send + Sync;

/// Role, subject and organisation of a certificate.
type Series = (&'static str, String, String);

/// Keeps the metrics right until the future is dropped. Of the node's own they tell what is in force, not what its files hold.
pub(super) async fn follow(
    config: &NodeConfig,
    (shown, taken): (&TlsIdentity, &Notify),
    channels: &Channels,
    metrics: &CertificateMetrics,
) {
    let (mut own, mut warns_at) = (of_folder(config), Instant::now());
    loop {
        let (mut seen, bundles) = (own.clone(), channels());
        note(&mut seen, "tls", &config.msp_id, guard::shown(shown));
        note_channels(&mut seen, &bundles);
        note_roots(&mut seen, config);
        note_users(&mut seen, config, &bundles);
        metrics.not_after.reset();
        for ((role, subject, msp), not_after) in &seen {
            metrics.not_after.with_label_values(&[*role, subject, msp]).set(*not_after);
        }
        for (msp, next_update) in lists(&bundles) {
            metrics.crl_next_update.with_label_values(&[&msp]).set(next_update);
        }
        if warns_at <= Instant::now() {
            warn(&seen);
            warns_at += WARN_EVERY;
        }
        let is_taken = timeout(INTERVAL, taken.notified()).await.is_ok();
        if is_taken && metrics.refused.with_label_values(&["identity"]).get() == 0 {
            own = of_folder(config);
        }
    }
}

fn warn(seen: &BTreeMap<Series, i64>) {
    let now = now_unix_s();
    for ((role, subject, msp), not_after) in seen {
        let left = not_after - now;
        if left < 0 {
            tracing::error!(role, subject, msp, "certificate has expired");
        } else if left < WARN_BEFORE_S {
            let days = left / 86_400;
            tracing::warn!(
                role,
                subject,
                msp,
                days,
                "certificate expires soon; see `carecord cert renew`"
            );
        }
    }
}

/// The certificates of the node's MSP folder.
fn of_folder(config: &NodeConfig) -> BTreeMap<Series, i64> {
    let mut seen = BTreeMap::new();
    let cas = ["cacerts", "intermediatecerts", "tlscacerts", "tlsintermediatecerts"]
        .map(|folder| ("ca", folder));
    for (role, folder) in cas.into_iter().chain([("sign", "signcerts")]) {
        let found = certificates::below(&config.msp_dir.join(folder)).unwrap_or_default();
        note(&mut seen, role, &config.msp_id, found.into_iter().map(|(_, found)| found));
    }
    seen
}

/// The CA certificates that `node.toml` names: those of a CA node, and the client roots of the node's services.
fn note_roots(seen: &mut BTreeMap<Series, i64>, config: &NodeConfig) {
    let issuers = config.cas.iter().flat_map(|ca| ca.tls.iter().chain([&ca.signing]));
    let issuers = issuers.flat_map(|files| files.chain.iter().chain([&files.certificate]));
    let operations = config.operations_tls.iter().flat_map(|it| &it.client_roots);
    for path in issuers.chain(operations).chain(&config.admin_client_roots) {
        note(seen, "ca", &config.msp_id, Certificate::in_file(path));
    }
}

/// The organisation's staff in the node's network directory, as whom commands and portals act. Labelled by role, not by name.
fn note_users(seen: &mut BTreeMap<Series, i64>, config: &NodeConfig, bundles: &[Arc<Bundle>]) {
    // Without a channel, the node cannot tell who is revoked.
    let dir = config.network_dir().filter(|_| !bundles.is_empty());
    let Some(session) = dir.and_then(|it| Session::open(it.root()).ok()) else { return };
    // Users who are excepted from renewal are meant to expire.
    let excepted = Settings::load(&session).map(|it| it.except).unwrap_or_default();
    let file = session.file();
    let users = file.users.iter().filter(|it| !excepted.contains(&file.full_name(it)));
    let own = bundles.iter().flat_map(|it| msps::all(it)).filter(|it| it.name == config.msp_id);
    let crls = Vec::from_iter(own.flat_map(|it| it.revocation_list));
    for user in users.filter(|it| it.msp_id == config.msp_id) {
        let role = if user.admin { Some("admin") } else { user.role.as_deref() };
        let Some(role) = role.filter(|it| *it != carecord_ca::attributes::PATIENT) else {
            continue;
        };
        let found = Certificate::of_user(user);
        if !found.iter().any(|it| crls.iter().any(|crl| is_listed(crl, it))) {
            let unnamed =
                found.into_iter().map(|it| Certificate { common_name: role.to_owned(), ..it });
            note(seen, "user", &config.msp_id, unnamed);
        }
    }
}

/// Consenters' certificates are left out: orderers are matched by public key, so a listed certificate may expire.
fn note_channels(seen: &mut BTreeMap<Series, i64>, bundles: &[Arc<Bundle>]) {
    for bundle in bundles {
        for msp in msps::all(bundle) {
            let pems = msp.root_certs.iter().chain(&msp.intermediate_certs);
            for pem in pems.chain(&msp.tls_root_certs).chain(&msp.tls_intermediate_certs) {
                note(seen, "ca", &msp.name, Certificate::of_pem(pem));
            }
        }
    }
}

/// Of two certificates with the same words the one that ends first counts.
fn note(
    seen: &mut BTreeMap<Series, i64>,
    role: &'static str,
    msp: &str,
    certificates: impl IntoIterator<Item = Certificate>,
) {
    for certificate in certificates {
        let series = (role, certificate.common_name, msp.to_owned());
        let end = seen.entry(series).or_insert(i64::MAX);
        *end = (*end).min(certificate.not_after_unix_s);
    }
}

/// The newest list of each organisation and when it is to be followed.
fn lists(bundles: &[Arc<Bundle>]) -> BTreeMap<String, i64> {
    let mut newest = BTreeMap::new();
    for msp in bundles.iter().flat_map(|bundle| msps::all(bundle)) {
        for next in msp.revocation_list.iter().filter_map(|list| next_update_of_crl(list)) {
            let known = newest.entry(msp.name.clone()).or_insert(next);
            *known = (*known).max(next);
        }
    }
    newest
}
