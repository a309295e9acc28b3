//! Turns a tier and a selection into jobs, and into the lines of the report that those jobs decide.

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};

use super::catalog::Test;
use super::job::Job;
use super::settings::{Selection, Settings};
use super::tiers::{Tier, Tiers};
use crate::suite::{self, Row};
use crate::{Context, checks, status};

/// The group of the lines that stand for a tier's own tests.
pub(super) const TESTS: &str = "tests";
/// The name, group and goal of the line for the slow tests.
pub(super) const SLOW_TESTS: [&str; 3] =
    ["slow-tests", TESTS, "The tests that the quick tier omits pass"];
/// The durations assumed for a slow or end-to-end test, and for a check that has none recorded.
const SLOW_TEST_SECONDS: i64 = 20;
const CHECK_SECONDS: i64 = 60;
/// The least that a job reserves. A record shows the cores that a job got, and on a full machine that is less than it needs. If
/// it could lower a reservation, each recorded run would put more jobs side by side than the one before.
const CORES_MIN: f64 = 0.5;
/// The same for a check that keeps a browser and a network busy.
const BROWSER_CORES_MIN: f64 = 1.0;

#[derive(Default)]
pub(super) struct Plan {
    pub(super) jobs: Vec<Job>,
    pub(super) entries: Vec<Entry>,
}

/// A line of the report.
pub(super) struct Entry {
    pub(super) name: String,
    pub(super) group: String,
    pub(super) goal: String,
    /// Indexes into the plan's jobs.
    pub(super) jobs: Vec<usize>,
}

impl Plan {
    pub(super) fn new(settings: &Settings, tiers: &Tiers, tests: &[Test]) -> Outcome<Self> {
        tiers.validate(tests, &checks::all())?;
        let mut plan = Self::default();
        match settings.context.tier {
            Tier::Quick => plan.add_quick_tests(&settings.selection, tiers, tests)?,
            Tier::Full | Tier::Measure => plan.add_checks(settings, tiers, tests)?,
        }
        plan.arrange(tiers, settings.budget.is_some());
        Ok(plan)
    }

    /// Here `ONLY` has parts of test ids, and also finds slow tests.
    fn add_quick_tests(
        &mut self,
        selection: &Selection,
        tiers: &Tiers,
        tests: &[Test],
    ) -> Outcome<()> {
        let only = &selection.only;
        if selection.group.is_some() {
            return Err(Failure::new(Code::Argument, "tests have no groups")
                .hint("use GROUP with `make acceptance`"));
        }
        if let Some(part) = only.iter().find(|part| !tests.iter().any(|it| it.id().contains(*part)))
        {
            return Err(Failure::new(Code::Argument, format!("no test has {part:?} in its name"))
                .hint("`make test LIST=1` lists the tests"));
        }
        let is_chosen = |id: &str| match only.is_empty() {
            true => !tiers.slow_tests.contains(id),
            false => only.iter().any(|part| id.contains(part)),
        };
        let jobs = self.test_jobs(tests.iter().filter(|it| is_chosen(&it.id())), &[]);
        self.add_entry(["quick-tests", TESTS, "The tests of the quick tier pass"], jobs);
        Ok(())
    }

    fn add_checks(&mut self, settings: &Settings, tiers: &Tiers, tests: &[Test]) -> Outcome<()> {
        let Settings { selection, context, .. } = settings;
        for check in checks::all().iter().filter(|it| selection.includes(it.name, it.group)) {
            if context.judges_speed() || !tiers.is_measurement(check.name) {
                self.add_entry([check.name, check.group, check.goal], vec![self.jobs.len()]);
                self.jobs.push(Job { id: check.name.to_owned(), ..Job::default() });
            }
        }
        for (name, row) in suite::rows()? {
            if selection.includes(&name, &row.group) {
                self.add_row(context, &name, &row, tests)?;
            }
        }
        if selection.includes(SLOW_TESTS[0], TESTS) {
            let jobs =
                self.test_jobs(tests.iter().filter(|it| tiers.slow_tests.contains(&it.id())), &[]);
            self.add_entry(SLOW_TESTS, jobs);
        }
        selection.require(&Vec::from_iter(self.entries.iter().map(|it| &*it.name)), "this tier")
    }

