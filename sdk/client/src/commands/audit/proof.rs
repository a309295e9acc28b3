//! `carecord audit prove` and `audit verify`.

use std::path::{Path, PathBuf};

use carecord_channel::Bundle;
use carecord_health::audit::Entry;
use carecord_health::audit::LoggedAction;
use carecord_health::circle;
use carecord_proto::common::Block;
use carecord_sdk::proof::{self, Proven};
use clap::Args;
use prost::Message;
use serde_json::json;

use super::{InForce, Trail, decision, moment};
use crate::codes::Code;
use crate::commands::target::Chain;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::from_sdk;
use crate::state::{ChannelEntry, replace_file};

/// Entries that a hint lists when a name fits several.
const NAMED_MAX: usize = 5;
const WITHOUT_NETWORK: &str = "without a network directory, give a configuration block of the channel with --config, such as channels/NAME.block from a member";

#[derive(Debug, Args)]
pub(in crate::commands) struct Prove {
    #[command(flatten)]
    trail: Trail,
    /// The entry as `audit list` shows it: TRANSACTION or TRANSACTION:OBJECT, each an id or a prefix of one. Default: the newest entry.
    entry: Option<String>,
    /// File to write the proof to.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Verify {
    /// Proof file written by `audit prove`.
    proof: PathBuf,
    /// A configuration block of the channel. Default: those in the network directory.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    #[command(flatten)]
    chain: Chain,
}

// === impl Prove ===

impl Prove {
    pub(super) async fn run(self, output: Output, in_force: InForce) -> Outcome<()> {
        self.trail.caller.placed(self.prove(output, in_force).await)
    }

    async fn prove(&self, output: Output, in_force: InForce) -> Outcome<()> {
        let caller = &self.trail.caller;
        let session = caller.open()?;
        let (entries, channels): (Vec<_>, Vec<_>) =
            self.trail.everywhere(&session).await?.into_iter().unzip();
        let entry =
            meant(&entries, self.entry.as_deref()).map_err(|failure| match self.trail.days {
                Some(_) if failure.kind() == crate::error::Exit::NotFound => {
                    failure.hint("--days limits the search. Omit it to search the whole log")
                }
                _ => failure,
            })?;
        let place = entries.iter().position(|it| it == entry).and_then(|at| channels.get(at));
        let channel = session.file().channel(place.map(|name| &**name))?;
        let person = session.person(caller.user(&session)?, &channel.name)?;
        let proof = person.prove(entry).await.map_err(|error| from_sdk(&error))?;
        let bundle = in_force(&session, channel, caller.user(&session)?).await?;
        // Whoever needs it years later could not ask again.
        let proven = verified(&proof, &bundle)?;
        replace_file(&self.out, &proof)?;
        show(output, &proven, &self.out);
        Ok(())
    }
}

// === impl Verify ===

impl Verify {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        let config = match &self.config {
            Some(path) => path.clone(),
            None => {
                let session = self.chain.open().map_err(|failure| failure.hint(WITHOUT_NETWORK))?;
                let (file, proof) = (session.file(), read(&self.proof)?);
                let channel = file.channel(self.chain.channel.as_deref())?;
                // A circle's name is long and random: a proof that holds it is meant for it.
                let is_named = |it: &&ChannelEntry| {
                    circle::parent(&it.name) == Some(&channel.name)
                        && String::from_utf8_lossy(&proof).contains(&it.name)
                };
                file.channels.iter().find(is_named).unwrap_or(channel).genesis_file.clone()
            }
        };
        // Later configurations have the members and root CAs that were added since.
        let later =
            if self.config.is_none() { crate::state::host::all_kept(&config) } else { Vec::new() };
        let proven = self.against(&config).or_else(|failure| {
            later.iter().rev().find_map(|it| self.against(it).ok()).ok_or(failure)
        })?;
        show(output, &proven, &self.proof);
        Ok(())
    }

    fn against(&self, config: &Path) -> Outcome<Proven> {
        let bytes = read(config)?;
        let unusable = |error: String| Failure::new(Code::ConfigFile, error).at(config.display());
        let block = Block::decode(bytes.as_slice()).map_err(|error| unusable(error.to_string()))?;
        let bundle = Bundle::from_block(&block).map_err(|error| unusable(error.to_string()))?;
        verified(&read(&self.proof)?, &bundle).map_err(|failure| failure.at(self.proof.display()))
    }
}

/// The one entry whose transaction id begins like this, and whose object's id begins like what follows a colon.
fn meant<'a>(entries: &'a [Entry], beginning: Option<&str>) -> Outcome<&'a Entry> {
    let none = |cause: String| {
        Failure::new(Code::NoEntry, cause).hint("`carecord audit list` shows the entries")
    };
    let Some(beginning) = beginning else {
        return entries.last().ok_or_else(|| none("your audit log is empty".to_owned()));
    };
    let name = |entry: &Entry| format!("{}:{}", entry.tx, entry.object);
    let (tx, object) = beginning.split_once(':').unwrap_or((beginning, ""));
    let fits = |it: &&Entry| it.tx.starts_with(tx) && it.object.as_str().starts_with(object);
    let found: Vec<&Entry> = entries.iter().filter(fits).collect();
    match found[..] {
        [entry] => Ok(entry),
        [] => Err(none(format!("your audit log has no entry {beginning:?}"))),
        _ => {
            let names: Vec<String> = found.iter().take(NAMED_MAX).map(|it| name(it)).collect();
            let more = if found.len() > NAMED_MAX {
                " and others; `carecord audit list` shows all"
            } else {
                ""
            };
            let cause = format!("{} entries begin with {beginning:?}", found.len());
            Err(Failure::new(Code::NoEntry, cause)
                .exit(crate::error::Exit::Usage)
                .hint(format!("it is one of {}{more}", names.join(", "))))
        }
    }
}

fn verified(proof: &[u8], bundle: &Bundle) -> Outcome<Proven> {
    proof::verify(proof, bundle).map_err(|error| match error {
        proof::Error::Organisations(_) => Failure::new(Code::FewWitnesses, error),
        _ => Failure::new(Code::AuditProof, error),
    })
}

fn show(output: Output, proven: &Proven, file: &Path) {
    let Proven { entry, block, organisations } = proven;
    let value = json!({
        "schema": "carecord.audit-proof/v1", "entry": entry, "block": block,
        "organisations": organisations, "file": file,
    });
    output.result(&value, || {
        let organisations: Vec<&str> = organisations.iter().map(String::as_str).collect();
        let action = LoggedAction::from(entry);
        format!(
            "{} of {} by {} ({}), {}, {}: written in block {block}, as peers of {} sign",
            action.kind.word(),
            entry.object,
            entry.actor,
            entry.org,
            decision(&action),
            moment(entry.at),
            organisations.join(", ")
        )
    });
}

fn read(path: &Path) -> Outcome<Vec<u8>> {
    crate::state::read_file(path)
}
