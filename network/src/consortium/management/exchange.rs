//! The documents that hosts offer each other over HTTPS while they apply a file.
//!
//! Anyone who knows a document's name can fetch it, so a confidential one has a secret name. The server keeps only hashes of
//! names. A host can therefore offer a document under a name of which it has been told only the hash.

use std::collections::BTreeMap;
use std::net::{SocketAddr, TcpListener};
use std::sync::Arc;
use std::time::Duration;

use axum::http::{StatusCode, Uri};
use bytes::Bytes;
use carecord_comm::{ClientAuth, ServerTls, TlsIdentity};
use carecord_monitoring::operations::serve;
use carecord_proto::hash::sha256;
use parking_lot::Mutex;
use reqwest::{Certificate, Client};

use super::file::Host;
use super::{block_on, waiting};
use crate::base::node_config::NodeConfig;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{NodeEntry, OrganisationEntry, read_credential};

const DOCUMENT_BYTES_MAX: usize = 256 << 20;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
const FETCH_TIMEOUT: Duration = Duration::from_secs(60);
/// The document with the digest of the file that the host applies.
const DIGEST: &str = "digest";

pub(super) struct Exchange {
    documents: Arc<Mutex<BTreeMap<String, Bytes>>>,
    digest: String,
    is_listening: bool,
}

/// How the other host's certificate is verified.
#[derive(Clone, Copy)]
pub(super) enum Trust<'a> {
    /// Against a member's TLS CAs from the channel configuration.
    Member(&'a OrganisationEntry),
    /// Not at all. The caller must authenticate the document itself, with words that the operator has typed.
    Unknown,
}

pub(super) fn hashed(name: &str) -> String {
    hex::encode(sha256(&[b"carecord.exchange/v1 ", name.as_bytes()]))
}

impl Exchange {
    pub(super) fn new(digest: String) -> Self {
        let documents = BTreeMap::from([(hashed(DIGEST), digest.clone().into())]);
        Self { documents: Arc::new(Mutex::new(documents)), digest, is_listening: false }
    }

    /// Serves until the process ends, on the peer's interface and with its certificate.
    pub(super) fn listen(&mut self, peer: &NodeEntry, port: u16) -> Outcome<()> {
        if self.is_listening {
            return Ok(());
        }
        let config = NodeConfig::load(&peer.config_file)?;
        let identity = TlsIdentity::from_pem(
            &read_credential(&config.tls.certificate)?,
            &read_credential(&config.tls.key)?,
        );
        let tls = identity.and_then(|it| ServerTls::http::<&[u8]>(it, ClientAuth::Off, &[]));
        let tls = tls.map_err(|error| Failure::new(Code::Certificate, error))?;
        let interface = config
            .client_listen()
            .parse()
            .map_or_else(|_| [0, 0, 0, 0].into(), |it: SocketAddr| it.ip());
        let taken = move |error| {
            Failure::new(Code::PortTaken, error)
                .at(format!("port {port}"))
                .hint("free the port. Only one `consortium apply` can run on a host")
        };
        let listener = TcpListener::bind((interface, port)).map_err(taken)?;
        listener.set_nonblocking(true).map_err(taken)?;
        let documents = Arc::clone(&self.documents);
        let routes = axum::Router::new().fallback(move |uri: Uri| {
            let document =
                documents.lock().get(&hashed(uri.path().trim_start_matches('/'))).cloned();
            std::future::ready(document.ok_or(StatusCode::NOT_FOUND))
        });
        // The main thread blocks while the operator types.
        std::thread::spawn(move || {
            block_on(async {
                serve(
                    tokio::net::TcpListener::from_std(listener).map_err(taken)?,
                    Some(tls.source()),
                    routes,
                )
                .await;
                Ok(())
            })
        });
        self.is_listening = true;
        Ok(())
    }

    pub(super) fn offer(&self, name: &str, document: impl Into<Bytes>) {
        self.offer_hashed(hashed(name), document);
    }

    pub(super) fn offer_hashed(&self, hash: String, document: impl Into<Bytes>) {
        self.documents.lock().insert(hash, document.into());
    }

    pub(super) fn offers(&self, name: &str) -> bool {
        self.documents.lock().contains_key(&hashed(name))
    }

    /// Fails with what the host is awaited for.
    pub(super) async fn fetch(
        &self,
        host: &Host,
        trust: Trust<'_>,
        name: &str,
    ) -> Outcome<Vec<u8>> {
        let client = self.reach(host, trust).await?;
        get(&client, host, name)
            .await?
            .ok_or_else(|| waiting(format!("{host} has not come to this step yet")))
    }

    /// Fails unless the host is applying the same file.
    pub(super) async fn reach(&self, host: &Host, trust: Trust<'_>) -> Outcome<Client> {
        let client = client(trust)?;
        match get(&client, host, DIGEST).await? {
            Some(digest) if digest == self.digest.as_bytes() => Ok(client),
            _ => Err(waiting(format!("{host} is applying a different version of the file"))),
        }
    }
}

fn client(trust: Trust<'_>) -> Outcome<Client> {
    let unusable = |error| Failure::new(Code::Certificate, error);
    let builder = Client::builder().no_proxy().redirect(reqwest::redirect::Policy::none());
    let builder = match trust {
        Trust::Unknown => builder.tls_certs_only([]).tls_danger_accept_invalid_certs(true),
        Trust::Member(it) => builder.tls_certs_only(
            Certificate::from_pem_bundle(&read_credential(&it.tls_ca_file)?).map_err(unusable)?,
        ),
    };
    builder.connect_timeout(CONNECT_TIMEOUT).timeout(FETCH_TIMEOUT).build().map_err(unusable)
}

async fn get(client: &Client, host: &Host, name: &str) -> Outcome<Option<Vec<u8>>> {
    let port = host.exchange_port();
    // The URL is left out, because the name can be a secret.
    let silent = |error: reqwest::Error| {
        let error: &dyn std::error::Error = &error.without_url();
        let cause = std::iter::successors(Some(error), |it| (*it).source()).last().unwrap_or(error);
        waiting(format!(
            "{host} must run `consortium apply` (port {port}: {})",
            cause.to_string().to_lowercase()
        ))
    };
    let mut answer =
        client.get(format!("https://{}:{port}/{name}", host.name)).send().await.map_err(silent)?;
    let mut document = Vec::new();
    while let Some(chunk) = answer.chunk().await.map_err(silent)? {
        document.extend_from_slice(&chunk);
        if document.len() > DOCUMENT_BYTES_MAX {
            return Err(waiting(format!(
                "{host} sends more than {} MiB",
                DOCUMENT_BYTES_MAX >> 20
            )));
        }
    }
    Ok(answer.status().is_success().then_some(document))
}
