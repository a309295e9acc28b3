//! One patient with more and more records: each command is killed under way, and its work brought to an end.

use std::time::{Duration, Instant};

use carecord::bringup::http_get;
use carecord::chain;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::session::{from_sdk, retry};
use carecord_health::audit::Act;
use carecord_health::ids::Id;
use carecord_health::vocabulary::Purpose;
use carecord_sdk::health::Person;
use carecord_sdk::vault::Vault;
use futures::{StreamExt, TryStreamExt, stream};
use serde::Serialize;

use super::spent::{Spent, idle};
use crate::registered::registered;
use crate::trial::{CHANNEL, DEMO, Trial};
use crate::{Context, Finding};

const SIZES: [usize; 3] = [100, 1_000, 10_000];
const GROWTH_MAX: f64 = 12.0;
const REVOKE_MAX: Duration = Duration::from_secs(120);
const ADDED_AT_ONCE: usize = 48;
/// Records that a command works on at a time, and may open again after it was killed.
const UNDER_WAY: usize = 400;
const KEEPERS: usize = 3;
const ERASED: &str = "carecord_vault_removed_total{reason=\"erased\"} ";
const SWEEPS: Duration = Duration::from_secs(300);
const POLL: Duration = Duration::from_millis(25);
const PATIENCE: Duration = Duration::from_secs(3_600);

#[derive(Debug, Serialize)]
struct Step {
    name: &'static str,
    spent: Spent,
    took: Duration,
}

struct Chart {
    trial: Trial,
    patient: Person,
    doctor: Person,
    records: Vec<Id>,
    steps: Vec<Step>,
}

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let most = context.scaled(SIZES[2], SIZES[1]);
    let mut runs = Vec::new();
    for size in SIZES.into_iter().filter(|size| *size <= most) {
        let mut chart = Chart::of(context, size).await?;
        chart.share().await?;
        chart.keep().await?;
        runs.push(chart.steps);
    }
    let (mut lines, mut ok) = (Vec::new(), true);
    for (at, Step { name, took, .. }) in runs[runs.len() - 1].iter().enumerate() {
        let growth = |of: fn(Spent) -> f64| {
            runs.windows(2)
                .map(|two| of(two[1][at].spent) / of(two[0][at].spent))
                .fold(0.0, f64::max)
        };
        let (time, bytes) = (growth(|it| it.seconds), growth(|it| it.bytes));
        ok &= time.max(bytes) <= GROWTH_MAX && (*name != "revoke" || *took < REVOKE_MAX);
        lines.push(format!("{name} {time:.1} and {bytes:.1} ({:.0} s)", took.as_secs_f64()));
    }
    let figure = format!(
        "steepest growth of CPU time and of bytes (time for the most): {}",
        lines.join(", ")
    );
    Ok(context.scale_remark(Finding::new(figure, ok).details(&runs), "100 and 1,000 records"))
}

impl Chart {
    async fn of(context: &Context, size: usize) -> Outcome<Self> {
        let trial = Trial::up(context, "many-records", DEMO).await?;
        let [patient, author, doctor] =
            registered(trial.session(), ["alice", "doctor-a", "doctor-b"]).await?;
        let add = |_| retry(|| author.add_record(patient.id(), b"a finding"));
        let added = stream::iter(0..size).map(add).buffer_unordered(ADDED_AT_ONCE);
        let records = added.map_ok(|it| it.id).try_collect().await.map_err(|it| from_sdk(&it))?;
        Ok(Self { trial, patient, doctor, records, steps: Vec::new() })
    }

