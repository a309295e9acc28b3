//! Group `health`: the insurer's day on a running network.

mod authorised;
pub(super) mod day;
mod leak;
pub(super) mod office;

use std::time::Duration;

use carecord::error::Outcome;

use crate::trial::{DEMO, Trial};
use crate::{Check, Context, Finding};

/// Foreign patients of whose claims the test data say what was paid.
const PATIENTS: usize = 31;
/// What their bundles hold.
const CLAIMS: usize = 436;
const ITEMS: usize = 404;
const PATIENCE: Duration = Duration::from_secs(120);

pub(super) const CHECKS: &[Check] = &[Check {
    name: "insurers-day",
    group: "health",
    goal: "436 Synthea claims are submitted and adjudicated in a bilateral channel, and 404 of 404 items equal their \
               explanations of benefit. No billing code is on any disk",
    work: |context| Box::pin(insurers_day(context)),
}];

async fn insurers_day(context: &Context) -> Outcome<Finding> {
    let patients = context.scaled(PATIENTS, 2);
    let books = office::books(patients)?;
    let claims: usize = books.iter().map(|book| book.claims.len()).sum();
    let items = office::items(&books);
    let mut trial = Trial::up(context, "insurers-day", DEMO).await?;
    trial.run(&["circle", "create", "HospitalA"], PATIENCE).await?;
    trial.reopen()?;
    let office = office::Office::open(&trial, patients).await?;
    let day = day::worked(&office, &books).await?;
    let authorised = authorised::paid(&office).await?;
    let agreed = trial.agreed().await.is_ok();
    let leak = leak::searched(&office, &books).await?;
    let full = patients < PATIENTS || (claims == CLAIMS && items == ITEMS);
    let ok = full
        && agreed
        && leak.ok
        && authorised == authorised::EXPECTED
        && day.claims == claims
        && day.equal == items
        && day.items == items;
    let figure = format!(
        "{} of {claims} claims adjudicated, {} of {items} items equal, {:.1} s; {}",
        day.claims, day.equal, day.seconds, leak.figure
    );
    let finding = Finding::new(figure, ok)
        .remark(format!("{} submitted twice were refused", day.duplicates))
        .remark(format!(
            "of a service to be authorised {authorised:?} is paid: unasked, refused, permitted"
        ))
        .remark(if agreed { "all nodes agree" } else { "nodes do not agree" });
    let problems = [day.problem, leak.remark].into_iter().flatten();
    let finding = problems.fold(finding, Finding::remark);
    Ok(context.scale_remark(finding, &format!("{patients} patients")))
}
