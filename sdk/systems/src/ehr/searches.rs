//! The searches that list a patient's resources. US Core lets a server demand a category, an intent or a status.

use std::collections::BTreeMap;

use carecord_client::error::Outcome;

use super::gap::{Cause, Extent, Gap};
use super::server::{Sent, Server, encoded};
use super::trouble::{Streak, Trouble};
use super::{Known, unusable};
use crate::resource::structure::is_kind;
use crate::resource::{name, word};

const CHART_BYTES_MAX: usize = 128 << 20;

/// What a patient's chart is searched for.
pub(crate) const KINDS: [&str; 40] = [
    "AdverseEvent",
    "AllergyIntolerance",
    "Appointment",
    "CarePlan",
    "CareTeam",
    "Claim",
    "ClinicalImpression",
    "Communication",
    "Composition",
    "Condition",
    "Consent",
    "Coverage",
    "Device",
    "DeviceRequest",
    "DeviceUseStatement",
    "DiagnosticReport",
    "DocumentReference",
    "Encounter",
    "EpisodeOfCare",
    "ExplanationOfBenefit",
    "FamilyMemberHistory",
    "Flag",
    "Goal",
    "ImagingStudy",
    "Immunization",
    "ImmunizationRecommendation",
    "Media",
    "MedicationAdministration",
    "MedicationDispense",
    "MedicationRequest",
    "MedicationStatement",
    "NutritionOrder",
    "Observation",
    "Procedure",
    "QuestionnaireResponse",
    "RelatedPerson",
    "RiskAssessment",
    "ServiceRequest",
    "Specimen",
    "VisionPrescription",
];

/// Each line has a type, a parameter and its values. `!` marks the values that every US Core server knows.
const SPLITS: &str = include_str!("../../definitions/splits.txt");

/// What has been read for one person.
#[derive(Default)]
pub(super) struct Fetched {
    /// By `Type/id`.
    pub(super) all: BTreeMap<String, Sent>,
    pub(super) gaps: Vec<Gap>,
    /// The narrower search that listed a resource, such as `category=laboratory`.
    pub(super) searches: BTreeMap<String, String>,
    /// The searches that were denied, by type and narrower search, which is empty for the whole type.
    pub(super) denied: BTreeMap<(String, String), Trouble>,
    /// Whether a search was answered with 401, which some servers send for a single type.
    pub(super) doubts_token: bool,
    bytes: usize,
}

/// What came of one search.
#[derive(Default)]
struct Listing {
    names: Vec<String>,
    /// Why it ended early, and what the server said it left out.
    troubles: Vec<Trouble>,
}

impl Server {
    /// Lists a patient's resources. A search that is refused or fails becomes a gap.
    pub(super) async fn chart(&self, id: &str, known: &Known, to: &mut Fetched) -> Outcome<()> {
        if self.has_everything {
            let listing = self.list(format!("Patient/{id}/$everything?_count=1000"), to).await?;
            let is_unusable =
                |it: &Trouble| it.cause() != Cause::Withheld && !it.failure.is_of_network();
            let is_useless = listing.names.is_empty() && listing.troubles.iter().any(is_unusable);
            if !is_useless || self.kinds.is_empty() {
                to.note(None, "", &listing);
                return Ok(());
            }
        }
        let mut outage = Streak::default();
        for (kind, parameter) in &self.kinds {
            let search = format!("{kind}?{parameter}={}", encoded(id));
            let troubles = Box::pin(self.search(kind, &search, known, to)).await?.troubles;
            outage.note(troubles.iter().find(|it| it.failure.is_of_network()));
            if let Some(trouble) = outage.too_long() {
                return Err(trouble.failure.clone());
            }
        }
        Ok(())
    }

    /// One type: with the plain search if the server accepts it, else with narrower ones.
    async fn search(
        &self,
        kind: &str,
        search: &str,
        known: &Known,
        to: &mut Fetched,
    ) -> Outcome<Listing> {
        let mut plain = self.list(format!("{search}&_count=1000"), to).await?;
        if plain.refusal().is_some_and(|it| it.has_status(&[400, 403, 412, 413, 422])) {
            plain = self.list(search.to_owned(), to).await?;
        }
        let is_refused = plain.refusal().is_some_and(|it| !it.has_status(&[401, 404]));
        // Without a category, some servers list only the problem list.
        if is_refused || (kind == "Condition" && plain.refusal().is_none() && !plain.has_failed()) {
            for (parameter, values) in splits(kind) {
                let listings = self.split(search, (parameter, values), to).await?;
                if listings.iter().any(|(_, _, it)| it.refusal().is_none()) {
                    to.note_split(kind, listings, is_refused.then_some(known));
                    if is_refused {
                        // Unlike statuses and intents, categories are an open set.
                        to.gaps.extend((parameter == "category").then(|| narrowed(kind)));
                        return Ok(Listing::default());
                    }
                }
                if !is_refused {
                    break;
                }
            }
        }
        to.note(Some(kind), "", &plain);
        Ok(plain)
    }

