//! Gives each service its own dates and modifiers.

use std::collections::BTreeSet;

use carecord_health::claims::outcome::{CODES_MAX, UNITS_MAX};

use super::field::{Element, Refusal};
use super::items::{self, Billed};
use super::{RequestedService, Service, ServiceLine, Tariff, codes, days, price};
use crate::fhir::code_systems::{canonical, canonical_modifier};

/// Most modifiers, body sites and sub-sites of a line.
const MODIFIERS_MAX: usize = 16;
/// The prefixes of sites in [`ServiceLine::modifiers`].
pub(in crate::fhir) const BODY_SITE: &str = "bodySite:";
pub(in crate::fhir) const SUB_SITE: &str = "subSite:";

/// A line with what only its annex has.
pub(super) struct ReadLine<'a> {
    pub(super) line: ServiceLine,
    pub(super) item: Element<'a>,
    /// The service's own codes, as the claim spells them.
    pub(super) written: Vec<String>,
    pub(super) thousandths: Option<u64>,
}

pub(super) fn read(claim: &Element<'_>, tariff: &Tariff) -> Result<Vec<ServiceLine>, Refusal> {
    Ok(with_items(claim, tariff)?.into_iter().map(|it| it.line).collect())
}

pub(super) fn with_items<'a>(
    claim: &Element<'a>,
    tariff: &Tariff,
) -> Result<Vec<ReadLine<'a>>, Refusal> {
    let (items, whole) = (items::billed(claim, tariff)?, days::of(claim)?);
    let mut lines = Vec::new();
    for (place, (item, services)) in (1..).zip(items) {
        let sequence = item.field("sequence").and_then(|it| it.parse().ok()).filter(|it| *it > 0);
        let (from, until) = days::of_item(claim, &item)?.unwrap_or(whole);
        for Billed { service, written, elements, thousandths, .. } in services {
            let Service { mut codes, diagnoses, charge, units } = service;
            codes.retain(|code| tariff.rule(code).is_some());
            let codes = codes::of_line(&written, codes);
            if codes.len() > CODES_MAX {
                return Err(item.refuse(format_args!("has more than {CODES_MAX} codes")));
            }
            let (sequence, modifiers) = (sequence.unwrap_or(place), modifiers(&elements)?);
            let line =
                ServiceLine { sequence, codes, modifiers, diagnoses, from, until, units, charge };
            lines.push(ReadLine { line, item: item.clone(), written, thousandths });
        }
    }
    Ok(lines)
}

/// The services that need prior authorisation. Items with the same code and dates are added up.
pub(super) fn requested(
    claim: &Element<'_>,
    tariff: &Tariff,
    is_external: bool,
) -> Result<Vec<RequestedService>, Refusal> {
    let mut all: Vec<RequestedService> = Vec::new();
    for (item, ruled) in items::ruled_by_item(claim, tariff, is_external)? {
        for (code, counted) in
            ruled.into_iter().filter(|(it, _)| is_external || tariff.needs_authorisation(it))
        {
            let (from, until) = days::requested(claim, &item)?;
            let same =
                all.iter().position(|it| (&it.code, it.from, it.until) == (&code, from, until));
            let before = same.map_or(0, |at| all.remove(at).units);
            let units = price::units(&counted)?.map(|it| it + before).filter(|it| *it <= UNITS_MAX);
            let units = units.ok_or_else(|| {
                counted
                    .refuse_field("quantity", format_args!("is not 1 to {UNITS_MAX} whole units"))
            })?;
            all.push(RequestedService { code, from, until, units });
        }
    }
    Ok(all)
}

fn modifiers(elements: &[Element<'_>]) -> Result<Vec<String>, Refusal> {
    let mut all = BTreeSet::new();
    for element in elements {
        for concept in element.elements("modifier")? {
            all.extend(codes::or_text(&concept)?.iter().map(|it| canonical_modifier(it)));
        }
        for (prefix, concept) in sites(element)? {
            all.extend(
                codes::or_text(&concept)?.iter().map(|it| format!("{prefix}{}", canonical(it))),
            );
        }
        if all.len() > MODIFIERS_MAX {
            return Err(element
                .refuse(format_args!("has more than {MODIFIERS_MAX} modifiers and body sites")));
        }
    }
    Ok(all.into_iter().collect())
}

/// In R4 `bodySite` is a concept. In R5 it is a list of sites with their sub-sites.
fn sites<'a>(item: &Element<'a>) -> Result<Vec<(&'static str, Element<'a>)>, Refusal> {
    let (mut sites, mut sub_sites) = (Vec::new(), item.elements("subSite")?);
    if item.field("bodySite").is_some_and(|it| it.json().starts_with('[')) {
        for entry in item.elements("bodySite")? {
            for site in entry.elements("site")? {
                sites.push(site.element("concept")?.ok_or_else(|| site.refuse("needs a concept"))?);
            }
            sub_sites.extend(entry.elements("subSite")?);
            sites.push(entry);
        }
    } else {
        sites.extend(item.element("bodySite")?);
    }
    let sites = sites.into_iter().map(|it| (BODY_SITE, it));
    Ok(sites.chain(sub_sites.into_iter().map(|it| (SUB_SITE, it))).collect())
}
