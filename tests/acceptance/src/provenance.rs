//! Which commit and which build a run of the checks measures.

use std::path::Path;
use std::process::Command;

use serde::{Deserialize, Serialize};

use crate::suite::sources;

/// The files that a run itself changes. They do not make a checkout differ from its commit.
const WRITTEN_BY_RUNS: [&str; 2] = [":!docs/status.md", ":!docs/status.json"];

/// How the program under test was compiled.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Build {
    Debug,
    /// Lightly optimised, with the cargo profile `demo`.
    Demo,
    Release,
}

/// What a run measures.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Provenance {
    /// The short hash, followed by `-dirty` if there are uncommitted changes; `unknown` outside a git checkout.
    pub(super) commit: String,
    pub(super) build: Build,
}

// === impl Provenance ===

impl Provenance {
    /// Of the checkout, and of the `carecord` beside this program.
    pub(super) fn of_this_run() -> Self {
        Self {
            commit: commit(&sources()).unwrap_or_else(|| "unknown".to_owned()),
            build: build_in(std::env::current_exe().unwrap_or_default().parent()),
        }
    }
}

/// Each build has a directory of its own.
fn build_in(directory: Option<&Path>) -> Build {
    match directory.and_then(Path::file_name).and_then(|it| it.to_str()) {
        Some("dist" | "release") => Build::Release,
        Some("demo") => Build::Demo,
        _ => Build::Debug,
    }
}

fn commit(checkout: &Path) -> Option<String> {
    let hash = git(checkout, &["rev-parse", "--short=7", "HEAD"])?;
    let changes =
        git(checkout, &[&["status", "--porcelain", "--"][..], &WRITTEN_BY_RUNS].concat())?;
    Some(if changes.is_empty() { hash } else { format!("{hash}-dirty") })
}

fn git(checkout: &Path, arguments: &[&str]) -> Option<String> {
    let output = Command::new("git").args(arguments).current_dir(checkout).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_changes_outside_the_status_page_make_a_commit_dirty() {
        let folder = tempfile::tempdir().unwrap();
        let checkout = folder.path();
        git(checkout, &["init"]).unwrap();
        assert_eq!(commit(checkout), None);
        let line = "-c user.name=test -c user.email=test@example.org commit --allow-empty -m first";
        git(checkout, &Vec::from_iter(line.split(' '))).unwrap();
        let hash = git(checkout, &["rev-parse", "HEAD"]).unwrap()[..7].to_owned();

        std::fs::create_dir(checkout.join("docs")).unwrap();
        std::fs::write(checkout.join("docs/status.md"), "results").unwrap();
        assert_eq!(commit(checkout).unwrap(), hash);
        std::fs::write(checkout.join("new.rs"), "code").unwrap();
        assert_eq!(commit(checkout).unwrap(), format!("{hash}-dirty"));
    }
}
