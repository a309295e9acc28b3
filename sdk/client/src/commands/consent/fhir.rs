//! Consent as FHIR R4 has it, in and out (decision 18).

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use carecord_health::consent::{Grant, Grantee, NewGrant};
use carecord_health::error as refusal;
use carecord_health::vocabulary::{Effect, Purpose};
use carecord_sdk::Error;
use carecord_sdk::fhir::Error::Inexpressible;
use carecord_sdk::fhir::consent::{self, Known, KnownRecord, Party, Tags, Window};
use clap::Args;
use serde_json::{Value, json};

use super::{DAY_S, DAYS_MAX, grantee, left_out, show};
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::commands::acting::{Acting, Sought, meant};
use crate::commands::fhir::document;
use crate::commands::key::seal_again;
use crate::error::{Failure, Outcome};
use crate::state::replace_secret;

/// Most grants that one file may come to.
const GRANTS_MAX: usize = 1_000;
/// How far the moments at which two grants were written down and given may be apart.
const LAG_S: i64 = 60;

#[derive(Debug, Args)]
pub(in crate::commands) struct Import {
    /// FHIR R4 file with Consent resources: a single resource, a bundle or NDJSON.
    file: PathBuf,
    /// Map a reference in the file to a user or an organisation, as in `Patient/17=alice`. Repeatable.
    #[arg(long = "who", value_name = "REFERENCE=NAME", value_parser = pair)]
    parties: Vec<(String, String)>,
    /// Map a reference in the file to a record id. Repeatable.
    #[arg(long = "record", value_name = "REFERENCE=ID", value_parser = pair)]
    records: Vec<(String, String)>,
    /// Validity in days of a permit that has no end date.
    #[arg(long, default_value_t = 30, value_parser = clap::value_parser!(u32).range(1..=i64::from(DAYS_MAX)))]
    days: u32,
    /// Confirm that a permit without an actor, such as the policy OPTIN, applies to all organisations of the channel.
    #[arg(long)]
    everybody: bool,
    /// Show the grants without creating them.
    #[arg(long)]
    dry_run: bool,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Export {
    /// Id of a grant, or a unique prefix of it. Default: all active grants, as a bundle.
    grant: Option<String>,
    /// File to write. Default: standard output.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

fn pair(text: &str) -> Result<(String, String), &'static str> {
    let (reference, here) = text.rsplit_once('=').ok_or("expected two values separated by `=`")?;
    Ok((reference.to_owned(), here.to_owned()))
}

/// Gives nothing unless the ledger would take all; then denials first, and nothing that holds already.
pub(super) async fn import(me: &Acting, step: Import) -> Outcome<()> {
    let mut given = me.ask(async |person| person.my_grants().await).await?;
    let mut weighed = Vec::new();
    for new in read(&step, &known(me, &step).await?, &given)? {
        weighed.push((weigh(me, &new).await?, new));
    }
    let mut grants = Vec::new();
    for (grant, new) in weighed {
        let grant = match given.iter().find(|old| says_as_much(old, &grant)) {
            Some(old) => old.clone(),
            None if step.dry_run => grant,
            None => {
                let grant = me.change(async |person| person.permit(&new).await).await?;
                super::ending::note_if_lifted(me, me, None, &grant).await;
                grant
            }
        };
        given.push(grant.clone());
        grants.push(grant);
    }
    show(&me.session, &grants, false, me.output);
    let permits = given.iter().filter(|it| it.effect == Effect::Permit && it.revoked.is_none());
    if permits.map(|it| &it.id).collect::<BTreeSet<_>>().len() > 1 {
        me.note("an exception narrows its own permit: where no row says `denies`, another grant may still open it (`carecord consent explain`)");
    }
    if step.dry_run {
        me.note("nothing was granted");
        return Ok(());
    }
    follow_with_keys(me, &grants).await
}

pub(super) async fn export(me: &Acting, step: Export) -> Outcome<()> {
    let grants = me.joined(async |person| person.my_grants().await).await?;
    let written = |grant: &Grant| {
        consent::export(grant, &mut Tags::unmarked())
            .map_err(|error| Failure::new(Code::Argument, error).at(format!("grant {}", grant.id)))
    };
    let fhir = match step.grant.as_deref() {
        None => {
            let hold = grants.iter().filter(|it| it.revoked.is_none() && it.until > now_unix_s());
            bundle(hold.map(written).collect::<Outcome<_>>()?)
        }
        id => written(&meant(
            Sought::new("grant of yours", "consent list"),
            grants,
            |grant| grant.id.to_string(),
            id,
        )?)?,
    };
    match &step.out {
        Some(path) => replace_secret(path, format!("{fhir:#}\n").as_bytes())?,
        None => me.output.result(&fhir, || format!("{fhir:#}")),
    }
    Ok(())
}

async fn weigh(me: &Acting, new: &NewGrant) -> Outcome<Grant> {
    me.ask(async |person| person.weigh_grant(new).await).await.map_err(|failure| {
        let to = grantee(&me.session.names(), &new.grantee);
        let hint = match failure.is(refusal::ABSENT) {
            true => "nothing was granted. An organisation is registered together with its first user: `carecord identity register NAME`",
            false => "nothing was granted",
        };
        failure.at(format!("the rule for {to}")).hint(hint)
    })
}

fn bundle(consents: Vec<Value>) -> Value {
    let mut bundle = json!({"resourceType": "Bundle", "type": "collection"});
    // FHIR has no empty lists.
    if !consents.is_empty() {
        bundle["entry"] = consents.into_iter().map(|it| json!({"resource": it})).collect();
    }
    bundle
}

/// The grants of all Consents of the file. Any that is left out, or on another page, could be the one that denies.
fn read(step: &Import, known: &Known, given: &[Grant]) -> Outcome<Vec<NewGrant>> {
    let (document, file) = (document(&step.file)?, step.file.display());
    let refused = |cause: String| Failure::new(Code::Argument, cause).at(&file);
    if let Some(part) = document.part() {
        return Err(
            refused(format!("this is {part}")).hint("put all Consent resources in one file")
        );
    }
    let from = now_unix_s();
    let window = Window { from, until: from + i64::from(step.days) * DAY_S };
    let mut grants = Vec::new();
    for resource in document.resources() {
        let value = resource.whole().map_err(|error| refused(error.to_string()))?;
        let mut contained = value["contained"].as_array().into_iter().flatten();
        if contained.any(|it| it["resourceType"] == "Consent") {
            let cause = format!("the resource in line {} contains a Consent", resource.line);
            return Err(refused(cause).hint("make the Consent a top-level resource"));
        }
        if resource.kind != "Consent" {
            continue;
        }
        let place = format!("{file}, the Consent in line {}", resource.line);
        if given.iter().any(|old| old.id.as_str() == resource.id && old.revoked.is_some()) {
            let failure = refused("this grant was revoked after it was exported".to_owned());
            return Err(failure
                .at(place)
                .hint("remove it from the file. Without its id it would be granted again"));
        }
        grants.extend(grants_of(&value, known, window, step.everybody).map_err(|it| it.at(place))?);
        if grants.len() > GRANTS_MAX {
            return Err(refused(format!("the file results in more than {GRANTS_MAX} grants")));
        }
    }
    if grants.is_empty() {
        return Err(refused("there is no Consent in this file".to_owned()));
    }
    grants.sort_by_key(|grant| grant.effect != Some(Effect::Deny));
    Ok(grants)
}

fn grants_of(
    consent: &Value,
    known: &Known,
    window: Window,
    everybody: bool,
) -> Outcome<Vec<NewGrant>> {
    let read = |known: &Known| consent::import(consent, known, &mut Tags::unmarked(), window);
    let grants = read(known).map_err(|error| {
        let hint = match &error {
            Error::Fhir(Inexpressible { at, .. })
                if at == "/patient" || at.ends_with("/reference") =>
            {
                "map the reference with --who Patient/17=alice, or --record Observation/3=ID"
            }
            _ => {
                "nothing was granted. Use `carecord consent grant` for what the ledger can express"
            }
        };
        Failure::new(Code::Argument, error).hint(hint)
    })?;
    if grants.is_empty() {
        return Err(Failure::new(
            Code::Argument,
            "the file results in no grant: it opts out of everything, or has expired",
        )
        .hint("earlier grants stay in force. `carecord consent revoke` revokes them"));
    }
    let permits =
        |all: &[NewGrant]| all.iter().filter(|it| it.effect != Some(Effect::Deny)).count();
    let by_name = read(&Known { everybody: Vec::new(), ..known.clone() }).unwrap_or_default();
    if everybody || permits(&grants) <= permits(&by_name) {
        return Ok(grants);
    }
    Err(Failure::new(
        Code::Argument,
        "the file permits everybody, through OPTIN or a rule without an actor",
    )
    .hint("if that is intended, add --everybody. With --dry-run the command shows who would get which access"))
}

async fn known(me: &Acting, step: &Import) -> Outcome<Known> {
    let (mut parties, mut records) = (BTreeMap::new(), BTreeMap::new());
    for (reference, name) in &step.parties {
        parties.insert(reference.clone(), party(me, name).await?);
    }
    let own = me.ask(async |person| person.my_records().await).await?;
    for (reference, id) in &step.records {
        let record = meant(
            Sought::new("record of yours", "record list"),
            &own,
            |record| record.id.to_string(),
            Some(id),
        )?;
        // What it refers to is not known here, so a rule about that is refused.
        let refers_to = vec![String::new()];
        records.insert(reference.clone(), KnownRecord { id: record.id.clone(), refers_to });
    }
    let mut everybody = Vec::new();
    for name in &me.session.file().channel(Some(&me.channel))?.organisations {
        everybody.push(party(me, name).await?);
    }
    Ok(Known { patient: me.own_id().clone(), parties, records, everybody })
}

async fn party(me: &Acting, name: &str) -> Outcome<Party> {
    if let Ok(org) = me.msp_of(name) {
        return Ok(Party { grantee: Grantee::Org { org }, org: None });
    }
    let subject = me.id_of(name)?;
    let found = me.ask(async |person| person.subject(&subject).await).await;
    let org = Some(found.map_err(|failure| failure.at(name))?.msp);
    Ok(Party { grantee: Grantee::Subject { subject }, org })
}

/// Whether a grant that holds is the new one but for when it was given. A permit without an end gets a later one with each import.
fn says_as_much(old: &Grant, new: &Grant) -> bool {
    let Grant { id, created, from, until, parent, .. } = old.clone();
    let slack =
        if new.effect == Effect::Permit { (new.created - created + LAG_S).min(DAY_S) } else { 0 };
    *old == Grant { id, created, from, until, parent, ..new.clone() }
        && from <= new.from
        && (0..=slack).contains(&(new.until - until))
}

/// Readers get the keys of what they may read.
async fn follow_with_keys(me: &Acting, grants: &[Grant]) -> Outcome<()> {
    let permits = || grants.iter().filter(|grant| grant.effect == Effect::Permit);
    let own = Purpose::PatientRequest;
    for grant in permits() {
        let keyless = me.ask(async |person| person.hand_on_covered(grant, own).await).await?;
        keyless.iter().for_each(|record| me.note(&left_out(record)));
    }
    if permits().any(|grant| !matches!(grant.grantee, Grantee::Subject { .. })) {
        seal_again(me, me.ask(async |person| person.my_records().await).await?, own).await?;
    }
    Ok(())
}
