//! `claims-growth`: a decision must not get more expensive with the number of the member's claims.

use std::time::{Duration, Instant};

use carecord::clock::now_unix_s;
use carecord::error::Outcome;
use carecord::process::Process;
use carecord_client::claims::Client;
use carecord_health::ids::Id;

use super::broken;
use super::office::{CLERKS, DOCTORS, Office, submit};
use super::scenario::{CHECK_UP, Claim, Day, Line, THERAPY, VISIT, X_RAY};
use crate::trial::process;
use crate::{Context, Finding};

const CLAIMS: usize = 1_000;
/// Costs are measured over so many claims, up to the one that is named.
const SAMPLES: usize = 21;
const RATIO_MAX: f64 = 2.0;
const CHARGE: i64 = 10_000;
const INSURER_PAYS: u64 = 8_000;

struct Run {
    office: Office,
    doctor: Client,
    clerk: Client,
    new_year: Day,
}

/// Two members take turns at the end, so that both are measured under the same load of the machine.
pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let many = context.scaled(CLAIMS, 50);
    let (counts, samples) = ([many / 10, many], SAMPLES.min(many / 10));
    let run = Run::start(context).await?;
    let members = &run.office.patients[0];
    let mut early = Vec::new();
    for (member, count) in members.iter().zip(counts) {
        Box::pin(run.clerk.enrol(member, run.new_year, run.new_year + 364, None)).await?;
        for number in 0..count - samples {
            let cost = run.cost(member, number).await?;
            if (counts[0] - samples..counts[0]).contains(&number) {
                early.push(cost);
            }
        }
    }
    let mut costs = [Vec::new(), Vec::new()];
    for left in (1..=samples).rev() {
        for at in 0..2 {
            costs[at].push(run.cost(&members[at], counts[at] - left).await?);
        }
    }
    let [[_, early_cpu], [few_ms, few_cpu], [many_ms, many_cpu]] =
        [&early, &costs[0], &costs[1]].map(|it| typical(it));
    let ratios = [many_ms / few_ms, many_cpu / few_cpu, many_cpu / early_cpu];
    let figure = format!(
        "claim {many} takes {many_ms:.0} ms and {many_cpu:.0} ms of CPU time: {:.2} and {:.2} times another member's claim {few} \
         at the same moment, and {:.2} times the CPU time of the member's own claim {few}; median time and mean CPU time of {samples} claims",
        ratios[0],
        ratios[1],
        ratios[2],
        few = counts[0],
    );
    let finding = Finding::new(figure, ratios.iter().all(|ratio| *ratio <= RATIO_MAX));
    Ok(context.scale_remark(finding, &format!("{many} claims")))
}

/// The median time and the mean CPU time, in milliseconds. The kernel's CPU ticks are too coarse for a median.
fn typical(costs: &[[Duration; 2]]) -> [f64; 2] {
    let mut times = Vec::from_iter(costs.iter().map(|[time, _]| *time));
    times.sort();
    let cpu = costs.iter().map(|[_, cpu]| cpu).sum::<Duration>() / costs.len() as u32;
    [times[times.len() / 2], cpu].map(|it| it.as_secs_f64() * 1_000.0)
}

impl Run {
    async fn start(context: &Context) -> Outcome<Self> {
        let office = Office::open(context, "claims-growth", &[2]).await?;
        office
            .town
            .run("claim plan --hospital A --share 20 --filing-days 900 --out plan --as clerk-I")
            .await?;
        let (doctor, clerk) =
            (office.client(DOCTORS[0], "plan")?, office.client(CLERKS[0], "plan")?);
        let days_this_year = i64::from(time::OffsetDateTime::now_utc().ordinal());
        Ok(Self { office, doctor, clerk, new_year: now_unix_s() / 86_400 - days_this_year - 364 })
    }

    /// Submits a claim. Returns the time and the CPU time that the clerk needs to find, open and decide it.
    async fn cost(&self, member: &Id, number: usize) -> Outcome<[Duration; 2]> {
        let (code, day) =
            ([VISIT, X_RAY, CHECK_UP, THERAPY][number % 4], self.new_year + number as i64 / 4);
        let lines =
            vec![Line { code, modifier: None, from: day, until: day, units: 1, charge: CHARGE }];
        let number = format!("{member}-{number}");
        let claim = Claim { number, version: 1, hospital: 0, plan: 0, lines, other_payer: None };
        submit(&self.doctor, member, &claim, "active").await?;
        let (cpu, started) = (self.cpu()?, Instant::now());
        let decided = Box::pin(self.clerk.decide_all(false)).await?;
        let cost = [started.elapsed(), self.cpu()? - cpu];
        // The client warns if it decides without having opened the record.
        let warnings = self.clerk.take_warnings();
        let paid = Vec::from_iter(decided.done.iter().map(|it| it.totals.insurer));
        if paid != [INSURER_PAYS] || !warnings.is_empty() {
            return Err(broken(format!(
                "claim {}: the insurer pays {paid:?} {warnings:?}",
                claim.number
            )));
        }
        Ok(cost)
    }

    /// Of all nodes and the client.
    fn cpu(&self) -> Outcome<Duration> {
        let nodes = self.office.town.trial.nodes().iter().map(|node| process(node).ok());
        let all = nodes.chain([Process::running(std::process::id())]);
        all.map(|it| it?.cpu())
            .sum::<Option<_>>()
            .ok_or_else(|| broken("a process's CPU time cannot be read"))
    }
}
