//! What all parts share: a network directory's files, certificates and processes.

pub(crate) mod background;
pub(crate) mod ca_registrar;
pub mod certificates;
pub(crate) mod connection_profile;
pub(crate) mod demo_network;
pub(crate) mod detached;
pub(crate) mod documents;
pub mod fingerprint_words;
pub(crate) mod host_service;
pub(crate) mod hsm;
pub(crate) mod launch;
pub(crate) mod log_file;
pub(crate) mod metrics_token;
pub mod node_config;
pub(crate) mod node_data;
pub(crate) mod ownership;
pub(crate) mod packaged;
pub(crate) mod phrase_encryption;
pub(crate) mod plural;
pub mod process;
pub(crate) mod supervisor;
pub mod tls_pairs;
pub mod topology;
pub mod version;
pub(crate) mod waiting;

/// Opens an empty file that only serves as a lock, and creates it if it is missing.
pub(crate) fn lock_file(path: &std::path::Path) -> std::io::Result<std::fs::File> {
    use std::os::unix::fs::OpenOptionsExt;
    std::fs::File::options().create(true).append(true).mode(carecord_files::SECRET_MODE).open(path)
}
