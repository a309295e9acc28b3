//! One patient's plain claims, read without a plan, beside what their explanations of benefit say was paid.

use std::collections::BTreeMap;

use carecord_health::claims::outcome::ClaimLines;
use carecord_health::claims::terms::Schedule;
use carecord_health::ids::Id;

use super::field::{Element, Refusal};
use super::{Filed, Invoice, Service, Tariff, Use, codes, filed, price};
use crate::fhir::Error;
use crate::fhir::amount::{Currency, minor_units};
use crate::fhir::read::Document;

/// An [`Invoice`] of which each service has one code and one unit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Claim {
    /// The resource's id.
    pub id: String,
    /// First day of service, days since 1970.
    pub from: i64,
    /// Last day of service, days since 1970.
    pub until: i64,
    /// In which currency its amounts are, by ISO 4217; empty if it does not say.
    pub currency: String,
    /// In their order.
    pub items: Vec<Item>,
}

/// One item of a claim.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    /// `system|code`.
    pub code: String,
    /// `system|code` of each diagnosis that it was for.
    pub diagnoses: Vec<String>,
    /// What is asked for it, in minor units.
    pub charge: u64,
}

/// What was paid of one item, in minor units.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Paid {
    /// The item's place on the claim, from 0.
    pub item: usize,
    /// What was asked for.
    pub submitted: u64,
    /// What was recognised.
    pub allowed: u64,
    /// What the patient paid towards the deductible.
    pub deductible: u64,
    /// The patient's share.
    pub coinsurance: u64,
    /// What the insurer paid.
    pub insurer: u64,
}

/// The claims of a bundle, and what its explanations of benefit say was paid of each, by the claims' ids.
#[derive(Clone, Debug, Default)]
pub struct Billing {
    /// In the order of the bundle.
    pub claims: Vec<Claim>,
    /// By claim; a claim without an explanation has no entry.
    pub paid: BTreeMap<String, Vec<Paid>>,
}

/// Reads the claims of a bundle that ask for payment, in hundredths, and what was paid of them in Blue Button's categories.
///
/// What a [`Billing`] cannot hold is refused, not dropped: several patients, several codes or units of an item, details.
/// [`filed()`] reads those.
///
/// It lists charges whoever pays them, and does not read `insurance` or `payee`. To submit claims, use [`Filed::submission`].
pub fn billing(bundle: &str) -> Result<Billing, Error> {
    let document = Document::read(bundle.as_bytes())?;
    let (mut billing, mut patient) = (Billing::default(), None);
    for claim in &filed(&document) {
        if claim.by_status_and_use()? != Use::Payment {
            continue;
        }
        if !patient.get_or_insert(claim.whose()?).is(claim.whose()?) {
            return Err(claim.element()?.refuse("is another patient's than those before").into());
        }
        billing.claims.push(plain(claim)?);
    }
    let benefits = document.resources().filter(|it| it.kind == "ExplanationOfBenefit");
    billing.paid.extend(benefits.filter_map(|it| paid(&Element::of(&document, it).ok()?)));
    Ok(billing)
}

fn plain(filed: &Filed<'_>) -> Result<Claim, Error> {
    let claim = filed.element()?;
    let currency = currency(&claim)?;
    let salt = Id::new("0".repeat(32)).expect("32 hex digits");
    let tariff = Tariff {
        currency: Currency::in_hundredths(&currency),
        schedule: Schedule { salt, services: vec![], excluded: vec![] },
        tag_key: [0; 32],
    };
    let Invoice { id, from, until, services } = filed.charges(&tariff)?;
    let mut items = Vec::with_capacity(services.len());
    for (item, Service { codes, diagnoses, charge, .. }) in
        claim.elements("item")?.iter().zip(services)
    {
        let is_one = price::units(item)? == Some(1) && item.list("detail")?.is_empty();
        let (Ok([code]), true) = (<[String; 1]>::try_from(codes), is_one) else {
            let why = "has several codes, units or details: `claim::filed` reads them";
            return Err(item.refuse(why).into());
        };
        items.push(Item { code, diagnoses, charge });
    }
    Ok(Claim { id, from, until, currency, items })
}

/// The one currency that a claim names; empty if it names none.
fn currency(claim: &Element<'_>) -> Result<String, Error> {
    let mut amounts = vec![claim.element("total")?];
    for item in claim.elements("item")? {
        amounts.extend([item.element("net")?, item.element("unitPrice")?]);
    }
    let named = amounts.iter().flatten().filter_map(|money| money.text("currency").transpose());
    let mut named = codes::distinct(named.collect::<Result<Vec<_>, _>>()?);
    if named.len() > 1 { Err(Error::Currency) } else { Ok(named.pop().unwrap_or_default()) }
}

