//! The facts of a claim that select its benefits: place of service, revenue codes and the inpatient stay.

use carecord_health::claims::api::{
    FilingAnnex, FilingLine, InpatientStay, LineAnnex, OtherPayer, ServiceGroups,
};
use carecord_health::claims::code_forms::REVENUE;
use carecord_health::claims::terms::tag;
use carecord_health::claims::trial::Sample;

use super::field::{Element, Refusal};
use super::{ServiceLine, Submission, Tariff, codes, correction, days, lines, other_payer, price};
use crate::fhir::code_systems::{self, canonical, spellings, split};
use crate::words::{is_one_of, mentions};

/// CMS place-of-service codes.
const PHARMACY: &str = "01";
const INPATIENT: &str = "21";
const OUTPATIENT: &str = "22";
const EMERGENCY: &str = "23";
const NURSING: &str = "31";
/// The places of the first two digits of a type of bill.
const BILL_PLACES: [(&str, &str); 4] =
    [("11", INPATIENT), ("13", OUTPATIENT), ("21", NURSING), ("83", "24")];
/// Parts of the extension URLs and categories that mark what the member has paid.
const PATIENT_PAID: &str = "patientpaid paidbypatient patientamountpaid";
/// The group of everything that has an NDC or an RxNorm code.
const MEDICATIONS: &str = "group|medication";

impl Submission {
    /// Its blinded form under a plan's key. The annex has only what the submission itself says.
    pub fn blinded(&self, key: &[u8; 32]) -> Sample {
        let tags = |codes: &[String]| Vec::from_iter(codes.iter().map(|it| tag(key, it)));
        let line = |it: &ServiceLine| FilingLine {
            sequence: it.sequence,
            modifiers: tags(&it.modifiers),
            from: it.from,
            until: it.until,
        };
        let more = |it: &ServiceLine| LineAnnex {
            codes: tags(&code_systems::counterparts(&it.codes)),
            systems: tags(&code_systems::systems_of(&it.codes)),
            diagnosis_systems: tags(&code_systems::systems_of(&it.diagnoses)),
            groups: groups(key, &it.codes, &it.codes),
            ..LineAnnex::default()
        };
        Sample {
            claim: self.invoice().lines(key, tag(key, "")),
            lines: self.services.iter().map(line).collect(),
            annex: FilingAnnex {
                claim_type: self.claim_type.clone(),
                lines: self.services.iter().map(more).collect(),
                ..FilingAnnex::default()
            },
            other_payer: self
                .other_payer
                .map(|it| OtherPayer { paid: it.paid, remaining: it.remaining }),
        }
    }
}

pub(super) fn read(
    claim: &Element<'_>,
    submission: &Submission,
    tariff: &Tariff,
) -> Result<FilingAnnex, Refusal> {
    let (key, items) = (&tariff.tag_key, lines::with_items(claim, tariff)?);
    let mut annex = submission.blinded(key).annex;
    let bill_types = Vec::from_iter(correction::bill_types(claim)?.into_iter().map(|it| it.1));
    let revenue: Vec<Vec<String>> =
        items.iter().map(|it| revenue_codes(&it.item)).collect::<Result<_, _>>()?;
    let usual = place_of_claim(claim, submission, &bill_types, &revenue.concat())?;
    let results = other_payer::by_line(claim, submission, &tariff.currency)?;
    let mut is_stay = matches!(usual, Some(INPATIENT | NURSING));
    let is_room_line = |codes: &Vec<String>| codes.iter().any(|it| is_room(it));
    let rooms: i64 = revenue.iter().map(|it| i64::from(is_room_line(it))).sum();
    let has_unlisted_nights = days::of_stay(claim).is_ok_and(|(from, until)| until - from > rooms);
    for (position, (line, read)) in annex.lines.iter_mut().zip(&items).enumerate() {
        let place = place_of_item(&read.item)?.or_else(|| usual.map(str::to_owned));
        is_stay |= matches!(place.as_deref(), Some(INPATIENT | NURSING))
            && submission.claim_type.as_deref() == Some("institutional");
        let may_be_nights = is_room_line(&revenue[position])
            && (has_unlisted_nights || read.line.until > read.line.from + 1);
        line.unclear_units = has_unclear_units(&read.item, may_be_nights)?.then_some(true);
        line.groups = groups(key, &read.line.codes, &read.written);
        line.place = place.map(|it| tag(key, &code_systems::place(&it)));
        line.codes.extend(revenue[position].iter().map(|it| tag(key, &format!("{REVENUE}|{it}"))));
        (line.thousandths, line.other_payer) = (read.thousandths, results.get(position).copied());
    }
    if is_stay {
        let (from, until) = days::of_stay(claim)?;
        annex.stay = Some(InpatientStay { from, until });
    }
    annex.stated_original = bill_types.iter().any(|it| it.ends_with(['1', '2']));
    annex.other_allowed = other_payer::allowed(claim, &tariff.currency)?;
    annex.patient_paid = patient_paid(claim, tariff)?;
    Ok(annex)
}

