//! The listener's mutual TLS.

use std::path::PathBuf;
use std::sync::Arc;

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::read_file;
use carecord_comm::{ClientAuth, ServerTls, TlsIdentity};
use tokio_rustls::TlsAcceptor;

use super::Listening;

pub(super) struct Tls {
    /// The certificate chain, its key, and the senders' CA certificates.
    files: [PathBuf; 3],
    acceptor: TlsAcceptor,
}

impl Tls {
    pub(super) fn read(options: &Listening) -> Outcome<Self> {
        let files = [&options.tls_cert, &options.tls_key, &options.client_ca]
            .map(|file| file.clone().unwrap_or_default());
        Ok(Self { acceptor: acceptor(&files)?, files })
    }

    /// While a renewal has replaced only some of the files, the last usable ones stay in force.
    pub(super) fn current(&mut self) -> TlsAcceptor {
        if let Ok(renewed) = acceptor(&self.files) {
            self.acceptor = renewed;
        }
        self.acceptor.clone()
    }
}

fn acceptor([chain, key, roots]: &[PathBuf; 3]) -> Outcome<TlsAcceptor> {
    let identity =
        TlsIdentity::from_pem(&read_file(chain)?, &read_file(key)?).map_err(|error| {
            Failure::new(Code::Argument, error)
                .at(chain.display())
                .hint("give a certificate chain and its key, both as PEM")
        })?;
    let tls =
        ServerTls::new(identity, ClientAuth::Require, &[read_file(roots)?]).map_err(|error| {
            Failure::new(Code::Argument, error)
                .at(roots.display())
                .hint("give the senders' CA certificates as PEM")
        })?;
    let mut config = Arc::unwrap_or_clone(tls.source()());
    config.alpn_protocols.clear();
    Ok(Arc::new(config).into())
}