    /// One search for each value, because one forbidden value in a list makes a server refuse the whole list.
    async fn split(
        &self,
        search: &str,
        (parameter, values): (&str, &str),
        to: &mut Fetched,
    ) -> Outcome<Vec<(String, bool, Listing)>> {
        let (mut listings, mut outage) = (Vec::new(), Streak::default());
        for value in values.split(' ') {
            let narrower = format!("{parameter}={}", value.trim_end_matches('!'));
            let listing = match outage.too_long() {
                Some(trouble) => Listing { names: Vec::new(), troubles: vec![trouble.clone()] },
                None => self.list(format!("{search}&{narrower}"), to).await?,
            };
            outage.note(listing.troubles.iter().find(|it| it.failure.is_of_network()));
            listings.push((narrower, value.ends_with('!'), listing));
        }
        Ok(listings)
    }

    /// Takes all pages of a search, or those before the one that fails.
    async fn list(&self, search: String, to: &mut Fetched) -> Outcome<Listing> {
        let (mut pages, mut listing) = (self.pages(search), Listing::default());
        loop {
            match pages.next().await {
                Ok(Some(entries)) => {
                    let others = entries.into_iter().filter(|it| !it.name.starts_with("Patient/"));
                    let resources = Vec::from_iter(others.filter_map(|it| it.resource));
                    listing.names.extend(resources.iter().map(|it| name(&it.value)));
                    to.extend(resources)?;
                }
                Ok(None) => break,
                // A later page that is refused has expired, so the search may work the next time.
                Err(trouble) if pages.count > 0 => listing.troubles.push(trouble.failure.into()),
                Err(trouble) => listing.troubles.push(trouble),
            }
        }
        listing.troubles.append(&mut pages.remarks);
        Ok(listing)
    }
}

impl Listing {
    /// Why the server did not run the search.
    fn refusal(&self) -> Option<&Trouble> {
        self.troubles.iter().find(|it| it.cause() == Cause::Refused && self.names.is_empty())
    }

    fn has_failed(&self) -> bool {
        self.troubles.iter().any(|it| it.cause() == Cause::Failed)
    }
}

impl Fetched {
    /// Of two versions of a resource, the newer one stays. If they do not say which that is, the later one does.
    pub(super) fn extend(&mut self, more: impl IntoIterator<Item = Sent>) -> Outcome<()> {
        for sent in more {
            if !is_kind(word(&sent.value, "resourceType")) {
                let why = "an entry of a search result is not a FHIR resource";
                self.gaps.push(Gap::new(Extent::Unseen(None), Cause::Unreadable, "an entry", why));
                continue;
            }
            let name = match word(&sent.value, "id") {
                "" => format!("{} {}", name(&sent.value), crate::digest(&[&sent.text])),
                _ => name(&sent.value),
            };
            let other = self.all.get(&name);
            if other.is_none_or(|it| !super::versions::compare(&it.value, &sent.value).is_gt()) {
                self.bytes = self.bytes + sent.text.len() - other.map_or(0, |it| it.text.len());
                self.all.insert(name, sent);
            }
        }
        match self.bytes > CHART_BYTES_MAX {
            true => Err(unusable(format!("a chart has more than {} MiB", CHART_BYTES_MAX >> 20))),
            false => Ok(()),
        }
    }

    /// Records what a search for a type, or for all types, did not deliver.
    fn note(&mut self, kind: Option<&str>, narrower: &str, listing: &Listing) {
        for trouble in &listing.troubles {
            let extent = match (trouble.cause(), kind) {
                (Cause::Failed, Some(kind)) => Extent::Kind(kind.to_owned()),
                (Cause::Failed, None) => Extent::Anything,
                _ => Extent::Unseen(kind.map(str::to_owned)),
            };
            self.gaps.push(trouble.gap(extent, kind.unwrap_or("$everything")));
            self.doubts_token |= trouble.has_status(&[401]);
            if listing.names.is_empty() {
                let search = (kind.unwrap_or_default().to_owned(), narrower.to_owned());
                self.denied.insert(search, trouble.clone());
            }
        }
    }

    /// A server may reject a value that it does not know, and then nothing is missing.
    /// Without `known`, the plain search has worked, and these searches only add to it.
    fn note_split(&mut self, kind: &str, all: Vec<(String, bool, Listing)>, known: Option<&Known>) {
        for (narrower, is_standard, listing) in all {
            let Some(known) = known else {
                if listing.has_failed() {
                    self.note(Some(kind), &narrower, &listing);
                }
                continue;
            };
            let was_fruitful = || {
                let mut searches = known.searches.iter();
                searches.any(|(name, it)| *it == narrower && super::gap::kind_of(name) == kind)
            };
            if listing.refusal().is_none_or(|it| is_standard || it.is_denial() || was_fruitful()) {
                self.note(Some(kind), &narrower, &listing);
            }
            self.searches.extend(listing.names.into_iter().map(|name| (name, narrower.clone())));
        }
    }
}

fn narrowed(kind: &str) -> Gap {
    let why = "the server demands a category, so resources in unusual ones are not found; --via bulk reads all";
    Gap::new(Extent::unseen(kind), Cause::Narrowed, kind, why)
}

/// The ways to split the search for a type, in the order in which they are tried.
fn splits(kind: &str) -> impl Iterator<Item = (&'static str, &'static str)> {
    SPLITS
        .lines()
        .filter_map(move |line| line.strip_prefix(kind)?.strip_prefix(' ')?.split_once(' '))
}
