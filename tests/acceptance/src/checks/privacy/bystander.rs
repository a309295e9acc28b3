//! Hospitals A and B do business with insurers I and K, once without circles and once with. Hospital C and insurer J look on.

use std::collections::BTreeSet;

use carecord::bringup::http_get;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::replace_file;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::judge::Seen;
use super::town::Town;
use crate::{Context, Finding};

const SEED: u64 = 22;
const HOSPITALS: [&str; 2] = ["A", "B"];
const INSURERS: [&str; 2] = ["I", "K"];
const BYSTANDERS: [&str; 2] = ["c", "j"];
const PATIENTS: usize = 24;
const PATIENTS_MIN: usize = 8;
const CLAIMS_MAX: usize = 4;
const COMPARISONS: usize = 40;
/// Guessing does better than these less than once in 200 times.
const INSURERS_RIGHT_MAX: usize = 18;
const VOLUMES_RIGHT_MAX: usize = 28;
const PROPOSALS: &str = "endorser_proposals_received ";

/// What the judge is not told.
struct Patient {
    name: String,
    id: String,
    hospital: &'static str,
    insurer: &'static str,
    claims: usize,
}

/// How often the judge was right, and of how many.
#[derive(Debug)]
struct Score {
    patients: usize,
    insurers: usize,
    volumes: usize,
    amounts: (usize, usize),
    claims: (usize, usize),
    proposals: u64,
}

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let (open, apart) = (score(context, false).await?, score(context, true).await?);
    let right =
        [(open.insurers, open.patients), (open.volumes, COMPARISONS), open.amounts, open.claims];
    let sees = right.iter().all(|(right, all)| *all > 0 && right * 100 >= all * 95);
    // With fewer patients, a lucky guess cannot be told from a leak. A shortened run judges only what must be zero.
    let guesses = apart.insurers <= INSURERS_RIGHT_MAX && apart.volumes <= VOLUMES_RIGHT_MAX;
    let blind = (guesses || apart.patients < PATIENTS)
        && (apart.amounts.0, apart.claims.0, apart.proposals) == (0, 0, 0);
    Ok(Finding::new(format!("without circles {open}; with circles {apart}"), sees && blind))
}

async fn score(context: &Context, in_circles: bool) -> Outcome<Score> {
    let mut town = Town::up(context, "bystander", &["A", "B", "C"], &["I", "J", "K"]).await?;
    let mut lot = StdRng::seed_from_u64(SEED);
    let (place, witnesses) =
        if in_circles { ("", "") } else { ("--no-circle", "--witness A,B,C,I,J,K") };
    let patients = begin(&town, place, context.scaled(PATIENTS, PATIENTS_MIN), &mut lot).await?;
    let before = proposals(&town)?;
    let mut claims = Vec::new();
    for patient in &patients {
        claims.extend(treat(&town, patient, (place, witnesses), &mut lot).await?);
    }
    let amounts = pay(&town, witnesses).await?;
    let proposals = proposals(&town)? - before;
    town.trial.reopen()?;
    let seen = Seen::by(town.trial.session(), &BYSTANDERS).await?;
    let insurers =
        patients.iter().filter(|it| seen.insurer_of(&it.id, INSURERS) == it.insurer).count();
    let pairs = std::iter::repeat_with(|| Vec::from_iter(patients.sample(&mut lot, 2)));
    let pairs = pairs.filter(|pair| pair[0].claims != pair[1].claims).take(COMPARISONS);
    let volumes = pairs
        .filter(|it| seen.has_more(&it[0].id, &it[1].id) == (it[0].claims > it[1].claims))
        .count();
    Ok(Score {
        patients: patients.len(),
        insurers,
        volumes,
        amounts: seen.finds(&amounts),
        claims: seen.finds(&claims),
        proposals,
    })
}