    async fn share(&mut self) -> Outcome<()> {
        let size = self.records.len();
        let grant = ["consent grant --to doctor-b --as alice", "consent complete --as alice"];
        self.step("grant", grant, amid_batches(size)).await?;
        counted("shares for the doctor", self.shares_for(&self.doctor).await?, size * KEEPERS)?;
        let trail = self.trial.done(|| self.patient.my_audit()).await?;
        let opens = trail.iter().filter(|entry| entry.act == Act::Open).count();
        counted("records opened again", opens.saturating_sub(size + UNDER_WAY), 0)?;
        let export = self.step("export", ["audit export --as alice"; 2], 0).await?;
        let events = export.matches(r#""resourceType": "AuditEvent""#).count();
        counted("exported events", events, trail.len())?;
        let list = self.step("list", ["record list --as doctor-b"; 2], 0).await?;
        counted("lines of the list", list.lines().count(), 1 + size)?;
        self.trial.done(|| self.doctor.open_record(&self.records[0], Purpose::Treatment)).await?;
        let grants = self.trial.done(|| self.patient.my_grants()).await?;
        let revoke = format!("consent revoke {} --as alice", grants[0].id);
        self.step("revoke", [revoke.as_str(); 2], 1).await?;
        counted("shares left", self.shares_for(&self.doctor).await?, 0)
    }

    async fn keep(&mut self) -> Outcome<()> {
        let size = self.records.len();
        self.step("rotate", ["key rotate --as alice"; 2], amid_batches(size)).await?;
        let session = self.trial.session();
        self.patient = session.person(session.file().user("alice")?, CHANNEL)?;
        counted("shares for the new key", self.shares_for(&self.patient).await?, size * KEEPERS)?;
        let ids = Vec::from_iter(self.records.iter().map(Id::as_str)).join(" ");
        let erase = format!("record erase --batch --as alice {ids}");
        let erased = self.step("erase", [erase.as_str(); 2], size / 10).await?;
        let confirmed = erased.lines().filter(|line| !line.contains("when back")).count();
        counted("erasures with all receipts", confirmed, size)?;
        counted("records left", self.trial.done(|| self.patient.my_records()).await?.len(), 0)
    }

    /// Kills the first command when the ledger has grown by so many blocks, and answers what the second says.
    async fn step(
        &mut self,
        name: &'static str,
        lines: [&str; 2],
        blocks: usize,
    ) -> Outcome<String> {
        let trial = &self.trial;
        idle(trial).await?;
        let [first, second] = lines.map(|line| Vec::from_iter(line.split(' ')));
        let peer = trial.session().file().node("hospital-a")?;
        let height = || chain::height(trial.session(), peer, CHANNEL);
        let (end, before, begun) =
            (height().await? + blocks as u64, Spent::so_far(trial)?, Instant::now());
        let grown = async {
            tokio::time::sleep(POLL).await;
            while height().await.is_ok_and(|height| height < end) {
                tokio::time::sleep(POLL).await;
            }
        };
        tokio::select! {
            ended = trial.run(&first, PATIENCE) => drop(ended?),
            () = grown => {}
        }
        chain::settle(trial.session(), CHANNEL).await?;
        let said = trial.run(&second, PATIENCE).await?;
        let took = begun.elapsed();
        if name == "erase" {
            self.contents_are_gone().await?;
        }
        self.steps.push(Step { name, spent: before.since(trial)?, took });
        Ok(said.out)
    }

    /// Vaults remove erased contents a little later. That is the erasure's work at every size, not only where it lasts long.
    async fn contents_are_gone(&self) -> Outcome<()> {
        let (begun, all) = (Instant::now(), self.records.len() * KEEPERS);
        let of = |node| {
            let (_, metrics) = http_get(node, "/metrics").ok()?;
            metrics.lines().find_map(|line| line.strip_prefix(ERASED)?.parse::<usize>().ok())
        };
        let gone = || self.trial.nodes().iter().filter_map(of).sum();
        while gone() < all && begun.elapsed() < SWEEPS {
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
        counted("erased contents", gone(), all)
    }

    /// How many shares the vaults have that the patient made for somebody's key.
    async fn shares_for(&self, reader: &Person) -> Outcome<usize> {
        let session = self.trial.session();
        let (user, mut shares) = (session.file().user("alice")?, 0);
        for (org, peer) in session.peers(user, CHANNEL)?.iter() {
            let vault = Vault::new(peer, org, CHANNEL, session.signer(user)?);
            let ids = self.records.iter().map(Id::to_string).collect();
            shares += vault
                .find_many(ids, reader.kid().as_str())
                .await
                .map_err(|it| from_sdk(&it))?
                .len();
        }
        Ok(shares)
    }
}

/// Blocks after which a command has made its change, and opened some of so many records.
fn amid_batches(size: usize) -> usize {
    2 + size / UNDER_WAY / 2
}

fn counted(what: &str, found: usize, expected: usize) -> Outcome<()> {
    match found == expected {
        true => Ok(()),
        false => Err(Failure::new(Code::Short, format!("{found} {what}, not {expected}"))),
    }
}
