//! A whole host: its nodes' data as in a node's backup, and all else, keys among it, in one archive under a passphrase.

use std::fs;
use std::io::{self, Read};
use std::path::Path;

use zeroize::Zeroizing;

use super::collect::Collector;
use super::{Listed, whole};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::sealed;
use crate::state::{NetworkDir, NodeEntry};

/// The role in the manifest of a host's backup.
pub const HOST: &str = "host";
pub(crate) const ARCHIVE: &str = "host.sealed";
const NETWORK_FILE: &str = "network.json";
/// What a host's folder has beside its nodes and its logs; whatever else people leave there stays out.
pub(crate) const PARTS: [&str; 9] = [
    NETWORK_FILE,
    "own.card",
    "contacts.json",
    "organizations",
    "channels",
    "wallets",
    "users",
    "prometheus.yml",
    "alerts.yml",
];
/// What a node's folder has that is of this machine alone, or copied in another way.
const OF_A_NODE_LEFT_OUT: [&str; 3] = ["data", "pid", "pid.start"];
/// The one key among a peer's data.
const CUSTODIAN_KEY: &str = "vault/custodian.key";
/// Whoever has the backup can try passphrases for as long as they like.
const PASSPHRASE_MIN: usize = 12;

/// Copies the host in `dir`, running or stopped, into a new folder below `parent`.
pub fn create_host(dir: &NetworkDir, parent: &Path, passphrase: &str) -> Outcome<Listed> {
    if passphrase.chars().count() < PASSPHRASE_MIN {
        let cause = format!("the passphrase has fewer than {PASSPHRASE_MIN} characters");
        return Err(Failure::new(Code::CaPassphrase, cause).hint(
            "nothing was copied. Use a longer passphrase: it protects all keys of this host",
        ));
    }
    let file = dir.read()?;
    let msp_id = file.organisations.first().map(|own| own.msp_id.clone()).unwrap_or_default();
    let host = NodeEntry {
        name: file.name.clone(),
        role: HOST.to_owned(),
        msp_id,
        ..NodeEntry::default()
    };
    whole(&file.name, parent, |draft, now| {
        let mut collector = Collector::new(draft)?;
        for node in &file.nodes {
            collector.data(
                &node.data_dir,
                &Path::new("nodes").join(&node.name).join("data"),
                &[CUSTODIAN_KEY],
            )?;
        }
        let archive =
            archive(dir, &file.nodes).map_err(|error| Failure::file(dir.root(), &error))?;
        collector.sealed(ARCHIVE, &sealed::seal(&archive, passphrase)?)?;
        collector.manifest(&host, true, now)
    })
}

/// The archive in the file `path`.
pub(super) fn open(path: &Path, passphrase: &str) -> Outcome<Zeroizing<Vec<u8>>> {
    let bytes = fs::read(path).map_err(|error| Failure::file(path, &error))?;
    sealed::open(&bytes, passphrase).ok_or_else(|| {
        Failure::new(Code::CaPassphrase, "the passphrase does not decrypt this backup")
            .at(path.display())
            .hint("nothing was restored. Use the passphrase with which the backup was created")
    })
}

/// Unpacks all but `network.json`, which it answers.
pub(super) fn unpack(archive: &[u8], root: &Path) -> io::Result<Vec<u8>> {
    let mut network_file = Vec::new();
    for entry in tar::Archive::new(archive).entries()? {
        let mut entry = entry?;
        let path = entry.path()?.into_owned();
        if path == Path::new(NETWORK_FILE) {
            entry.read_to_end(&mut network_file)?;
        } else if entry.unpack_in(root)? {
            fs::File::open(root.join(path))?.sync_all()?;
        }
    }
    Ok(network_file)
}

fn archive(dir: &NetworkDir, nodes: &[NodeEntry]) -> io::Result<Zeroizing<Vec<u8>>> {
    let mut paths =
        Vec::from_iter(PARTS.iter().map(|name| dir.root().join(name)).filter(|path| path.exists()));
    for node in nodes {
        paths.extend(Some(node.data_dir.join(CUSTODIAN_KEY)).filter(|path| path.exists()));
        for entry in fs::read_dir(dir.node(&node.name))? {
            let entry = entry?;
            if !OF_A_NODE_LEFT_OUT.iter().any(|name| entry.file_name() == *name) {
                paths.push(entry.path());
            }
        }
    }
    let mut archive = tar::Builder::new(Vec::new());
    for path in paths {
        let name = path.strip_prefix(dir.root()).unwrap_or(&path);
        if path.is_dir() {
            archive.append_dir_all(name, &path)
        } else {
            archive.append_path_with_name(&path, name)
        }?;
    }
    archive.into_inner().map(Zeroizing::new)
}
