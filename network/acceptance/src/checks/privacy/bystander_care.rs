//! Doctors of D and E treat patients of A and B, first on the main channel and then on home channels. F and the insurer look on.

use carecord::bringup::http_get;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::replace_file;
use rand::SeedableRng;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;

use super::judge::Seen;
use super::town::{Town, topology};
use crate::{Context, Finding};

const SEED: u64 = 70;
const BYSTANDERS: [&str; 2] = ["f", "i"];
const VISITORS: [&str; 2] = ["D", "E"];
const PURPOSES: [&str; 2] = ["TREAT", "ETREAT"];
/// Each combination of visitor, purpose and volume occurs twice.
const PATIENTS: usize = 16;
/// Guessing does better than this about once in 100 times.
const RIGHT_MAX: usize = 12;

/// What the judge is not told.
struct Patient {
    name: String,
    id: String,
    visitor: &'static str,
    purpose: &'static str,
    is_frequent: bool,
}

/// For how many patients the judge was right.
struct Score {
    doctors_purposes_volumes: [usize; 3],
    record_ids: usize,
    /// Calls of the bystanders' gateways, endorsers and vaults during the treatment.
    requests: u64,
}

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let topology = topology(&["A", "B", "C", "D", "E", "F"], &["I"], &["orderer1"]);
    let mut town = Town::of(context, "bystander-care", &topology).await?;
    replace_file(&town.desk.join("note.txt"), b"a note")?;
    for visitor in VISITORS {
        town.run(&format!("identity register doctor-{visitor}")).await?;
    }
    let open = score(&mut town, "main").await?;
    town.run("home create A --witness B,C").await?;
    town.run("home create B --witness A,C").await?;
    let apart = score(&mut town, "home").await?;
    let sees = open.doctors_purposes_volumes == [PATIENTS; 3]
        && open.record_ids == PATIENTS
        && open.requests > 0;
    let is_blind = apart.doctors_purposes_volumes.iter().all(|it| *it <= RIGHT_MAX)
        && (apart.record_ids, apart.requests) == (0, 0);
    let figure =
        format!("of {PATIENTS} patients, on the main channel {open}; on home channels {apart}");
    Ok(Finding::new(figure, sees && is_blind))
}

async fn score(town: &mut Town, cohort: &str) -> Outcome<Score> {
    let patients = register(town, cohort).await?;
    let (before, mut records) = (requests(town)?, Vec::new());
    for Patient { name, visitor, purpose, is_frequent, .. } in &patients {
        town.run(&format!("consent grant --to doctor-{visitor} --purpose {purpose} --as {name}"))
            .await?;
        let record = field(town, &format!("record add note.txt --as {name}"), "/record/id").await?;
        for _ in 0..if *is_frequent { 3 } else { 1 } {
            town.run(&format!(
                "record open {record} --purpose {purpose} --out opened --as doctor-{visitor}"
            ))
            .await?;
        }
        records.push(record);
    }
    let requests = requests(town)? - before;
    town.trial.reopen()?;
    let seen = Seen::by(town.trial.session(), &BYSTANDERS).await?;
    let count = |test: &dyn Fn(&Patient) -> bool| patients.iter().filter(|it| test(it)).count();
    let seems_frequent =
        |one: &Patient| count(&|it| seen.has_more(&one.id, &it.id)) >= PATIENTS / 2;
    let doctors_purposes_volumes = [
        count(&|it| seen.insurer_of(&it.id, VISITORS) == it.visitor),
        count(&|it| seen.purpose_of(&it.id, PURPOSES) == it.purpose),
        count(&|it| seems_frequent(it) == it.is_frequent),
    ];
    Ok(Score { doctors_purposes_volumes, record_ids: seen.finds(&records).0, requests })
}

async fn register(town: &Town, cohort: &str) -> Outcome<Vec<Patient>> {
    let (mut numbers, mut patients) = (Vec::from_iter(0..PATIENTS), Vec::new());
    numbers.shuffle(&mut StdRng::seed_from_u64(SEED));
    for number in numbers {
        let bit = |position: usize| (number >> position) & 1;
        let (name, hospital) = (format!("{cohort}-{number}"), ["A", "B"][bit(3)]);
        let command = format!("identity register {name} --organisation {hospital} --role patient");
        let id = field(town, &command, "/subject").await?;
        let (visitor, purpose) = (VISITORS[bit(0)], PURPOSES[bit(1)]);
        patients.push(Patient { name, id, visitor, purpose, is_frequent: bit(2) == 1 });
    }
    Ok(patients)
}

async fn field(town: &Town, command: &str, pointer: &str) -> Outcome<String> {
    let result = town.run(command).await?;
    let text = result.pointer(pointer).and_then(|it| it.as_str()).map(str::to_owned);
    text.ok_or_else(|| {
        Failure::new(Code::Short, format!("the result has no {pointer}")).at(command)
    })
}

fn requests(town: &Town) -> Outcome<u64> {
    let mut sum = 0;
    for name in BYSTANDERS {
        let metrics = http_get(town.trial.session().file().node(name)?, "/metrics");
        let metrics = metrics.map(|it| it.1).unwrap_or_default();
        let counts = Vec::from_iter(metrics.lines().filter_map(received));
        if counts.is_empty() {
            return Err(Failure::new(Code::Short, "the peer reports no requests").at(name));
        }
        sum += counts.iter().sum::<u64>();
    }
    Ok(sum)
}

fn received(metric: &str) -> Option<u64> {
    let (labels, count) = metric.split_once("_requests_received{")?.1.rsplit_once(' ')?;
    count
        .parse()
        .ok()
        .filter(|_| ["Gateway", "Endorser", "Vault"].iter().any(|it| labels.contains(it)))
}

impl std::fmt::Display for Score {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { doctors_purposes_volumes: [doctors, purposes, volumes], record_ids, requests } =
            self;
        write!(
            f,
            "{doctors} doctors, {purposes} purposes, {volumes} volumes, {record_ids} record ids, {requests} requests"
        )
    }
}
