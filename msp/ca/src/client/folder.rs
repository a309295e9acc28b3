//! What an enrolment brings, as the MSP folder that Fabric-CA's own client writes.
//!
//! ```text
//! signcerts/cert.pem   keystore/<key id>_sk   cacerts/<name>.pem   intermediatecerts/<name>.pem   config.yaml
//! signcerts/cert.pem   keystore/<key id>_sk   tlscacerts/tls-<name>.pem                    (profile tls)
//! ```

use std::path::{Path, PathBuf};

use carecord_msp::SigningIdentity;
use carecord_msp::keystore::is_staged_key;
use sha2::{Digest, Sha256};
use zeroize::Zeroizing;

use super::{Credential, Enrollment};
use crate::Error;
use crate::layout::{KEY_FILE, PUBLIC_MODE, file_error, identity, node_ous_of, write_file};

const CERTIFICATE: &str = "cert.pem";

/// How the files of a folder are named and what it is for.
#[derive(Debug, Clone)]
pub struct MspNames {
    /// What the CA's files are named by: `host-port-caname` by custom.
    pub ca: String,
    /// Whether the certificate is one for TLS.
    pub tls: bool,
}

/// Writes the MSP directory. An existing certificate and key are replaced under their names, which other files may refer to.
pub fn write_msp(folder: &Path, enrollment: &Enrollment, names: &MspNames) -> Result<(), Error> {
    let mut chain: Vec<String> = pem::parse_many(&enrollment.chain_pem)
        .map_err(|error| Error::Authority { name: "chain".to_owned(), reason: error.to_string() })?
        .iter()
        .map(pem::encode)
        .collect();
    let root = chain.pop().ok_or_else(|| Error::Authority {
        name: "chain".to_owned(),
        reason: "it is empty".to_owned(),
    })?;
    let file =
        if names.tls { format!("tls-{}.pem", names.ca) } else { format!("{}.pem", names.ca) };
    let (roots, between) = match names.tls {
        true => ("tlscacerts", "tlsintermediatecerts"),
        false => ("cacerts", "intermediatecerts"),
    };
    write_file(&folder.join(roots).join(&file), &root, PUBLIC_MODE)?;
    if !chain.is_empty() {
        write_file(&folder.join(between).join(&file), &chain.concat(), PUBLIC_MODE)?;
    }
    if !names.tls {
        // The certifier of the units is who signed the identity: the first of the chain.
        let certifier = if chain.is_empty() { roots } else { between };
        let yaml = node_ous_of(&format!("{certifier}/{file}"));
        write_file(&folder.join("config.yaml"), &yaml, PUBLIC_MODE)?;
    }
    let Credential { certificate_pem, key_pem } = &enrollment.credential;
    let signcerts = folder.join("signcerts");
    let certificate_file = carecord_files::list(&signcerts).unwrap_or_default().into_iter().next();
    let certificate_file = certificate_file.unwrap_or_else(|| signcerts.join(CERTIFICATE));
    let keystore = folder.join("keystore");
    let key_file = key_file_in(&keystore).unwrap_or_else(|| {
        keystore.join(format!("{}_sk", hex::encode(Sha256::digest(certificate_pem))))
    });
    identity::replace(&certificate_file, &key_file, certificate_pem, key_pem)?;
    // Other programs expect one key in the keystore.
    identity::remove_keys(&keystore, |path| path != key_file)
}

/// The name under which a keystore has its key.
fn key_file_in(keystore: &Path) -> Option<PathBuf> {
    let files = carecord_files::list(keystore).ok()?;
    let usual = files.iter().find(|path| path.ends_with(KEY_FILE));
    usual.or_else(|| files.iter().find(|path| !is_staged_key(path))).cloned()
}

/// The certificate of an MSP directory and its key. After an interrupted renewal there are several keys, and one matches.
pub fn read_msp(folder: &Path) -> Result<Credential, Error> {
    let read = |path: &Path| std::fs::read_to_string(path).map_err(file_error(path));
    let certificate_pem = read(&files_in(&folder.join("signcerts"))?[0])?;
    let keys = files_in(&folder.join("keystore"))?;
    let matches = |path: &&PathBuf| {
        read(path).map(Zeroizing::new).is_ok_and(|key| {
            SigningIdentity::from_pem("", certificate_pem.as_bytes(), key.as_bytes()).is_ok()
        })
    };
    let key_file = match keys.as_slice() {
        [only] => only,
        several => several.iter().find(matches).unwrap_or(&keys[0]),
    };
    Ok(Credential { key_pem: Zeroizing::new(read(key_file)?), certificate_pem })
}

/// The entries of a directory, which must have at least one.
fn files_in(directory: &Path) -> Result<Vec<PathBuf>, Error> {
    let files = carecord_files::list(directory).map_err(file_error(directory))?;
    if files.is_empty() {
        return Err(file_error(directory)(std::io::ErrorKind::NotFound.into()));
    }
    Ok(files)
}
