//! `Claim.insurance`: which coverage the claim is for, which payers come before it, and whether it is self-pay.

use super::field::{Element, Refusal};
use super::{codes, party};
use crate::fhir::code_systems::split;
use crate::words::{is_one_of, mentions, words};

/// One word, or two adjacent words, anywhere in a name.
const SELF_PAY_PHRASES: &str = "selfpay selfpaid selfpayer selfpaying selfpayment noinsurance \
                                notinsured nocoverage privatepay patientpay cashpay selbstzahler";
/// A whole name. An insurer's name may contain these words.
const SELF_PAY_NAMES: &str = "pay cash none uninsured outofpocket";
/// The Source of Payment Typology. Its codes that begin with 8 mean that no insurer pays.
const PAYMENT_TYPOLOGY: &str = "nahdoorgsopt 216840111388332215";

/// The entries of `Claim.insurance` that affect payment.
#[derive(Default)]
pub(super) struct Insurance<'a> {
    /// The entry that the claim is for.
    pub(super) focal: Option<Element<'a>>,
    /// The other insurers that pay first or have answered already, in their order.
    pub(super) earlier: Vec<Element<'a>>,
    /// Whether the focal entry's `sequence` implies an earlier payer that is not listed.
    pub(super) lacks_primary: bool,
}

impl<'a> Insurance<'a> {
    pub(super) fn of(claim: &Element<'a>) -> Result<Self, Refusal> {
        let entries = claim.elements("insurance")?;
        if entries.is_empty() {
            return Ok(Self::default());
        }
        let (is_alone, mut focal, mut others) = (entries.len() == 1, Vec::new(), Vec::new());
        for (place, entry) in (1u32..).zip(entries) {
            let sequence = entry.field("sequence").map_or(Ok(place), |it| it.parse())?;
            match entry.field("focal").map_or(Ok(is_alone), |it| it.parse())? {
                true => focal.push((sequence, entry)),
                false => others.push((sequence, entry)),
            }
        }
        let Ok([(own, focal)]) = <[_; 1]>::try_from(focal) else {
            return Err(
                claim.refuse_field("insurance", "must have exactly one entry with `focal` true")
            );
        };
        others.sort_by_key(|(sequence, _)| *sequence);
        let lacks_primary = own > 1 && others.iter().all(|(sequence, _)| *sequence > own);
        let mut earlier = Vec::new();
        for (sequence, entry) in others {
            if entry.field("claimResponse").is_some() || (sequence <= own && !is_own_money(&entry)?)
            {
                earlier.push(entry);
            }
        }
        Ok(Self { focal: Some(focal), earlier, lacks_primary })
    }
}

/// Whether the patient pays, so that no insurer may see the claim.
pub(super) fn is_self_pay(claim: &Element<'_>) -> Result<bool, Refusal> {
    Ok(claim.element("insurer")?.as_ref().map_or(Ok(false), is_no_insurer)?
        || Insurance::of(claim)?.focal.as_ref().map_or(Ok(false), is_own_money)?)
}

/// The References to whoever pays under a Coverage. R5 calls the field `insurer`.
pub(super) fn payors<'a>(coverage: &Element<'a>) -> Result<Vec<Element<'a>>, Refusal> {
    Ok(coverage.elements("payor")?.into_iter().chain(coverage.element("insurer")?).collect())
}

fn is_own_money(entry: &Element<'_>) -> Result<bool, Refusal> {
    let Some(reference) = entry.element("coverage")? else { return Ok(false) };
    if is_no_insurer(&reference)? {
        return Ok(true);
    }
    let Some(coverage) = reference.follow("Coverage")? else {
        return match reference.text("reference")?.is_some_and(|it| it.starts_with('#')) {
            true => Err(reference.refuse("refers to a Coverage that the claim does not contain")),
            false => Ok(false),
        };
    };
    let mut labels = codes::labels(&coverage, "type")?;
    labels.extend(coverage.text("kind")?);
    let is_coded = codes::of(&coverage, "type")?
        .iter()
        .map(|it| split(it))
        .any(|(system, code)| mentions(system, PAYMENT_TYPOLOGY) && code.starts_with('8'));
    let payors = payors(&coverage)?.iter().map(is_no_insurer).collect::<Result<Vec<_>, _>>()?;
    Ok(is_coded
        || labels.iter().any(|it| says_self_pay(it))
        || (!payors.is_empty() && !payors.contains(&false)))
}

fn is_no_insurer(reference: &Element<'_>) -> Result<bool, Refusal> {
    Ok(party::is_private_person(reference)?
        || party::names(reference)?.iter().any(|it| says_self_pay(it)))
}

fn says_self_pay(name: &str) -> bool {
    let words = words(name);
    let mut phrases = words.windows(1).chain(words.windows(2));
    phrases.any(|it| is_one_of(&it.concat(), SELF_PAY_PHRASES))
        || is_one_of(name.trim_start_matches("Coverage/"), SELF_PAY_NAMES)
}
