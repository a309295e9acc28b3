//! `carecord network import`.

use std::path::PathBuf;

use clap::Args;
use serde_json::json;

use crate::error::Outcome;
use crate::fabric::import::{self, HostReport};
use crate::output::{Output, table};

/// Hexadecimal digits of a hash that the table shows.
const HASH_SHOWN: usize = 16;

#[derive(Debug, Args)]
pub(in crate::cli) struct Import {
    /// TOML file that names the Fabric nodes' data, their keys and the new host directories.
    #[arg(value_name = "PLAN")]
    plan: PathBuf,
    /// Check the source and list what is not carried over. Write nothing.
    #[arg(long)]
    check: bool,
    /// Rehearse without keys: import and verify only blocks, private data and packages. The result cannot be started.
    #[arg(long)]
    ledgers_only: bool,
}

impl Import {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        let import = import::Import::check(&self.plan, self.ledgers_only, output)?;
        let notices = import.notices()?;
        for notice in &notices {
            output.note(&format!("note: {notice}"));
        }
        let hosts = if self.check { Vec::new() } else { import.run(output)? };
        let value = json!({"schema": "carecord.import/v1", "notices": notices, "hosts": hosts});
        output.result(&value, || {
            let next = match (self.check, self.ledgers_only) {
                (true, _) => "The checks passed, and nothing was written. The import itself verifies signatures, commit hashes and private data.",
                (_, true) => "The ledgers are verified. Repeat without --ledgers-only to get directories that can be started.",
                _ => "Compare heights and hashes with the other members. Then start each host with `carecord network up --dir DIR`.",
            };
            String::from_iter(hosts.iter().map(host_table)) + next
        });
        Ok(())
    }
}

fn host_table(host: &HostReport) -> String {
    let short = |hash: &str| String::from_iter(hash.chars().take(HASH_SHOWN));
    let rows = host.ledgers.iter().map(|it| {
        let sets = it.private_sets.as_ref();
        [
            it.node.clone(),
            it.channel.clone(),
            it.height.to_string(),
            short(&it.header_hash),
            short(it.commit_hash.as_deref().unwrap_or_default()),
            sets.map(|it| format!("{}, {} missing", it.imported, it.missing)).unwrap_or_default(),
        ]
    });
    let heading = ["NODE", "CHANNEL", "HEIGHT", "BLOCK HASH", "COMMIT HASH", "PRIVATE WRITE SETS"];
    format!("{}\n{}\n\n", host.dir.display(), table(heading, rows))
}
