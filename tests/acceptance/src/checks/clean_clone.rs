//! Group `clone`: the README's commands on a clean clone, what the first of them costs, and installing without a checkout.
//!
//! At full scale everything is compiled again. Below it, only `speed-first-build` begins with empty caches; the others use what
//! this machine has built, and show that a clone is complete.

use std::path::Path;
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};

use crate::checkout::{self, HEAD, cached_in};
use crate::program::{Program, Said};
use crate::suite::cargo;
use crate::{Check, Context, Finding};

const COLD_MAX: Duration = Duration::from_secs(3_600);
/// For builds whose time by the clock is no goal.
const PATIENCE: Duration = Duration::from_secs(4 * 3_600);
/// Prints the seconds that all its processes spent, in user and in system mode, as its last line.
const TIMED_DEMO: &str = "TIMEFORMAT='%0U %0S'; time make demo";

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "clone-demo",
        group: "clone",
        goal: "`make demo` on a clean clone exits 0 within 60 minutes, including all compilation",
        work: |context| Box::pin(command(context, "demo")),
    },
    Check {
        name: "clone-test",
        group: "clone",
        goal: "`make test` on a clean clone exits 0 within 60 minutes",
        work: |context| Box::pin(command(context, "test")),
    },
    Check {
        name: "package-git",
        group: "clone",
        goal: "`cargo install --git` into an empty directory needs no project settings, and `carecord demo` runs",
        work: |context| Box::pin(package(context)),
    },
];

async fn command(context: &Context, target: &str) -> Outcome<Finding> {
    let clone = checkout::clone(context, HEAD).await?;
    let mut make = Program::new("make").args([target]).within(&clone);
    if context.scale >= 1.0 {
        make = cached_in(make, &context.work.join("cold-cache"));
    }
    let said = make.run(COLD_MAX).await?;
    let finding = ended(&format!("{:.1} min", said.took.as_secs_f64() / 60.0), &said);
    Ok(context.scale_remark(finding, "a cache that is warm"))
}

pub(super) async fn first_run(
    context: &Context,
    baseline: &str,
    ratio_max: f64,
) -> Outcome<Finding> {
    let (cache, released_cache) = (context.work.join("first-cache"), checkout::cache_of(baseline));
    // Side by side: a machine's neighbours change its speed from one half hour to the next.
    let (now, released) = tokio::try_join!(
        cold_minutes(context, HEAD, &cache),
        cold_minutes(context, baseline, &released_cache)
    )?;
    let ratio = now / released;
    let figure = format!("{ratio:.2}: {now:.1} CPU minutes, {baseline} takes {released:.1}");
    Ok(Finding::new(figure, ratio <= ratio_max))
}

/// Processor minutes of `make demo` at `commit`, after `cache` was emptied.
async fn cold_minutes(context: &Context, commit: &str, cache: &Path) -> Outcome<f64> {
    if cache.exists() {
        std::fs::remove_dir_all(cache).map_err(|error| Failure::file(cache, &error))?;
    }
    let clone = checkout::clone(context, commit).await?;
    let timed = Program::new("bash").args(["-c", TIMED_DEMO]).within(&clone);
    let said = cached_in(timed, cache).succeed(PATIENCE).await?;
    let times = said.err.lines().last().unwrap_or_default().split(' ');
    let seconds: Result<f64, _> = times.map(str::parse::<f64>).sum();
    let minutes = seconds.map_err(|_| Failure::new(Code::Short, "bash told no times"))? / 60.0;
    context.output.note(&format!("{commit}: {minutes:.1} CPU minutes"));
    Ok(minutes)
}

async fn package(context: &Context) -> Outcome<Finding> {
    let url = format!("file://{}", checkout::clone(context, HEAD).await?.display());
    let root = context.work.join("installed");
    let mut install = Program::new(cargo())
        .args(["install", "--locked", "--git", &url, "carecord", "--features=jemalloc", "--root"])
        .args([&root])
        .within(&context.work)
        // Never a shared folder of builds: cargo would take another commit's crates there for these.
        .without(&[
            "AWS_LC_SYS_NO_JITTER_ENTROPY",
            "BINDGEN_EXTRA_CLANG_ARGS",
            "CARGO_TARGET_DIR",
            "HOST_CFLAGS",
        ]);
    if context.scale >= 1.0 {
        install = install.without(&["ROCKSDB_LIB_DIR", "ROCKSDB_STATIC"]);
    }
    install.succeed(PATIENCE).await?;
    let demo = Program::new(root.join("bin/carecord")).args(["demo"]).within(&root);
    let finding = ended("installed; `carecord demo`", &demo.run(COLD_MAX).await?);
    Ok(context.scale_remark(finding, "RocksDB's library out of the cache"))
}

fn ended(what: &str, said: &Said) -> Finding {
    match said.ok {
        true => Finding::new(format!("{what}, exit 0"), true),
        false => Finding::new(format!("{what}, exit not 0"), false).remark(said.last_words()),
    }
}
