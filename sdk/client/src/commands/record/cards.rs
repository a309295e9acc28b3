//! What lists show of records: `record add --title`, `record title`, and `record list` itself.

use std::collections::{BTreeMap, BTreeSet};

use carecord_health::ids::Id;
use carecord_health::model::{Record, RecordStatus};
use carecord_health::vocabulary::Role;
use carecord_sdk::card::Card;
use clap::Args;
use serde_json::json;

use super::places::Places;
use crate::clock::moment;
use crate::codes::Code;
use crate::commands::target::{Caller, Purposeful};
use crate::error::{Failure, Outcome};
use crate::homes::across;
use crate::output::{Output, table};
use crate::session::from_sdk;
use crate::wallet::Names;

/// What a card says beside its title.
#[derive(Clone, Debug, Args)]
pub(super) struct About {
    /// Kind of record: result, letter, image, prescription, vaccination, note, or a word of your own. In `record add` it needs --title.
    #[arg(long, requires = "title")]
    kind: Option<String>,
    /// Date of the event that the record describes, as YYYY-MM-DD. In `record add` it needs --title.
    #[arg(long, requires = "title")]
    date: Option<String>,
    /// Source of the record, such as a laboratory. In `record add` it needs --title.
    #[arg(long, requires = "title")]
    source: Option<String>,
}

impl About {
    pub(super) fn card(self, title: String) -> Outcome<Card> {
        Card::new(title, self.kind, self.date, self.source)
            .map_err(|unfit| Failure::new(Code::Argument, unfit))
    }
}

pub(super) async fn title(
    caller: &Caller,
    purpose: &Purposeful,
    (record, card): (&str, Card),
    output: Output,
) -> Outcome<()> {
    let session = caller.open()?;
    let places = Places::of(caller, &session).await?;
    let purpose = purpose.purpose(caller.role(&session)?)?;
    let id = places.id_of(Some(record), purpose).await?;
    let person = places.keeping(&id).await?;
    let (all, complete) = places.openable_in_each(purpose).await?;
    let meant = Vec::from_iter(all.into_iter().flat_map(|it| it.1).filter(|it| it.id == id));
    if meant.is_empty() {
        complete?;
    }
    let before = person.cards(&meant, purpose).await.map_err(|error| from_sdk(&error))?;
    let card = before.into_values().fold(card, Card::over);
    person.set_card(&id, &card, purpose).await.map_err(|error| from_sdk(&error))?;
    let value = json!({"schema": "carecord.card/v1", "record": id, "card": card});
    output.result(&value, || format!("record {id} has the title: {}", card.title()));
    Ok(())
}

pub(super) async fn list(caller: &Caller, purpose: &Purposeful, output: Output) -> Outcome<()> {
    let session = caller.open()?;
    let places = Places::for_reading(caller, &session, output).await?.without_delivery();
    let purpose = purpose.purpose(caller.role(&session)?)?;
    let (mut records, mut cards, mut unscreened) = (Vec::new(), BTreeMap::new(), Vec::new());
    let mut lost = BTreeSet::new();
    let (all, complete) = places.openable_in_each(purpose).await?;
    for (person, openable) in all {
        let (titles, losses, waiting) = futures::join!(
            person.cards_of_list(&openable, purpose),
            Box::pin(person.lost_records(&openable)),
            Box::pin(across(person, async |it| it.withholding_patients(purpose).await)),
        );
        match waiting {
            // The list of records reports the channels that do not answer.
            Ok((patients, _)) => unscreened.extend(patients),
            Err(failure) => {
                output.note(&format!("further records may wait for screening: {}", failure.cause()))
            }
        }
        match titles {
            Ok(found) => cards.extend(found),
            Err(error) => output.note(&format!("titles are missing: {}", from_sdk(&error).cause())),
        }
        // The same vaults have the titles, so their outage is reported above.
        lost.extend(losses.unwrap_or_default());
        records.extend(openable);
    }
    let retitled = Vec::from_iter(cards.iter().filter(|it| it.1.is_retitled()).map(|it| it.0));
    let value = json!({
        "schema": "carecord.records/v1", "records": records, "cards": cards, "retitled": retitled,
        "awaitingScreening": unscreened, "lost": lost, "incomplete": complete.is_err(),
    });
    output.result(&value, || listed(&records, &cards, &lost, &session.names()));
    if records.is_empty() && complete.is_ok() {
        output.note(&match caller.role(&session)? {
            Some(Role::Patient) => "you have no records yet. `carecord record add FILE` stores one".to_owned(),
            _ => format!(
                "no patient lets you read a record for the purpose {}. `carecord consent request --patient PATIENT` asks one. After `carecord emergency declare`, add --purpose ETREAT",
                purpose.as_str()
            ),
        });
    }
    for patient in &unscreened {
        let name = session.names().of(patient);
        output.note(&format!(
            "new or changed records of {name} are withheld until the patient has screened them"
        ));
    }
    complete
}

fn listed(
    records: &[Record],
    cards: &BTreeMap<Id, Card>,
    lost: &BTreeSet<Id>,
    names: &Names,
) -> String {
    let row = |record: &Record| {
        [
            record.id.to_string(),
            names.of(&record.owner),
            names.of(&record.author),
            moment(record.created),
            record.size.to_string(),
            match (state(record), record.version) {
                _ if lost.contains(&record.id) => "lost for good".to_owned(),
                ("", 2..) => format!("version {}", record.version),
                (state, _) => state.to_owned(),
            },
            match cards.get(&record.id) {
                Some(card) if card.is_retitled() => {
                    format!("{} (renamed by the patient)", card.title())
                }
                card => card.map(Card::title).unwrap_or_default().to_owned(),
            },
        ]
    };
    let title = if cards.is_empty() { "" } else { "TITLE" };
    table(["RECORD", "PATIENT", "BY", "WHEN", "STORED BYTES", "", title], records.iter().map(row))
}

/// Why only its patient can open a record; nothing if others may.
pub(in crate::commands) fn state(record: &Record) -> &'static str {
    match (record.status, record.hidden) {
        (RecordStatus::Active, false) => "",
        (RecordStatus::Active, true) => "hidden",
        _ => "retracted",
    }
}
