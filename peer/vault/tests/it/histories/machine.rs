//! The machine of a vault in a history: its clock is the runtime's, and its disk takes a seeded time for each step.

use std::cell::Cell;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Once};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use carecord_vault::Machine;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::Dice;

/// What happened in a history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Trace {
    /// The faults, and the clients' requests with their results.
    pub(super) events: Vec<String>,
    /// A hash over the time and the vault of every step that a disk has made.
    pub(super) disk_steps: u64,
}

/// The time and the trace of a history.
pub(super) struct Timeline {
    /// The wall clock at the start. It is the real one, because certificates are checked against that.
    epoch: SystemTime,
    start: Instant,
    pub(super) trace: Mutex<Trace>,
}

/// One run of a vault's process.
pub(super) struct Simulated {
    timeline: Arc<Timeline>,
    vault: usize,
    dice: Mutex<Dice>,
    is_on: Arc<AtomicBool>,
}

impl Timeline {
    pub(super) fn new() -> Self {
        let epoch = UNIX_EPOCH + Duration::from_secs(crate::world::now().unsigned_abs());
        Self { epoch, start: Instant::now(), trace: Mutex::default() }
    }

    fn time(&self) -> SystemTime {
        self.epoch + self.start.elapsed()
    }

    /// Seconds since 1970, and nanoseconds.
    pub(super) fn moment(&self) -> (i64, u32) {
        let since = self.time().duration_since(UNIX_EPOCH).unwrap();
        (since.as_secs() as i64, since.subsec_nanos())
    }

    pub(super) fn note(&self, event: impl std::fmt::Display) {
        let millis = self.start.elapsed().as_millis();
        self.trace.lock().events.push(format!("{millis:>7} ms  {event}"));
    }

    fn note_disk_step(&self, vault: usize) {
        let mut trace = self.trace.lock();
        let mut hasher = DefaultHasher::new();
        (trace.disk_steps, self.start.elapsed(), vault).hash(&mut hasher);
        trace.disk_steps = hasher.finish();
    }
}

impl Simulated {
    pub(super) fn new(timeline: &Arc<Timeline>, vault: usize, dice: Dice) -> Self {
        let is_on = Arc::new(AtomicBool::new(true));
        Self { timeline: Arc::clone(timeline), vault, dice: Mutex::new(dice), is_on }
    }

    /// No further step reaches the disk.
    pub(super) fn switch_off(&self) {
        self.is_on.store(false, Ordering::Relaxed);
    }
}

impl Machine for Simulated {
    fn time(&self) -> SystemTime {
        self.timeline.time()
    }

    /// Each step is atomic. Its delay decides in which order the steps of concurrent work happen.
    fn run_blocking(&self, work: Box<dyn FnOnce() + Send>) {
        let mut dice = self.dice.lock();
        let bound = if dice.one_in(30) { 800 } else { 8 };
        let delay = Duration::from_millis(dice.below(bound) as u64);
        let timeline = Arc::clone(&self.timeline);
        let is_on = Arc::clone(&self.is_on);
        let vault = self.vault;
        tokio::spawn(async move {
            tokio::time::sleep(delay).await;
            if is_on.load(Ordering::Relaxed) {
                timeline.note_disk_step(vault);
                work();
            }
        });
    }
}

/// How many panics this thread has had. The runtime and the scheduler catch those of a vault, such as a failed assertion.
pub(super) fn panics() -> u64 {
    thread_local!(static PANICS: Cell<u64> = const { Cell::new(0) });
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let print = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            PANICS.set(PANICS.get() + 1);
            print(panic);
        }));
    });
    PANICS.get()
}
