//! Reads the members of a cohort from an EHR, and finds out whether a count over them would be too low.

use std::collections::BTreeSet;

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_health::ids::Id;
use carecord_sdk::questions::{Facts, Query};
use serde_json::Value;

use crate::ehr::{Cause, Files, Finding, Gap, Known, Links, NOBODY, Source};
use crate::resource::{references, target};

/// The resource types that [`Facts`] are taken from, besides Patient.
pub(super) const CLINICAL_TYPES: [&str; 11] = [
    "AllergyIntolerance",
    "Condition",
    "DiagnosticReport",
    "Immunization",
    "Medication",
    "MedicationAdministration",
    "MedicationDispense",
    "MedicationRequest",
    "MedicationStatement",
    "Observation",
    "Procedure",
];

/// What a source has of a cohort's members.
#[derive(Default)]
pub(super) struct Census {
    pub(super) people: Vec<Facts>,
    /// The members without a chart, each with the reason.
    absent: Vec<(Id, &'static str)>,
    /// The first gap of each resource type and cause.
    gaps: Vec<Gap>,
    /// The clinical types of which some member has a resource.
    delivered: BTreeSet<&'static str>,
}

impl Census {
    pub(super) async fn read(source: &Source, members: &[Id], links: &Links) -> Outcome<Self> {
        let mut census = Self::default();
        let (wanted, mut export) = (members.iter().map(|it| (it, None)).collect(), None);
        for batch in
            source.batches((&wanted, links), &mut export, None).await?.into_iter().flatten()
        {
            let (members, files) = batch?;
            census.add(files.whole()?, &members, links);
        }
        if let Source::Patients(server) = source {
            for member in members {
                let files = server.patient(member, &Known::default(), links).await?;
                census.add(files.whole()?, &[member], links);
            }
        }
        Ok(census)
    }

    /// Fails if a member is absent whom the EHR has. Unless the operator says that the source `is_complete`, it also
    /// fails if the EHR may have them.
    pub(super) async fn check_members(
        &self,
        source: &Source,
        links: &Links,
        is_complete: bool,
    ) -> Outcome<()> {
        for (member, reason) in &self.absent {
            let missing = |why: &str| {
                Failure::new(
                    Code::PatientsWait,
                    format!("patient {member} has opted in, but would not be counted: {why}"),
                )
            };
            let is_expected = *reason != NOBODY || links.listed().any(|it| it == member);
            let doubt = match is_on_exporting_server(source, member, links).await {
                Ok(true) => {
                    return Err(missing("the server has this patient, and the export does not")
                        .hint("check the members of --group, or omit --via bulk"));
                }
                Ok(false) => is_expected.then(|| missing(reason)),
                Err(failure) => Some(missing(&format!(
                    "the export lacks them, and looking them up failed: {}",
                    failure.cause()
                ))),
            };
            if let Some(doubt) = doubt.filter(|_| !is_complete) {
                return Err(doubt.hint(
                    "correct the source or --patients, or add --few if the source is complete",
                ));
            }
        }
        Ok(())
    }

    /// The types that the query needs, and of which no member has a resource.
    pub(super) fn absent_types(&self, query: &Query, unused: &[String]) -> Vec<&'static str> {
        let is_absent =
            |kind: &str| !self.delivered.contains(kind) && !unused.iter().any(|it| it == kind);
        CLINICAL_TYPES.into_iter().filter(|it| needs(query, it) && is_absent(it)).collect()
    }

    /// The types that the query needs, and that the server lists only by category.
    pub(super) fn narrowed_types(&self, query: &Query) -> Vec<&str> {
        let narrowed = self.gaps.iter().filter(|it| it.cause == Cause::Narrowed);
        narrowed.filter_map(Gap::kind).filter(|it| needs(query, it)).collect()
    }

    /// Fails if the source has withheld data that the query needs. The EHR keeps nothing of the `unused` types.
    pub(super) fn check_data(&self, query: &Query, unused: &[String]) -> Outcome<()> {
        let matters = |kind: &str| needs(query, kind) && !unused.iter().any(|it| it == kind);
        let mut gaps = self.gaps.iter().filter(|it| it.cause != Cause::Narrowed);
        let Some(gap) = gaps.find(|gap| gap.kind().is_none_or(matters)) else {
            return Ok(());
        };
        let data = gap.kind().map_or_else(|| "data".to_owned(), |kind| format!("{kind} resources"));
        let cause = format!(
            "the counts could be wrong, because the source did not deliver all {data}: {}",
            gap.detail.reason
        );
        let hint = match gap.kind().filter(|kind| CLINICAL_TYPES.contains(kind)) {
            Some(kind) => {
                format!("get access to them, or add `--unused {kind}` if the EHR keeps none")
            }
            None => "use a complete source, or read it another way with --via".to_owned(),
        };
        Err(Failure::new(Code::PatientsWait, cause).hint(hint))
    }

    fn add(&mut self, files: &Files, members: &[&Id], links: &Links) {
        let sorted = files.sorted();
        let people = sorted.people(links);
        self.add_gaps(sorted.absences.common.iter().chain(sorted.absences.unassigned()));
        for &member in members {
            let mut known = Known::default();
            match people.find(member, &mut known, &mut Vec::new()) {
                Finding::Chart(chart) => {
                    let values = Vec::from_iter(
                        chart.iter().filter_map(|it| it.resource.parse::<Value>().ok()),
                    );
                    let referred = values.iter().flat_map(references).filter_map(target).collect();
                    self.add_gaps(&people.gaps(&Known::default(), &known, &referred));
                    self.add_gaps(&Vec::from_iter(values.iter().filter_map(Gap::of_subset)));
                    let has = |kind: &&str| chart.iter().any(|it| it.resource.kind == *kind);
                    self.delivered.extend(CLINICAL_TYPES.into_iter().filter(has));
                    self.people.push(Facts::of(&chart));
                }
                Finding::Gone(reason) | Finding::Unclear(reason) => {
                    self.absent.push((member.clone(), reason))
                }
            }
        }
    }

    /// A Patient who is merely linked may be somebody else, and has not opted in.
    fn add_gaps<'g>(&mut self, gaps: impl IntoIterator<Item = &'g Gap>) {
        for gap in gaps.into_iter().filter(|it| it.cause != Cause::Linked) {
            if self.gaps.iter().all(|it| it.kind() != gap.kind() || it.cause != gap.cause) {
                self.gaps.push(gap.clone());
            }
        }
    }
}

async fn is_on_exporting_server(source: &Source, member: &Id, links: &Links) -> Outcome<bool> {
    let Source::Export(server, _) = source else { return Ok(false) };
    let files = Box::pin(server.patient(member, &Known::default(), links)).await?;
    let mut census = Census::default();
    census.add(&files, &[member], links);
    Ok(!census.people.is_empty())
}

/// Whether resources of this type can change the query's counts.
fn needs(query: &Query, kind: &str) -> bool {
    let wording = query.wording();
    let mut criteria = wording.all.iter().chain(&wording.by).chain(&wording.measure);
    kind == "Patient"
        || criteria.any(|text| match text.split(['<', '=', '>']).next().map(str::trim) {
            Some("sex" | "born") => false,
            Some("has" | "lacks") => CLINICAL_TYPES.contains(&kind),
            _ => kind == "Observation",
        })
}
