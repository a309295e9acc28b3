//! Peers and orderers serve and verify blocks whose segments are archived.

use std::fs;
use std::path::Path;
use std::process::Command;

use carecord_blocks::RecordLog;
use carecord_blocks::record_log::{Options, remove_checkpoints};
use carecord_blocks::storage::Disk;

use crate::support::Running;

/// Rewrites a stopped node's log with small segments, as if it had run for years.
fn split(folder: &Path, label: [u8; 4]) {
    let whole = RecordLog::open(Disk::open(folder).unwrap(), Options::new(label)).unwrap();
    fs::remove_dir_all(folder).unwrap();
    let options = Options { segment_bytes: 4_000, ..Options::new(label) };
    let mut log = RecordLog::open(Disk::open(folder).unwrap(), options).unwrap();
    for record in whole.scan(0).records().map(Result::unwrap) {
        log.append(record.kind, record.index, record.term, &record.bytes).unwrap();
    }
    log.sync().unwrap();
}

#[test]
fn archived_blocks_are_served_and_verified_and_block_a_rollback() {
    let (network, nodes) = (Running::up("bench.toml"), ["hospital-a", "orderer1"]);
    let chain = |node| {
        network.run(&format!("ledger export --node {node} --out chain --force"));
        fs::read(network.path("chain")).unwrap()
    };
    let before = nodes.map(chain);
    network.run("network down");
    let dir = Path::new(network.dir());
    let logs = ["nodes/hospital-a/data/ledgers/care/blocks", "nodes/orderer1/data/care"]
        .map(|it| dir.join(it));
    split(&logs[0], *b"BLKS");
    split(&logs[1], *b"ORDR");
    network.attempt("ledger archive --node orderer1 --to cold").unwrap_err();
    fs::create_dir(network.path("cold")).unwrap();
    for node in nodes {
        let moved = network.run(&format!("ledger archive --node {node} --to cold --keep 0"));
        assert!(moved["channels"][0]["segments"].as_u64() > Some(0), "{moved}");
        network.run(&format!("ledger verify --node {node}"));
    }
    network.run("network up --detach");
    fs::rename(network.path("cold"), network.path("unmounted")).unwrap();
    for (node, log) in nodes.iter().zip(&logs) {
        network.run(&format!("node restart {node}"));
        remove_checkpoints(log).unwrap();
        let said = network.attempt(&format!("node restart {node}")).unwrap_err();
        assert!(said.contains("could not start again") && said.contains("archived"), "{said}");
    }
    fs::rename(network.path("unmounted"), network.path("cold")).unwrap();
    assert!(nodes.map(chain) == before);
    network.run("node restart hospital-a");
    network.run("network down");
    network.attempt("ledger rollback --node hospital-a --to 0").unwrap_err();
    fs::rename(network.path("cold"), network.path("unmounted")).unwrap();
    let said = network.attempt("ledger rebuild --node hospital-a").unwrap_err();
    assert!(said.contains("archive is mounted"), "{said}");
    fs::rename(network.path("unmounted"), network.path("cold")).unwrap();
    assert!(network.run("ledger verify --node hospital-a")["state_height"].is_u64());
    network.run("ledger unarchive --node hospital-a");
    fs::remove_dir_all(network.path("cold")).unwrap();
    network.run("ledger rollback --node hospital-a --to 0");
    network.attempt("ledger verify --node orderer1").unwrap_err();
}

#[test]
fn a_peer_answers_queries_while_a_read_hangs_in_its_archive() {
    let network = Running::up("bench.toml");
    network.run("tx submit --as client-a bench put greeting hello");
    network.run("network down");
    split(&Path::new(network.dir()).join("nodes/hospital-a/data/ledgers/care/blocks"), *b"BLKS");
    fs::create_dir(network.path("cold")).unwrap();
    network.run("ledger archive --node hospital-a --to cold --keep 0");
    network.run("network up --detach");
    // Opening a named pipe blocks, like a file on a dead NFS mount.
    let pipes = Command::new("find")
        .arg(network.path("cold"))
        .args("-type f -print -delete -exec mkfifo {} ;".split(' '))
        .output();
    let pipes = String::from_utf8(pipes.unwrap().stdout).unwrap();

    std::thread::scope(|scope| {
        let export = scope.spawn(|| network.attempt("ledger export --node hospital-a --out chain"));
        let query =
            |_| network.attempt("tx evaluate --as client-a --node hospital-a bench get greeting");
        let (answered, is_hanging) =
            ((0..10).try_for_each(|it| query(it).map(drop)), !export.is_finished());
        let writer = |pipe| fs::File::options().read(true).write(true).open(pipe).unwrap();
        let _writers = Vec::from_iter(pipes.lines().map(writer));
        export.join().unwrap().unwrap_err();
        answered.unwrap();
        assert!(is_hanging);
    });
}