/// People, plans, and money. In circles the insurers put the same sum into each.
async fn begin(town: &Town, place: &str, count: usize, lot: &mut StdRng) -> Outcome<Vec<Patient>> {
    let mut lines = ["doctor-A", "doctor-B", "clerk-I", "clerk-J", "clerk-K"]
        .map(|it| format!("identity register {it}"))
        .to_vec();
    lines.extend(
        ["money begin --out m --as registrar-A", "money agree m --as registrar-B"]
            .map(str::to_owned),
    );
    lines.push(format!("claim plan --hospital C --out J.plan {place} --as clerk-J"));
    for insurer in INSURERS {
        lines.push(format!("money issue 400000000 --to clerk-{insurer} --out m --as registrar-A"));
        lines.push("money agree m --as registrar-B".to_owned());
        lines.push(format!(
            "claim plan --hospital A --hospital B --out {insurer}.plan {place} --as clerk-{insurer}"
        ));
        let moved =
            HOSPITALS.map(|it| format!("money move 200000000 --with {it} --as clerk-{insurer}"));
        lines.extend(moved.into_iter().filter(|_| place.is_empty()));
    }
    for line in lines {
        town.run(&line).await?;
    }
    let mut patients = Vec::new();
    for number in 0..count {
        let (name, hospital) = (format!("patient-{number}"), HOSPITALS[number % 2]);
        town.run(&format!("identity register {name} --organisation {hospital} --role patient"))
            .await?;
        let id =
            texts(&json!([town.run(&format!("identity show {name}")).await?]), "subject").concat();
        let (insurer, claims) =
            (INSURERS[lot.random_range(0..2)], lot.random_range(1..=CLAIMS_MAX));
        patients.push(Patient { name, id, hospital, insurer, claims });
    }
    Ok(patients)
}

/// Insures a patient and hands their claims in; answers these.
async fn treat(
    town: &Town,
    patient: &Patient,
    (place, witnesses): (&str, &str),
    lot: &mut StdRng,
) -> Outcome<Vec<String>> {
    let Patient { name, hospital, insurer, .. } = patient;
    town.run(&format!("claim enroll {name} --plan {insurer}.plan --back 1 --as clerk-{insurer}"))
        .await?;
    town.run(&format!("consent grant --to clerk-{insurer} --purpose HPAYMT {place} --as {name}"))
        .await?;
    let today = time::OffsetDateTime::now_utc().date().to_string();
    let claim = |number: usize| {
        let net = json!({"value": lot.random_range(10_000..20_000), "currency": "USD"});
        let service = json!({"coding": [{"system": "s", "code": number.to_string()}]});
        json!({"resourceType": "Claim", "id": number.to_string(), "item": [{"productOrService": service, "servicedDate": today, "net": net}]}).to_string() + "\n"
    };
    replace_file(
        &town.desk.join("claims.ndjson"),
        String::from_iter((0..patient.claims).map(claim)).as_bytes(),
    )?;
    let submit = format!(
        "claim submit claims.ndjson --patient {name} --plan {insurer}.plan {witnesses} --as doctor-{hospital}"
    );
    Ok(texts(&town.run(&submit).await?["claims"], "id"))
}

/// Decides and pays all; answers the payments' sums, as JSON has them.
async fn pay(town: &Town, witnesses: &str) -> Outcome<Vec<String>> {
    let mut amounts = BTreeSet::new();
    for insurer in INSURERS {
        let desk = format!(
            "--plan {insurer}.plan --books {insurer}.books {witnesses} --as clerk-{insurer}"
        );
        town.run(&format!("claim adjudicate {desk}")).await?;
        town.run(&format!("claim clear --all --as clerk-{insurer}")).await?;
        amounts
            .extend(texts(&town.run(&format!("claim remit {desk}")).await?["payments"], "total"));
    }
    Ok(amounts.iter().map(|amount| format!("\"{amount}\"")).collect())
}

/// How many the bystanders' peers have been sent so far.
fn proposals(town: &Town) -> Outcome<u64> {
    let count = |name: &&str| {
        let metrics = http_get(town.trial.session().file().node(name)?, "/metrics")
            .map(|it| it.1)
            .unwrap_or_default();
        let count =
            metrics.lines().find_map(|line| line.strip_prefix(PROPOSALS)?.parse::<u64>().ok());
        count.ok_or_else(|| Failure::new(Code::Short, "it tells no count of proposals").at(name))
    };
    BYSTANDERS.iter().map(count).sum()
}

fn texts(list: &Value, field: &str) -> Vec<String> {
    list.as_array()
        .into_iter()
        .flatten()
        .filter_map(|it| it[field].as_str().map(str::to_owned))
        .collect()
}

impl std::fmt::Display for Score {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self {
            patients,
            insurers,
            volumes,
            amounts: (amounts, paid),
            claims: (claims, all),
            proposals,
        } = self;
        write!(
            f,
            "{insurers} of {patients} insurers, {volumes} of {COMPARISONS} volumes, {amounts} of {paid} amounts, {claims} of {all} claims, {proposals} proposals"
        )
    }
}
