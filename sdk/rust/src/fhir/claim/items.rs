//! From a claim's items to its services. No code for which the plan has a rule is lost on the way, wherever it stands.

use std::collections::BTreeMap;

use carecord_health::claims::outcome::{CODES_MAX, LINES_MAX, UNITS_MAX};

use super::field::{Element, Refusal};
use super::{Service, Tariff, annex, codes, prescription, price};
use crate::fhir::code_systems::{is_medication, with_fhir_url};

/// The lists in which the parts of an item stand, and theirs.
const DETAILS: [&str; 2] = ["detail", "subDetail"];

/// An item, or a part of one.
struct Item<'a> {
    element: Element<'a>,
    /// As the claim has them.
    codes: Vec<String>,
    /// Codes for which the plan has rules that hold for it.
    ruled: Vec<String>,
    charge: Option<u64>,
    details: Vec<Self>,
}

/// A claim's diagnoses or procedures: the codes of each, by its number.
type Numbered = BTreeMap<u32, Vec<String>>;

/// Each item of a claim, with what was read from it.
type ByItem<'a, T> = Vec<(Element<'a>, Vec<T>)>;

/// A service, and where it comes from.
pub(super) struct Billed<'a> {
    pub(super) service: Service,
    /// Its codes as the claim spells them.
    pub(super) written: Vec<String>,
    /// Its own element, the groups that it is part of, and the details that are billed with it.
    pub(super) elements: Vec<Element<'a>>,
    pub(super) thousandths: Option<u64>,
    /// Whether its whole units alone would give a wrong price.
    needs_annex: bool,
}

/// What a claim asks to be paid for.
pub(super) fn billed<'a>(
    claim: &Element<'a>,
    tariff: &Tariff,
) -> Result<ByItem<'a, Billed<'a>>, Refusal> {
    let diagnoses = diagnoses(claim, tariff)?;
    let mut items = items(claim, tariff)?;
    items.iter_mut().try_for_each(|item| item.price(tariff))?;
    share_total(claim, &mut items, tariff)?;
    for total in claim.elements("item")?.iter().filter(|it| is_total(it)) {
        let sum: u64 = items.iter().filter_map(|it| it.charge).sum();
        if price::charge(total, &[], &tariff.currency)?.is_some_and(|it| it != sum) {
            return Err(total.refuse("is a total line, and not the sum of the other items"));
        }
    }
    let linked = items.iter().any(|item| item.element.field("diagnosisSequence").is_some());
    let (mut billed, mut count) = (Vec::new(), 0);
    for item in items {
        let all = match linked {
            true => linked_to(&item.element, "diagnosis", &diagnoses)?,
            false => diagnoses.values().flatten().cloned().collect(),
        };
        let element = item.element.clone();
        let services = item.bill(&codes::of_diagnoses(&all, tariff), &[])?;
        count += services.len();
        if count > LINES_MAX {
            return Err(
                element.refuse(format_args!("brings the claim to more than {LINES_MAX} services"))
            );
        }
        billed.push((element, services));
    }
    Ok(billed)
}

/// Refuses a fraction of a unit, for callers who send no annex.
pub(super) fn check_whole_units(claim: &Element<'_>, tariff: &Tariff) -> Result<(), Refusal> {
    let all = billed(claim, tariff)?;
    let fraction = all.iter().find(|(_, services)| services.iter().any(|it| it.needs_annex));
    fraction.map_or(Ok(()), |(item, _)| Err(not_whole(item)))
}

fn not_whole(item: &Element<'_>) -> Refusal {
    item.refuse(format_args!(
        "has a quantity that is not 1 to {UNITS_MAX} whole units, and the plan pays by the unit"
    ))
}

/// A paper bill ends with a total line, which has the revenue code 0001.
fn is_total(item: &Element<'_>) -> bool {
    annex::revenue_codes(item).is_ok_and(|codes| codes.iter().any(|it| it == "0001"))
        || codes::is_one_of(item, "productOrService", "total totalcharge totalcharges") == Ok(true)
}

