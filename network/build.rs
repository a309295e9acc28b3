//! Embeds the compiler's version, which nodes tell as a metric, and describes Fabric's messages, so that `carecord configtx`
//! can show them by name.

// Cargo.toml explains why these are dependencies. Naming them keeps cargo from reporting them as unused.
use aho_corasick as _;
use data_encoding as _;
use rustix as _;
use serde_core as _;

use std::path::PathBuf;

fn main() {
    println!("cargo::rustc-env=CARECORD_RUSTC={}", compiler());
    let profile = std::env::var("PROFILE").expect("cargo sets PROFILE");
    println!("cargo::rustc-env=CARECORD_PROFILE={profile}");
    describe_messages();
}

/// The compiler's version alone, `unknown` if it cannot be asked.
fn compiler() -> String {
    let rustc = std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into());
    let output = std::process::Command::new(rustc).arg("--version").output();
    let said = output.map(|output| String::from_utf8_lossy(&output.stdout).into_owned());
    let version = said.ok().and_then(|text| text.split(' ').nth(1).map(str::to_owned));
    version.unwrap_or_else(|| "unknown".to_owned())
}

/// This package's folder, asked for now: a clone may run the script that another one has compiled.
fn sources() -> PathBuf {
    std::env::var_os("CARGO_MANIFEST_DIR").expect("cargo sets it").into()
}

/// Descriptors of the messages that may stand in a block, for reading and writing them as JSON.
fn describe_messages() {
    use prost::Message;
    let folder = sources().join("../proto/fabric");
    println!("cargo::rerun-if-changed={}", folder.display());
    let files = [
        "common.proto",
        "etcdraft.proto",
        "kvrwset.proto",
        "lifecycle.proto",
        "msp.proto",
        "orderer.proto",
        "peer.proto",
        "rwset.proto",
    ];
    let descriptors = protox::compile(files, [folder]).expect("the interface texts compile");
    let target = PathBuf::from(std::env::var_os("OUT_DIR").expect("cargo sets OUT_DIR"));
    std::fs::write(target.join("messages.bin"), descriptors.encode_to_vec())
        .expect("OUT_DIR can be written");
}
