//! Runs jobs side by side, and shows their progress.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use carecord::cli::interrupt::wait_for_interrupt_or_hangup;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use futures::stream::{FuturesUnordered, StreamExt};
use tokio::time::MissedTickBehavior;

use super::Tier;
use super::cores::Usage;
use super::job::{Finished, Job};
use super::report::duration_text;
use super::settings::Settings;

/// The longest time without a line of output.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(20);
/// How often one more job may start on cores that are partly idle.
const LOAD_INTERVAL: Duration = Duration::from_secs(3);
/// A reservation is an average, so while the cores are idle they may be reserved this many times over.
const IDLE_OVERBOOKING: f64 = 1.5;
/// How much of a failed job's output is shown.
const LOG_LINES_SHOWN: usize = 60;
/// More failures than this have a common cause, which repeating them would not show.
const REPEATS_MAX: usize = 10;

/// The results by the indexes of their jobs. A job that had not finished when the run ended has none.
pub(super) type Results = BTreeMap<usize, Finished>;

pub(super) async fn run(jobs: &[Job], settings: &Settings, results: &mut Results) -> Outcome<()> {
    let interrupted = Failure::new(Code::Short, "the run was interrupted")
        .hint("the summary covers what had finished");
    // Whichever branch ends first, the running jobs are dropped, and that kills their processes.
    let outcome = tokio::select! {
        // Ctrl-C also reaches the jobs, which must not be reported as failed for that.
        biased;
        interrupt = wait_for_interrupt_or_hangup() => interrupt.and(Err(interrupted)),
        () = tokio::time::sleep(settings.budget.unwrap_or(Duration::MAX)) => Ok(()),
        outcome = async {
            drain(jobs, settings, results).await?;
            repeat_failed(jobs, settings, results).await
        } => outcome,
    };
    // The directory stays if it has the logs of a failed job.
    let _ = std::fs::remove_dir(&settings.context.work);
    outcome
}

async fn drain(jobs: &[Job], settings: &Settings, results: &mut Results) -> Outcome<()> {
    let (begun, context) = (Instant::now(), &settings.context);
    let (mut queue, mut running) = (Queue::new(jobs, settings.width), FuturesUnordered::new());
    let total = queue.waiting.len();
    let mut ticks = tokio::time::interval(PROGRESS_INTERVAL);
    let (mut usage, mut load_ticks) = (Usage::now(), tokio::time::interval(LOAD_INTERVAL));
    load_ticks.reset();
    // After a suspended machine wakes up, a burst of ticks would each find the cores idle and start a job.
    load_ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let start = async |index: usize| (index, jobs[index].run(context, index).await);
    loop {
        running.extend(std::iter::from_fn(|| queue.start_next(settings.cores)).map(start));
        let text = tokio::select! {
            _ = load_ticks.tick() => {
                if usage.had_spare_capacity() {
                    running.extend(queue.start_next(settings.cores * IDLE_OVERBOOKING).map(start));
                }
                None
            }
            _ = ticks.tick() => queue.running.first().map(|it| format!("running  {}", jobs[*it].id)),
            next = running.next() => {
                let Some((index, finished)) = next else { return Ok(()) };
                queue.finish(index);
                announcement(&jobs[index], results.entry(index).or_insert(finished?))
            }
        };
        if let Some(text) = text {
            let time = duration_text(begun.elapsed().as_secs_f64());
            context.output.note(&format!("{time:>11} {:>5}/{total}  {text}", results.len()));
            ticks.reset();
        }
    }
}

/// Repeats each failed job of the full tier once, with nothing beside it. The job stays failed: a pass only shows that the defect
/// depends on timing or load.
async fn repeat_failed(jobs: &[Job], settings: &Settings, results: &mut Results) -> Outcome<()> {
    let context = &settings.context;
    let failed = Vec::from_iter(results.iter_mut().filter(|(_, finished)| finished.log.is_some()));
    let has_run_alone = jobs.len() == 1 || settings.width == 1;
    if context.tier != Tier::Full || has_run_alone || failed.len() > REPEATS_MAX {
        return Ok(());
    }
    for (index, finished) in failed {
        let job = &jobs[*index];
        context.output.note(&format!("repeating {} alone", job.id));
        // A number of its own leaves the logs of the first attempt in place.
        let second = job.run(context, jobs.len() + index).await?;
        finished.passed_alone = Some(second.log.is_none());
    }
    Ok(())
}