/// The codes for which the plan has rules, each with the element whose quantity counts. Prices and days are not read.
pub(super) fn ruled_by_item<'a>(
    claim: &Element<'a>,
    tariff: &Tariff,
    is_external: bool,
) -> Result<ByItem<'a, (String, Element<'a>)>, Refusal> {
    let mut items = items(claim, tariff)?;
    if is_external {
        rule_all(&mut items);
    }
    Ok(items.iter().map(|it| (it.element.clone(), it.counted(&it.element))).collect())
}

/// An external plan's rules are unknown here, so each service counts under its first code.
fn rule_all(items: &mut [Item<'_>]) {
    for item in items {
        item.ruled = codes::of_line(&item.codes, Vec::new()).into_iter().take(1).collect();
        rule_all(&mut item.details);
    }
}

fn items<'a>(claim: &Element<'a>, tariff: &Tariff) -> Result<Vec<Item<'a>>, Refusal> {
    let mut listed = claim.elements("item")?;
    listed.retain(|it| !is_total(it));
    if !(1..=LINES_MAX).contains(&listed.len()) {
        return Err(claim.refuse(format_args!("has {} items, not 1 to {LINES_MAX}", listed.len())));
    }
    let procedures = procedures(claim, tariff)?;
    let mut items = Vec::with_capacity(listed.len());
    for element in listed {
        let done = linked_to(&element, "procedure", &procedures)?;
        let mut item = Item::read(element, &DETAILS, tariff)?;
        item.ruled.extend(codes::ruled(&done, tariff));
        items.push(item);
    }
    procedures.values().for_each(|procedure| spread(&mut items, procedure, tariff));
    prescribe(claim, &mut items, tariff)?;
    items.iter().try_for_each(|item| item.check_coded(tariff))?;
    Ok(items)
}

/// The rules for what a claim names as a whole hold for the items that are it; if none says so, any may be.
fn spread(items: &mut [Item<'_>], codes: &[String], tariff: &Tariff) {
    let ruled = codes::ruled(codes, tariff);
    let has_it = |item: &Item<'_>| item.all_ruled().iter().any(|code| ruled.contains(code));
    let is_it = |item: &Item<'_>| item.codes.iter().any(|code| codes.contains(code));
    let named = ruled.is_empty() || items.iter().any(|item| has_it(item) || is_it(item));
    for item in items.iter_mut().filter(|item| !named || is_it(item)) {
        item.ruled.extend_from_slice(&ruled);
    }
}

/// Bills the prescribed medication on the item that dispenses it. An unknown medication or item is refused where it matters.
fn prescribe(claim: &Element<'_>, items: &mut [Item<'_>], tariff: &Tariff) -> Result<(), Refusal> {
    let Some(medication) = prescription::medication(claim)? else { return Ok(()) };
    let refuse = |why| Err(claim.refuse_field("prescription", why));
    let has_coded_drug = items.iter().flat_map(|it| &it.codes).any(|it| is_medication(it));
    if medication.is_empty() {
        // A complete copy of the claim must share a code with this one, or both would be paid.
        let keeps_code = has_coded_drug || items.len() > 1 || prescription::is_complete(claim)?;
        if keeps_code && tariff.schedule.services.is_empty() {
            return Ok(());
        }
        return refuse(
            "has no medication code in this file. Include the MedicationRequest and its coded medication",
        );
    }
    let coded = Vec::from_iter(items.iter().map(|it| it.codes.as_slice()));
    let dispensing = prescription::dispensing(&coded, &medication);
    let ruled = codes::ruled(&medication, tariff);
    if dispensing.is_empty() {
        // A detail with the medication's code has its rule already.
        let placed = Vec::from_iter(items.iter().flat_map(Item::all_ruled));
        if !ruled.is_empty() && ruled.iter().all(|it| placed.contains(it)) {
            return Ok(());
        }
        if let Some(at) = prescription::unnamed_drug(&coded) {
            // The general code stays, because stored claims have only that one.
            items[at].codes.extend(medication);
            items[at].ruled.extend(ruled);
        } else if !ruled.is_empty() {
            return refuse(
                "could be for any of several items, and the plan has a rule for its medication. Put the medication's code on the item that dispenses it",
            );
        }
        return Ok(());
    }
    for (_, item) in items.iter_mut().enumerate().filter(|(at, _)| dispensing.contains(at)) {
        // Its own medication codes stay, so that it matches a claim without the prescription.
        let own = item.codes.iter().filter(|it| is_medication(it));
        item.codes = codes::distinct(medication.iter().chain(own).cloned());
        item.ruled.extend_from_slice(&ruled);
    }
    Ok(())
}

