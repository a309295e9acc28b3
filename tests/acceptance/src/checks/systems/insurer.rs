//! `sdk-insurer`: each language's example works through the claims of `insurers-day`, half of which come in while it runs.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::read_text;
use carecord_client::insurer::{ClaimFilter, Decision, Insurer, Options, connect};
use carecord_sdk::fhir::claim::{Billing, Paid};
use serde_json::Value;

use super::{people, run};
use crate::checks::insurers_day::day::is_equal;
use crate::checks::insurers_day::office::{self, bundles, items};
use crate::program::{Program, Started};
use crate::suite::sources;
use crate::trial::{DEMO, Trial};
use crate::{Context, Finding};

const EXAMPLES: [(&str, &str); 3] =
    [("typescript", "day.ts"), ("python", "day.py"), ("rust", "src/main.rs")];
/// The plan stands for all of Synthea's insurers.
const SUBMIT: &str =
    "claim submit --insurer private --insurer medicare --insurer medicaid --as doctor-a";
const LINES_MAX: usize = 40;
const PATIENTS: usize = 31;
const KILLS: usize = 10;
const BUILDING: Duration = Duration::from_secs(3_600);
const PATIENCE: Duration = Duration::from_secs(600);
const POLL: Duration = Duration::from_millis(50);

/// An example at work on a network of its own.
struct Day {
    trial: Trial,
    folder: PathBuf,
    plan: String,
    patients: usize,
    /// What the explanations of benefit say, by the claims' ids on the ledger.
    explained: BTreeMap<String, Vec<Paid>>,
    printed: String,
}

pub(super) async fn days(context: &Context) -> Outcome<Finding> {
    let outside = context.work.join("outside");
    Program::new(sources().join("scripts/insurers.sh")).args([&outside]).succeed(BUILDING).await?;
    let (mut figures, mut ok) = (Vec::new(), true);
    for (language, file) in EXAMPLES {
        let file = outside.join(language).join(file);
        let lines = std::fs::read_to_string(&file)
            .map_err(|error| Failure::file(&file, &error))?
            .lines()
            .count();
        let mut day = Day::begin(context, language, &outside.join(language)).await?;
        let finding = day.work().await.map_err(|failure| failure.at(language))?;
        figures.push(format!("{language} in {lines} lines: {}", finding.figure));
        ok &= finding.ok && lines <= LINES_MAX;
    }
    let mut finding = Finding::new(figures.join("; "), ok)
        .remark(format!("each was killed {KILLS} times, and each side's peer once"));
    if std::env::var_os("CARECORD_DEBUG_BUILD").is_some() {
        finding = finding.remark("Python and Rust ran from the debug build, not from packages");
    }
    Ok(context.scale_remark(finding, "fewer patients"))
}

impl Day {
    async fn begin(context: &Context, name: &str, folder: &Path) -> Outcome<Self> {
        let patients = context.scaled(PATIENTS, 6);
        let mut trial = Trial::up(context, name, DEMO).await?;
        people(&mut trial, &[("HospitalA", "patient", patients)]).await?;
        let [plan, motion] =
            ["plan.json", "motion"].map(|it| folder.join(it).display().to_string());
        for step in ["money begin", "money issue 500000000 --to insurer-clerk"] {
            run(&trial, step, &["--as", "registrar-a", "--out", &motion]).await?;
            run(&trial, "money agree --as registrar-b", &[&motion]).await?;
        }
        run(&trial, "claim plan --hospital HospitalA --share 20 --filing-days 36600 --as insurer-clerk --out", &[&plan]).await?;
        for patient in (0..patients).map(patient) {
            run(&trial, "claim enroll --back 45000 --as insurer-clerk --plan", &[&plan, &patient])
                .await?;
            run(&trial, "consent grant --to insurer-clerk --purpose HPAYMT --as", &[&patient])
                .await?;
        }
        trial.reopen()?;
        Ok(Self {
            trial,
            folder: folder.to_owned(),
            plan,
            patients,
            explained: BTreeMap::new(),
            printed: String::new(),
        })
    }

