//! `carecord completion` and `carecord version`.

use clap::Args;
use clap_complete::Shell;
use serde_json::json;

use crate::base::version;
use crate::error::Outcome;
use crate::output::Output;

#[derive(Debug, Args)]
pub(super) struct Completion {
    /// The shell that reads the script.
    shell: Shell,
}

impl Completion {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        // The generator panics if it cannot write, as when its reader has ended early.
        let mut script = Vec::new();
        clap_complete::generate(self.shell, &mut super::command(), "carecord", &mut script);
        output.whole(|out| out.write_all(&script))
    }
}

pub(super) fn print_version(output: Output) -> Outcome<()> {
    let value = json!({
        "schema": "carecord.version/v1",
        "version": env!("CARGO_PKG_VERSION"),
        "commit": version::revision(),
    });
    output.result(&value, || format!("carecord {}", version::text()));
    Ok(())
}