/// A procedure that is missing from the file could be one that the plan has a rule for.
fn procedures(claim: &Element<'_>, tariff: &Tariff) -> Result<Numbered, Refusal> {
    for entry in claim.elements("procedure")? {
        if !tariff.schedule.services.is_empty()
            && let Some(reference) = entry.element("procedureReference")?
            && reference.follow("Procedure")?.is_none()
        {
            return Err(reference.refuse(
                "is not in this file, and the plan has rules for services. Include the Procedure, or use procedureCodeableConcept",
            ));
        }
    }
    numbered(claim, "procedure", "Procedure")
}

/// What the total has beyond the items' prices is asked for those without one: by the first, under the rules of all.
fn share_total(
    claim: &Element<'_>,
    items: &mut [Item<'_>],
    tariff: &Tariff,
) -> Result<(), Refusal> {
    let total = price::amount(claim, "total", &tariff.currency)?;
    let priced: u64 = items.iter().filter_map(|item| item.charge).sum();
    // Each item was rounded by itself.
    let slack = items.len() as u64;
    let mut unpriced = items.iter_mut().filter(|item| item.charge.is_none());
    match (total, unpriced.next()) {
        (None, None) => Ok(()),
        (None, Some(item)) => {
            Err(item.element.refuse("has no price: no net or unitPrice, and the claim no total"))
        }
        (Some(total), Some(first)) if total > priced => {
            first.charge = Some(total - priced);
            first.ruled.extend(unpriced.flat_map(|item| item.all_ruled()));
            Ok(())
        }
        (Some(total), _) if total.abs_diff(priced) <= slack => Ok(()),
        (Some(total), _) => {
            let [total, sum] = [total, priced].map(|minor| tariff.currency.format(minor));
            Err(claim
                .refuse(format_args!("has a total of {total}, but the sum of its items is {sum}")))
        }
    }
}

/// A diagnosis that cannot be told matters only to a plan that excludes some.
fn diagnoses(claim: &Element<'_>, tariff: &Tariff) -> Result<Numbered, Refusal> {
    let all = numbered(claim, "diagnosis", "Condition")?;
    match all.iter().find(|(_, codes)| !codes::have_a_system(codes)) {
        Some((number, _)) if !tariff.schedule.excluded.is_empty() => Err(claim.refuse(format!(
            "has no system and code of its diagnosis {number} in this file, and the plan excludes some"
        ))),
        _ => Ok(all),
    }
}

fn numbered(claim: &Element<'_>, name: &str, kind: &str) -> Result<Numbered, Refusal> {
    let mut all = Numbered::new();
    for (place, entry) in (1..).zip(claim.elements(name)?) {
        let number = entry.field("sequence").map_or(Ok(place), |number| number.parse())?;
        all.entry(number).or_default().extend(codes::of_choice(&entry, name, kind)?);
    }
    Ok(all)
}

/// The codes of the diagnoses or procedures that an item names by their numbers.
fn linked_to(item: &Element<'_>, name: &str, all: &Numbered) -> Result<Vec<String>, Refusal> {
    let mut linked = BTreeMap::new();
    for field in item.list(&format!("{name}Sequence"))? {
        let number = field.parse()?;
        let absent = || field.refuse(format_args!("names no {name} of the claim"));
        linked.insert(number, all.get(&number).ok_or_else(absent)?);
    }
    Ok(linked.into_values().flatten().cloned().collect())
}

// === impl Item ===

impl<'a> Item<'a> {
    fn read(element: Element<'a>, lists: &[&str], tariff: &Tariff) -> Result<Self, Refusal> {
        let mut details = Vec::new();
        if let Some((list, deeper)) = lists.split_first() {
            for detail in element.elements(list)? {
                details.push(Self::read(detail, deeper, tariff)?);
            }
        }
        let codes = codes::of(&element, "productOrService")?;
        let ruled =
            codes::ruled(&[codes.clone(), codes::of(&element, "revenue")?].concat(), tariff);
        Ok(Self { ruled, codes, element, charge: None, details })
    }

    fn check_coded(&self, tariff: &Tariff) -> Result<(), Refusal> {
        if self.codes.is_empty() {
            return Err(self
                .element
                .refuse("has no code of its service in productOrService.coding"));
        }
        let is_told = codes::have_a_system(&self.codes) || !self.ruled.is_empty();
        if is_told || tariff.schedule.services.is_empty() {
            return Ok(());
        }
        Err(self.element.refuse(
            "has no system in productOrService.coding, so the plan's rule for it cannot be found",
        ))
    }

    fn price(&mut self, tariff: &Tariff) -> Result<(), Refusal> {
        self.details.iter_mut().try_for_each(|detail| detail.price(tariff))?;
        let details: Vec<Option<u64>> = self.details.iter().map(|detail| detail.charge).collect();
        self.charge = price::charge(&self.element, &details, &tariff.currency)?;
        Ok(())
    }

    fn all_ruled(&self) -> Vec<String> {
        self.ruled.iter().cloned().chain(self.details.iter().flat_map(Self::all_ruled)).collect()
    }

    /// A detail without a quantity has that of its group.
    fn counted(&self, group: &Element<'a>) -> Vec<(String, Element<'a>)> {
        let counted = if self.element.field("quantity").is_some() { &self.element } else { group };
        let own = codes::distinct(self.ruled.clone()).into_iter().map(|it| (it, counted.clone()));
        let below = self.details.iter().flat_map(|detail| detail.counted(counted));
        own.chain(below.filter(|(code, _)| !self.ruled.contains(code))).collect()
    }

    fn all_elements(&self) -> Vec<Element<'a>> {
        let below = self.details.iter().flat_map(Self::all_elements);
        [self.element.clone()].into_iter().chain(below).collect()
    }

    /// The details that the plan has rules for, out of a group that is nothing but their sum; else their rules hold for all of it.
    fn take_apart(&mut self) -> Vec<Self> {
        let sum = |details: &[Self]| Some(details.iter().filter_map(|detail| detail.charge).sum());
        if !self.ruled.is_empty() || sum(&self.details) != self.charge {
            return Vec::new();
        }
        let is_ruled = |it: &mut Self| {
            it.charge.is_some() && !it.codes.is_empty() && !it.all_ruled().is_empty()
        };
        let apart = self.details.extract_if(.., is_ruled).collect();
        self.charge = sum(&self.details);
        apart
    }

    fn bill(
        mut self,
        diagnoses: &[String],
        groups: &[Element<'a>],
    ) -> Result<Vec<Billed<'a>>, Refusal> {
        let apart = self.take_apart();
        let (ruled, elements) = (self.all_ruled(), [groups, &self.all_elements()].concat());
        let (element, charge) = (self.element, self.charge.unwrap_or(0));
        let (mut units, thousandths) = (price::units(&element)?, price::thousandths(&element)?);
        let needs_annex = units.is_none() && !ruled.is_empty() && charge > 0;
        if needs_annex {
            // Authorisations and limits count each unit that is begun.
            let begun = thousandths.and_then(|it| u32::try_from(it.div_ceil(1_000)).ok());
            let refuse = || {
                element.refuse(format_args!(
                    "has a quantity of zero, or of more than {UNITS_MAX} whole units"
                ))
            };
            units = Some(begun.filter(|it| *it <= UNITS_MAX).ok_or_else(refuse)?);
        }
        let codes = codes::distinct(self.codes.iter().map(|it| with_fhir_url(it)).chain(ruled));
        if codes.len() > CODES_MAX {
            return Err(element.refuse(format_args!("has more than {CODES_MAX} codes")));
        }
        let units = units.unwrap_or(1);
        let service = Service { codes, diagnoses: diagnoses.to_vec(), charge, units };
        let mut billed =
            vec![Billed { service, written: self.codes, elements, thousandths, needs_annex }];
        let groups = [groups, &[element]].concat();
        for detail in apart {
            billed.extend(detail.bill(diagnoses, &groups)?);
        }
        Ok(billed)
    }
}
