//! `carecord record`.

mod adding;
pub(super) mod cards;
mod ccda;
pub(super) mod files;
mod opened;
mod places;
mod search;
mod withdraw;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use carecord_health::ids::{Id, MspId};
use carecord_health::model::Record as Entry;
use carecord_health::records::ALONE_SECONDS;
use carecord_health::vocabulary::Role;
use carecord_sdk::health::{Erased, Person};
use clap::{Args, Subcommand};
use serde_json::{Value, json};

use crate::clock::moment;
use crate::codes::Code;
use crate::commands::acting::{Acting, By, Sought, Thing, meant, whole_id};
use crate::commands::target::{Caller, Purposeful};
use crate::error::{Failure, Outcome};
use crate::output::{Output, table};
use crate::session::{Session, from_sdk};
use crate::wallet::{Names, Wallet};
use places::Places;

/// A command of the group `record`.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct Record {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Encrypt a file and store it as a record. After an interruption, the same command finishes that record.
    Add(adding::Add),
    /// Fetch and decrypt a record. Each attempt is written to the audit log, whether it is permitted or denied. A prefix that matches none of the records that you may open makes no attempt.
    Open {
        #[command(flatten)]
        caller: Caller,
        #[command(flatten)]
        purpose: Purposeful,
        /// Id of the record, or a unique prefix of it. Optional if you may open only one.
        record: Option<String>,
        /// The record's patient. Needed only if patients on two channels have a record with this id.
        #[arg(long, requires = "record")]
        patient: Option<String>,
        /// File to write the record to. It is replaced if it exists. Default: standard output.
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
    },
    /// Set a record's title. The patient can change it at any time, and the author can set only the first. Kind, date
    /// and source are kept unless given.
    Title {
        #[command(flatten)]
        caller: Caller,
        #[command(flatten)]
        purpose: Purposeful,
        /// Id of the record, or a unique prefix of it.
        record: String,
        /// Title shown in lists. It is encrypted like the content.
        title: String,
        #[command(flatten)]
        about: cards::About,
    },
    /// Erase records permanently from all vaults, unless a retention period or a legal hold applies.
    Erase {
        #[command(flatten)]
        caller: Caller,
        /// Ids of the records, or unique prefixes. If the command is interrupted, run it again with the whole ids.
        #[arg(required = true)]
        record: Vec<String>,
        /// Erase up to 100 records in one transaction, which emits one `RecordsErased` event for all of them.
        #[arg(long)]
        batch: bool,
    },
    /// Show a record's retention periods and legal holds.
    Kept {
        #[command(flatten)]
        caller: Caller,
        /// Id of the record, or a unique prefix of it.
        record: String,
    },
    /// List the records that you may open. Reading their titles adds one entry to each patient's audit log.
    List {
        #[command(flatten)]
        caller: Caller,
        #[command(flatten)]
        purpose: Purposeful,
    },
    /// Search for words and codes in the records that you may read. Each searched record is logged in its patient's
    /// audit log.
    Search(search::Search),
    /// Hide one of your records from everyone else, regardless of grants.
    Hide(By<Thing>),
    /// Unhide a record, so that your grants apply to it again.
    Unhide(By<Thing>),
    /// Mark a record as entered in error, so that nobody else can open it (patient or author).
    Retract {
        #[command(flatten)]
        caller: Caller,
        /// Id of the record, or a unique prefix of it.
        record: String,
    },
    /// Withdraw a record that was filed under the wrong patient, so that nobody can open it, not even that patient (its author
    /// or the hospital's registrar or records officer). This cannot be undone.
    Withdraw(By<withdraw::Misfiled>),
}

// === impl Record ===

impl Record {
    /// Runs it.
    pub async fn run(self, output: Output) -> Outcome<()> {
        match self.command {
            Command::Add(step) => step.caller.placed(adding::add(&step, output).await),
            Command::Title { caller, purpose, record, title, about } => {
                let card = about.card(title)?;
                caller.placed(cards::title(&caller, &purpose, (&record, card), output).await)
            }
            Command::Open { caller, purpose, record, patient, out } => {
                let record = (record.as_deref(), patient.as_deref());
                caller.placed(open(&caller, &purpose, record, out.as_deref(), output).await)
            }
            Command::Erase { caller, record, batch } => {
                caller.placed(erase(&caller, &record, batch, output).await)
            }
            Command::Kept { caller, record } => caller.placed(kept(&caller, &record, output).await),
            Command::List { caller, purpose } => {
                caller.placed(cards::list(&caller, &purpose, output).await)
            }
            Command::Search(step) => step.caller.placed(search::search(&step, output).await),
            Command::Hide(by) => by.act(output, hide(true)).await,
            Command::Unhide(by) => by.act(output, hide(false)).await,
            Command::Withdraw(by) => by.administer(output, withdraw::withdraw).await,
            Command::Retract { caller, record } => {
                caller.placed(retract(&caller, &record, output).await)
            }
        }
    }
}

