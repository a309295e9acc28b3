//! Group `feeds`: HL7 v2 messages and C-CDA documents reach the reader rightly, or as a gap.

use carecord::error::Outcome;

use super::systems::with_sizes;
use crate::{Check, Context, Finding};

/// One for each vendor's document.
const VENDORS: usize = 24;
const HISTORIES: usize = 500;
/// Enough for each plot to begin a history.
const HISTORIES_MIN: usize = 30;
/// More than the sample feed has.
const FEED_PATIENTS: usize = 410;
const FEED_PATIENTS_MIN: usize = 20;

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "feeds-conservation",
        group: "feeds",
        goal: "An independent judge finds each row of each section's text, and each OBX value, unit, flag and comment of all \
               samples in the chart, or a gap. At least 95% of the allergies, drugs, problems and results are entries. None is \
               wrong, and nothing negated is present. It finds 6 of 6 planted faults",
        work: |context| Box::pin(with_sizes(context, "feeds-conservation", VENDORS, &[])),
    },
    Check {
        name: "chart-stories-feeds",
        group: "feeds",
        goal: "For 500 histories of `chart-stories` as an HL7 v2 feed, and 500 as C-CDA documents, with repeats and in any \
               order, the summary's current drugs, allergies and latest results equal the truth",
        work: |context| Box::pin(stories(context)),
    },
    Check {
        name: "feeds-listener",
        group: "feeds",
        goal: "An independent MLLP client sends the 1,013 messages of the sample feed while the listener is killed at random. \
               Each acknowledged message is stored once, and is once in its patient's chart",
        work: |context| Box::pin(listener(context)),
    },
    Check {
        name: "speed-feed",
        group: "speed",
        goal: "The MLLP listener takes at least 200 messages a second on one connection, and its memory is flat at ten times \
               the sample feed",
        work: |context| Box::pin(with_sizes(context, "feeds-speed", 1, &[])),
    },
];

async fn stories(context: &Context) -> Outcome<Finding> {
    let count = context.scaled(HISTORIES, HISTORIES_MIN);
    let finding = with_sizes(context, "stories-feeds", 2 * count, &[("HISTORIES", count)]).await?;
    Ok(context.scale_remark(finding, &format!("{count} histories of each format")))
}

async fn listener(context: &Context) -> Outcome<Finding> {
    let count = context.scaled(FEED_PATIENTS, FEED_PATIENTS_MIN);
    let finding = with_sizes(context, "feeds-listener", count, &[("PATIENTS", count)]).await?;
    Ok(context.scale_remark(finding, &format!("the charts of {count} patients")))
}
