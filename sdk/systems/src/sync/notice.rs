//! The record that tells a chart's readers what synchronisation could not get. It outlives hidden visits, so it names only types.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use crate::chart::DEPARTED;
use crate::ehr::{Cause, Gap};

/// The name of its part.
pub(super) const PART: &str = "missing data";

/// An OperationOutcome with one issue for each cause; none if there is no gap.
pub(super) fn outcome<'a>(gaps: impl Iterator<Item = &'a Gap>, system: &str) -> Option<Value> {
    let mut by_cause = BTreeMap::<_, BTreeSet<&str>>::new();
    // A demanded category would put a permanent notice on every chart, so only the operator is told.
    for gap in gaps.filter(|it| it.cause != Cause::Narrowed) {
        let cause =
            if gap.cause == Cause::AttachmentFailed { Cause::Attachment } else { gap.cause };
        by_cause.entry((cause, gap.kind().is_some())).or_default().extend(gap.kind());
    }
    let issue = |((cause, _), kinds): ((Cause, bool), BTreeSet<&str>)| {
        let kinds = Vec::from_iter(kinds);
        let text = sentence(cause, &kinds, system);
        let code = if cause == Cause::Departed { DEPARTED } else { "incomplete" };
        let mut issue = json!({"severity": "warning", "code": code, "details": {"text": text}});
        if !kinds.is_empty() {
            issue["expression"] = json!(kinds);
        }
        issue
    };
    let issues = Vec::from_iter(by_cause.into_iter().map(issue));
    (!issues.is_empty())
        .then(|| json!({"resourceType": "OperationOutcome", "id": "missing", "issue": issues}))
}

fn sentence(cause: Cause, kinds: &[&str], system: &str) -> String {
    let data = match kinds {
        [] => "data".to_owned(),
        [one] => format!("data of the type {one}"),
        [first @ .., last] => format!("data of the types {} and {last}", first.join(", ")),
    };
    let source = format!("the source system {system}");
    let so = "so entries may be missing or out of date";
    match cause {
        Cause::Refused => format!("Access to {data} was refused by {source}, {so}."),
        Cause::Failed | Cause::Unreadable | Cause::Skipped => {
            format!("Some {data} could not be read from {source}, {so}.")
        }
        Cause::Withheld | Cause::Narrowed => format!("Some {data} was left out by {source}, {so}."),
        Cause::Unassigned => {
            format!("Some {data} in {source} does not say clearly which patient it is about, {so}.")
        }
        Cause::Linked => {
            format!(
                "In {source}, the patient is linked to another registration whose data is not included."
            )
        }
        Cause::Vanished => {
            format!(
                "Some {data} is no longer found in {source} and is still shown, although it may have been deleted."
            )
        }
        Cause::Attachment | Cause::AttachmentFailed => {
            format!("Some attachments to {data} could not be fetched from {source}.")
        }
        Cause::NotTaken => {
            format!(
                "Some {data} has another version in {source}, which may be newer and is not shown."
            )
        }
        Cause::Departed => format!(
            "The patient has disappeared from {source}. Its entries are shown as they were last read."
        ),
        Cause::Withdrawn => format!(
            "All entries from {source} were withdrawn. They were deleted there, or may have been somebody else's."
        ),
        Cause::OnlyText => {
            format!(
                "Some {data} from {source} is not listed as entries. Read its documents and messages among the notes."
            )
        }
        Cause::NotApplied => format!(
            "Some of the patient's data was deleted, moved or joined in {source}, and that change is not shown. \
             Entries may be missing, or may be somebody else's."
        ),
        Cause::Arriving => {
            format!("The chart is still being copied from {source}, so entries may be missing.")
        }
        Cause::Outdated => format!("Some {data} from {source} could not be updated, {so}."),
    }
}
