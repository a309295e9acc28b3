//! The environment variables of a run. `docs/internals/testing.md` describes them.

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::output::{Format, Output};

use super::cores;
use super::tiers::{Tier, Tiers};
use crate::homes::{self, Homes};
use crate::{Context, checks};

/// The variables that steer a whole run. A job must not inherit them, because it may call `make` itself.
pub(super) const NOT_INHERITED: [&str; 9] = [
    "ONLY",
    "GROUP",
    "BUILD",
    "JOBS",
    "MINUTES",
    "MAKEFLAGS",
    "CARECORD_STATUS",
    "CARECORD_OUTPUT",
    "CARECORD_DIR",
];
/// Jobs that were all waiting can all become busy at once, and must then still meet their timeouts.
const JOBS_PER_CORE_MAX: usize = 3;
/// Checks that `GROUP` also selects under a second name: check, group.
const SECOND_GROUPS: [(&str, &str); 7] = [
    ("alerts-live", "operations"),
    ("hosts-upgrade", "operations"),
    ("released", "access"),
    ("claims-released", "privacy"),
    ("insurers-day", "claims"),
    ("sdk-insurer", "claims"),
    ("bystander", "claims"),
];

pub(super) struct Settings {
    pub(super) context: Context,
    pub(super) selection: Selection,
    /// The most jobs that run at once.
    pub(super) width: usize,
    /// The cores that jobs can reserve. `JOBS` lifts this limit.
    pub(super) cores: f64,
    /// After this time the run ends, and reports the rest as left out.
    pub(super) budget: Option<Duration>,
    pub(super) report_file: PathBuf,
    status_page: Option<PathBuf>,
}

/// `ONLY` and `GROUP`.
#[derive(Default)]
pub(super) struct Selection {
    pub(super) only: Vec<String>,
    pub(super) group: Option<String>,
}

impl Settings {
    pub(super) fn from_environment(tiers: &Tiers) -> Outcome<Self> {
        let selection = Selection::new(variable("ONLY").as_deref(), variable("GROUP"));
        let tier =
            parsed("TIER", "quick, full or measure")?.unwrap_or_else(|| selection.tier(tiers));
        let report_file = variable("CARECORD_REPORT")
            .map_or_else(|| cache().join("acceptance.json"), PathBuf::from);
        let own = std::env::current_exe().map_err(|error| Failure::new(Code::File, error))?;
        let context = Context {
            tier,
            scale: scale(if tier == Tier::Full { tiers.full_scale } else { 1.0 })?,
            work: cache().join(format!("run-{}", std::process::id())),
            reports: report_file.parent().map(PathBuf::from).unwrap_or_default(),
            binary: own.with_file_name("carecord"),
            output: output(),
            homes: variable(homes::VARIABLE).as_deref().map(Homes::parse).transpose()?,
        };
        let jobs = parsed("JOBS", "a whole number above 0")?.map(NonZeroUsize::get);
        let jobs = jobs.or_else(|| context.judges_speed().then_some(1));
        let minutes: Option<u32> = parsed("MINUTES", "a whole number")?;
        Ok(Self {
            context,
            selection,
            width: jobs.unwrap_or_else(|| JOBS_PER_CORE_MAX * cores::count()),
            cores: if jobs.is_some() { f64::INFINITY } else { cores::count() as f64 },
            budget: minutes.map(|it| Duration::from_secs(60) * it),
            report_file,
            status_page: variable("CARECORD_STATUS").map(PathBuf::from),
        })
    }

    /// The page that records this run. A tier is recorded only as a whole.
    pub(super) fn status_page(&self) -> Option<&Path> {
        let is_whole = self.selection.is_everything() && self.budget.is_none();
        self.status_page.as_deref().filter(|_| is_whole && self.context.homes.is_none())
    }
}

impl Selection {
    pub(super) fn new(only: Option<&str>, group: Option<String>) -> Self {
        // An empty text would select every test. Commas alone count as one name, which is then refused as unknown.
        let names = only.into_iter().flat_map(|it| it.split(',')).filter(|it| !it.is_empty());
        let names = Vec::from_iter(names.map(str::to_owned));
        let only = if names.is_empty() { Vec::from_iter(only.map(str::to_owned)) } else { names };
        Self { only, group }
    }

    pub(super) fn is_everything(&self) -> bool {
        self.only.is_empty() && self.group.is_none()
    }

    pub(super) fn includes(&self, name: &str, group: &str) -> bool {
        let is_in = |it: &str| it == group || SECOND_GROUPS.contains(&(name, it));
        (self.only.is_empty() || self.only.iter().any(|it| it == name))
            && self.group.as_deref().is_none_or(is_in)
    }

