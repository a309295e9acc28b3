use tokio::time::{Instant, sleep};

use super::*;

const SECOND: Duration = Duration::from_secs(1);

/// The seconds at which a job's steps began.
type Steps = Arc<Mutex<Vec<u64>>>;

/// Gives the scripted answers, each after working for `duration`, and then waits for alarms. `None` panics.
struct Scripted {
    answers: std::vec::IntoIter<Option<Next>>,
    duration: Duration,
    start: Instant,
    steps: Steps,
}

impl Job for Scripted {
    async fn step(&mut self) -> Next {
        self.steps.lock().push(self.start.elapsed().as_secs());
        sleep(self.duration).await;
        self.answers.next().unwrap_or(Some(Next::ON_ALARM)).expect("a scripted panic")
    }
}

fn scripted(duration: Duration, answers: Vec<Option<Next>>) -> (Scripted, Steps) {
    let steps = Steps::default();
    let answers = answers.into_iter();
    (Scripted { answers, duration, start: Instant::now(), steps: Arc::clone(&steps) }, steps)
}

#[tokio::test(start_paused = true)]
async fn a_slow_step_holds_up_no_other_job_and_routine_work_counts_as_idle() {
    let scheduler = Scheduler::default();
    let (slow, slow_steps) = scripted(100 * SECOND, vec![Some(Next::routine(1_000 * SECOND))]);
    let (quick, quick_steps) = scripted(SECOND, vec![Some(Next::unfinished(SECOND)); 2]);
    let _jobs = [scheduler.add(slow, Next::NOW), scheduler.add(quick, Next::NOW)];
    let start = Instant::now();
    scheduler.until_idle().await;
    assert_eq!(start.elapsed(), 100 * SECOND);
    assert_eq!((slow_steps.lock().clone(), quick_steps.lock().clone()), (vec![0], vec![0, 2, 4]));
}

#[tokio::test(start_paused = true)]
async fn an_alarm_during_a_step_is_not_lost_and_does_not_shorten_the_rest() {
    let scheduler = Scheduler::default();
    let alarm = Arc::default();
    let (job, steps) = scripted(2 * SECOND, vec![Some(Next::ON_ALARM.after_rest(5 * SECOND))]);
    let _job = scheduler.add_with_alarm(job, Next::NOW, &alarm);
    sleep(SECOND).await;
    alarm.raise();
    alarm.raise();
    scheduler.until_idle().await;
    sleep(100 * SECOND).await;
    assert_eq!(*steps.lock(), [0, 7]);
}

#[tokio::test(start_paused = true)]
async fn a_hold_waits_for_the_running_step_and_lets_no_other_begin() {
    let scheduler = Scheduler::default();
    let (job, steps) = scripted(2 * SECOND, vec![Some(Next::NOW)]);
    let _job = scheduler.add(job, Next::NOW);
    sleep(SECOND).await;
    let held = scheduler.hold().await;
    sleep(10 * SECOND).await;
    drop(held);
    scheduler.until_idle().await;
    assert_eq!(*steps.lock(), [0, 12]);
}

#[tokio::test(start_paused = true)]
async fn a_job_survives_a_panic_and_ends_when_it_is_dropped() {
    let scheduler = Scheduler::default();
    let (job, steps) = scripted(SECOND, vec![None, Some(Next::unfinished(100 * SECOND))]);
    let job = scheduler.add(job, Next::NOW);
    sleep(70 * SECOND).await;
    assert!(!scheduler.is_idle());
    drop(job);
    assert!(scheduler.is_idle());
    sleep(1_000 * SECOND).await;
    assert_eq!(*steps.lock(), [0, 61]);
}
