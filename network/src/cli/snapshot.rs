//! `carecord snapshot`.

use std::path::PathBuf;
use std::time::Duration;

use clap::Subcommand;
use serde_json::json;

use crate::admin::snapshots::{self, Shown, Snapshots};
use crate::cli::target::{Chain, Folder};
use crate::error::Outcome;
use crate::output::{Output, table};
use crate::session::Session;

const HASH_SHOWN: usize = 16;

#[derive(Debug, Subcommand)]
pub(super) enum Snapshot {
    /// Create a snapshot of a channel's state. The peer keeps committing.
    Create {
        #[command(flatten)]
        chain: Chain,
        /// Last block that the snapshot covers. Default: the current block.
        #[arg(long)]
        block: Option<u64>,
        /// Request the snapshot and return without waiting.
        #[arg(long)]
        no_wait: bool,
        /// Seconds to wait for the snapshot.
        #[arg(long, default_value_t = 600)]
        timeout: u64,
    },
    /// Cancel a snapshot request for a block that is not committed yet.
    Cancel {
        #[command(flatten)]
        chain: Chain,
        /// Block number of the request.
        #[arg(long)]
        block: u64,
    },
    /// List a peer's completed snapshots and pending requests.
    List {
        #[command(flatten)]
        chain: Chain,
    },
    /// Verify a snapshot's file hashes, and that a peer can join from it.
    Verify {
        /// Directory of the snapshot.
        folder: PathBuf,
    },
    /// Join a peer to a channel from a snapshot, without fetching the earlier blocks.
    Join {
        #[command(flatten)]
        folder: Folder,
        /// Peer to join. It may be running or stopped, and must not be on the channel yet.
        #[arg(long, env = "CARECORD_NODE")]
        node: String,
        /// Directory of the snapshot.
        #[arg(long, value_name = "FOLDER")]
        from: PathBuf,
    },
}

// === impl Snapshot ===

impl Snapshot {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::Create { chain, block, no_wait, timeout } => {
                let session = chain.open()?;
                let snapshots = of(&chain, &session).await?;
                let block = block.unwrap_or(0);
                if no_wait {
                    snapshots.generate(block).await?;
                    output.result(&json!({ "schema": "carecord.snapshot-request/v1" }), || {
                        "asked for".to_owned()
                    });
                    return Ok(());
                }
                let made = snapshots.make(block, Duration::from_secs(timeout)).await?;
                show(output, &made);
            }
            Self::Cancel { chain, block } => {
                let session = chain.open()?;
                of(&chain, &session).await?.cancel(block).await?;
                output.text("cancelled");
            }
            Self::List { chain } => list(&chain, output).await?,
            Self::Verify { folder } => show(output, &snapshots::verify(&folder)?),
            Self::Join { folder, node, from } => {
                let session = Session::open(&folder.dir)?;
                let peer = session.file().own_node(&node)?;
                let joined = snapshots::join(&session, peer, &from).await?;
                session.dir().record_member(&joined.channel, &peer.organisation)?;
                output.result(&joined, || {
                    format!("{node} has channel {} up to block {}", joined.channel, joined.block)
                });
            }
        }
        Ok(())
    }
}

async fn of<'a>(chain: &'a Chain, session: &'a Session) -> Outcome<Snapshots<'a>> {
    Snapshots::of(session, chain.responsive_node(session).await?, chain.channel(session)?)
}

fn show(output: Output, shown: &Shown) {
    output.result(shown, || {
        let Shown { channel, block, hash, bytes, folder, .. } = shown;
        let folder = folder.display();
        format!("channel {channel} up to block {block}, {bytes} bytes, hash {hash}, in {folder}")
    });
}

async fn list(chain: &Chain, output: Output) -> Outcome<()> {
    let session = chain.open()?;
    let snapshots = of(chain, &session).await?;
    let completed: Vec<Shown> = snapshots.completed()?.into_values().collect();
    // A peer that is down has files all the same.
    let pending = snapshots.pending().await.unwrap_or_else(|failure| {
        output.note(&failure.to_string());
        Vec::new()
    });
    let value = json!({
        "schema": "carecord.snapshots/v1", "completed": completed, "pending": pending,
    });
    output.result(&value, || {
        let finished = completed.iter().map(|shown| {
            let hash = shown.hash.get(..HASH_SHOWN).unwrap_or_default().to_owned();
            [
                shown.channel.clone(),
                shown.block.to_string(),
                hash,
                shown.bytes.to_string(),
                shown.folder.display().to_string(),
            ]
        });
        let waiting = pending.iter().map(|block| {
            [String::new(), block.to_string(), "pending".to_owned(), String::new(), String::new()]
        });
        table(["CHANNEL", "BLOCK", "HASH", "BYTES", "FOLDER"], finished.chain(waiting))
    });
    Ok(())
}
