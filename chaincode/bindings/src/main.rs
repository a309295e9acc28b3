//! Generates the Rust SDK's bindings from the declarations of the health contracts.
//!
//! It does not depend on the SDK, so it also runs when the SDK does not compile.
//! See `docs/decisions/0056-generated-rust-bindings.md`.

mod calls;
mod declaration;
mod method_names;
mod methods;
mod output;
mod types;

use std::path::Path;
use std::process::ExitCode;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

const USAGE: &str =
    "usage, in the project's root: carecord-bindings write DIRECTORY | check DIRECTORY | metadata";

fn main() -> ExitCode {
    let arguments = Vec::from_iter(std::env::args().skip(1));
    match run(&Vec::from_iter(arguments.iter().map(String::as_str))) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

fn run(arguments: &[&str]) -> Result<()> {
    match arguments {
        ["write", directory] => output::write(Path::new(directory), &generate()?),
        ["check", directory] => output::check(Path::new(directory), &generate()?),
        ["metadata"] => {
            println!("{}", carecord_health::chaincode().metadata());
            Ok(())
        }
        _ => Err(USAGE.into()),
    }
}

fn generate() -> Result<output::Files> {
    let contracts = declaration::contracts(Path::new("chaincode/health/src"))?;
    let mut files = calls::files(&contracts);
    files.extend(methods::files(&contracts)?);
    Ok(files)
}
