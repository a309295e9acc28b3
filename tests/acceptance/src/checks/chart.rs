//! Group `chart`: a clinical fact that reached Carecord is shown, or the reader is told that it is missing.

use carecord::error::Outcome;

use super::systems::with_sizes;
use crate::{Check, Context, Finding};

const PAIRS: usize = 1_000;
/// Enough for one pair of each field.
const PAIRS_MIN: usize = 100;
const SYNTHEA_PATIENTS: usize = 31;
/// Enough for the patients of the other data sets, of the pairs and of the planted losses.
const OTHER_PATIENTS: usize = 90;
const HISTORIES: usize = 2_000;
/// Enough for each kind of event.
const HISTORIES_MIN: usize = 60;
const PLANTED_HISTORIES: usize = 5;
/// One for each document of the three outside data sets.
const OUTSIDE_PATIENTS: usize = 59;
/// Two for each of three servers and two ways to read them.
const VENDOR_PATIENTS: usize = 12;

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "chart-conservation",
        group: "chart",
        goal: "An independent judge finds each allergy, medication with its dose, problem and latest result of seven data \
               sets in `$chart` and `$summary`, and both versions of 1,000 pairs that differ in one clinical field. At most \
               1% are listed as missing instead. It finds 5 of 5 planted losses",
        work: |context| Box::pin(conservation(context)),
    },
    Check {
        name: "chart-stories",
        group: "chart",
        goal: "For 2,000 histories in the styles of three EHRs, the summary's current drugs, allergies and latest results \
               equal the truth, or a notice or comparison names the doubt. No alert is false. At most 5% of the unambiguous histories get such a notice. \
               5 of 5 planted faults are caught",
        work: |context| Box::pin(stories(context)),
    },
    Check {
        name: "chart-noise",
        group: "chart",
        goal: "Every alert and notice on three outside data sets is in a reviewed list, with its reason",
        work: |context| Box::pin(with_sizes(context, "noise", OUTSIDE_PATIENTS, &[])),
    },
    Check {
        name: "sync-vendors",
        group: "chart",
        goal: "With test servers that behave like Epic, Oracle Health and athenahealth, the charts equal the source after a \
               first load and after each of three rounds with changes and deletions, by search and by Bulk Data export",
        work: |context| Box::pin(with_sizes(context, "vendors", VENDOR_PATIENTS, &[])),
    },
];

async fn conservation(context: &Context) -> Outcome<Finding> {
    let (pairs, synthea) = (context.scaled(PAIRS, PAIRS_MIN), context.scaled(SYNTHEA_PATIENTS, 2));
    let sizes = [("PAIRS", pairs), ("SYNTHEA_PATIENTS", synthea)];
    let finding = with_sizes(context, "conservation", synthea + OTHER_PATIENTS, &sizes).await?;
    Ok(context.scale_remark(finding, &format!("{pairs} pairs and {synthea} Synthea patients")))
}

async fn stories(context: &Context) -> Outcome<Finding> {
    let count = context.scaled(HISTORIES, HISTORIES_MIN);
    let sizes = [("HISTORIES", count)];
    let finding = with_sizes(context, "stories", count + PLANTED_HISTORIES, &sizes).await?;
    Ok(context.scale_remark(finding, &format!("{count} histories")))
}
