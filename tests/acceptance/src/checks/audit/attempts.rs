//! Random operations on records and grants, each with what the trail must say of it.

use std::collections::{BTreeMap, BTreeSet};

use carecord::chain;
use carecord::clock::now_unix_s;
use carecord::error::Outcome;
use carecord::session::{from_sdk, retry};
use carecord_health::audit::{Act, Entry};
use carecord_health::ids::Id;
use carecord_health::vocabulary::Decision;
use carecord_sdk::Error;
use carecord_sdk::health::{Person, random_id};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::json;

use super::short;
use crate::registered::registered;
use crate::trial::{CHANNEL, Trial};

const DAY_S: i64 = 86_400;

/// A patient and two doctors of two hospitals, registered.
pub(super) struct People<'a> {
    trial: &'a Trial,
    patient: Person,
    doctors: [Person; 2],
}

/// What was done, by transaction.
pub(super) struct Attempts {
    seed: u64,
    done: BTreeMap<String, (Act, Id, Decision)>,
}

/// The town as the operations have made it.
#[derive(Default)]
struct Made {
    records: Vec<Id>,
    /// Grants that hold, with the doctor's place.
    grants: Vec<(Id, usize)>,
}

// === impl People ===

impl<'a> People<'a> {
    pub(super) async fn registered(trial: &'a Trial) -> Outcome<Self> {
        let names = ["alice", "doctor-a", "doctor-b"];
        let [patient, one, other] = registered(trial.session(), names).await?;
        Ok(Self { trial, patient, doctors: [one, other] })
    }

    /// Every entry that somebody sees, with who may prove it; once, though patient and doctor both see it.
    pub(super) async fn entries(&self) -> Outcome<Vec<(&Person, Entry)>> {
        let mut all = Vec::new();
        let own = self.patient.my_audit().await.map_err(|error| from_sdk(&error))?;
        // Who was denied does not see whose the record is, so the entry itself does not tell.
        let known: BTreeSet<String> = own.iter().map(Entry::key).collect();
        all.extend(own.into_iter().map(|entry| (&self.patient, entry)));
        for doctor in &self.doctors {
            let acts = doctor.my_acts().await.map_err(|error| from_sdk(&error))?;
            let others = acts.into_iter().filter(|entry| !known.contains(&entry.key()));
            all.extend(others.map(|entry| (doctor, entry)));
        }
        Ok(all)
    }

    /// Submits one call and waits until all peers know it; its transaction's id.
    async fn submit(&self, who: &Person, function: &str, args: &[String]) -> Outcome<String> {
        let call = || async {
            let proposal = who.contract().proposal(function).arguments(args.to_vec()).build()?;
            let transaction = proposal.endorse().await?;
            let tx_id = transaction.tx_id().to_owned();
            transaction.submit().await?.wait_valid().await?;
            Ok::<_, Error>(tx_id)
        };
        let tx_id = retry(call).await.map_err(|error| from_sdk(&error))?;
        chain::settle(self.trial.session(), CHANNEL).await?;
        Ok(tx_id)
    }
}

// === impl Attempts ===

impl Attempts {
    /// Does `count` things that people do, at random, and remembers each.
    pub(super) async fn random(people: &People<'_>, count: usize) -> Outcome<Self> {
        let seed = rand::random();
        let mut random = StdRng::seed_from_u64(seed);
        let (mut attempts, mut made) = (Self { seed, done: BTreeMap::new() }, Made::default());
        for _ in 0..count {
            let (tx_id, done) = one(people, &mut made, &mut random).await?;
            attempts.done.insert(tx_id, done);
        }
        Ok(attempts)
    }

    pub(super) fn seed(&self) -> u64 {
        self.seed
    }

    pub(super) fn count(&self) -> usize {
        self.done.len()
    }

    pub(super) fn denied(&self) -> usize {
        self.done.values().filter(|(_, _, decision)| *decision == Decision::Deny).count()
    }

    /// Transactions whose entries are not exactly the one that they must have, on either side.
    pub(super) fn differences(&self, seen: &BTreeMap<String, Vec<Entry>>) -> Vec<String> {
        let right = |tx: &str, entries: &[Entry]| match (entries, self.done.get(tx)) {
            ([entry], Some((act, actor, decision))) => {
                (entry.act, &entry.actor, entry.decision) == (*act, actor, *decision)
            }
            _ => false,
        };
        let wrong = seen.iter().filter(|(tx, entries)| !right(tx, entries)).map(|(tx, _)| tx);
        let missing = self.done.keys().filter(|tx| !seen.contains_key(*tx));
        wrong.chain(missing).cloned().collect()
    }
}

/// One operation; what the trail must say of it.
async fn one(
    people: &People<'_>,
    made: &mut Made,
    random: &mut StdRng,
) -> Outcome<(String, (Act, Id, Decision))> {
    let patient = &people.patient;
    let place = random.random_range(0..people.doctors.len());
    let doctor = &people.doctors[place];
    let number = random.random_range(0..10);
    if number == 0 || made.records.is_empty() {
        let id = fresh()?;
        let record = json!({
            "id": id, "patient": patient.id(), "size": 1000, "suite": 1, "dataKey": fresh()?,
            "cid": carecord_proto::content::id(id.as_str().as_bytes()),
            "commitment": format!("{}{}", fresh()?, fresh()?),
        });
        let tx = people.submit(patient, "records:Add", &[record.to_string()]).await?;
        made.records.push(id);
        return Ok((tx, (Act::Add, patient.id().clone(), Decision::Permit)));
    }
    if number == 1 {
        let id = fresh()?;
        let grant = json!({
            "id": id, "grantee": {"subject": doctor.id()}, "verbs": ["read"],
            "purposes": ["TREAT"], "until": now_unix_s() + DAY_S,
        });
        let tx = people.submit(patient, "consent:Grant", &[grant.to_string()]).await?;
        made.grants.push((id, place));
        return Ok((tx, (Act::Grant, patient.id().clone(), Decision::Permit)));
    }
    if number == 2 && !made.grants.is_empty() {
        let (id, _) = made.grants.swap_remove(random.random_range(0..made.grants.len()));
        let tx = people.submit(patient, "consent:Revoke", &[id.to_string()]).await?;
        return Ok((tx, (Act::Revoke, patient.id().clone(), Decision::Permit)));
    }
    // Somebody opens a record, now and then one that does not exist.
    let real = number != 3;
    let record = match made.records.choose(random) {
        Some(record) if real => record.clone(),
        _ => fresh()?,
    };
    let granted = made.grants.iter().any(|(_, to)| *to == place);
    let decision = if real && granted { Decision::Permit } else { Decision::Deny };
    let args = [record.to_string(), "TREAT".to_owned()];
    let tx = people.submit(doctor, "records:Open", &args).await?;
    Ok((tx, (Act::Open, doctor.id().clone(), decision)))
}

fn fresh() -> Outcome<Id> {
    random_id().map_err(|error| short(&error.to_string()))
}
