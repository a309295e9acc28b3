//! `carecord home`.

use clap::Subcommand;
use serde_json::json;

use crate::cli::target::Chain;
use crate::error::Outcome;
use crate::output::{Output, table};
use crate::session::{Session, from_sdk};
use crate::{homes, people};

const LIMITS: &str = "new patients of this hospital are now registered on its home channel. \
    They cannot use the portal, claims, guardians or key recovery. `carecord explain CR-CC-011` lists the limits";

#[derive(Debug, Subcommand)]
pub(super) enum Home {
    /// Create a hospital's home channel, for the care of its new patients. Run the command again to resume.
    ///
    /// This cannot be undone. Afterwards the portal, the FHIR API and EHR synchronisation cannot list a practitioner's patients at
    /// any member. `carecord explain CR-CC-011` lists the limits.
    Create {
        #[command(flatten)]
        chain: Chain,
        /// Name of the hospital's organisation.
        hospital: String,
        /// The two other organisations that hold the channel. They see its transactions, by pseudonym.
        #[arg(long, required = true, value_delimiter = ',', value_name = "ORGANISATION")]
        witness: Vec<String>,
    },
    /// List the home channels and their holders.
    List {
        #[command(flatten)]
        chain: Chain,
    },
    /// Copy the main channel's membership to all home channels. Needed only if a configuration update was interrupted or says so.
    Sync {
        #[command(flatten)]
        chain: Chain,
    },
}

impl Home {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let (Self::Create { chain, .. } | Self::List { chain } | Self::Sync { chain }) = &self;
        let session = chain.open()?;
        let main = chain.channel(&session)?;
        match &self {
            Self::Create { hospital, witness, .. } => {
                Box::pin(homes::create(&session, main, hospital, witness)).await?;
                output.note(LIMITS);
            }
            Self::Sync { .. } => Box::pin(homes::members::sync(&session, main)).await?,
            Self::List { .. } => {}
        }
        list(&chain.open()?, chain, output).await
    }
}

async fn list(session: &Session, chain: &Chain, output: Output) -> Outcome<()> {
    let (file, main) = (session.file(), chain.channel(session)?);
    let contract =
        people::contract(session, file.reader(&chain.node(session)?.organisation)?, main)?;
    let open = carecord_sdk::health::calls::homes::list().send(&contract).await;
    let open = open.map_err(|error| from_sdk(&error))?;
    let (mut entries, mut rows) = (Vec::new(), Vec::new());
    for home in file.homes(main) {
        let Some((hospital, witnesses)) = home.organisations.split_first() else { continue };
        let is_open = open.iter().any(|it| it.channel == home.name);
        entries.push(json!({"channel": home.name, "hospital": hospital, "witnesses": witnesses, "open": is_open}));
        let state = if is_open { "open" } else { "unfinished" };
        rows.push([hospital.clone(), witnesses.join(", "), state.to_owned(), home.name.clone()]);
    }
    output.result(&json!({"schema": "carecord.homes/v1", "homes": entries}), || {
        table(["HOSPITAL", "WITNESSES", "STATE", "CHANNEL"], rows)
    });
    Ok(())
}