    /// A name that selects nothing is a mistake, not an empty success. `place` is where `selected` was looked for.
    pub(super) fn require(&self, selected: &[&str], place: &str) -> Outcome<()> {
        let unknown = self.only.iter().find(|name| !selected.contains(&name.as_str()));
        let lacking = match (unknown, &self.group) {
            (Some(name), None) => format!("check {name:?}"),
            (Some(name), Some(group)) => format!("check {name:?} in the group {group:?}"),
            (None, Some(group)) if selected.is_empty() => format!("group {group:?}"),
            (None, _) => return Ok(()),
        };
        Err(Failure::new(Code::Argument, format!("{place} has no {lacking}"))
            .hint("`make acceptance LIST=1` lists the checks and their groups"))
    }

    /// The full tier, unless it lacks a named check or the whole group.
    fn tier(&self, tiers: &Tiers) -> Tier {
        let mut chosen = checks::all();
        chosen.retain(|it| self.includes(it.name, it.group));
        let measured = chosen.iter().filter(|it| tiers.is_measurement(it.name)).count();
        let needs_measure = measured > 0 && (!self.only.is_empty() || measured == chosen.len());
        if needs_measure { Tier::Measure } else { Tier::Full }
    }
}

pub(super) fn output() -> Output {
    let is_json = variable("CARECORD_OUTPUT").is_some_and(|format| format == "json");
    Output::new(if is_json { Format::Json } else { Format::Table }, false)
}

/// A directory on a real disk. The temporary directory may be in memory, where a sync means nothing.
pub(crate) fn cache() -> PathBuf {
    let home = || variable("HOME").map(|home| Path::new(&home).join(".cache/carecord"));
    variable("CARECORD_CACHE").map(PathBuf::from).or_else(home).unwrap_or_else(std::env::temp_dir)
}

fn scale(default: f64) -> Outcome<f64> {
    const TAKES: &str = "a number above 0 up to 1";
    let scale = parsed("SCALE", TAKES)?.unwrap_or(default);
    if scale > 0.0 && scale <= 1.0 { Ok(scale) } else { Err(invalid("SCALE", TAKES)) }
}

fn parsed<T: FromStr>(name: &str, takes: &str) -> Outcome<Option<T>> {
    variable(name).map(|text| text.parse().map_err(|_| invalid(name, takes))).transpose()
}

fn invalid(name: &str, takes: &str) -> Failure {
    Failure::new(
        Code::Argument,
        format!("{name} is {:?}; it takes {takes}", variable(name).unwrap_or_default()),
    )
}

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|text| !text.is_empty())
}

#[cfg(test)]
mod tests {
    use carecord::error::Exit;

    use super::*;

    fn selection(only: Option<&str>, group: Option<&str>) -> Selection {
        Selection::new(only, group.map(str::to_owned))
    }

    #[test]
    fn checks_are_chosen_by_name_and_group() {
        let names = |only, group| {
            let all = [("a", "network"), ("b", "network"), ("c", "health")].into_iter();
            String::from_iter(
                all.filter(|it| selection(only, group).includes(it.0, it.1)).map(|it| it.0),
            )
        };
        assert_eq!(names(None, None), "abc");
        assert_eq!(names(None, Some("network")), "ab");
        assert_eq!(names(Some("c"), None), "c");
        assert_eq!(names(Some("c,a"), None), "ac");
    }

    #[test]
    fn a_name_that_chooses_nothing_fails() {
        assert!(selection(None, Some("x")).require(&[], "it").is_err());
        assert!(selection(Some("a"), None).require(&["a"], "it").is_ok());
        for names in ["x", "a,x"] {
            let refusal = selection(Some(names), None).require(&["a"], "it").unwrap_err();
            assert_eq!(refusal.kind(), Exit::Usage);
        }
    }

    #[test]
    fn a_stray_comma_selects_nothing_more() {
        assert_eq!(selection(Some(",a,,b,"), None).only, ["a", "b"]);
        assert!(!selection(Some(","), None).is_everything());
    }

    #[test]
    fn a_check_with_a_second_group_is_chosen_by_both() {
        for group in ["promises", "access"] {
            assert!(selection(None, Some(group)).includes("released", "promises"));
        }
    }

    #[test]
    fn naming_a_measurement_selects_the_measure_tier() {
        let tier = |only, group| selection(only, group).tier(&Tiers::read().unwrap());
        assert_eq!(
            [tier(None, None), tier(None, Some("network")), tier(Some("released"), None)],
            [Tier::Full; 3]
        );
        assert_eq!(
            [tier(None, Some("speed")), tier(Some("demo,speed-writes"), None)],
            [Tier::Measure; 2]
        );
    }
}
