//! What is given to a study: FHIR is written anew without what tells who the patient is; anything else that has room
//! for a name has to be looked through.

use std::path::Path;

use carecord_health::ids::Id;
use carecord_sdk::deidentify::deidentify_chart;
use carecord_sdk::fhir::charts::Charts;
use carecord_sdk::fhir::claim::Whose;
use carecord_sdk::fhir::folder::File;
use carecord_sdk::fhir::read::Document;
use serde::Deserialize;

use super::DAY_S;
use crate::claims::named_patient;
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::commands::acting::Acting;
use crate::error::{Failure, Outcome};
use crate::wallet::Wallet;

const SPANS: [&str; 6] = ["minute", "hour", "day", "week", "month", "year"];

/// The one other form that is given unseen, as version 1 of the commands had it: `{"age": "60-69", "waited": "3 days"}`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Figures {
    age: String,
    waited: String,
}

/// The content of a contribution out of the file `path`; `reviewed` says that somebody has looked through it.
pub(super) fn content(
    me: &Acting,
    (study, patient): (&Id, &Id),
    path: &Path,
    reviewed: bool,
) -> Outcome<Vec<u8>> {
    let refused = |cause: String| Failure::new(Code::Argument, cause).at(path.display());
    let unread = |why: String| {
        refused(format!("not a patient's FHIR record, so it cannot be de-identified: {why}"))
            .hint("review the file for anything that identifies the patient, then add --reviewed")
    };
    let bytes = super::read(path)?;
    let has_patient = |document: &Document| document.resources().any(|it| it.kind == "Patient");
    let document = match Document::read(&bytes) {
        Ok(document) if has_patient(&document) => document,
        Ok(document) if document.resources().any(|it| it.text.contains("\"Patient\"")) => {
            return Err(refused("the file's Patient is contained in another resource".to_owned())
                .hint("give a bundle in which the Patient is a separate entry"));
        }
        Err(error) if String::from_utf8_lossy(&bytes).contains("\"resourceType\"") => {
            return Err(refused(format!("the FHIR data cannot be read: {error}")).hint(
                "fix the file. FHIR data that cannot be read is refused even with --reviewed",
            ));
        }
        _ if reviewed || is_figures(&bytes) => return Ok(bytes),
        Ok(_) => return Err(unread("the file contains no Patient".to_owned())),
        Err(error) => return Err(unread(error.to_string())),
    };
    let files = [File { name: path.display().to_string(), document }];
    let Charts { charts, left_out } = Charts::sort(&files);
    let [chart] = charts.as_slice() else {
        return Err(refused(format!(
            "the file contains {} patients, but must contain one",
            charts.len()
        )));
    };
    let whose = Whose::of_patient(&files[0].document, chart.patient);
    if let Some(warning) = named_patient::check(me, &whose, patient)? {
        me.output.warning(warning);
    }
    left_out.iter().for_each(|one| me.note(&format!("left out: {one}")));
    let secret = Wallet::study_secret(&me.user, patient)?;
    let given = deidentify_chart(chart, &secret, study, now_unix_s() / DAY_S)
        .map_err(|error| refused(error.to_string()))?;
    me.note(&format!("given without names, addresses and numbers; facts: {}", given.facts.len()));
    let uncoded = given.facts.iter().filter(|it| it.codes.is_empty()).count();
    if uncoded > 0 {
        me.note(&format!("facts without a code: {uncoded}. Only codes of public systems, such as SNOMED CT, LOINC and ICD-10, are passed on"));
    }
    Ok(serde_json::to_vec(&given).expect("a de-identified record has a JSON form"))
}

/// Whether a file has a decade of life, a short span of time, and no room for anything else.
fn is_figures(bytes: &[u8]) -> bool {
    let Ok(Figures { age, waited }) = serde_json::from_slice(bytes) else { return false };
    let is_decade = age == "90+" || (0..90).step_by(10).any(|it| age == format!("{it}-{}", it + 9));
    let (count, span) = waited.split_once(' ').unwrap_or_default();
    let is_few = (0..90).any(|it: u8| count == it.to_string());
    is_decade && is_few && SPANS.contains(&span.strip_suffix('s').unwrap_or(span))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn figures_are_given_unseen_only_if_nothing_else_stands_beside_or_in_them() {
        assert!(is_figures(br#"{"age": "60-69", "waited": "3 days"}"#));
        for other in [
            r#"{"age": "93", "waited": "3 days"}"#,
            r#"{"age": "60-69", "waited": "3 days, says Able"}"#,
            r#"{"age": "60-69", "waited": "5550100 days"}"#,
            r#"{"age": "60-69", "waited": "3 days", "name": "Able"}"#,
            r#"{"age": "Able", "age": "60-69", "waited": "3 days"}"#,
        ] {
            assert!(!is_figures(other.as_bytes()), "{other}");
        }
    }
}