/// What a line can share with a different service: a revenue code, a code that it has only for a rule, or being a medication.
fn groups(key: &[u8; 32], codes: &[String], written: &[String]) -> Option<ServiceGroups> {
    let is_revenue = |code: &&String| split(&canonical(code)).0 == REVENUE;
    let mut own = Vec::from_iter(written.iter().filter(|it| !is_revenue(it)).cloned());
    if own.is_empty() {
        own = written.to_vec();
    }
    let systems = code_systems::systems_of(&own);
    let drug_systems = code_systems::systems_of(&["ndc|".to_owned(), "rxnorm|".to_owned()]);
    let is_drug = drug_systems.iter().any(|it| systems.contains(it));
    let spelt =
        Vec::from_iter(own.iter().flat_map(|it| spellings(it).into_iter().chain([canonical(it)])));
    let shared = codes.iter().filter(|it| !own.contains(it) && !spelt.contains(it));
    let shared = shared.map(String::as_str).chain(is_drug.then_some(MEDICATIONS));
    let codes = Vec::from_iter(shared.map(|it| tag(key, it)));
    (!codes.is_empty())
        .then(|| ServiceGroups { codes, systems: systems.iter().map(|it| tag(key, it)).collect() })
}

/// A price may be for 15 minutes or for one, and a room without a quantity may be billed for one night or for all.
fn has_unclear_units(item: &Element<'_>, may_be_nights: bool) -> Result<bool, Refusal> {
    let Some(quantity) = item.element("quantity")? else {
        return Ok(may_be_nights);
    };
    let units = [quantity.text("unit")?, quantity.text("code")?];
    Ok(units.iter().flatten().any(|it| is_one_of(it, "min mins minute minutes h hr hour hours mj")))
}

fn is_room(revenue_code: &str) -> bool {
    ("0100"..="0219").contains(&revenue_code)
}

/// With four digits, although some systems omit the first zero.
pub(super) fn revenue_codes(item: &Element<'_>) -> Result<Vec<String>, Refusal> {
    let mut all = codes::of(item, "productOrService")?;
    all.retain(|it| split(&canonical(it)).0 == REVENUE);
    all.extend(codes::of(item, "revenue")?);
    Ok(all.iter().map(|it| format!("{:0>4}", split(it).1)).collect())
}

/// FHIR's example system numbers places as CMS does. Codes of other systems are not understood.
fn place_of_item(item: &Element<'_>) -> Result<Option<String>, Refusal> {
    let codes = codes::of(item, "locationCodeableConcept")?;
    let is_cms = |(system, _): &(&str, &str)| {
        system.is_empty() || mentions(system, "placeofservice serviceplace 2168401113883650")
    };
    Ok(codes.iter().map(|it| split(it)).find(is_cms).map(|(_, code)| format!("{code:0>2}")))
}

/// Institutional and pharmacy claims state no place on their lines.
fn place_of_claim(
    claim: &Element<'_>,
    submission: &Submission,
    bill_types: &[String],
    revenue: &[String],
) -> Result<Option<&'static str>, Refusal> {
    let is_billed_as =
        |start| bill_types.iter().any(|it| it.trim_start_matches('0').starts_with(start));
    let billed = BILL_PLACES.into_iter().find(|(start, _)| is_billed_as(*start)).map(|it| it.1);
    let has_revenue = |first, last| revenue.iter().any(|it| (first..=last).contains(&it.as_str()));
    let has_bed =
        revenue.iter().any(|it| is_room(it)) || codes::is_one_of(claim, "subType", "inpatient")?;
    Ok(match billed {
        None if has_bed => Some(INPATIENT),
        None | Some(OUTPATIENT) if has_revenue("0450", "0459") => Some(EMERGENCY),
        None if codes::is_one_of(claim, "subType", "outpatient")? => Some(OUTPATIENT),
        None if submission.claim_type.as_deref() == Some("pharmacy") => Some(PHARMACY),
        billed => billed,
    })
}

/// The claim's own amount includes those of its items.
fn patient_paid(claim: &Element<'_>, tariff: &Tariff) -> Result<u64, Refusal> {
    let stated = |element: &Element<'_>| -> Result<u64, Refusal> {
        let mut paid = price::amount(element, "patientPaid", &tariff.currency)?;
        for entry in [element.elements("extension")?, element.elements("supportingInfo")?].concat()
        {
            if let Some(field) = payment_field(&entry)? {
                paid = paid.max(price::amount(&entry, field, &tariff.currency)?);
            }
        }
        Ok(paid.unwrap_or(0))
    };
    let by_items = claim.elements("item")?.iter().map(stated).sum::<Result<u64, _>>()?;
    Ok(stated(claim)?.max(by_items))
}

/// The field in which an extension or supporting information has the member's payment.
pub(super) fn payment_field(entry: &Element<'_>) -> Result<Option<&'static str>, Refusal> {
    let mut labels = [codes::labels(entry, "category")?, codes::labels(entry, "code")?].concat();
    labels.extend(entry.text("url")?);
    let field = ["valueMoney", "valueQuantity"].into_iter().find(|it| entry.field(it).is_some());
    Ok(field.filter(|_| labels.iter().any(|it| mentions(it, PATIENT_PAID))))
}