async fn open(
    caller: &Caller,
    purpose: &Purposeful,
    (record, patient): (Option<&str>, Option<&str>),
    out: Option<&Path>,
    output: Output,
) -> Outcome<()> {
    let session = caller.open()?;
    let places = Places::for_opening(caller, &session, record, output).await?;
    let purpose = purpose.purpose(caller.role(&session)?)?;
    let id = places.id_of(record, purpose).await?;
    let person = &match patient {
        Some(name) => places.keeping_for(&Wallet::id_of(&session, name)?, &id, purpose).await?,
        None => places.keeping(&id).await?.clone(),
    };
    let tx_id = match out.filter(|path| *path != Path::new(files::STANDARD_STREAM)) {
        Some(path) => {
            let is_replaced = path.is_file();
            let (bytes, tx_id) = files::open(person, (&id, purpose), path).await?;
            if is_replaced {
                output.note("the file existed, and was replaced");
            }
            let value = json!({
                "schema": "carecord.access/v1", "record": id, "tx_id": tx_id,
                "bytes": bytes, "out": path,
            });
            output.result(&value, || format!("{bytes} bytes in {}", path.display()));
            tx_id
        }
        None => {
            let opened =
                person.open_record(&id, purpose).await.map_err(|error| from_sdk(&error))?;
            output.whole(|out| out.write_all(&opened.content))?;
            opened.tx_id
        }
    };
    output.note(&format!("this access is on the ledger: transaction {tx_id}"));
    Ok(())
}

async fn erase(caller: &Caller, records: &[String], batch: bool, output: Output) -> Outcome<()> {
    let session = caller.open()?;
    if caller.role(&session)? == Some(Role::Admin) {
        let cause = "a registrar can erase only a record that their hospital filed in error";
        return Err(
            Failure::new(Code::Argument, cause).hint("run `carecord record withdraw ID --erase`")
        );
    }
    let mut ids = Vec::new();
    for record in records {
        ids.push(record_id(caller, &session, record).await?);
    }
    let mut seen = BTreeSet::new();
    ids.retain(|it| seen.insert(it.clone()));
    let places = Places::for_erasing(caller, &session, &ids).await?;
    if let ([only], [_]) = (ids.as_slice(), records) {
        let person = places.keeping(only).await?;
        let (value, text) =
            told(&person.erase(only).await.map_err(|error| from_sdk(&error))?, &session.names());
        output.result(&value, || text);
        return Ok(());
    }
    let mut erased = Vec::new();
    let mut ended = Ok(());
    for (person, ids) in places.in_runs(&ids).await? {
        ended = if batch {
            Box::pin(person.erase_in_batches(&ids, &mut erased)).await
        } else {
            person.erase_all(&ids, &mut erased).await
        };
        if ended.is_err() {
            break;
        }
    }
    let names = session.names();
    let (values, texts): (Vec<Value>, Vec<String>) =
        erased.iter().map(|erasure| told(erasure, &names)).unzip();
    output.result(&json!({"schema": "carecord.erasures/v1", "erasures": values}), || {
        texts.join("\n")
    });
    ended.map_err(|error| {
        let (done, all) = (erased.len(), ids.len());
        let hint = format!(
            "{done} of {all} records are erased. The records after this one were not attempted"
        );
        from_sdk(&error).at(format!("record {}", ids[done])).hint(hint)
    })
}

/// An erasure for programs, and for people.
fn told(Erased { tombstone, receipts, silent }: &Erased, names: &Names) -> (Value, String) {
    let receipts: Vec<&str> = receipts.iter().map(|(org, _)| org.as_str()).collect();
    let silent: Vec<&str> = silent.iter().map(MspId::as_str).collect();
    let named = |msp_ids: &[&str]| {
        Vec::from_iter(msp_ids.iter().map(|msp_id| names.of_organisation(msp_id))).join(", ")
    };
    let mut text =
        format!("record {} is erased; receipts of {}", tombstone.record, named(&receipts));
    if !silent.is_empty() {
        text += &format!("; {} will delete when back", named(&silent));
    }
    let value = json!({
        "schema": "carecord.erasure/v1", "tombstone": tombstone,
        "receipts": receipts, "silent": silent,
    });
    (value, text)
}

