//! The medication that a claim's prescription names.

use super::codes;
use super::field::{Element, Refusal};
use crate::fhir::code_systems::canonical;

/// The resources other than MedicationRequest that `Claim.prescription` can refer to.
const OTHER_KINDS: [&str; 2] = ["VisionPrescription", "DeviceRequest"];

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