    fn add_row(&mut self, context: &Context, name: &str, row: &Row, tests: &[Test]) -> Outcome<()> {
        let sizes =
            row.sizes.iter().map(|(name, it)| (name.clone(), context.scaled(it.full, it.least)));
        let selected =
            row.tests.iter().map(|suite| suite.select(tests)).collect::<Outcome<Vec<_>>>()?;
        let jobs = self.test_jobs(selected.concat(), &Vec::from_iter(sizes));
        self.add_entry([name, &row.group, &row.goal], jobs);
        Ok(())
    }

    fn add_entry(&mut self, texts: [&str; 3], jobs: Vec<usize>) {
        let [name, group, goal] = texts.map(str::to_owned);
        self.entries.push(Entry { name, group, goal, jobs });
    }

    /// The jobs of these tests. A test that is already planned at the same sizes gets no second job.
    fn test_jobs<'a>(
        &mut self,
        tests: impl IntoIterator<Item = &'a Test>,
        sizes: &[(String, usize)],
    ) -> Vec<usize> {
        let job = |test: &Test| {
            let id = test.id();
            self.jobs.iter().position(|it| it.id == id && it.sizes == sizes).unwrap_or_else(|| {
                self.jobs.push(Job {
                    id,
                    test: Some(test.clone()),
                    sizes: sizes.to_vec(),
                    ..Job::default()
                });
                self.jobs.len() - 1
            })
        };
        tests.into_iter().map(job).collect()
    }

    /// Long jobs start first, so that no core is idle at the end. With a time budget short ones do, so that most jobs finish.
    fn arrange(&mut self, tiers: &Tiers, has_budget: bool) {
        let recorded = status::costs();
        for job in &mut self.jobs {
            let locks = tiers.locks.iter().filter(|(_, holders)| holders.contains(&job.id));
            job.locks = locks.map(|(name, _)| name.clone()).collect();
            job.is_alone = tiers.alone.contains(&job.id);
            let guess = match &job.test {
                None => CHECK_SECONDS,
                Some(test) if test.is_end_to_end() || tiers.slow_tests.contains(&job.id) => {
                    SLOW_TEST_SECONDS
                }
                Some(_) => 0,
            };
            let cost = recorded.get(&job.id);
            let seconds = cost.map_or(guess, |cost| cost.seconds as i64);
            let least =
                if tiers.browsers.contains(&job.id) { BROWSER_CORES_MIN } else { CORES_MIN };
            job.cores = cost.map_or(least, |cost| cost.cores.max(least));
            job.rank = match has_budget {
                true if tiers.long_builds.contains(&job.id) => None,
                // Only the very first job finds the machine idle without waiting for all others.
                _ if tiers.first.contains(&job.id) && job.is_alone => Some(i64::MIN),
                _ if tiers.first.contains(&job.id) => Some(i64::MIN + 1),
                _ if job.is_alone => Some(i64::MAX),
                true => Some(seconds),
                // The holders of a lock run one after another, so together they are one long job.
                false if !job.locks.is_empty() => Some(i64::MIN + 1),
                false => Some(-seconds),
            };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_budget_puts_fault_cases_first_and_leaves_long_builds_out() {
        let jobs = ["demo", "faults-chart", "compat", "faults-operations"]
            .map(|id| Job { id: id.into(), ..Job::default() });
        let mut plan = Plan { jobs: jobs.into(), entries: Vec::new() };
        plan.arrange(&Tiers::read().unwrap(), true);
        assert!(
            plan.jobs[1].rank.unwrap() < plan.jobs[0].rank.unwrap() && plan.jobs[2].rank.is_none()
        );
        assert!(plan.jobs[3].is_alone && plan.jobs[3].rank.unwrap() < plan.jobs[1].rank.unwrap());
        plan.arrange(&Tiers::read().unwrap(), false);
        assert!(plan.jobs.iter().all(|it| it.rank.is_some()));
    }

    #[test]
    fn a_check_with_a_browser_reserves_a_whole_core() {
        let job = Job { id: "portal-demo".into(), ..Job::default() };
        let mut plan = Plan { jobs: vec![job], entries: Vec::new() };
        plan.arrange(&Tiers::read().unwrap(), false);
        assert!(plan.jobs[0].cores >= 1.0);
    }
}