async fn retract(caller: &Caller, record: &str, output: Output) -> Outcome<()> {
    let session = caller.open()?;
    let places = Places::of(caller, &session).await?;
    let id = record_id(caller, &session, record).await?;
    places.keeping(&id).await?.retract(&id).await.map_err(|error| from_sdk(&error))?;
    let value = json!({"schema": "carecord.retraction/v1", "record": id});
    output.result(&value, || format!("record {id} is retracted"));
    Ok(())
}

async fn kept(caller: &Caller, record: &str, output: Output) -> Outcome<()> {
    let session = caller.open()?;
    let places = Places::of(caller, &session).await?;
    let id = record_id(caller, &session, record).await?;
    let kept = places.keeping(&id).await?.kept(&id).await.map_err(|error| from_sdk(&error))?;
    output.result(&json!({"schema": "carecord.kept/v1", "kept": kept}), || {
        let law = kept
            .until
            .map(|until| ["law".to_owned(), format!("until {}", moment(until)), String::new()]);
        let orders = kept.holds.iter().map(|hold| {
            let holding = hold.by.iter().filter(|it| !hold.released.contains(it));
            let mut by = Vec::from_iter(holding.map(ToString::to_string));
            if hold.by.len() == 1 {
                by.push(format!("until {} unless confirmed", moment(hold.at + ALONE_SECONDS)));
            }
            ["order".to_owned(), by.join(", "), hold.order.to_string()]
        });
        table(["KEPT BY", "", "HASH OF THE ORDER"], law.into_iter().chain(orders))
    });
    Ok(())
}

fn hide(hidden: bool) -> impl AsyncFnOnce(&Acting, Thing) -> Outcome<()> {
    async move |me: &Acting, thing: Thing| {
        let records =
            me.candidates(thing.id.as_deref(), async |person| person.my_records().await).await?;
        let hidden_before = records.iter().map(|(_, record)| record).filter(|record| record.hidden);
        let hidden_before =
            Vec::from_iter(hidden_before.map(|record| (record.id.clone(), record.author.clone())));
        // One that is in that state already can be named again: what was interrupted after that is finished.
        let other = records.into_iter().filter(|(_, it)| it.hidden != hidden || thing.id.is_some());
        let what = match (&thing.id, hidden) {
            (Some(_), _) => "record of yours",
            (None, true) => "visible record of yours",
            (None, false) => "hidden record of yours",
        };
        let (me, record) = meant(
            Sought::new(what, "record list"),
            other,
            |(_, record)| record.id.to_string(),
            thing.id.as_deref(),
        )?;
        let hide = async |person: &Person| match hidden {
            true => person.hide(&record).await,
            false => person.unhide(&record).await,
        };
        me.change(hide).await?;
        let state = if hidden { "hidden" } else { "visible" };
        if record.hidden == hidden {
            me.note(&format!("record {} was already {state}", record.id));
        }
        let is_other = |(id, author): &&(Id, Id)| *id != record.id && *author == record.author;
        let count = hidden_before.iter().filter(is_other).count();
        if !hidden && count > 0 {
            me.note(&format!(
                "other records of its author that stay hidden: {count}. A visit's entries are \
                 unhidden one by one; `carecord record list` shows them"
            ));
        }
        let text = format!("record {} is {state}", record.id);
        let value = json!({"schema": "carecord.record/v1", "record": Entry { hidden, ..record }});
        me.output.result(&value, || text);
        Ok(())
    }
}

/// The id of a record. A prefix of it is looked up among the records that the caller may open.
async fn record_id(caller: &Caller, session: &Session, given: &str) -> Outcome<Id> {
    let openable = async || {
        let places = Places::of(caller, session).await?.without_delivery();
        places.openable_ids(Purposeful::usual(caller.role(session)?)).await
    };
    whole_id(places::OPENABLE, given, openable).await
}

/// A record's or grant's id as it stands on the ledger.
pub(super) fn parse_id(text: &str) -> Outcome<Id> {
    Id::new(text).ok_or_else(|| {
        Failure::new(
            Code::Argument,
            format!("{text:?} is not a whole id: 32 lower-case hexadecimal digits"),
        )
        .hint("this command cannot look a prefix up, so copy the whole id")
    })
}
