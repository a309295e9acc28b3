//! `carecord ledger`.

mod archive;
mod offline;

use std::path::{Path, PathBuf};

use clap::Subcommand;

use crate::chain;
use crate::cli::target::Chain;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use archive::Logs;
use offline::Stopped;

#[derive(Debug, Subcommand)]
pub(super) enum Ledger {
    /// Export a chain to a file of `common.Block` messages, each prefixed with its length as a varint.
    Export {
        #[command(flatten)]
        chain: Chain,
        /// File to write the blocks to.
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
        /// Overwrite an existing file.
        #[arg(long)]
        force: bool,
    },
    /// Verify a stopped node's ledger: block contents, hashes, commit hashes and a peer's state.
    Verify {
        #[command(flatten)]
        stopped: Stopped,
        /// Also verify the orderers' signatures.
        #[arg(long)]
        signatures: bool,
    },
    /// Roll a stopped peer back to an earlier block. It fetches the later blocks again when it starts.
    Rollback {
        #[command(flatten)]
        stopped: Stopped,
        /// Number of the last block to keep.
        #[arg(long, value_name = "BLOCK")]
        to: u64,
    },
    /// Rebuild a stopped peer's state, history and indexes from its blocks.
    Rebuild {
        #[command(flatten)]
        stopped: Stopped,
    },
    /// Move the closed segments of a node's block logs to another directory or to S3. The node still serves them.
    Archive {
        #[command(flatten)]
        logs: Logs,
        /// An existing directory, or `s3://BUCKET/PREFIX`.
        #[arg(long, value_name = "ARCHIVE")]
        to: String,
        /// Number of the newest closed segments that stay on the node's disk, for each channel.
        #[arg(long, default_value_t = 1, value_name = "N")]
        keep: usize,
    },
    /// Copy a node's archived segments back to its disk.
    Unarchive(Logs),
}

// === impl Ledger ===

impl Ledger {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::Export { chain, out, force } => export(&chain, &out, force, output).await,
            Self::Verify { stopped, signatures } => stopped.verify(signatures, output),
            Self::Rollback { stopped, to } => stopped.rollback(to, output),
            Self::Rebuild { stopped } => stopped.rebuild(output),
            Self::Archive { logs, to, keep } => logs.archive(&to, keep, output),
            Self::Unarchive(logs) => logs.unarchive(output),
        }
    }
}

async fn export(chain: &Chain, out: &Path, force: bool, output: Output) -> Outcome<()> {
    if !force && out.is_file() {
        return Err(Failure::new(Code::Argument, "this file already exists")
            .at(out.display())
            .hint("choose another name with --out, or overwrite it with --force"));
    }
    let session = chain.open()?;
    let node = chain.responsive_node(&session).await?;
    let export = chain::export(&session, node, chain.channel(&session)?, out).await?;
    output.result(&export, || {
        let valid = match node.role.as_str() {
            "orderer" => "an orderer does not know which are valid".to_owned(),
            _ => format!("{} valid", export.valid),
        };
        format!(
            "{} blocks with {} transactions ({valid}), {} bytes, in {}",
            export.blocks,
            export.transactions,
            export.bytes,
            out.display()
        )
    });
    Ok(())
}
