//! `carecord audit`.

mod mandate;
mod proof;

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use carecord_channel::Bundle;
use carecord_health::audit::{Entry, Mandate};
use carecord_health::ids::Id;
use carecord_sdk::fhir::audit::{audit_event, provenance};
use carecord_sdk::health::Person;
use clap::{Args, Subcommand};
use futures::future::LocalBoxFuture;
use serde::Serialize;
use serde_json::{Value, json};

use crate::clock::{moment, now_unix_s};
use crate::commands::acting::meant;
use crate::commands::target::Caller;
use crate::error::{Exit, Failure, Missing, Outcome};
use crate::homes::channel_of;
use crate::output::{Output, table};
use crate::session::{Session, from_sdk};
use crate::state::{ChannelEntry, UserEntry};

const PATIENT: &str = "patient";
const AUDITOR: &str = "auditor";
const NO_MANDATE: &str = "ask the patient to run `carecord audit allow --to YOU`. `carecord audit mandates` lists your audit authorisations";
/// Digits of an entry that a table shows; `prove` takes any beginning that means one.
const ENTRY_SHOWN: usize = 12;

/// Reads a channel's configuration in force; it takes the orderer's rules for blocks, which a client has not.
pub type InForce = for<'a> fn(
    &'a Session,
    &'a ChannelEntry,
    &'a UserEntry,
) -> LocalBoxFuture<'a, Outcome<Arc<Bundle>>>;

/// A command of the group `audit`.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct Audit {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// List audit log entries. A patient sees every access to their records, and other users see their own actions.
    List {
        #[command(flatten)]
        trail: Trail,
    },
    /// Export the audit log as a FHIR R4 bundle of AuditEvent and Provenance resources.
    Export {
        #[command(flatten)]
        trail: Trail,
    },
    /// Write a proof of one audit log entry, which can be verified offline.
    Prove(proof::Prove),
    /// Verify an audit proof offline against the channel's configuration.
    Verify(proof::Verify),
    /// Authorise an auditor to read your audit log, or (regulator) an organisation's.
    Allow(mandate::Allow),
    /// Approve a regulator's audit authorisation on behalf of a second organisation.
    Approve(mandate::Named),
    /// Revoke an audit authorisation (mandate).
    End(mandate::Named),
    /// List the audit authorisations (mandates) that you hold (auditor).
    Mandates {
        #[command(flatten)]
        caller: Caller,
    },
}

/// Whose trail.
#[derive(Debug, Args)]
pub(super) struct Trail {
    #[command(flatten)]
    caller: Caller,
    /// Audit authorisation to read under, if you hold several (auditor). `carecord audit mandates` lists them.
    #[arg(long, value_name = "ID")]
    mandate: Option<String>,
}

// === impl Audit ===

impl Audit {
    /// Runs it.
    pub async fn run(self, output: Output, in_force: InForce) -> Outcome<()> {
        match self.command {
            Command::List { trail } => trail.caller.placed(list(&trail, output).await),
            Command::Export { trail } => trail.caller.placed(export(&trail, output).await),
            Command::Prove(prove) => prove.run(output, in_force).await,
            Command::Verify(verify) => verify.run(output),
            Command::Allow(allow) => allow.run(output).await,
            Command::Approve(named) => named.approve(output).await,
            Command::End(named) => named.end(output).await,
            Command::Mandates { caller } => caller.placed(mandate::list(&caller, output).await),
        }
    }
}

// === impl Trail ===

impl Trail {
    /// Of the channel and its circles, each entry with the name of its own.
    async fn everywhere(&self, session: &Session) -> Outcome<Vec<(Entry, Rc<str>)>> {
        let role = self.caller.user(session)?.role.as_deref();
        let (places, mandate) = match role {
            Some(AUDITOR) => {
                self.under_mandate(session).await.map(|(places, id)| (places, Some(id)))?
            }
            _ => {
                let own = self.caller.everywhere(session).await?;
                (Box::pin(self.with_homes(session, own)).await?, None)
            }
        };
        self.read(session, &places, mandate.as_ref()).await
    }

