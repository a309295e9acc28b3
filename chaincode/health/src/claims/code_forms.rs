//! Recognises a rule's code that no claim can have. A blinded code cannot be checked, so clients ask before they blind it.

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    claims::{opening, terms::Schedule},
    person,
};

/// The URL of CPT.
pub const CPT: &str = "http://www.ama-assn.org/go/cpt";
/// The URL of HCPCS.
pub const HCPCS: &str = "http://www.cms.gov/Medicare/Coding/HCPCSReleaseCodeSets";
/// The URL of the NUBC revenue codes.
pub const REVENUE: &str = "https://www.nubc.org/CodeSystem/RevenueCodes";
/// The URL of the National Drug Codes.
pub const NDC: &str = "http://hl7.org/fhir/sid/ndc";

/// Why a `system|code` in its standard spelling can never match.
pub fn objection(coded: &str) -> Option<&'static str> {
    let (system, code) = coded.split_once('|').unwrap_or(("", coded));
    let digits = code.bytes().filter(u8::is_ascii_digit).count();
    let is_range = system.contains("/sid/icd-") && code.contains(['-', '–']);
    match system {
        _ if code.is_empty() || code.contains(['*', '%']) || is_range => {
            Some("is not a single code")
        }
        CPT | HCPCS if code.len() != 5 || digits < 4 => {
            Some("is not a CPT or HCPCS code of five characters")
        }
        REVENUE if code.len() != 4 || digits != 4 => Some("is not a revenue code of four digits"),
        NDC if !(10..=11).contains(&digits) && !code.contains('-') => {
            Some("is not an NDC of ten or eleven digits")
        }
        _ => None,
    }
}

/// `CheckCodes()`.
pub(crate) fn check(context: &mut Context<'_>) -> Result<(), ContractError> {
    person::caller(context)?;
    if let Some(schedule) = opening::optional::<Schedule>(context, "schedule")? {
        schedule.check()?;
    }
    let all: Vec<String> = opening::plain(context, "codes")?;
    match all.iter().enumerate().find_map(|(position, it)| Some((position, objection(it)?))) {
        Some((position, why)) => Err(codes::VALUE
            .because(format!(
                "code {} of the plan {why}, so its rule can never apply",
                position + 1
            ))
            .at(format!("/codes/{position}"))),
        None => Ok(()),
    }
}
