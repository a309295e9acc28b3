//! `carecord-manual write` regenerates the reference pages, and `carecord-manual check` checks all pages.
//!
//! Run it in the root of the repository.

use std::path::Path;
use std::process::ExitCode;

use carecord_manual::{Repository, Result, check_all, reference};

fn main() -> ExitCode {
    let result = match std::env::args().nth(1).as_deref() {
        Some("write") => Repository::open(Path::new(".")).and_then(|it| reference::write(&it)),
        Some("check") => check(),
        _ => Err("usage: carecord-manual write|check".to_owned()),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(reason) => {
            eprintln!("{reason}");
            ExitCode::FAILURE
        }
    }
}

fn check() -> Result<()> {
    let mut problems = Vec::new();
    for (items, report) in check_all(&Repository::open(Path::new("."))?)? {
        println!("{} {items}, {} wrong", report.checked, report.problems.len());
        problems.extend(report.problems);
    }
    if problems.is_empty() { Ok(()) } else { Err(problems.join("\n")) }
}
