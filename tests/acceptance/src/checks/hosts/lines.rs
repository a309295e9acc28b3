//! A writer on each host, while one host's line after the other is bad.

use std::ops::Range;
use std::time::{Duration, SystemTime};

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use tokio::time::sleep;

use super::{FOUNDERS, founded};
use crate::lab::{self, Lab, Line, Writers};
use crate::{Context, Finding};

const BAD_SECONDS: usize = 60;
/// After the line is back: until all must be as before, and until the next one breaks.
const MENDING: Duration = Duration::from_secs(5);
const REST: Duration = Duration::from_secs(10);
/// A call that begins later than this before the next fault may meet it.
const CLEAR: Duration = Duration::from_secs(1);
const CALL_MAX: Duration = Duration::from_secs(2);
const ELECTION_MAX: Duration = Duration::from_secs(3);
/// Each kind of fault, and the lines that hosts get for it in turn.
const FAULTS: [(&str, &[Line]); 4] = [
    ("cut", &[Line::Cut]),
    ("one-way", &[Line::Deaf, Line::Mute]),
    ("5 % loss", &[Line::Lossy(0.05)]),
    ("100 ms", &[Line::Late(Duration::from_millis(50))]),
];

/// One host's bad time.
struct Spell {
    fault: &'static str,
    host: &'static str,
    leads: bool,
    time: Range<SystemTime>,
}

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let seconds = context.scaled(BAD_SECONDS, 5);
    let work = Box::pin(inside(context, Duration::from_secs(seconds as u64)));
    let finding = lab::apart(context, "hosts-lines", work).await?;
    Ok(context.scale_remark(finding, &format!("{seconds} s")))
}

async fn inside(context: &Context, bad: Duration) -> Outcome<Finding> {
    let lab = founded(context).await?;
    let writers = Writers::start(&lab, &FOUNDERS).await?;
    let spells = break_lines(&lab, bad, context.scaled(FOUNDERS.len() - 1, 0)).await?;
    let calls = writers.stop(&lab).await?;
    let verdict = lab.judge(&FOUNDERS, &calls.promises()).await?;
    let (mut longest, mut mended, mut failed) = (Vec::new(), Duration::ZERO, 0);
    let mut wrong = Vec::from_iter(verdict.wrong());
    for Spell { fault, host, leads, time } in &spells {
        let others = calls.during(&(time.start..time.end + MENDING), host);
        let all = calls.during(&(time.end + MENDING..time.end + REST - CLEAR), "");
        let most = if *leads { ELECTION_MAX } else { CALL_MAX };
        for (when, fared, most) in [("during", &others, most), ("after", &all, CALL_MAX)] {
            if !context.in_time(fared.longest, most) || !fared.failed.is_empty() {
                wrong.push(format!(
                    "{when} {fault} at {host}: {:.1?}, {:?}",
                    fared.longest,
                    fared.failed.first()
                ));
            }
            failed += fared.failed.len();
        }
        longest.push((*fault, *leads, others.longest));
        mended = mended.max(calls.slow_until(&(time.end..time.end + REST - CLEAR), CALL_MAX));
    }
    let most = |fault, leads| {
        let of = longest.iter().filter(|it| (it.0, it.1) == (fault, leads));
        of.map(|it| it.2)
            .max()
            .map_or_else(|| "not tried".to_owned(), |it| format!("{:.1} s", it.as_secs_f64()))
    };
    let told =
        FAULTS.map(|(it, _)| format!("{it} {} (leader {})", most(it, false), most(it, true)));
    let figure = format!(
        "{failed} calls failed; the others' longest: {}; all as before {:.1} s after the line is back; {verdict}",
        told.join(", "),
        mended.as_secs_f64()
    );
    let finding = Finding::new(figure, wrong.is_empty() && verdict.ok());
    Ok(wrong.into_iter().fold(finding, Finding::remark))
}

async fn break_lines(lab: &Lab, bad: Duration, followers: usize) -> Outcome<Vec<Spell>> {
    let mut spells = Vec::new();
    for (fault, lines) in FAULTS {
        // Followers first: else each orderer might lead just when its turn comes. Then who leads gets each of the lines.
        let first = leader(lab).await?;
        let followers =
            FOUNDERS.into_iter().filter(|host| *host != first).take(followers).map(Some);
        let turns =
            followers.zip(lines.iter().cycle()).chain(lines.iter().map(|line| (None, line)));
        for (host, line) in turns {
            let leading = leader(lab).await?;
            let (host, begun) = (host.unwrap_or(leading), SystemTime::now());
            lab.set(host, *line);
            sleep(bad).await;
            lab.set(host, Line::Whole);
            spells.push(Spell {
                fault,
                host,
                leads: host == leading,
                time: begun..SystemTime::now(),
            });
            sleep(REST).await;
        }
    }
    Ok(spells)
}

async fn leader(lab: &Lab) -> Outcome<&'static str> {
    for host in &FOUNDERS[..3] {
        if lab.ask(host, "orderer status").await?["orderers"][0]["leader"] == "orderer" {
            return Ok(host);
        }
    }
    Err(Failure::new(Code::Short, "no orderer leads"))
}
