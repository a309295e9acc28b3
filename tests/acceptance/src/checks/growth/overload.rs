//! Many more callers than a network can serve. Who is turned away comes again when told to, and counts in no latency.
//!
//! A machine's speed changes by more than a tenth from run to run. So a crowd's rate is held against that of a second network, which
//! serves the best number of callers at the same moment. Latency and memory are those of a network that has the machine to itself.

use carecord::error::Outcome;

use super::spent::peak_mib;
use crate::checks::bench;
use crate::trial::{BENCH, Trial};
use crate::{Context, Finding};

const USUAL: [usize; 3] = [64, 256, 512];
const USUAL_SECONDS: usize = 10;
const TIMES: [usize; 3] = [4, 16, 64];
const SECONDS: usize = 30;
const SHARE_MIN: f64 = 0.9;
const P99_MS_MAX: f64 = 2_000.0;
const MEMORY_RATIO_MAX: f64 = 2.0;

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let mut reports = Vec::new();
    for callers in USUAL {
        reports.push(served(context, "calm", callers, USUAL_SECONDS).await?.0);
    }
    let callers = bench::best(&reports)?.in_flight;
    let (mut figure, mut ok, mut peaks) = (format!("best {callers} callers"), true, Vec::new());
    for times in TIMES {
        let crowded = || served(context, "overload", callers * times, SECONDS);
        let (alone, peak) = crowded().await?;
        let ((calm, _), (crowd, _)) =
            tokio::try_join!(served(context, "calm", callers, SECONDS), crowded())?;
        let bench::Report { in_flight, p99_ms, turned_away, .. } = alone;
        let (share, errors) =
            (crowd.committed_per_second / calm.committed_per_second, alone.errors + crowd.errors);
        ok &= share >= SHARE_MIN && p99_ms < P99_MS_MAX && errors == 0;
        figure += &format!(
            "; {in_flight}: {share:.2} of that rate, p99 {p99_ms:.0} ms, {turned_away} rejected, {errors} failed, {peak:.0} MiB"
        );
        reports.extend([alone, calm, crowd]);
        peaks.push(peak);
    }
    ok &= peaks[2] <= peaks[0] * MEMORY_RATIO_MAX;
    Ok(bench::with_errors(Finding::new(figure, ok).details(&reports), &reports))
}

/// A run on a new network, and the most memory of one of its nodes.
async fn served(
    context: &Context,
    name: &str,
    callers: usize,
    seconds: usize,
) -> Outcome<(bench::Report, f64)> {
    let trial = Trial::up(context, name, BENCH).await?;
    Ok((bench::run(&trial, "submit", callers, seconds, &[]).await?, peak_mib(&trial)?))
}
