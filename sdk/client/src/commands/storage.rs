//! `carecord storage`: keeping ciphertexts for others, by contract and for pay.

use std::time::Duration;

use carecord_health::storage::model::NewProvider;
use carecord_health::storage::words::{Country, Region};
use carecord_sdk::health::{Person, Settled, Tended};
use clap::{Args, Subcommand};
use serde_json::json;

use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::commands::target::Caller;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::from_sdk;

/// A command of the group `storage`.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct Storage {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Offer your organisation's vault as storage for others, or change the terms of the offer.
    Offer {
        #[command(flatten)]
        caller: Caller,
        /// Region of the vault, such as `eu-west`.
        #[arg(long)]
        region: String,
        /// Jurisdiction of the vault, as a two-letter country code.
        #[arg(long)]
        country: String,
        /// Capacity offered, in GiB.
        #[arg(long, value_name = "GIB")]
        gib: u32,
        /// Price per MiB and day, in minor units of CARE.
        #[arg(long)]
        price: u64,
    },
    /// Run the storage provider until it is stopped: accept placements, answer challenges and collect payment.
    Provide {
        #[command(flatten)]
        caller: Caller,
        /// Seconds between two rounds.
        #[arg(long, default_value_t = 60, value_name = "SECONDS")]
        every: u64,
        /// Run one round and exit.
        #[arg(long)]
        once: bool,
    },
}

// === impl Storage ===

impl Storage {
    /// Runs it.
    pub async fn run(self, output: Output) -> Outcome<()> {
        match self.command {
            Command::Offer { caller, region, country, gib, price } => {
                let terms = terms(&region, &country, gib, price)?;
                caller.placed(offer(&caller, &terms, output).await)
            }
            Command::Provide { caller, every, once } => {
                let pause = (!once).then(|| Duration::from_secs(every.max(1)));
                caller.placed(provide(&caller, pause, output).await)
            }
        }
    }
}

fn terms(region: &str, country: &str, gib: u32, price: u64) -> Outcome<NewProvider> {
    let bad =
        |what: &str, text: &str| Failure::new(Code::Argument, format!("{text:?} is not a {what}"));
    Ok(NewProvider {
        region: Region::new(region).ok_or_else(|| bad("region such as eu-west", region))?,
        jurisdiction: Country::new(country).ok_or_else(|| bad("country such as de", country))?,
        capacity: u64::from(gib) << 30,
        price,
    })
}

async fn offer(caller: &Caller, terms: &NewProvider, output: Output) -> Outcome<()> {
    let session = caller.open()?;
    let person = caller.person(&session).await?;
    let provider = person.register_provider(terms).await.map_err(|error| from_sdk(&error))?;
    output.result(&json!({"schema": "carecord.provider/v1", "provider": provider}), || {
        format!("{} is a provider; now run `carecord storage provide`", provider.id)
    });
    Ok(())
}

async fn provide(caller: &Caller, pause: Option<Duration>, output: Output) -> Outcome<()> {
    let session = caller.open()?;
    let person = caller.person(&session).await?;
    let mut settled = Settled::default();
    loop {
        match round(&person, &mut settled, output).await {
            Ok(()) if pause.is_some() => {}
            // A peer that is away comes back; the next round does what this one could not.
            Err(failure) if pause.is_some() => output.note(&failure.to_string()),
            done => return done,
        }
        tokio::time::sleep(pause.unwrap_or_default()).await;
    }
}

async fn round(person: &Person, settled: &mut Settled, output: Output) -> Outcome<()> {
    let tended = person.tend(settled, now_unix_s()).await.map_err(|error| from_sdk(&error))?;
    let Tended { objects, kept, answered, paid, troubles } = tended;
    for (object, error) in &troubles {
        output.note(&format!("object {object}: {error}"));
    }
    let value = json!({
        "schema": "carecord.provided/v1", "objects": objects, "kept": kept, "answered": answered,
        "paid": paid, "troubles": troubles.len(),
    });
    output.result(&value, || {
        format!(
            "{objects} objects: {kept} taken on, {answered} challenges answered, {paid} epochs paid"
        )
    });
    Ok(())
}
