//! What each everyday command costs, and an idle minute. These are counts, so they do not depend on the machine's speed.

mod meter;

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::replace_file;
use serde_json::Value;

use crate::registered::registered;
use crate::trial::{DEMO, Trial};
use crate::{Context, Finding, homes};
use meter::{Cost, Idle};

/// A busy machine can add a repeated call to one run, but never takes one away. So the lowest count of these runs is judged.
const RUNS: usize = 3;
const PATIENCE: Duration = Duration::from_secs(120);

/// Each command with its limits. `RECORD` is the newest record, and `NAME` a new name.
const COMMANDS: [(&str, &str, Cost); 8] = [
    ("store", "record add FILE --as alice", limits(20, 1, 20, 5)),
    ("open", "record open RECORD --as alice", limits(8, 1, 9, 4)),
    ("grant", "consent grant --to doctor-a --as alice", limits(30, 2, 20, 9)),
    ("doctor's open", "record open RECORD --as doctor-a", limits(8, 1, 9, 4)),
    ("doctor's store", "record add FILE --patient alice --as doctor-a", limits(20, 1, 20, 5)),
    ("list", "record list --as alice", limits(40, 0, 0, 0)),
    ("revoke", "consent revoke --from doctor-a --as alice", limits(29, 1, 70, 5)),
    (
        "register",
        "identity register NAME --organisation HospitalA --role patient",
        limits(24, 2, 50, 20),
    ),
];
const IDLE_MAX: Idle = Idle { signed_requests: 850, raft_messages: 3_600, syncs: 0 };

const fn limits(calls: u64, transactions: u64, syncs: u64, kibibytes: u64) -> Cost {
    Cost { calls, transactions, syncs, bytes: kibibytes << 10 }
}

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let trial = network(context).await?;
    let file = context.work.join("letter.txt");
    let mut record = String::new();
    let mut lowest = [Cost::MAX; COMMANDS.len()];
    for run in 0..RUNS {
        replace_file(&file, format!("Letter {run}").as_bytes())?;
        for ((_, line, _), lowest) in COMMANDS.iter().zip(&mut lowest) {
            let words = line.split(' ').map(|word| match word {
                "FILE" => file.display().to_string(),
                "RECORD" => record.clone(),
                "NAME" => format!("patient-{run}"),
                word => word.to_owned(),
            });
            let (cost, output) = meter::command(context, &trial, words.collect()).await?;
            *lowest = lowest.min_of_each(cost);
            if line.starts_with("record add") {
                record = record_id(&output)?;
            }
        }
    }
    let idle = meter::idle_minute(context, &trial).await?;

    let mut figures = Vec::new();
    let mut is_within = idle.is_within(IDLE_MAX);
    for ((name, _, limits), cost) in COMMANDS.iter().zip(lowest) {
        is_within &= cost.is_within(*limits);
        let excess =
            if cost.is_within(*limits) { String::new() } else { format!(" (LIMIT {limits})") };
        figures.push(format!("{name}: {cost}{excess}"));
    }
    figures.push(format!("an idle minute: {idle} (at most {IDLE_MAX})"));
    Ok(Finding::new(figures.join("; "), is_within))
}

/// Seven nodes, with two home channels and a circle.
async fn network(context: &Context) -> Outcome<Trial> {
    let mut trial = Trial::without_homes(context, "counts", DEMO).await?;
    homes::open(&mut trial, "HospitalA", ["HospitalB", "Research"]).await?;
    homes::open(&mut trial, "HospitalB", ["HospitalA", "Research"]).await?;
    registered(trial.session(), ["alice", "doctor-a", "insurer-clerk"]).await?;
    trial.run(&["circle", "create", "HospitalA"], PATIENCE).await?;
    trial.reopen()?;
    Ok(trial)
}

fn record_id(output: &str) -> Outcome<String> {
    let result: Value = serde_json::from_str(output).unwrap_or_default();
    let id = result["record"]["id"].as_str().map(str::to_owned);
    id.ok_or_else(|| Failure::new(Code::Short, "`record add` printed no id"))
}
