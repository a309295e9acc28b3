//! Shifts the time of day for child processes, through the preloaded library `clock.c`.

use std::fs::File;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::Command;

/// The environment variable that names the file with the offset.
pub const VARIABLE: &str = "CARECORD_CLOCK";

/// Compiles the library in `directory`. Returns the environment variables that put a process's clock `offset_s` ahead.
pub fn install(directory: &Path, offset_s: i64) -> io::Result<[(&'static str, PathBuf); 2]> {
    let [source, library, file] = ["clock.c", "clock.so", "clock"].map(|it| directory.join(it));
    std::fs::write(&source, include_str!("clock.c"))?;
    let compiled = Command::new("cc")
        .args(["-shared", "-fPIC", "-O2", "-o"])
        .args([&library, &source])
        .output()?;
    if !compiled.status.success() {
        return Err(io::Error::other(String::from_utf8_lossy(&compiled.stderr)));
    }
    set(&file, offset_s)?;
    Ok([("LD_PRELOAD", library), (VARIABLE, file)])
}

/// Changes the offset for all processes at once. They have mapped the file, so it must be written in place.
pub fn set(file: &Path, offset_s: i64) -> io::Result<()> {
    File::options()
        .write(true)
        .create(true)
        .truncate(false)
        .open(file)?
        .write_all(&offset_s.to_ne_bytes())
}
