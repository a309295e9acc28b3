//! Clones of this repository: of what is committed now, or of what was released.

use std::path::{Path, PathBuf};
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};

use crate::Context;
use crate::program::Program;
use crate::suite::sources;

/// The commit whose programs and data keep working.
pub(super) const RELEASED: &str = "543fc2c";
pub(super) const HEAD: &str = "HEAD";
const PATIENCE: Duration = Duration::from_secs(300);

/// The folder of a clone at `commit`; a run makes one for each commit.
pub(super) async fn clone(context: &Context, commit: &str) -> Outcome<PathBuf> {
    let folder = context.work.join(format!("clone-{commit}"));
    if folder.join("Makefile").exists() {
        return Ok(folder);
    }
    let from = sources();
    if !from.join(".git").exists() {
        return Err(Failure::new(Code::Short, "the sources are no git checkout").at(from.display()));
    }
    let git = |verb| Program::new("git").args([verb, "--quiet"]);
    git("clone").args(["--no-checkout"]).args([&from, &folder]).succeed(PATIENCE).await?;
    git("checkout").args(["--detach", commit]).within(&folder).succeed(PATIENCE).await?;
    Ok(folder)
}

/// The cache of any released commit.
pub(super) fn cache_of(commit: &str) -> PathBuf {
    crate::run::cache().join(commit)
}

/// `program` with all that it builds going to `cache`.
pub(super) fn cached_in(program: Program, cache: &Path) -> Program {
    program.env("CARECORD_CACHE", cache).env("CARGO_TARGET_DIR", cache.join("target"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn checkouts_that_share_a_cache_each_run_their_own_code() {
        let root = tempfile::tempdir().unwrap();
        let script = std::fs::read_to_string(sources().join("scripts/env.sh")).unwrap();
        for name in ["one", "other"] {
            let manifest = "package = { name = 'carecord-toy', edition = '2024' }\n[workspace]";
            let main = format!("fn main() {{ print!({name:?}) }}");
            for (path, text) in
                [("Cargo.toml", manifest), ("src/main.rs", &main), ("scripts/env.sh", &script)]
            {
                let file = root.path().join(name).join(path);
                std::fs::create_dir_all(file.parent().unwrap()).unwrap();
                std::fs::write(file, text).unwrap();
            }
        }
        for name in ["one", "other", "one"] {
            let run = Program::new("bash")
                .args(["-c", ". scripts/env.sh && cargo run"])
                .env("CARGO_TARGET_DIR", root.path().join("target"))
                .within(&root.path().join(name));
            assert_eq!(run.succeed(Duration::from_secs(300)).await.unwrap().out, name);
        }
    }
}
