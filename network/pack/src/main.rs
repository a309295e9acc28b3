//! Writes the manual pages and the shells' completions of `carecord` below a package's `usr/share`.
//!
//! Place in the flow: `scripts/deb.sh`. A program of its own, so that nodes carry none of this.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use clap_complete::Shell;

const COMPLETIONS: [(Shell, &str, &str); 3] = [
    (Shell::Bash, "bash-completion/completions", "carecord"),
    (Shell::Zsh, "zsh/vendor-completions", "_carecord"),
    (Shell::Fish, "fish/vendor_completions.d", "carecord.fish"),
];

fn main() -> io::Result<()> {
    let share = std::env::args_os().nth(1).map(PathBuf::from);
    let share = share.ok_or_else(|| io::Error::other("usage: carecord-pack FOLDER"))?;
    for (shell, folder, name) in COMPLETIONS {
        let mut script = Vec::new();
        clap_complete::generate(shell, &mut carecord::cli::command(), "carecord", &mut script);
        fs::write(made(&share, folder)?.join(name), script)?;
    }
    clap_mangen::generate_to(carecord::cli::command(), made(&share, "man/man1")?)
}

fn made(share: &Path, folder: &str) -> io::Result<PathBuf> {
    let path = share.join(folder);
    fs::create_dir_all(&path).map(|()| path)
}
