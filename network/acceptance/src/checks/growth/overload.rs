//! Many more callers than a network can serve. Who is turned away comes again when told to, and counts in no latency.

use carecord::error::Outcome;

use super::spent::peak_mib;
use crate::checks::bench;
use crate::trial::{BENCH, Trial};
use crate::{Context, Finding};

const USUAL: [usize; 3] = [64, 256, 512];
const USUAL_SECONDS: usize = 10;
const TIMES: [usize; 3] = [4, 16, 64];
const SECONDS: usize = 40;
const SHARE_MIN: f64 = 0.9;
const P99_MS_MAX: f64 = 2_000.0;
const MEMORY_RATIO_MAX: f64 = 2.0;

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let mut usual = Vec::new();
    for callers in USUAL {
        usual.push(served(context, callers, USUAL_SECONDS).await?.0);
    }
    let (best, _) = served(context, bench::best(&usual)?.in_flight, SECONDS).await?;
    let (mut reports, mut peaks, mut lines, mut ok) = (Vec::new(), Vec::new(), Vec::new(), true);
    for times in TIMES {
        let (report, peak) = served(context, best.in_flight * times, SECONDS).await?;
        let share = report.committed_per_second / best.committed_per_second;
        ok &= share >= SHARE_MIN && report.p99_ms < P99_MS_MAX && report.errors == 0;
        lines.push(format!(
            "{times} times: {share:.2}, p99 {:.0} ms, {} turned away, {} failed, {peak:.0} MiB",
            report.p99_ms, report.turned_away, report.errors
        ));
        reports.push(report);
        peaks.push(peak);
    }
    ok &= peaks[2] <= peaks[0] * MEMORY_RATIO_MAX;
    let (rate, callers) = (best.committed_per_second, best.in_flight);
    let figure = format!("{rate:.0} tx/s with {callers} callers; {}", lines.join("; "));
    Ok(bench::with_errors(Finding::new(figure, ok).details(&reports), &reports))
}

/// A run on a new network, and the most memory of one of its nodes.
async fn served(
    context: &Context,
    callers: usize,
    seconds: usize,
) -> Outcome<(bench::Report, f64)> {
    let trial = Trial::up(context, "overload", BENCH).await?;
    Ok((bench::run(&trial, "submit", callers, seconds, &[]).await?, peak_mib(&trial)?))
}
