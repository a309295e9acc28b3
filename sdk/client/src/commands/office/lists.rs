//! `carecord office status` and `records`.

use std::collections::BTreeSet;

use carecord_health::error::DUPLICATE;
use carecord_health::ids::{Commitment, Id};
use carecord_health::model::Record;
use carecord_health::office::{Office, Officer};
use carecord_health::records::FiledRecord;
use carecord_sdk::health::calls;
use clap::Args;
use serde_json::{Value, json};

use crate::commands::acting::{Acting, Nothing, Sought, whole_id};
use crate::commands::emergency::warn_of_pending;
use crate::commands::record::cards;
use crate::error::{Exit, Failure, Missing, Outcome};

pub(super) const GAINING_CUSTODY: &str = "a record gains custody when its patient next lists their records or runs `carecord key rewrap`";

#[derive(Debug, Args)]
pub(super) struct OfPatient {
    /// The patient: a user name or an id.
    pub(super) patient: String,
}

/// A patient's records that the caller may list, oldest first.
pub(super) async fn filed(
    me: &Acting,
    patient: &Id,
    order: Option<&Commitment>,
) -> Outcome<Vec<FiledRecord>> {
    let page = |after: &str, limit| calls::office::records(patient, after, limit, order);
    let mut all = me.ask(async |it| it.all_pages(page).await).await?;
    // Only the patient's own hospital may ask this.
    if all.iter().all(|it| it.withdrawn)
        && let Ok(account) = me.person.call(calls::office::account(patient)).await
        && let Some(kept) = account.duplicate_of
    {
        let cause = format!(
            "this account is a duplicate, and its records belong to {}",
            me.session.names().of(&kept)
        );
        if all.is_empty() {
            return Err(Failure::foreign(DUPLICATE.id, Exit::Denied, cause)
                .hint("name that account instead"));
        }
        me.output.warning(&cause);
    }
    all.sort_by_key(|it| it.record.created);
    Ok(all)
}

/// The ids of the records that were named, each by its id or by a unique prefix among `all`.
pub(super) async fn whole_ids(all: &[FiledRecord], named: &[String]) -> Outcome<Vec<Id>> {
    let sought = Sought::new("record of this patient", "office records PATIENT");
    let mut ids = Vec::new();
    for given in named {
        let listed = async || Ok(all.iter().map(|filed| filed.record.id.clone()).collect());
        ids.push(whole_id(sought, given, listed).await?);
    }
    Ok(ids)
}

/// Those of a patient's records that were named, or all if none was.
pub(super) fn chosen(mut all: Vec<FiledRecord>, named: &[Id]) -> Outcome<Vec<FiledRecord>> {
    if let Some(id) = named.iter().find(|id| all.iter().all(|it| it.record.id != **id)) {
        let cause = format!(
            "record {id} is not among the records of this patient that this step can reach"
        );
        return Err(Failure::missing(Missing::Candidate, cause)
            .hint("see `carecord office records PATIENT`"));
    }
    all.retain(|it| named.is_empty() || named.contains(&it.record.id));
    Ok(all)
}

pub(super) fn state(filed: &FiledRecord) -> &'static str {
    if filed.withdrawn {
        "withdrawn: filed under the wrong patient"
    } else {
        cards::state(&filed.record)
    }
}

pub(super) async fn records(me: &Acting, step: OfPatient) -> Outcome<()> {
    let all = filed(me, &me.id_of(&step.patient)?, None).await?;
    let written = all.iter().filter(|it| it.written.contains(&it.record.version));
    let lacking = lacking(me, &Vec::from_iter(written.map(|it| it.record.clone()))).await?;
    let lacking = BTreeSet::from_iter(lacking.into_iter().map(|it| it.id));
    let row = |filed: &FiledRecord| {
        let FiledRecord { record, written, kept, .. } = filed;
        let holds = Vec::from_iter(
            kept.holds.iter().map(|it| if it.by.len() > 1 { "confirmed" } else { "unconfirmed" }),
        );
        let custody = match written.last() {
            None => "not ours",
            Some(last) if *last < record.version => "earlier versions",
            Some(_) if lacking.contains(&record.id) => "no key",
            Some(_) => "yes",
        };
        json!({"record": record, "state": state(filed), "custody": custody, "kept": kept, "holds": holds})
    };
    let columns = [
        ("RECORD", "/record/id"),
        ("BY", "/record/author"),
        ("WHEN", "/record/created"),
        ("VERSIONS", "/record/version"),
        ("CUSTODY", "/custody"),
        ("RETAINED UNTIL", "/kept/until"),
        ("HOLDS", "/holds"),
        ("", "/state"),
    ];
    me.list(
        "filed",
        &Vec::from_iter(all.iter().map(row)),
        columns,
        "this hospital has no record of the patient. Erased ones are not listed",
    );
    Ok(())
}

pub(super) async fn status(me: &Acting, _: Nothing) -> Outcome<()> {
    let office = me.ask(async |it| it.call(calls::office::get()).await).await?;
    let written = me.ask(async |it| it.all_pages(calls::office::written).await).await?;
    let lacking = lacking(me, &written).await?;
    let mut officers = Vec::new();
    for officer in &office.officers {
        officers.push(officer_row(me, &office, officer).await?);
    }
    let patients = BTreeSet::from_iter(lacking.iter().map(|it| &it.owner));
    let counts = json!({"written": written.len(), "lackingCustody": lacking.len(), "patientsLackingCustody": patients});
    me.list_beside("officers", &officers, [("OFFICER", "/subject"), ("STATE", "/state")], counts);
    me.note(&format!(
        "{} of {} records lack custody. This counts current versions, on the main channel and the hospital's home channel",
        lacking.len(),
        written.len()
    ));
    warn_of_pending(&me.person, me.output).await;
    if office.keys.is_empty() {
        me.output.warning("the hospital has no records key. Run `carecord office key`");
    } else if me
        .ask(async |person| person.call(calls::office::usable_keys()).await)
        .await?
        .is_empty()
    {
        me.output.warning("no two current officers have a records key, so nothing can be opened. Resume a suspended officer, or appoint others and run `carecord office key`");
    } else if !lacking.is_empty() {
        me.note(GAINING_CUSTODY);
    }
    Ok(())
}

async fn officer_row(me: &Acting, office: &Office, officer: &Officer) -> Outcome<Value> {
    let person = me.ask(async |it| it.subject(&officer.subject).await).await?;
    let copies = office.copies.iter().filter(|it| it.officer == person.id).count();
    let state = match officer.approved_by {
        None => "awaits a second organisation",
        Some(_) if !person.active => "suspended",
        Some(_) if copies < office.keys.len().max(1) => "lacks a records key",
        Some(_) => "active",
    };
    Ok(json!({"subject": person.id, "state": state}))
}

/// A record is in custody only if two current officers have a key that opens it.
async fn lacking(me: &Acting, records: &[Record]) -> Outcome<Vec<Record>> {
    let keys = me.ask(async |person| person.call(calls::office::usable_keys()).await).await?;
    me.ask(async |person| person.without_shares(records, &keys).await).await
}
