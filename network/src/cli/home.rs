//! `carecord home`.

mod moves;

use std::time::Duration;

use clap::{Args, Subcommand};
use serde_json::json;

use crate::cli::host;
use crate::cli::target::Chain;
use crate::codes::Code;
use crate::consortium::homes::shares::{self, Repaired};
use crate::consortium::homes::{self, Agreement, Main, members, status};
use crate::error::{Failure, Outcome};
use crate::output::{Output, table};

#[derive(Debug, Subcommand)]
pub(super) enum Home {
    /// Create a hospital's home channel, for the care of its new patients. This cannot be undone.
    Create {
        #[command(flatten)]
        target: Target,
        /// The two other organisations that hold the channel. They see its transactions, by pseudonym.
        #[arg(long, required = true, value_delimiter = ',', value_name = "ORGANISATION")]
        witness: Vec<String>,
    },
    /// Agree as a witness to a new home channel, or to a change of its witnesses (multi-host network).
    Accept {
        #[command(flatten)]
        target: Target,
        /// The two witnesses that you agree to, your own organisation included.
        #[arg(long, required = true, value_delimiter = ',', value_name = "ORGANISATION")]
        witness: Vec<String>,
    },
    /// Replace a witness of a home channel. The old witness does not have to be running.
    ReplaceWitness {
        #[command(flatten)]
        target: Target,
        /// The witness that leaves, as `home list` shows it.
        old: String,
        /// The new witness. Name the old one again to withdraw a proposal.
        #[arg(long = "with", value_name = "ORGANISATION")]
        new: String,
    },
    #[command(flatten)]
    Moves(moves::Moves),
    /// List the home channels, with their holders and state.
    List {
        #[command(flatten)]
        chain: Chain,
    },
    /// Wait until the home channels that you hold have the main channel's membership. Peers copy it by themselves.
    Sync {
        #[command(flatten)]
        chain: Chain,
        /// Seconds to wait for the other holders.
        #[arg(long, default_value_t = 60, value_name = "SECONDS")]
        timeout: u64,
    },
    /// Recover the key shares and encrypted records that your vault lacks from the two other holders.
    Repair {
        #[command(flatten)]
        chain: Chain,
        /// The hospital whose home channel is repaired. Default: all that you hold.
        hospital: Option<String>,
    },
}

#[derive(Debug, Args)]
pub(super) struct Target {
    #[command(flatten)]
    chain: Chain,
    /// Name of the hospital's organisation.
    hospital: String,
    /// Seconds to wait for the other holders. Run the command again to resume.
    #[arg(long, default_value_t = 900, value_name = "SECONDS")]
    timeout: u64,
}

impl Home {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let chain = match &self {
            Self::Moves(moves) => moves.chain(),
            Self::Create { target, .. }
            | Self::Accept { target, .. }
            | Self::ReplaceWitness { target, .. } => &target.chain,
            Self::List { chain } | Self::Sync { chain, .. } | Self::Repair { chain, .. } => chain,
        };
        let session = &chain.open()?;
        let main = Main { session, name: chain.channel(session)? };
        match &self {
            Self::Create { target, witness } => {
                Box::pin(target.on(main, output).create(witness)).await?;
            }
            Self::Accept { target, witness } => {
                host::required(
                    session.file(),
                    "here the hospital's command agrees for all holders",
                )?;
                Box::pin(target.on(main, output).accept(witness)).await?;
            }
            Self::ReplaceWitness { target, old, new } => {
                Box::pin(target.on(main, output).replace(old, new)).await?;
            }
            Self::Sync { timeout, .. } => {
                let timeout = Duration::from_secs(*timeout);
                Box::pin(homes::repeat(timeout, output, || members::sync(main))).await?;
            }
            Self::Repair { hospital, .. } => {
                return report(
                    &Box::pin(shares::repair_all(main, hospital.as_deref())).await?,
                    output,
                );
            }
            Self::Moves(moves) => return Box::pin(moves.run(session, output)).await,
            Self::List { .. } => {}
        }
        let all = Box::pin(status::all(Main { session: &chain.open()?, ..main })).await?;
        output.result(&json!({"schema": "carecord.homes/v1", "homes": all}), || status::text(&all));
        Ok(())
    }
}

impl Target {
    fn on<'a>(&'a self, main: Main<'a>, output: Output) -> Agreement<'a> {
        Agreement {
            main,
            hospital: &self.hospital,
            timeout: Duration::from_secs(self.timeout),
            output,
        }
    }
}

fn report(vaults: &[Repaired], output: Output) -> Outcome<()> {
    let row = |it: &Repaired| {
        [it.hospital.clone(), it.holder.clone(), it.recovered.to_string(), it.missing.to_string()]
    };
    output.result(&json!({"schema": "carecord.home-repair/v1", "vaults": vaults}), || {
        table(["HOME OF", "VAULT", "RECOVERED", "MISSING"], vaults.iter().map(row))
    });
    if vaults.iter().all(|it| it.missing == 0) {
        return Ok(());
    }
    Err(Failure::new(
        Code::Unhealthy,
        "some key shares or records cannot be recovered from the other holders",
    )
    .hint("see \"Missing key shares\" in the guide to home channels"))
}
