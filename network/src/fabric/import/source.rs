//! The data directory of one stopped Fabric node.

use std::collections::BTreeMap;
use std::fs::{File, TryLockError};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use carecord_proto::hash::sha256;
use prost::Message;
use prost::encoding::decode_varint;
use serde_json::Value;

use super::chain::{Chain, Snapshot};
use super::failure::{self, damaged};
use super::leveldb::LevelDb;
use super::plan::NodePlan;
use super::{files, private};
use crate::base::topology::OrganisationRole as Role;
use crate::error::{Failure, Outcome};
use crate::state::replace_secret;

/// Below a peer's data directory. An orderer's data directory is itself a block store.
const PEER_BLOCK_STORE: &str = "ledgersData/chains";
const LEDGER_LIST: &str = "ledgersData/ledgerProvider";
const PACKAGES: &str = "lifecycle/chaincodes";
const PACKAGE_SUFFIX: &str = ".tar.gz";
/// The status of a ledger that is neither paused, nor being created or deleted.
const ACTIVE: i32 = 0;

pub(super) struct Source {
    /// The node's name in messages.
    pub(super) label: String,
    pub(super) role: Role,
    pub(super) plan: NodePlan,
    pub(super) chains: Vec<Chain>,
    /// The channels that the plan leaves behind.
    pub(super) skipped: Vec<String>,
    /// Installed chaincode packages.
    pub(super) packages: Vec<PathBuf>,
    _locks: [Option<File>; 2],
}

/// An entry of a peer's list of ledgers.
#[derive(Message)]
struct LedgerEntry {
    #[prost(int32, tag = "1")]
    status: i32,
    #[prost(message, optional, tag = "2")]
    snapshot: Option<SnapshotEntry>,
}

/// The two JSON files of the snapshot from which the peer joined.
#[derive(Message)]
struct SnapshotEntry {
    #[prost(string, tag = "1")]
    signable: String,
    #[prost(string, tag = "2")]
    additional: String,
}

impl Source {
    /// Whether the peer kept its state in CouchDB.
    pub(super) fn used_couchdb(&self) -> bool {
        self.plan.data.join("ledgersData/couchdbRedoLogs").exists()
    }

    pub(super) fn read(
        msp_id: &str,
        role: Role,
        plan: &NodePlan,
        skip: &[String],
    ) -> Outcome<Self> {
        let data = &plan.data;
        let store = if role == Role::Peer { data.join(PEER_BLOCK_STORE) } else { data.clone() };
        let locks = [lock(&store.join("index"))?, lock(&data.join(private::STORE))?];
        let dirs = files::list(&store.join("chains"))?.into_iter().filter(|it| it.is_dir());
        let (skipped, dirs): (Vec<_>, Vec<_>) =
            dirs.partition(|dir| skip.iter().any(|name| name == files::name(dir)));
        if dirs.is_empty() {
            return Err(failure::plan(format!("the {} has no channel to import", role.word()))
                .at(store.join("chains").display())
                .hint("set `data` to a peer's `peer.fileSystemPath`, or to an orderer's `FileLedger.Location`"));
        }
        let index = LevelDb::open_if_present(&store.join("index"))?;
        let mut entries = ledger_list(&data.join(LEDGER_LIST), skip)?;
        let mut chains = Vec::new();
        for dir in dirs {
            let chain = Chain::scan(&dir, entries.remove(files::name(&dir)).flatten())?;
            index.iter().try_for_each(|index| check_height(index, &chain))?;
            chains.push(chain);
        }
        if let Some(channel) = entries.keys().next() {
            return Err(damaged(
                &store,
                format!("the block files of channel {channel} are missing"),
            ));
        }
        if role == Role::Peer {
            private::check(data, &chains)?;
        }
        Ok(Self {
            label: format!("{}@{msp_id}", plan.name),
            role,
            plan: plan.clone(),
            chains,
            skipped: skipped.iter().map(|dir| files::name(dir).to_owned()).collect(),
            packages: packages(&data.join(PACKAGES))?,
            _locks: locks,
        })
    }

