//! Many more callers than a network can serve. Who is turned away comes again when told to, and counts in no latency.

use carecord::error::Outcome;

use super::spent::peak_mib;
use crate::checks::bench;
use crate::trial::{BENCH, Trial};
use crate::{Context, Finding};

const USUAL: [usize; 3] = [64, 256, 512];
const USUAL_SECONDS: usize = 10;
const TIMES: [usize; 4] = [1, 4, 16, 64];
const SECONDS: usize = 40;
const SHARE_MIN: f64 = 0.9;
const P99_MS_MAX: f64 = 2_000.0;
const MEMORY_RATIO_MAX: f64 = 2.0;

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let mut usual = Vec::new();
    for callers in USUAL {
        usual.push(served(context, callers, USUAL_SECONDS).await?.0);
    }
    let callers = bench::best(&usual)?.in_flight;
    let (mut reports, mut peaks) = (Vec::new(), Vec::new());
    for times in TIMES {
        let (report, peak) = served(context, callers * times, SECONDS).await?;
        reports.push(report);
        peaks.push(peak);
    }
    // The short runs may have missed the best number.
    let best = bench::best(&reports)?.committed_per_second;
    let (mut figure, mut ok) =
        (format!("best {best:.0} tx/s"), peaks[3] <= peaks[1] * MEMORY_RATIO_MAX);
    for (report, peak) in reports.iter().zip(peaks).skip(1) {
        let bench::Report { in_flight, p99_ms, turned_away, errors, .. } = *report;
        let share = report.committed_per_second / best;
        ok &= share >= SHARE_MIN && p99_ms < P99_MS_MAX && errors == 0;
        figure += &format!(
            "; {in_flight} callers: {share:.2}, p99 {p99_ms:.0} ms, {turned_away} turned away, {errors} failed, {peak:.0} MiB"
        );
    }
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
