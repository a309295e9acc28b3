//! `ChaincodeSupport/Register`: a chaincode process dials the peer.
//!
//! Each process gets its own loopback listener and its own CA. That CA signs one server certificate and one client
//! certificate, and its key is then discarded. So only the holder of that client key can connect.

use std::{error::Error, ffi::OsString, fs, io, path::Path};

use base64::{Engine, engine::general_purpose::STANDARD};
use carecord_comm::{
    ClientAuth, MAX_MESSAGE_BYTES, Server, ServerHandle, ServerTls, TlsIdentity,
    protos::chaincode_support_server::{ChaincodeSupport, ChaincodeSupportServer},
};
use carecord_proto::protos::ChaincodeMessage;
use futures::{StreamExt, stream::BoxStream};
use parking_lot::Mutex;
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
};
use serde_json::json;
use tokio::sync::{mpsc, oneshot};
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status, Streaming, service::Routes};

use super::line::Line;
use crate::config::MAX_SERVICE_CALLS;

const LOOPBACK: &str = "127.0.0.1";
/// The name that processes dial, because Node.js refuses an IP address as a TLS server name.
/// gRPC clients try each address of a name, so it may resolve to `::1` first.
const HOST: &str = "localhost";

type Stream = (Streaming<ChaincodeMessage>, mpsc::Sender<ChaincodeMessage>);

/// The listener for one process. Dropping it closes the process's stream.
pub(super) struct Listener {
    server: ServerHandle,
    root: String,
    client: Pair,
    connected: oneshot::Receiver<Stream>,
}

/// A certificate and its key, in PEM.
struct Pair {
    certificate: String,
    key: String,
}

/// Accepts one stream.
struct Support(Mutex<Option<oneshot::Sender<Stream>>>);

impl Listener {
    pub(super) async fn open() -> Result<Self, Box<dyn Error + Send + Sync>> {
        let (root, own, client) = certificates()?;
        let identity = TlsIdentity::from_pem(own.certificate.as_bytes(), own.key.as_bytes())?;
        let tls = Some(ServerTls::new(identity, ClientAuth::Require, &[&root])?);
        let (sender, connected) = oneshot::channel();
        let support = ChaincodeSupportServer::new(Support(Mutex::new(Some(sender))));
        let routes = Routes::new(support.max_decoding_message_size(MAX_MESSAGE_BYTES));
        let server = Server { tls, ..Server::default() };
        let server = server.bind(&format!("{LOOPBACK}:0"), routes).await?;
        Ok(Self { server, root, client, connected })
    }

    /// Writes `chaincode.json` and the TLS files to `directory`. Returns the environment of Fabric's containers.
    pub(super) fn describe(
        &self,
        directory: &Path,
        package: &str,
        msp_id: &str,
    ) -> io::Result<Vec<(&'static str, OsString)>> {
        let (address, Pair { certificate, key }) =
            (format!("{HOST}:{}", self.server.address().port()), &self.client);
        let description = json!({
            "chaincode_id": package, "peer_address": address, "mspid": msp_id,
            "client_cert": certificate, "client_key": key, "root_cert": self.root,
        });
        fs::create_dir(directory)?;
        fs::write(directory.join("chaincode.json"), description.to_string())?;
        let mut environment = Vec::from(
            [
                ("CORE_CHAINCODE_ID_NAME", package),
                ("CORE_PEER_ADDRESS", &address),
                ("CORE_PEER_LOCALMSPID", msp_id),
                ("CORE_PEER_TLS_ENABLED", "true"),
            ]
            .map(|(name, value)| (name, OsString::from(value))),
        );
        for (variable, file, text) in [
            ("CORE_PEER_TLS_ROOTCERT_FILE", "tls-root.pem", &self.root),
            ("CORE_TLS_CLIENT_CERT_FILE", "tls-cert.pem", certificate),
            ("CORE_TLS_CLIENT_KEY_FILE", "tls-key.pem", key),
            // Shims decode these two from base64.
            ("CORE_TLS_CLIENT_CERT_PATH", "tls-cert.base64", &STANDARD.encode(certificate)),
            ("CORE_TLS_CLIENT_KEY_PATH", "tls-key.base64", &STANDARD.encode(key)),
        ] {
            fs::write(directory.join(file), text)?;
            environment.push((variable, directory.join(file).into()));
        }
        Ok(environment)
    }

    /// Waits for the process to register as `package`. Call it once.
    pub(super) async fn accept(&mut self, package: &str) -> Result<Line, String> {
        let (incoming, outgoing) =
            (&mut self.connected).await.map_err(|_| "the listener closed")?;
        Line::register(incoming, outgoing, package).await
    }
}

#[tonic::async_trait]
impl ChaincodeSupport for Support {
    type RegisterStream = BoxStream<'static, Result<ChaincodeMessage, Status>>;

    async fn register(
        &self,
        request: Request<Streaming<ChaincodeMessage>>,
    ) -> Result<Response<Self::RegisterStream>, Status> {
        let (sender, outgoing) = mpsc::channel(MAX_SERVICE_CALLS);
        let waiting = self.0.lock().take();
        waiting
            .and_then(|waiting| waiting.send((request.into_inner(), sender)).ok())
            .ok_or_else(|| Status::already_exists("this chaincode is already registered"))?;
        Ok(Response::new(ReceiverStream::new(outgoing).map(Ok).boxed()))
    }
}

/// A new CA's certificate, the listener's pair and the process's pair.
fn certificates() -> Result<(String, Pair, Pair), rcgen::Error> {
    let (mut ca, key) = (CertificateParams::default(), KeyPair::generate()?);
    ca.distinguished_name.push(DnType::CommonName, "chaincode CA");
    ca.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    let root = ca.self_signed(&key)?.pem();
    let issuer = Issuer::new(ca, key);
    let issue = |name: &str, purpose| {
        let mut params = CertificateParams::new([LOOPBACK, HOST].map(String::from))?;
        params.distinguished_name.push(DnType::CommonName, name);
        params.extended_key_usages = vec![purpose];
        let key = KeyPair::generate()?;
        let certificate = params.signed_by(&key, &issuer)?.pem();
        Ok::<_, rcgen::Error>(Pair { certificate, key: key.serialize_pem() })
    };
    let own = issue("peer", ExtendedKeyUsagePurpose::ServerAuth)?;
    Ok((root, own, issue("chaincode", ExtendedKeyUsagePurpose::ClientAuth)?))
}