    /// A package of a chaincode service can contain a TLS key.
    pub(super) fn copy_packages(&self, data: &Path) -> Outcome<()> {
        self.packages.iter().try_for_each(|path| {
            replace_secret(&data.join("chaincodes").join(files::name(path)), &files::read(path)?)
        })
    }
}

/// Shares the lock that a running node holds exclusively.
fn lock(database: &Path) -> Outcome<Option<File>> {
    let path = database.join("LOCK");
    let file = match File::open(&path) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        opened => opened.map_err(|error| Failure::file(&path, &error))?,
    };
    match file.try_lock_shared() {
        Ok(()) => Ok(Some(file)),
        Err(TryLockError::Error(error)) => Err(Failure::file(&path, &error)),
        Err(TryLockError::WouldBlock) => {
            Err(failure::changed("the Fabric node is still running").at(path.display()))
        }
    }
}

/// A peer's channels, each with the snapshot from which it joined.
fn ledger_list(dir: &Path, skip: &[String]) -> Outcome<BTreeMap<String, Option<Snapshot>>> {
    let mut ledgers = BTreeMap::new();
    let Some(list) = LevelDb::open_if_present(dir)? else { return Ok(ledgers) };
    for (channel, value) in list.scan(b"s")? {
        let channel = String::from_utf8_lossy(&channel).into_owned();
        if skip.contains(&channel) {
            continue;
        }
        let entry = LedgerEntry::decode(value).map_err(|error| damaged(dir, error))?;
        if entry.status != ACTIVE {
            let cause =
                format!("channel {channel} is paused on this peer, or is being joined or removed");
            return Err(failure::unsupported(cause).at(dir.display()));
        }
        let unreadable = || damaged(dir, "the snapshot metadata cannot be read");
        ledgers.insert(
            channel,
            entry.snapshot.map(|it| it.parse().ok_or_else(unreadable)).transpose()?,
        );
    }
    Ok(ledgers)
}

impl SnapshotEntry {
    fn parse(&self) -> Option<Snapshot> {
        let signable: Value = serde_json::from_str(&self.signable).ok()?;
        let additional: Value = serde_json::from_str(&self.additional).ok()?;
        let bytes = |value: &Value| hex::decode(value.as_str()?).ok();
        Some(Snapshot {
            number: signable["last_block_number"].as_u64()?,
            header_hash: bytes(&signable["last_block_hash"])?.try_into().ok()?,
            commit_hash: bytes(&additional["last_block_commit_hash"])?,
        })
    }
}

/// The index records a block after it is synced. That tells a truncated file from an interrupted write.
fn check_height(index: &LevelDb, chain: &Chain) -> Outcome<()> {
    let key = format!("{}\0blkMgrInfo", chain.channel);
    let Some(mut info) = index.get(key.as_bytes())? else { return Ok(()) };
    let [_file, _size, last] = [(); 3].map(|()| decode_varint(&mut info));
    match last.map_err(|error| damaged(index.dir(), error))? {
        last if last < chain.height => Ok(()),
        last => Err(damaged(
            &chain.dir,
            format!(
                "the node stored block {last}, but the files end at block {}",
                chain.height - 1
            ),
        )),
    }
}

/// A package's file name ends with its hash.
fn packages(dir: &Path) -> Outcome<Vec<PathBuf>> {
    let mut packages = files::list(dir)?;
    packages.retain(|path| files::name(path).ends_with(PACKAGE_SUFFIX));
    for path in &packages {
        let hash = hex::encode(sha256(&[&files::read(path)?]));
        if !files::name(path).ends_with(&format!(".{hash}{PACKAGE_SUFFIX}")) {
            return Err(damaged(path, "the chaincode package does not match the hash in its name"));
        }
    }
    Ok(packages)
}
