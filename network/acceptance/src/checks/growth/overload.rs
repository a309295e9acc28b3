//! Many more callers than a network can serve. Who is turned away comes again when told to, and counts in no latency.
//!
//! A machine's speed changes by more than a tenth from run to run. So each crowd has a second network beside it, which serves the best
//! number of callers at the same moment.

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
        let trial = Trial::up(context, "overload", BENCH).await?;
        usual.push(bench::run(&trial, "submit", callers, USUAL_SECONDS, &[]).await?);
    }
    let callers = bench::best(&usual)?.in_flight;
    let (mut figure, mut ok) = (format!("beside {callers} callers"), true);
    let (mut reports, mut peaks) = (Vec::new(), Vec::new());
    for times in TIMES {
        let calm = Trial::up(context, "calm", BENCH).await?;
        let crowded = Trial::up(context, "overload", BENCH).await?;
        let load = |trial, callers| bench::run(trial, "submit", callers, SECONDS, &[]);
        let (best, crowd) =
            tokio::try_join!(load(&calm, callers), load(&crowded, callers * times))?;
        let bench::Report { in_flight, p99_ms, turned_away, errors, .. } = crowd;
        let (share, peak) =
            (crowd.committed_per_second / best.committed_per_second, peak_mib(&crowded)?);
        ok &= share >= SHARE_MIN && p99_ms < P99_MS_MAX && errors == 0;
        figure += &format!(
            "; {in_flight}: {share:.2} of its rate, p99 {p99_ms:.0} ms, {turned_away} turned away, {errors} failed, {peak:.0} MiB"
        );
        reports.extend([best, crowd]);
        peaks.push(peak);
    }
    ok &= peaks[2] <= peaks[0] * MEMORY_RATIO_MAX;
    Ok(bench::with_errors(Finding::new(figure, ok).details(&reports), &reports))
}
