//! `carecord peer`: an organisation's peers on further hosts.

use std::net::{IpAddr, Ipv4Addr};
use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use serde_json::json;

use super::host;
use super::target::Folder;
use crate::codes::Code;
use crate::consortium::founding::check_host;
use crate::consortium::further_host::{self, Addition, Export};
use crate::error::{Exit, Failure, Outcome};
use crate::host::bringup::host::{FIRST_PORT, PORTS, Place};
use crate::output::{Output, table};
use crate::session::Session;
use crate::state::NetworkDir;

#[derive(Debug, Subcommand)]
pub(super) enum Peer {
    /// Write the encrypted file that `peer add` needs. It contains your organisation's CA keys.
    Export {
        #[command(flatten)]
        folder: Folder,
        /// File to write.
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
    /// Add a peer with a vault replica to your organisation, on this machine.
    Add(Add),
    /// Show whether your organisation's peers answer and their vaults are in sync. Exits with 1 if not.
    Status(Folder),
    /// Remove a peer on another host of your organisation from all channels.
    Remove {
        #[command(flatten)]
        folder: Folder,
        /// Address of the peer (HOST:PORT), as `peer status` shows it.
        address: String,
    },
}

#[derive(Debug, Args)]
pub(super) struct Add {
    #[command(flatten)]
    folder: Folder,
    /// File from `peer export`.
    file: PathBuf,
    /// DNS name or IP address by which others reach this machine.
    #[arg(long)]
    host: String,
    /// The twelve-word passphrase that `peer export` printed. Default: prompt for it.
    #[arg(long, visible_alias = "passphrase")]
    words: Option<String>,
    /// IP address on which the peer listens. Default: all IPv4 addresses.
    #[arg(long, value_name = "IP")]
    listen: Option<IpAddr>,
    /// First of the eight consecutive ports that the host uses.
    #[arg(long, value_name = "PORT", default_value_t = FIRST_PORT, value_parser = clap::value_parser!(u16).range(1..=i64::from(u16::MAX - PORTS)))]
    first_port: u16,
    /// All hosts run on this machine, for a trial. This allows --host 127.0.0.1.
    #[arg(long)]
    one_machine: bool,
    /// Seconds to wait for the ledger and the vault to catch up. The peer keeps running after a timeout.
    #[arg(long, default_value_t = 900, value_name = "SECONDS")]
    timeout: u64,
}

impl Peer {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::Export { folder, out } => {
                let words = Export::write(&Session::open(&folder.dir)?, &out).await?;
                let value =
                    json!({"schema": "carecord.peer-exported/v1", "file": out, "words": words});
                output.result(&value, || {
                    format!("{} contains your CA keys, encrypted. Keep this passphrase apart from it, and delete it after use\nwords: {words}", out.display())
                });
            }
            Self::Add(add) => Box::pin(add.run(output)).await?,
            Self::Status(folder) => status(&Session::open(&folder.dir)?, output).await?,
            Self::Remove { folder, address } => {
                let channels = further_host::remove(&Session::open(&folder.dir)?, &address).await?;
                let value = json!({"schema": "carecord.peer-removed/v1", "address": address, "channels": channels});
                output.result(&value, || {
                    format!("{address} is removed from {}", channels.join(", "))
                });
                output.note("that host still has the CA keys. Wipe its disk, or else rotate your root certificates");
            }
        }
        Ok(())
    }
}

impl Add {
    async fn run(self, output: Output) -> Outcome<()> {
        check_host(&self.host, self.one_machine)?;
        let heard = || host::heard(self.words, "type the passphrase that `peer export` printed");
        let export = Export::read(&self.file, heard)?;
        let all = if self.one_machine { Ipv4Addr::LOCALHOST } else { Ipv4Addr::UNSPECIFIED };
        let listen = self.listen.unwrap_or_else(|| all.into());
        let place = Place { host: self.host, listen, first_port: self.first_port };
        let address = place.peer_address();
        let addition = Addition { export, place, timeout: Duration::from_secs(self.timeout) };
        further_host::add(&NetworkDir::new(&self.folder.dir)?, &addition, output).await?;
        let value = json!({"schema": "carecord.peer-added/v1", "address": address});
        output.result(&value, || {
            format!("the peer at {address} is running, and its vault is in sync")
        });
        Ok(())
    }
}

async fn status(session: &Session, output: Output) -> Outcome<()> {
    let replicas = further_host::replicas(session).await?;
    output.result(&json!({"schema": "carecord.peers/v1", "peers": replicas}), || {
        let rows = replicas.iter().map(|it| {
            let state = it.problem.as_deref().unwrap_or("in sync");
            [it.channel.clone(), it.address.clone(), state.to_owned()]
        });
        table(["CHANNEL", "PEER", "VAULT"], rows)
    });
    let Some(problems) = further_host::problems(&replicas) else { return Ok(()) };
    Err(Failure::new(Code::Waiting, problems).exit(Exit::Failed).hint(
        "a peer that was down catches up by itself. Every host must join each of the organisation's circles. If custodian keys differ, see \"Lost vault\" in the recovery guide",
    ))
}
