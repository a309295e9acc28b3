//! The portal's public HTTPS certificate, which another program such as an ACME client renews.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use carecord_comm::{ClientAuth, ServerTls, TlsIdentity};
use carecord_monitoring::operations::TlsSource;
use carecord_portal::Tls;

use crate::codes::Code;
use crate::error::Outcome;
use crate::session::unusable;
use crate::state::read_credential;

/// Minimum time between two reads of the files.
const RELOAD_INTERVAL: Duration = Duration::from_secs(1);

/// Serves new connections with the pair in the files. While they hold no usable pair, the previous one is served.
pub(super) fn shown(files: &Tls) -> Outcome<(TlsIdentity, TlsSource)> {
    let (files, identity) = (files.clone(), load(files)?);
    let tls = ServerTls::http::<&[u8]>(identity.clone(), ClientAuth::Off, &[]);
    let source = tls.map_err(|error| unusable(&files.certificate, error))?.source();
    let read_at = Mutex::new(Instant::now());
    Ok((
        identity.clone(),
        Arc::new(move || {
            let mut read_at = read_at.lock().unwrap_or_else(PoisonError::into_inner);
            if read_at.elapsed() >= RELOAD_INTERVAL {
                *read_at = Instant::now();
                match load(&files) {
                    Ok(renewed) => identity.replace(&renewed),
                    Err(failure) => tracing::error!(
                        code = Code::Reload.text(), %failure, "the previous HTTPS certificate is served"
                    ),
                }
            }
            source()
        }),
    ))
}

fn load(Tls { certificate, key }: &Tls) -> Outcome<TlsIdentity> {
    TlsIdentity::from_pem(&read_credential(certificate)?, &read_credential(key)?)
        .map_err(|error| unusable(certificate, error))
}
