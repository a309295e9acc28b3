//! What a package holds, and whether this peer can do anything with it.

use carecord_comm::{ClientTls, Endpoint, TlsIdentity, dial::host_and_port};
use serde::Deserialize;

use super::archive::{self, Files};
use super::source;
use super::template::{self, Values};

/// The largest package, packed.
pub(crate) const MAX_PACKAGE_BYTES: usize = 60 << 20;
pub(super) const METADATA: &str = "metadata.json";
pub(super) const CODE: &str = "code.tar.gz";
/// In the code of a `ccaas` package.
const CONNECTION: &str = "connection.json";
/// In the code of a `carecord` package.
const CHAINCODE: &str = "chaincode.json";

/// A package that was read.
#[derive(Debug)]
pub(super) struct Content {
    pub(super) label: String,
    pub(super) code: Code,
    pub(super) statedb_files: Files,
}

/// What runs when a definition's approval names the package.
#[derive(Clone, Debug)]
pub(crate) enum Code {
    /// The chaincode of this name, which is part of the peer.
    BuiltIn(String),
    /// A chaincode service, and how to reach it.
    Service(Endpoint),
    /// Input for a builder, with the package's type in lower case.
    Source(String),
}

/// What packages may name of this peer.
#[derive(Debug, Default)]
pub(crate) struct Own {
    /// Chaincodes that are part of it.
    pub(crate) built_in: Vec<String>,
    /// Values for the templates of `connection.json`.
    pub(crate) values: Values,
}

/// Why a package is not taken.
#[derive(Debug)]
pub(super) enum Refused {
    /// It is no package.
    Malformed(String),
    /// It is one, and this peer cannot run what it holds.
    Unsupported(String),
}

#[derive(Deserialize)]
struct Metadata {
    #[serde(default)]
    r#type: String,
    #[serde(default)]
    label: String,
}

/// The fields of Fabric's `connection.json`, each text perhaps a template; keys and certificates are PEM texts.
/// `dial_timeout` is not looked at.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Connection {
    address: String,
    /// The name in the service's certificate, if it is not the host of `address`. Used only with mutual TLS, as in Fabric.
    domain: String,
    tls_required: bool,
    client_auth_required: bool,
    client_key: String,
    client_cert: String,
    root_cert: String,
}

// === impl Connection ===

impl Connection {
    /// Puts this peer's values into the templates; what only TLS reads stays as it is without, as in Fabric.
    fn fill(&mut self, values: &Values) -> Result<(), String> {
        let mut texts = vec![("address", &mut self.address)];
        if self.tls_required {
            texts.push(("root_cert", &mut self.root_cert));
            texts.push(("client_key", &mut self.client_key));
            texts.push(("client_cert", &mut self.client_cert));
        }
        for (field, text) in texts {
            *text = template::fill(text, values).map_err(|why| format!("{field}: {why}"))?;
        }
        Ok(())
    }

    fn endpoint(self) -> Result<Endpoint, carecord_comm::Error> {
        let tls = self.tls_required.then(|| self.tls()).transpose()?;
        let address = host_and_port(&self.address)?.to_owned();
        let server_name =
            Some(self.domain).filter(|it| self.client_auth_required && !it.is_empty());
        Ok(Endpoint { address, tls, server_name })
    }

    fn tls(&self) -> Result<ClientTls, carecord_comm::Error> {
        if self.root_cert.is_empty() {
            return Err(carecord_comm::Error::Pem { what: "root_cert" });
        }
        let identity =
            || TlsIdentity::from_pem(self.client_cert.as_bytes(), self.client_key.as_bytes());
        let identity = self.client_auth_required.then(identity).transpose()?;
        ClientTls::new(&[&self.root_cert], identity)
    }
}

#[derive(Deserialize)]
struct BuiltIn {
    #[serde(default)]
    name: String,
}

/// Reads a package for the peer that `own` is of.
pub(super) fn read(package: &[u8], own: &Own) -> Result<Content, Refused> {
    let (metadata, code) = outer(package).map_err(Refused::Malformed)?;
    let Metadata { label, r#type } = metadata;
    let unsupported = |reason: String| Refused::Unsupported(reason);
    let statedb_files = source::statedb_files(&code).map_err(unsupported)?;
    let code = match r#type.to_lowercase().as_str() {
        "ccaas" => service(&code, &own.values).map_err(unsupported)?,
        "carecord" => chaincode(&code, &own.built_in).map_err(unsupported)?,
        other => Code::Source(other.to_owned()),
    };
    Ok(Content { label, code, statedb_files })
}

/// The service that a builder's `release` describes.
pub(crate) fn released_service(json: &[u8]) -> Result<Endpoint, String> {
    let connection: Connection = serde_json::from_slice(json)
        .map_err(|error| format!("the released {CONNECTION} is not readable: {error}"))?;
    connection.endpoint().map_err(|error| format!("the released {CONNECTION}: {error}"))
}

fn outer(package: &[u8]) -> Result<(Metadata, Vec<u8>), String> {
    if package.len() > MAX_PACKAGE_BYTES {
        let size = package.len();
        return Err(format!("a package may have {MAX_PACKAGE_BYTES} bytes, not {size}"));
    }
    let mut files = archive::files(package, &[METADATA, CODE])?;
    let metadata = files.remove(METADATA);
    let metadata = metadata.map(|json| {
        serde_json::from_slice::<Metadata>(&json)
            .map_err(|error| format!("could not unmarshal {METADATA} as json: {error}"))
    });
    let metadata = metadata.transpose()?;
    let code = files.remove(CODE).ok_or("did not find a code package inside the package")?;
    let metadata = metadata
        .ok_or_else(|| format!("did not find any package metadata (missing {METADATA})"))?;
    check_label(&metadata.label)?;
    Ok((metadata, code))
}

/// The rule for labels, which are also part of file names.
fn check_label(label: &str) -> Result<(), String> {
    let begins = label.starts_with(|c: char| c.is_ascii_alphanumeric());
    let allowed = |c: char| c.is_ascii_alphanumeric() || "_.+-".contains(c);
    if begins && label.chars().all(allowed) {
        return Ok(());
    }
    Err(format!(
        "invalid label '{label}'. Label must be non-empty, can only consist of alphanumerics, \
         symbols from '.+-_', and can only begin with alphanumerics"
    ))
}

fn inner<T: for<'a> Deserialize<'a>>(code: &[u8], file: &str) -> Result<T, String> {
    let files = archive::files(code, &[file]).map_err(|reason| format!("{CODE}: {reason}"))?;
    let json = files.get(file).ok_or_else(|| format!("{file} not found in {CODE}"))?;
    serde_json::from_slice(json).map_err(|error| format!("{file} is not readable: {error}"))
}

fn service(code: &[u8], values: &Values) -> Result<Code, String> {
    let mut connection: Connection = inner(code, CONNECTION)?;
    if connection.address.is_empty() {
        return Err(format!("chaincode address not provided in {CONNECTION}"));
    }
    connection.fill(values).map_err(|why| format!("{CONNECTION}: {why}"))?;
    let endpoint = connection.endpoint().map_err(|error| format!("{CONNECTION}: {error}"))?;
    Ok(Code::Service(endpoint))
}

fn chaincode(code: &[u8], built_in: &[String]) -> Result<Code, String> {
    let BuiltIn { name } = inner(code, CHAINCODE)?;
    match built_in.contains(&name) {
        true => Ok(Code::BuiltIn(name)),
        false => Err(format!(
            "this peer has no built-in chaincode '{name}'; it has {}",
            built_in.join(", ")
        )),
    }
}
