//! The medication that a claim's prescription names.

use super::codes;
use super::field::{Element, Refusal};
use crate::fhir::code_systems::{canonical, is_medication};

/// The resources other than MedicationRequest that `Claim.prescription` can refer to.
const OTHER_KINDS: [&str; 2] = ["VisionPrescription", "DeviceRequest"];

/// Codes for a drug in general: pharmaceutical product, medicinal product, and drug or medicament.
const ANY_DRUG: [&str; 3] = [
    "http://snomed.info/sct|373873005",
    "http://snomed.info/sct|763158003",
    "http://snomed.info/sct|410942007",
];

/// None if the claim has no prescription for a medication. Empty if the file lacks the medication's codes.
pub(super) fn medication(claim: &Element<'_>) -> Result<Option<Vec<String>>, Refusal> {
    let Some(reference) = claim.element("prescription")? else { return Ok(None) };
    if let Some(request) = reference.follow("MedicationRequest")? {
        return codes::of_choice(&request, "medication", "Medication").map(Some);
    }
    let stated = [reference.text("type")?, reference.text("reference")?];
    let names = |kind: &str| stated.iter().flatten().any(|it| it.split('/').any(|it| it == kind));
    let is_other = OTHER_KINDS.into_iter().any(names)
        || reference.follow_if(|kind| OTHER_KINDS.contains(&kind))?.is_some()
        || (codes::is_one_of(claim, "type", "vision")? && !names("MedicationRequest"));
    Ok((!is_other).then(Vec::new))
}

/// The positions of the items that dispense `medication`, given each item's codes: the only item, or those that have its code.
pub(super) fn dispensing(items: &[&[String]], medication: &[String]) -> Vec<usize> {
    let prescribed = Vec::from_iter(medication.iter().map(|it| canonical(it)));
    let has_it = |at: &usize| items[*at].iter().any(|it| prescribed.contains(&canonical(it)));
    (0..items.len()).filter(|at| items.len() == 1 || has_it(at)).collect()
}

/// The position of the only item that is a drug, if its code does not say which drug.
pub(super) fn unnamed_drug(items: &[&[String]]) -> Option<usize> {
    let is_general = |code: &String| ANY_DRUG.contains(&canonical(code).as_str());
    let is_named = |at: usize| items[at].iter().any(|it| is_medication(it));
    let is_drug = |at: &usize| is_named(*at) || items[*at].iter().any(is_general);
    match Vec::from_iter((0..items.len()).filter(is_drug))[..] {
        [only] if !is_named(only) => Some(only),
        _ => None,
    }
}

/// Whether the file has the prescription and its medication, with or without a code.
pub(super) fn is_complete(claim: &Element<'_>) -> Result<bool, Refusal> {
    let Some(request) = claim.referred("prescription", "MedicationRequest")? else {
        return Ok(false);
    };
    Ok(request.field("medicationCodeableConcept").is_some()
        || request.referred("medicationReference", "Medication")?.is_some())
}
