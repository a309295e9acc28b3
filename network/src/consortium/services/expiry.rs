//! The expiry metric of a portal or a synchronisation.

use std::time::Duration;

use carecord_comm::TlsIdentity;
use carecord_monitoring::{CertificateMetrics, Registry};

use crate::base::certificates::Certificate;
use crate::state::UserEntry;

const INTERVAL: Duration = Duration::from_secs(30);

/// Reports the certificates of the users as whom the service acts, and the HTTPS certificate that it serves, until the process exits.
pub(crate) fn report(registry: &Registry, users: Vec<UserEntry>, https: Option<TlsIdentity>) {
    let gauges = CertificateMetrics::expiry(registry);
    std::thread::spawn(move || {
        loop {
            for user in &users {
                if let Some(end) =
                    Certificate::of_user(user).iter().map(|it| it.not_after_unix_s).min()
                {
                    let role = user.role.as_deref().unwrap_or("admin");
                    gauges.with_label_values(&["user", role, &user.msp_id]).set(end);
                }
            }
            if let Some(served) = https.as_ref().and_then(|it| Certificate::of_der(&it.leaf_der()))
            {
                let msp = users.first().map_or("", |it| it.msp_id.as_str());
                gauges.with_label_values(&["https", "portal", msp]).set(served.not_after_unix_s);
            }
            std::thread::sleep(INTERVAL);
        }
    });
}
