//! Group `health`: the audit trail: each attempt once, a proof for each entry, and the trail as FHIR.

mod attempts;

use std::collections::BTreeMap;
use std::time::Duration;

use carecord::codes::Code;
use carecord::configuring::genesis;
use carecord::error::{Failure, Outcome};
use carecord::session::from_sdk;
use carecord::state::replace_file;
use carecord_channel::Bundle;
use carecord_health::audit::Entry;
use carecord_proto::carecord::attestation::{EntryProof, SignedStatement, TransactionStatement};
use carecord_sdk::fhir::audit::{audit_event, provenance};
use carecord_sdk::proof;
use prost::Message;
use serde_json::{Value, json};

use super::outside;
use crate::program::Program;
use crate::trial::{CHANNEL, DEMO, Trial};
use crate::{Check, Context, Finding};

use attempts::{Attempts, People};

const PATIENCE: Duration = Duration::from_secs(120);
const OPERATIONS: usize = 300;
/// Entries that are proven.
const PROOFS: usize = 20;

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "audit-proof",
        group: "health",
        goal: "Audit entries are proven offline with the signatures of two organisations' peers. A proof with any byte changed is \
               refused",
        work: |context| Box::pin(proofs(context)),
    },
    Check {
        name: "audit-events",
        group: "health",
        goal: "Random operations leave one audit entry for each attempt, permitted or denied. Their FHIR export passes \
               fhir.resources",
        work: |context| Box::pin(events(context)),
    },
];

async fn proofs(context: &Context) -> Outcome<Finding> {
    let trial = Trial::up(context, "audit-proof", DEMO).await?;
    let people = People::registered(&trial).await?;
    let attempts = Attempts::random(&people, context.scaled(PROOFS, 8)).await?;
    let channel = trial.session().file().channel(Some(CHANNEL))?;
    let first = genesis(channel)?;
    let bundle = Bundle::from_block(&first)
        .map_err(|error| Failure::new(Code::ConfigFile, error).at(CHANNEL))?;
    let mut files = Vec::new();
    for (person, entry) in people.entries().await? {
        let proof = person.prove(&entry).await.map_err(|error| from_sdk(&error))?;
        let shown = proof::verify(&proof, &bundle).map_err(|error| short(&error.to_string()))?;
        if shown.entry != entry {
            return Err(short("a proof shows another entry than was asked for"));
        }
        files.push(proof);
    }
    trial.run(&["network", "down"], PATIENCE).await?;
    let last = files.last().ok_or_else(|| short("there are no entries"))?;
    let file = context.work.join("entry.proof");
    replace_file(&file, last)?;
    trial.carecord(&["audit", "verify"]).args([&file]).succeed(PATIENCE).await?;
    let refused = (0..last.len()).filter(|at| is_refused(&flipped(last, *at), &bundle)).count();
    let planted = planted(last, &files[0]);
    let caught = planted.iter().filter(|file| is_refused(file, &bundle)).count();
    let ok = refused == last.len()
        && caught == planted.len()
        && caught > 0
        && files.len() >= attempts.count();
    let finding = Finding::new(
        format!(
            "{} entries proven offline; {refused} of {} changed bytes and {caught} of {} forgeries refused",
            files.len(),
            last.len(),
            planted.len()
        ),
        ok,
    );
    Ok(context.scale_remark(finding, "fewer entries"))
}

fn is_refused(file: &[u8], bundle: &Bundle) -> bool {
    proof::verify(file, bundle).is_err()
}

/// The same with one bit changed in the byte at `at`; another bit for each byte.
fn flipped(file: &[u8], at: usize) -> Vec<u8> {
    let mut file = file.to_vec();
    file[at] ^= 1 << (at % 8);
    file
}

/// What somebody might make of proofs: one signer alone or twice, statements about two entries, a changed statement.
fn planted(file: &[u8], other: &[u8]) -> Vec<Vec<u8>> {
    let (Ok(proof), Ok(other)) = (EntryProof::decode(file), EntryProof::decode(other)) else {
        return Vec::new();
    };
    let alone = proof.statements[..1].to_vec();
    let theirs = TransactionStatement::decode(other.statements[0].statement.clone());
    let theirs = theirs.unwrap_or_default();
    let changed = |change: &dyn Fn(&mut TransactionStatement)| {
        Vec::from_iter(proof.statements.iter().map(|signed| {
            let mut statement =
                TransactionStatement::decode(signed.statement.clone()).unwrap_or_default();
            change(&mut statement);
            SignedStatement { statement: statement.encode_to_vec().into(), ..signed.clone() }
        }))
    };
    let forgeries = [
        [alone.clone(), alone.clone()].concat(),
        [&alone[..], &other.statements[1..]].concat(),
        changed(&|it| it.transaction_id.clone_from(&theirs.transaction_id)),
        changed(&|it| it.entry.clone_from(&theirs.entry)),
        changed(&|it| it.number += 1),
        alone,
        Vec::new(),
    ];
    forgeries.map(|statements| EntryProof { statements, ..proof }.encode_to_vec()).into()
}

async fn events(context: &Context) -> Outcome<Finding> {
    let python = outside::python("fhir.resources", outside::FHIR_RESOURCES).await?;
    let trial = Trial::up(context, "audit-events", DEMO).await?;
    let people = People::registered(&trial).await?;
    let attempts = Attempts::random(&people, context.scaled(OPERATIONS, 40)).await?;
    let mut seen: BTreeMap<String, Vec<Entry>> = BTreeMap::new();
    for (_, entry) in people.entries().await? {
        seen.entry(entry.tx.clone()).or_default().push(entry);
    }
    let wrong = attempts.differences(&seen);
    let entries: Vec<Entry> = seen.into_values().flatten().collect();
    let resources: Vec<Value> = entries
        .iter()
        .map(|entry| audit_event(entry, CHANNEL))
        .chain(entries.iter().filter_map(provenance))
        .map(|resource| json!({"resource": resource}))
        .collect();
    let file = context.work.join("audit-events.json");
    outside::write(&file, &json!({"entry": resources}))?;
    let script = outside::folder().join("audit_events.py");
    let said = Program::new(python).args([&script, &file]).succeed(PATIENCE).await?;
    let answer = outside::answer(&said.out)?;
    let count = |value: &Value| value.as_u64().unwrap_or_default() as usize;
    let taken = count(&answer["taken"]["AuditEvent"]) + count(&answer["taken"]["Provenance"]);
    let (refused, broken) = (count(&answer["refused"]), count(&answer["broken"]));
    let ok = wrong.is_empty() && taken == resources.len() && refused == broken && broken > 0;
    let finding = Finding::new(
        format!(
            "{} operations ({} denied), {} entries, {} not exactly once; {taken} of {} FHIR resources taken, {refused} of {broken} broken ones refused",
            attempts.count(),
            attempts.denied(),
            entries.len(),
            wrong.len(),
            resources.len()
        ),
        ok,
    );
    let finding = finding.remark(format!("seed {}", attempts.seed()));
    let finding = context.scale_remark(finding, "fewer operations");
    Ok(if wrong.is_empty() { finding } else { finding.remark(wrong.join("; ")) })
}

fn short(cause: &str) -> Failure {
    Failure::new(Code::Short, cause)
}
