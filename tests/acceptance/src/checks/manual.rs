//! Group `manual`: the pages link, cite and describe what exists, and their shell recipes work as written.

mod payments;
mod recipes;
mod shell;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord_manual::{Report, Repository, links, reference, usage};

use super::released::{LATEST, V030};
use crate::suite::sources;
use crate::{Check, Finding};

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "manual-links",
        group: "manual",
        goal: "every link and anchor resolves, and every cited file, command and option exists",
        work: |_| Box::pin(async { check_links() }),
    },
    Check {
        name: "manual-reference",
        group: "manual",
        goal: "the generated pages are current, and every command is in the reference",
        work: |_| Box::pin(async { check_reference() }),
    },
    Check {
        name: "manual-recipes",
        group: "manual",
        goal: "every shell recipe runs as written, unless its page names another check that runs it or says why it cannot be run",
        work: |context| Box::pin(recipes::run(context)),
    },
    Check {
        name: "storage-rent",
        group: "manual",
        goal: "with the guide's commands and the clock moved forward, providers are challenged and paid for exactly the days that they proved",
        work: |context| Box::pin(payments::run(context, "storage-rent")),
    },
    Check {
        name: "payment-plan",
        group: "manual",
        goal: "with the guide's commands and the clock moved forward, instalments and late fees reach the hospital, and no interrupted transfer pays twice",
        work: |context| Box::pin(payments::run(context, "payment-plan")),
    },
    Check {
        name: "released-recipes",
        group: "promises",
        goal: "The shell recipes in the manuals of 0.3.0 (6a5fa75) and 0.4.0 (afdb3a80) run as written with this program, \
               except that undoing a link has a second signature",
        work: |context| Box::pin(recipes::run_released(context, &[V030, LATEST])),
    },
];

fn check_links() -> Outcome<Finding> {
    let repository = repository()?;
    Ok(finding(&[
        ("links", links::check_links(&repository)),
        ("cited files", links::check_citations(&repository)),
        ("command lines", usage::check(&repository)),
    ]))
}

fn check_reference() -> Outcome<Finding> {
    let repository = repository()?;
    Ok(finding(&[
        ("generated pages", reference::check_current(&repository).map_err(short)?),
        ("commands and command groups", reference::check_commands(&repository)),
    ]))
}

fn repository() -> Outcome<Repository> {
    Repository::open(&sources()).map_err(short)
}

fn short(cause: impl std::fmt::Display) -> Failure {
    Failure::new(Code::Short, cause)
}

fn finding(reports: &[(&str, Report)]) -> Finding {
    let counts =
        Vec::from_iter(reports.iter().map(|(items, it)| format!("{} {items}", it.checked)));
    let problems = Vec::from_iter(reports.iter().flat_map(|(_, it)| it.problems.clone()));
    let ok = problems.is_empty() && reports.iter().all(|(_, report)| report.checked > 0);
    let figure = format!("{}: {} wrong", counts.join(", "), problems.len());
    problems.into_iter().fold(Finding::new(figure, ok), Finding::remark)
}