    async fn work(&mut self) -> Outcome<Finding> {
        let [half, most, all] = [3, 5, 6].map(|sixths| self.patients * sixths / 6);
        self.hand_in(0..half).await?;
        // Until a payment each run goes through all that is unpaid, and then a little further.
        let step = self.explained.len() / (KILLS + 2);
        for kill in 0..KILLS {
            let mut program = self.start()?;
            until(&mut program, async |it| it.out().lines().count() > step * (kill + 1)).await?;
            tokio::time::sleep(POLL * kill as u32 / 7).await;
            self.printed += &program.kill().await?.out;
        }
        let mut program = self.start()?;
        for (peer, patients) in [("insurer", half..most), ("hospital-a", most..all)] {
            self.hand_in(patients).await?;
            self.trial.kill(&[peer]).await?;
            tokio::time::sleep(Duration::from_secs(2)).await;
            self.trial.restart().await?;
        }
        let insurer = connect(Options::new(self.trial.dir(), "insurer-clerk", &self.plan))
            .await
            .map_err(short)?;
        let unpaid = ClaimFilter { unpaid: Some(true), ..ClaimFilter::default() };
        until(&mut program, async |_| {
            insurer.claims().list(&unpaid).await.is_ok_and(|it| it.is_empty())
        })
        .await?;
        self.printed += &program.kill().await?.out;
        self.judge(&insurer).await
    }

    fn start(&self) -> Outcome<Started> {
        let program = Program::new(self.folder.join("day")).within(&self.folder);
        program.args([self.trial.dir()]).args(["insurer-clerk", &self.plan]).start()
    }

    async fn hand_in(&mut self, patients: std::ops::Range<usize>) -> Outcome<()> {
        let (files, books) = (bundles(self.patients)?, books(self.patients)?);
        for at in patients {
            let more =
                [&files[at].display().to_string(), "--plan", &self.plan, "--patient", &patient(at)];
            let said = run(&self.trial, SUBMIT, &more).await?;
            for claim in said["claims"].as_array().into_iter().flatten() {
                let [id, filed] = ["id", "filed"].map(|it| claim[it].as_str().unwrap_or_default());
                let paid = books[at].paid.get(filed.trim_start_matches("claim "));
                self.explained.insert(id.to_owned(), paid.cloned().unwrap_or_default());
            }
        }
        Ok(())
    }

    /// By the decisions to which the ledger has the commitments, and by the doctor's account.
    async fn judge(&self, insurer: &Insurer) -> Outcome<Finding> {
        let (books, mut decisions) = (books(self.patients)?, BTreeMap::new());
        for claim in insurer.claims().list(&ClaimFilter::default()).await.map_err(short)? {
            decisions.insert(
                claim.id.to_string(),
                insurer.claims().propose(&claim).await.map_err(short)?,
            );
        }
        let explained = decisions
            .iter()
            .flat_map(|(id, it)| self.explained[id].iter().map(move |paid| (it, paid)));
        let equal = explained
            .filter(|(it, paid)| it.lines.get(paid.item).is_some_and(|line| is_equal(line, paid)))
            .count();
        let mut printed = self.printed.lines().map(serde_json::from_str::<Decision>);
        let is_told =
            printed.all(|it| it.is_ok_and(|it| decisions.get(it.claim.as_str()) == Some(&it)));
        let owed: u64 = decisions.values().map(|it| it.totals.insurer).sum();
        let balance = run(&self.trial, "money balance --as doctor-a", &[]).await?;
        let (paid, claims) = (
            balance["balance"]["amount"].as_str().unwrap_or_default(),
            books.iter().map(|it| it.claims.len()).sum::<usize>(),
        );
        let ok = is_told
            && decisions.len() == claims
            && equal == items(&books)
            && paid == owed.to_string();
        Ok(Finding::new(
            format!(
                "{} of {claims} claims, {equal} of {} items equal, {paid} paid of {owed}",
                decisions.len(),
                items(&books)
            ),
            ok,
        ))
    }
}

/// The claims that must reach the insurer: all except those that the patient pays.
fn books(patients: usize) -> Outcome<Vec<Billing>> {
    let mut books = office::books(patients)?;
    for (book, file) in books.iter_mut().zip(bundles(patients)?) {
        let bundle: Value = serde_json::from_str(&read_text(&file)?).map_err(short)?;
        let resources = bundle["entry"].as_array().into_iter().flatten().map(|it| &it["resource"]);
        for self_paid in
            resources.filter(|it| it["insurance"][0]["coverage"]["display"] == "no_insurance")
        {
            book.claims.retain(|claim| self_paid["id"] != claim.id);
            book.paid.retain(|id, _| self_paid["id"] != *id);
        }
    }
    Ok(books)
}

/// Waits while the program runs.
async fn until(program: &mut Started, holds: impl AsyncFn(&Started) -> bool) -> Outcome<()> {
    let begun = Instant::now();
    while !holds(program).await {
        if program.has_ended() || begun.elapsed() > PATIENCE {
            return Err(short(format!(
                "the program has ended, or does not get on: {}",
                program.err()
            )));
        }
        tokio::time::sleep(POLL + begun.elapsed() / 20).await;
    }
    Ok(())
}

fn patient(at: usize) -> String {
    format!("patient-{:04}", at + 1)
}

fn short(cause: impl std::fmt::Display) -> Failure {
    Failure::new(Code::Short, cause)
}
