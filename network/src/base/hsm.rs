//! Keys in a PKCS#11 token, as commands and nodes see them.

use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::time::Duration;

use carecord_ca::client::KeptKey;
use carecord_msp::keystore::pkcs11::{ERROR_PREFIX, Token, is_uri};
use zeroize::Zeroizing;

use crate::base::node_config::NodeConfig;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{NetworkFile, read_credential};

const RETRIES: usize = 5;
const RETRY_PAUSE: Duration = Duration::from_millis(200);

/// Repeats `load` for a moment if a token fails it. SoftHSM, for one, can hide a token while another process logs in.
pub(crate) fn retrying<T, E: Display>(load: impl Fn() -> Result<T, E>) -> Result<T, E> {
    for _ in 0..RETRIES {
        match load() {
            Err(error) if is_cause(&error) => std::thread::sleep(RETRY_PAUSE),
            outcome => return outcome,
        }
    }
    load()
}

/// Whether a token is the cause of this error.
pub(crate) fn is_cause(error: &dyn Display) -> bool {
    error.to_string().contains(ERROR_PREFIX)
}

pub(crate) fn failure(error: impl Display) -> Failure {
    Failure::new(Code::Hsm, error)
        .hint("check the token's URI, and that this user can reach the token and read its PIN file")
}

/// See [`Token::for_new_key`].
pub(crate) fn token_for(related: &[&str]) -> Outcome<Option<Token>> {
    Token::for_new_key(related).map_err(failure)
}

/// Generates the key for an enrolment.
pub(crate) fn generate(token: &Token, label: &str) -> Outcome<KeptKey> {
    retrying(|| token.generate(label)).map(|uri| KeptKey(uri.into())).map_err(failure)
}

/// The URI in a key file, if it holds one.
pub(crate) fn uri_in(file: &Path) -> Option<String> {
    let content = Zeroizing::new(read_credential(file).ok()?);
    is_uri(content.as_slice()).then(|| String::from_utf8_lossy(&content).into_owned())
}

/// The URIs of the keys that a node signs with.
pub(crate) fn uris_of(config: &NodeConfig) -> Vec<String> {
    let cas = config.cas.iter().flat_map(|ca| ca.tls.iter().chain([&ca.signing]));
    let of_cas = cas.filter_map(|files| uri_in(&files.key));
    of_cas.chain(uris_in(&config.msp_dir.join("keystore"))).collect()
}

/// The URIs of the keys of a host's nodes and CAs.
pub(crate) fn uris_of_host(file: &NetworkFile) -> Vec<String> {
    let nodes = file.nodes.iter().filter_map(|node| NodeConfig::load(&node.config_file).ok());
    let cas = file.organisations.iter();
    let cas = cas.flat_map(|own| ["ca", "tlsca"].map(|name| own.msp_dir.with_file_name(name)));
    nodes.flat_map(|it| uris_of(&it)).chain(cas.flat_map(|it| uris_in(&it))).collect()
}

/// The resolved paths of these keys' PIN files, which no backup may contain.
pub(crate) fn pin_files(uris: &[String]) -> Vec<PathBuf> {
    uris.iter().filter_map(|uri| Token::parse(uri).ok()?.pin_file().canonicalize().ok()).collect()
}

fn uris_in(directory: &Path) -> Vec<String> {
    let entries = std::fs::read_dir(directory).into_iter().flatten().flatten();
    entries.filter_map(|entry| uri_in(&entry.path())).collect()
}