    /// The same, and whether a circle with a damaged ledger was skipped. An auditor gets everything or a failure.
    async fn where_readable(
        &self,
        session: &Session,
        output: Output,
    ) -> Outcome<(Vec<(Entry, Rc<str>)>, bool)> {
        if self.caller.user(session)?.role.as_deref() == Some(AUDITOR) {
            return Ok((self.everywhere(session).await?, false));
        }
        let places = self.caller.where_readable(session, output).await?;
        let all = Box::pin(self.with_homes(session, places.items)).await?;
        Ok((self.read(session, &all, None).await?, places.is_incomplete))
    }

    async fn read(
        &self,
        session: &Session,
        places: &[(String, Person)],
        mandate: Option<&Id>,
    ) -> Outcome<Vec<(Entry, Rc<str>)>> {
        let (role, mut all) = (self.caller.user(session)?.role.as_deref(), Vec::new());
        for (channel, person) in places {
            let entries = match (mandate, role) {
                (Some(mandate), _) => person.audit_under(mandate).await,
                (None, Some(PATIENT)) => person.my_audit().await,
                (None, _) => person.my_acts().await,
            };
            let channel: Rc<str> = channel.as_str().into();
            let entries = entries.map_err(|error| from_sdk(&error))?.into_iter();
            all.extend(entries.map(|entry| (entry, Rc::clone(&channel))));
        }
        if places.len() > 1 {
            all.sort_by_key(|(entry, _)| entry.at);
        }
        Ok(all)
    }

    /// Adds the home channels to the caller's `places`.
    async fn with_homes(
        &self,
        session: &Session,
        mut places: Vec<(String, Person)>,
    ) -> Outcome<Vec<(String, Person)>> {
        let homes = session.homes(self.caller.user(session)?, &mut places[0].1).await?;
        let reached = homes.each(async |person| person.subject(person.id()).await).await;
        places.extend(reached.iter().map(|(person, _)| place(person)));
        homes.complete().map(|()| places)
    }

    /// An auditor on the channel and in every circle of their organisation, and the mandate that counts in all of them.
    async fn under_mandate(&self, session: &Session) -> Outcome<(Vec<(String, Person)>, Id)> {
        let (user, channel) = (self.caller.user(session)?, self.caller.chain.channel(session)?);
        let mut person = self.caller.person(session).await?;
        let homes = session.homes(user, &mut person).await?;
        let mut mandates = person.my_mandates().await.map_err(|error| from_sdk(&error))?;
        let at_homes = homes.each(async |person| person.my_mandates().await).await;
        homes.complete()?;
        mandates.extend(at_homes.iter().flat_map(|(_, mandates)| mandates).cloned());
        let hold = mandates.into_iter().filter(|mandate| mandate.holds(now_unix_s()));
        let id = |mandate: &Mandate| mandate.id.to_string();
        let mandate = meant("mandate", hold, id, self.mandate.as_deref());
        let mandate = mandate.map_err(|failure| match failure.kind() {
            Exit::NotFound => self.no_mandate(),
            _ => failure,
        })?;
        if let Some((home, _)) = at_homes.iter().find(|(_, given)| given.contains(&mandate)) {
            return Ok((vec![place(home)], mandate.id));
        }
        let mut places = vec![(channel.to_owned(), person)];
        if mandate.org.is_some() {
            places.extend(at_homes.iter().map(|(home, _)| place(home)));
        }
        for circle in session.ready_circles(channel, &user.organisation) {
            places.push((circle.name.clone(), session.person(user, &circle.name)?));
        }
        Ok((places, mandate.id))
    }

    fn no_mandate(&self) -> Failure {
        let with_id = self.mandate.as_ref().map(|id| format!(" with the id '{id}'"));
        let (auditor, with_id) = (&self.caller.user, with_id.unwrap_or_default());
        let cause = format!("{auditor} has no audit authorisation (mandate){with_id} in force");
        Failure::missing(Missing::AuditAuthorisation, cause).hint(NO_MANDATE)
    }

