//! The rows that a move on the main channel puts under the new hospital's endorsement.

use carecord_chaincode::{Context, ContractError};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::Value;

use crate::{
    appointments::model::Request,
    channels::Channel,
    consent,
    ids::{Id, MspId},
    model::{Record, Subject},
    policy, research,
    state_keys::{self, records as keys},
    store,
    token::{Account, Entry, account::Row},
};

/// This table and those after it stay on the main channel when a patient moves to a home channel, except for [`LOG`].
pub(super) const FIRST_STAYING: &str = "apmine";
pub(super) const LOG: &str = "trail";

/// The tables of each stage. Clients rely on the number of stages.
pub(super) const MOVED: [&[&str]; 3] = [
    &["owned"],
    &["grant"],
    &[
        "linked",
        "ended",
        "request",
        "accessend",
        "revokedincircles",
        "screening",
        "sharing",
        "guardian",
        "agreement",
        "proposer",
        "contacts",
        "recovery",
        "recovered",
        "closure",
        "accountlinks",
        "refiled",
        "tlof",
        FIRST_STAYING,
        "apagenda",
        "apdeposit",
        "studyof",
        "countedin",
        "countedexactly",
        "payplanof",
        "stcontent",
        "allow",
        // Payment channels come before the credits that closing them creates.
        "chanof",
        "acctin",
        "acct",
        "acctlog",
        LOG,
    ],
];

/// Tables whose ids only the patient's audit log lists, each with the JSON pointer to a row's patient.
const LOGGED: [(&str, &str); 3] =
    [("referral", "/grant/patient"), ("emergency", "/patient"), ("mandate", "/patient")];
/// The same for the escrows in the patient's account statement.
const FUNDED: [(&str, &str); 2] = [("hold", "/owner"), ("stquota", "/owner")];

/// The first attributes of a patient's rows in a table of [`MOVED`].
pub(super) fn prefix(table: &str, patient: &Id) -> Vec<String> {
    match table {
        "acct" | "acctin" | "acctlog" => vec![Account::Person(patient.clone()).text()],
        "payplanof" | LOG => vec!["p".to_owned(), patient.to_string()],
        _ => vec![patient.to_string()],
    }
}

/// Takes one thing over to the patient's new home.
pub(super) fn take(
    context: &mut Context<'_>,
    patient: &Subject,
    kind: &str,
    attributes: &[String],
) -> Result<(), ContractError> {
    let prefix = prefix(kind, &patient.id);
    let whole = Vec::from_iter(prefix.iter().chain(attributes).map(String::as_str));
    let ids: Vec<Id> = attributes.iter().filter_map(|a| Id::new(a.as_str())).collect();
    let row = store::build(kind, &whole);
    let keys = match (kind, ids.as_slice()) {
        ("owned", [id]) => {
            let key = keys::record(id);
            let Some(mut record) = context.get::<Record>(&key)? else { return Ok(()) };
            record.home = patient.msp.clone();
            context.put(&key, &record)?;
            vec![key, of("derived", id), of("retention", id), of("screened", id)]
        }
        ("grant" | "ended", [.., id]) => {
            vec![row, consent::keys::revoked_without_home(id), of("givenunder", id)]
        }
        ("linked", [group, subject]) => {
            vec![row, consent::keys::links(subject, &patient.id, group)]
        }
        ("guardian", [guardian]) => vec![row, state_keys::identity::ward(guardian, &patient.id)],
        ("sharing", [id]) => vec![row, of("link", id)],
        ("tlof", [id]) => vec![of("tllink", id), of("tlerased", id)],
        ("apmine", [.., id]) => {
            set_home(context, patient, of("aprequest", id), |it: &mut Request| &mut it.home)?
        }
        ("apagenda", [.., id]) => vec![of("apmatch", id)],
        ("studyof", [study]) => research::party_keys(context, study, &patient.id)?,
        ("countedin", [pool]) => {
            let Some(org) = context.get::<MspId>(&row)? else { return Ok(()) };
            vec![row, store::build("counted", &[pool.as_str(), org.as_str(), patient.id.as_str()])]
        }
        ("payplanof", [id]) => vec![of("payplan", id)],
        ("stcontent", _) => {
            let object = context.get::<Id>(&row)?.map(|id| of("stobject", &id));
            object.into_iter().chain([row]).collect()
        }
        ("chanof", _) => return redirect_refund(context, patient, &whole[1..]),
        ("acct" | "acctin", _) => set_home(context, patient, row, |it: &mut Row| &mut it.home)?,
        ("acctlog", _) => {
            let entry: Option<Entry> = context.peek(&row)?;
            let escrow = entry.and_then(|it| Id::new(it.to.split(':').nth(2)?));
            let Some(id) = escrow else { return Ok(()) };
            owned(context, patient, &FUNDED, &id)?
        }
        (LOG, [.., id]) => owned(context, patient, &LOGGED, id)?,
        _ => vec![row],
    };
    let mut stored = Vec::new();
    for key in keys {
        if context.stub().peek_state(&key)?.is_some() {
            stored.push(key);
        }
    }
    policy::protect(context, &patient.msp, &stored)
}

fn of(table: &str, id: &Id) -> String {
    store::build(table, &[id.as_str()])
}

/// The patient's rows with this id. Clients choose ids, so another person's row can have it too.
fn owned(
    context: &mut Context<'_>,
    patient: &Subject,
    tables: &[(&str, &str)],
    id: &Id,
) -> Result<Vec<String>, ContractError> {
    let mut keys = Vec::new();
    for (table, owner) in tables {
        let key = of(table, id);
        let row = context.peek::<Value>(&key)?.unwrap_or_default();
        if row.pointer(owner).and_then(Value::as_str) == Some(patient.id.as_str()) {
            keys.push(key);
        }
    }
    Ok(keys)
}

/// Updates a row from which later rows take their endorser. Returns its key, if it exists.
fn set_home<T: Serialize + DeserializeOwned>(
    context: &mut Context<'_>,
    patient: &Subject,
    key: String,
    home: fn(&mut T) -> &mut MspId,
) -> Result<Vec<String>, ContractError> {
    let Some(mut row) = context.get::<T>(&key)? else { return Ok(Vec::new()) };
    home(&mut row).clone_from(&patient.msp);
    context.put(&key, &row)?;
    Ok(vec![key])
}

/// A payment channel stays under a majority, but names the hospital that endorses its refund.
///
/// One that is closing is left alone, because a write could make the payee's challenge conflict.
fn redirect_refund(
    context: &mut Context<'_>,
    patient: &Subject,
    id: &[&str],
) -> Result<(), ContractError> {
    let key = store::build("channel", id);
    match context.get::<Channel>(&key)? {
        Some(it) if it.payer == patient.id && it.is_live() && it.closing.is_none() => {
            context.put(&key, &Channel { payer_home: patient.msp.clone(), ..it })
        }
        _ => Ok(()),
    }
}