/// A test that passes prints nothing, because its output is full of errors that it provoked on purpose.
fn announcement(job: &Job, finished: &Finished) -> Option<String> {
    let figure = finished.finding.as_ref().map(|it| format!(": {}", it.figure)).unwrap_or_default();
    let line = format!("{} ({}){figure}", job.id, duration_text(finished.took.as_secs_f64()));
    let Some(log) = &finished.log else {
        let verdict = if finished.finding.as_ref()?.ok { "passed  " } else { "left out" };
        return Some(format!("{verdict} {line}"));
    };
    let text = std::fs::read_to_string(log).unwrap_or_default();
    let last = text.lines().skip(text.lines().count().saturating_sub(LOG_LINES_SHOWN));
    Some(format!("FAILED   {line}{}", String::from_iter(last.flat_map(|it| ["\n    ", it]))))
}

/// Decides which job may start next.
struct Queue<'a> {
    jobs: &'a [Job],
    width: usize,
    waiting: Vec<usize>,
    running: Vec<usize>,
}

impl<'a> Queue<'a> {
    fn new(jobs: &'a [Job], width: usize) -> Self {
        let mut waiting = Vec::from_iter((0..jobs.len()).filter(|it| jobs[*it].rank.is_some()));
        waiting.sort_by_key(|it| jobs[*it].rank);
        Self { jobs, width, waiting, running: Vec::new() }
    }

    /// The first job whose reservation still fits into `cores`. With nothing running, any job may start, so the queue always empties.
    fn start_next(&mut self, cores: f64) -> Option<usize> {
        if self.running.len() >= self.width {
            return None;
        }
        let running = Vec::from_iter(self.running.iter().map(|index| &self.jobs[*index]));
        let reserved: f64 = running.iter().map(|job| job.cores).sum();
        let may_start = |job: &Job| {
            let fits = running.is_empty() || reserved + job.cores <= cores;
            fits && !running.iter().any(|other| conflict(job, other))
        };
        let position = self.waiting.iter().position(|it| may_start(&self.jobs[*it]))?;
        self.running.push(self.waiting.remove(position));
        self.running.last().copied()
    }

    fn finish(&mut self, index: usize) {
        self.running.retain(|it| *it != index);
    }
}

fn conflict(one: &Job, other: &Job) -> bool {
    one.is_alone || other.is_alone || one.locks.iter().any(|it| other.locks.contains(it))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn jobs_start_by_rank_within_the_width_and_their_locks() {
        let job = |rank| Job { rank: Some(rank), ..Job::default() };
        let locked = |rank| Job { locks: vec!["ports".into()], ..job(rank) };
        let jobs = [
            job(5),
            locked(1),
            locked(2),
            Job { is_alone: true, ..job(3) },
            job(4),
            job(6),
            Job::default(),
        ];
        let mut queue = Queue::new(&jobs, 2);
        let rounds = [(); 5].map(|()| {
            let started = Vec::from_iter(std::iter::from_fn(|| queue.start_next(2.0)));
            started.iter().for_each(|it| queue.finish(*it));
            started
        });
        assert_eq!(rounds, [vec![1, 4], vec![2, 0], vec![3], vec![5], vec![]]);
    }

    #[test]
    fn a_job_starts_only_if_the_cores_that_it_needs_are_free() {
        let jobs =
            [3.0, 1.5, 1.0, 0.25, 0.25].map(|cores| Job { cores, rank: Some(0), ..Job::default() });
        let mut queue = Queue::new(&jobs, 6);
        let rounds = [(); 3].map(|()| {
            let started = Vec::from_iter(std::iter::from_fn(|| queue.start_next(2.0)));
            started.iter().for_each(|index| queue.finish(*index));
            started
        });
        assert_eq!(rounds, [vec![0], vec![1, 3, 4], vec![2]]);
    }
}