    /// Tells an auditor what the answer cannot include.
    fn notice(&self, session: &Session) -> Outcome<Option<String>> {
        let user = self.caller.user(session)?;
        Ok((user.role.as_deref() == Some(AUDITOR)).then(|| {
            format!(
                "this includes the claims circles of {0}. Entries in circles without {0} are not included: an auditor of one of their members can read them",
                user.organisation
            )
        }))
    }
}

fn place(person: &Person) -> (String, Person) {
    (channel_of(person).to_owned(), person.clone())
}

async fn list(trail: &Trail, output: Output) -> Outcome<()> {
    let session = trail.caller.open()?;
    let (entries, is_incomplete) = trail.where_readable(&session, output).await?;
    let entries = Vec::from_iter(entries.into_iter().map(|(entry, _)| entry));
    let notice = trail.notice(&session)?;
    output.result(
        &json!({"schema": "carecord.audit/v1", "entries": entries, "notice": notice, "incomplete": is_incomplete}),
        || {
            let names = session.names();
            let mut sharing = BTreeMap::<&str, usize>::new();
            for entry in &entries {
                *sharing.entry(&entry.tx).or_default() += 1;
            }
            let row = |entry: &Entry| {
                [
                    moment(entry.at),
                    act(entry),
                    if entry.is_ending() {
                        names.of(&entry.object)
                    } else {
                        entry.object.to_string()
                    },
                    names.of(&entry.actor),
                    entry.org.to_string(),
                    entry.purpose.map(|purpose| purpose.as_str().to_owned()).unwrap_or_default(),
                    entry.decision.as_str().to_owned(),
                    short_name(entry, sharing[entry.tx.as_str()] > 1),
                ]
            };
            let heading =
                ["WHEN", "ACT", "OBJECT", "WHO", "ORGANISATION", "PURPOSE", "DECISION", "ENTRY"];
            table(heading, entries.iter().map(row))
        },
    );
    notice.iter().for_each(|notice| output.note(notice));
    Ok(())
}

/// The name that `audit prove` takes: the start of the transaction id, and of the object's id if the transaction has several entries.
fn short_name(entry: &Entry, is_shared: bool) -> String {
    let start = |id: &str| id.get(..ENTRY_SHOWN).unwrap_or_default().to_owned();
    match is_shared {
        true => format!("{}:{}", start(&entry.tx), start(entry.object.as_str())),
        false => start(&entry.tx),
    }
}

fn act(entry: &Entry) -> String {
    match entry {
        _ if entry.is_of_list() => "list".to_owned(),
        _ if entry.is_ending() => "endAccess".to_owned(),
        _ if entry.is_withdrawal() => "withdraw".to_owned(),
        _ => word(&entry.act),
    }
}

async fn export(trail: &Trail, output: Output) -> Outcome<()> {
    let session = trail.caller.open()?;
    let entry = Resources(&trail.everywhere(&session).await?);
    let bundle = Collection { resource_type: "Bundle", r#type: "collection", entry };
    trail.notice(&session)?.iter().for_each(|notice| output.note(notice));
    output.document(&bundle)
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Collection<'a> {
    resource_type: &'a str,
    r#type: &'a str,
    entry: Resources<'a>,
}

/// A bundle's entries, each made when it is written: a resource takes a hundred times the memory of its entry in the trail.
struct Resources<'a>(&'a [(Entry, Rc<str>)]);

impl Serialize for Resources<'_> {
    fn serialize<S: serde::Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let events = self.0.iter().map(|(entry, channel)| audit_event(entry, channel));
        let all = events.chain(self.0.iter().filter_map(|(entry, _)| provenance(entry)));
        to.collect_seq(all.map(|resource| BTreeMap::from([("resource", resource)])))
    }
}

/// The word that stands for a value in JSON.
pub(super) fn word(value: &impl Serialize) -> String {
    match serde_json::to_value(value) {
        Ok(Value::String(text)) => text,
        _ => String::new(),
    }
}