/// The id of an explanation's claim, and what was paid of each item that has all of the categories.
fn paid(benefit: &Element<'_>) -> Option<(String, Vec<Paid>)> {
    let reference = benefit.element("claim").ok()??;
    let id = match reference.follow("Claim").ok()? {
        Some(claim) => claim.text("id").ok()??,
        None => reference.text("reference").ok()??.rsplit([':', '/']).next()?.to_owned(),
    };
    let items = benefit.elements("item").ok()?;
    Some((id, items.iter().enumerate().filter_map(paid_of).collect()))
}

fn paid_of((place, item): (usize, &Element<'_>)) -> Option<Paid> {
    let all = item.elements("adjudication").ok()?;
    let amount = |name: &str| {
        let fits = |it: &&Element<'_>| {
            codes::of(it, "category").is_ok_and(|all| all.iter().any(|code| code.ends_with(name)))
        };
        minor_units(all.iter().find(fits)?.element("amount").ok()??.field("value")?.json())
    };
    Some(Paid {
        item: place,
        submitted: amount("line_sbmtd_chrg_amt")?,
        allowed: amount("line_alowd_chrg_amt")?,
        deductible: amount("line_bene_ptb_ddctbl_amt")?,
        coinsurance: amount("line_coinsrnc_amt")?,
        insurer: amount("line_prvdr_pmt_amt")?,
    })
}

impl Claim {
    /// The lines as peers may see them: tags in place of codes, under the key that insurer and provider share.
    pub fn lines(&self, key: &[u8; 32], salt: Id) -> ClaimLines {
        Invoice::from(self).lines(key, salt)
    }
}

impl From<&Claim> for Invoice {
    fn from(claim: &Claim) -> Self {
        let Claim { id, from, until, items, .. } = claim.clone();
        let service = |Item { code, diagnoses, charge }| Service {
            codes: vec![code],
            diagnoses,
            charge,
            units: 1,
        };
        Self { id, from, until, services: items.into_iter().map(service).collect() }
    }
}

impl From<Refusal> for Error {
    fn from(refusal: Refusal) -> Self {
        Self::Form(refusal.to_string())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use carecord_health::claims::adjudication::{Facts, Plan, adjudicate};
    use carecord_health::claims::outcome::Accumulators;
    use carecord_health::claims::terms::{Schedule, Terms};
    use carecord_health::token::Currency;
    use carecord_health::vocabulary::Unscheduled;

    use super::*;

    fn id(n: u32) -> Id {
        Id::new(format!("{n:032x}")).unwrap()
    }

    #[test]
    fn synthea_claims_are_decided_as_their_own_explanations_say() {
        let Some(folder) = carecord_proto::testdata::path("synthea-r4") else {
            return carecord_proto::testdata::skipped("adjudication of the Synthea claims");
        };
        let terms = Terms {
            currency: Currency::UsDollar,
            deductible: 0,
            coinsurance_bps: 2_000,
            outside_bps: None,
            out_of_pocket_max: None,
            unscheduled: Unscheduled::Charge,
            filing_days: 365,
        };
        let schedule = Schedule { salt: id(0), services: vec![], excluded: vec![] };
        let plan = Plan { terms: &terms, schedule: &schedule };
        let zero = Accumulators { salt: id(0), deductible: 0, out_of_pocket: 0 };
        let (mut claims, mut items, mut equal) = (0, 0, 0);
        for file in std::fs::read_dir(folder).unwrap() {
            let path = file.unwrap().path();
            if path.extension().is_none_or(|extension| extension != "json") {
                continue;
            }
            let billing = billing(&std::fs::read_to_string(&path).unwrap()).unwrap();
            for claim in &billing.claims {
                claims += 1;
                let lines = claim.lines(&[7; 32], id(1));
                let facts = Facts {
                    claim: id(2),
                    round: 1,
                    salt: id(3),
                    in_network: true,
                    late: false,
                    authorised: BTreeSet::new(),
                };
                let outcome = adjudicate(plan, facts, &lines.lines, &zero).unwrap();
                for paid in billing.paid.get(&claim.id).into_iter().flatten() {
                    items += 1;
                    let line = &outcome.lines[paid.item];
                    let found = Paid {
                        item: paid.item,
                        submitted: line.submitted,
                        allowed: line.allowed,
                        deductible: line.deductible,
                        coinsurance: line.coinsurance,
                        insurer: line.insurer,
                    };
                    equal += usize::from(found == *paid);
                    assert_eq!(line.insurer + line.patient + line.write_off, line.submitted);
                }
            }
        }
        assert_eq!((claims, items, equal), (436, 404, 404));
    }
}
