//! A chaincode service. The environment gives its address, its package id and its TLS files.

mod assets;

fn main() -> std::process::ExitCode {
    carecord_chaincode_service::run(assets::chaincode())
}
