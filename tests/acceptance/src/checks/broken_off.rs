//! Group `health`: commands that are killed half-way, and run again.

use std::path::{Path, PathBuf};
use std::time::Duration;

use carecord::clock::now_unix_s;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::session::{from_sdk, retry};
use carecord::state::replace_file;
use carecord_health::vocabulary::Purpose;
use carecord_sdk::fhir::date::date;
use serde_json::{Value, json};

use crate::trial::{CHANNEL, DEMO, Trial};
use crate::{Check, Context, Finding};

pub(super) const CHECKS: &[Check] = &[Check {
    name: "broken-off",
    group: "health",
    goal: "A command that is killed at any moment and run again loses no record, no claim decision and nobody's access",
    work: |context| Box::pin(broken_off(context)),
}];

/// At how many moments of its run each command is killed.
const KILLS: u32 = 20;
const RECORDS: usize = 4;
const CLAIMS: usize = 12;
/// Four fifths of each claim.
const INSURER_PAYS: u64 = 1_000;
const DAY_S: i64 = 86_400;
const PATIENCE: Duration = Duration::from_secs(60);

/// A network, and a folder for the files of its people.
struct Desk {
    trial: Trial,
    folder: PathBuf,
}

async fn broken_off(context: &Context) -> Outcome<Finding> {
    let trial = Trial::up(context, "broken-off", DEMO).await?;
    let desk = Desk { trial, folder: context.work.join("broken-off-desk") };
    for person in ["alice", "doctor-a", "doctor-b", "insurer-clerk"] {
        desk.run(&["identity", "register", person]).await?;
    }
    let note = desk.file("note.json", &json!({"resourceType": "Observation"}))?;
    for _ in 0..RECORDS {
        desk.run(&["record", "add", &note, "--as", "alice"]).await?;
    }
    desk.kill_often(&["key", "rotate", "--as", "alice"]).await?;
    let added = desk.rotated_while_adding(&note).await?;
    let opened = desk.opened("alice", Purpose::PatientRequest).await?;
    let decided = desk.claims().await?;
    desk.kill_often(&["record", "add", &note, "--patient", "alice", "--as", "doctor-a"]).await?;
    desk.run(&["consent", "grant", "--to", "doctor-b", "--as", "alice"]).await?;
    let shared = desk.opened("doctor-b", Purpose::Treatment).await?;
    let stored = RECORDS + added;
    let ok = opened == stored && decided == CLAIMS && shared > stored;
    let figure = format!(
        "3 commands killed {KILLS} times each: {opened} of {stored} records open, {decided} of {CLAIMS} claims decided \
         once and right, {shared} records open to a new doctor"
    );
    Ok(Finding::new(figure, ok))
}

// === impl Desk ===

impl Desk {
    async fn run(&self, args: &[&str]) -> Outcome<Duration> {
        Ok(self.trial.run(args, PATIENCE).await?.took)
    }

    /// Runs a command to its end, then kills it at moments spread over as long a time, and runs it to its end again.
    async fn kill_often(&self, args: &[&str]) -> Outcome<()> {
        let whole = self.run(args).await?;
        for moment in 1..=KILLS {
            // What is dropped is killed.
            let _ = self.trial.carecord(args).run(whole * moment / KILLS).await;
        }
        self.run(args).await.map(drop)
    }

    /// Stores records while the owner's key is exchanged; how many of these commands said that they did.
    async fn rotated_while_adding(&self, note: &str) -> Outcome<usize> {
        let add = ["record", "add", note, "--as", "alice"];
        let adding = (0..RECORDS).map(|_| self.trial.carecord(&add).run(PATIENCE));
        let rotate = ["key", "rotate", "--as", "alice"];
        let (rotated, added) = tokio::join!(self.run(&rotate), futures::future::join_all(adding));
        rotated?;
        Ok(added.into_iter().filter(|said| said.as_ref().is_ok_and(|said| said.ok)).count())
    }

    /// How many records somebody can open.
    async fn opened(&self, name: &str, purpose: Purpose) -> Outcome<usize> {
        let session = self.trial.session();
        let person = session.person(session.file().user(name)?, CHANNEL)?;
        let records = match purpose {
            Purpose::PatientRequest => person.my_records().await,
            _ => person.records_for_me(purpose).await,
        };
        let mut opened = 0;
        for record in records.map_err(|error| from_sdk(&error))? {
            opened += usize::from(retry(|| person.open_record(&record.id, purpose)).await.is_ok());
        }
        Ok(opened)
    }

    /// Submits claims and decides them. Returns how many were decided once, with the right amount.
    async fn claims(&self) -> Outcome<usize> {
        let (plan, books) = (self.path("plan.json"), self.path("books.json"));
        let clerk = ["--as", "insurer-clerk"];
        let with_plan = ["--plan", plan.as_str()];
        self.run(
            &[&["claim", "plan", "--hospital", "HospitalA", "--out", &plan], &clerk[..]].concat(),
        )
        .await?;
        let enroll =
            [&["claim", "enroll", "alice", "--back", "1"], &with_plan[..], &clerk].concat();
        self.run(&enroll).await?;
        self.run(&["consent", "grant", "--to", "insurer-clerk", "--as", "alice"]).await?;
        let bundle = self.file("bundle.json", &bundle())?;
        let submit = ["claim", "submit", &bundle, "--patient", "alice", "--as", "doctor-a"];
        self.run(&[&submit, &with_plan[..]].concat()).await?;
        let decide = [&["claim", "adjudicate", "--books", &books], &with_plan[..], &clerk].concat();
        for moment in 1..=KILLS {
            let _ = self.trial.carecord(&decide).run(Duration::from_millis(20) * moment).await;
        }
        self.run(&decide).await?;
        let list = [&["claim", "list", "-o", "json"], &with_plan[..], &clerk].concat();
        let listed: Value = serde_json::from_str(&self.trial.run(&list, PATIENCE).await?.out)
            .map_err(|error| Failure::new(Code::Short, error))?;
        let is_right = |it: &&Value| it["round"] == 1 && it["totals"]["insurer"] == INSURER_PAYS;
        Ok(listed["claims"].as_array().into_iter().flatten().filter(is_right).count())
    }

    fn path(&self, name: &str) -> String {
        self.folder.join(name).to_string_lossy().into_owned()
    }

    fn file(&self, name: &str, value: &Value) -> Outcome<String> {
        let path = self.path(name);
        replace_file(Path::new(&path), value.to_string().as_bytes())?;
        Ok(path)
    }
}

/// A bundle with as many claims for different services of today.
fn bundle() -> Value {
    let today = date(now_unix_s() / DAY_S);
    let claim = |number: usize| {
        let money = json!({"value": 12.50, "currency": "USD"});
        let service =
            json!({"coding": [{"system": "http://snomed.info/sct", "code": number.to_string()}]});
        json!({"resource": {
            "resourceType": "Claim", "id": number.to_string(), "total": money,
            "billablePeriod": {"start": today, "end": today},
            "item": [{"sequence": 1, "net": money, "productOrService": service}],
        }})
    };
    json!({"resourceType": "Bundle", "entry": (0..CLAIMS).map(claim).collect::<Vec<_>>()})
}
