//! Goes through all resources in steps: patients, what names one, what is theirs through that, what lies beside, the rest.

use std::collections::{BTreeMap, BTreeSet};

use super::identity::is_one_person;
use super::names::{BY_NUMBER, Names};
use super::{Chart, Charted};
use crate::fhir::folder::{File, LeftOut};
use crate::fhir::read::{Resource, Target};

/// What is nobody's and may lie in several charts.
pub const COMMON: &[&str] = &[
    "Practitioner",
    "PractitionerRole",
    "Organization",
    "Location",
    "HealthcareService",
    "Endpoint",
    "Medication",
    "Substance",
    "Questionnaire",
    "PlanDefinition",
];

pub(super) struct Sorting<'a> {
    files: &'a [File],
    /// Which files have something that goes by a name.
    having: BTreeMap<&'a str, BTreeSet<usize>>,
    sheets: Vec<Sheet<'a>>,
    /// Each sheet by where its text lies.
    at: BTreeMap<usize, usize>,
    /// The sheet of each chart's patient.
    patients: Vec<usize>,
    /// Patients by their numbers.
    numbered: BTreeMap<String, Vec<usize>>,
}

/// A resource that is to be put somewhere.
struct Sheet<'a> {
    file: usize,
    resource: Resource<'a>,
    names: Names,
    place: Place,
}

/// Where a sheet belongs.
enum Place {
    /// To this patient, by its own word.
    Of(usize),
    /// Nobody has said; it lies beside what is in these charts.
    Beside(BTreeSet<usize>),
    /// Nowhere, and why.
    Out(String),
}

// === impl Sorting ===

impl<'a> Sorting<'a> {
    pub(super) fn new(files: &'a [File]) -> Self {
        let mut sorting = Self {
            files,
            having: BTreeMap::new(),
            sheets: Vec::new(),
            at: BTreeMap::new(),
            patients: Vec::new(),
            numbered: BTreeMap::new(),
        };
        for (number, file) in files.iter().enumerate() {
            for name in file.document.names() {
                sorting.having.entry(name).or_default().insert(number);
            }
            for resource in file.document.resources() {
                sorting.at.insert(place_of(&resource), sorting.sheets.len());
                sorting.sheets.push(Sheet::new(number, resource));
            }
        }
        sorting
    }

    /// The charts, and what is in none.
    pub(super) fn done(mut self) -> (Vec<Chart<'a>>, Vec<LeftOut>) {
        self.patients();
        self.decide(|names| &names.about, true);
        self.drop_other_servers();
        self.decide(|names| &names.through, false);
        self.beside();
        self.rest();
        (self.charts(), self.left_out())
    }

    fn patients(&mut self) {
        let mut known: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        for number in 0..self.sheets.len() {
            let resource = self.sheets[number].resource;
            if resource.kind != "Patient" {
                continue;
            }
            let alike = known.entry(resource.id).or_default();
            let first = |chart: &&usize| &self.sheets[self.patients[**chart]].resource;
            let chart = alike.iter().find(|chart| is_one_person(first(chart), &resource)).copied();
            let chart = chart.unwrap_or_else(|| {
                alike.push(self.patients.len());
                self.patients.push(number);
                self.patients.len() - 1
            });
            let sheet = &mut self.sheets[number];
            sheet.place = Place::Of(chart);
            for name in std::mem::take(&mut sheet.names.numbers) {
                self.numbered.entry(name).or_default().push(number);
            }
        }
    }

    /// Puts the open sheets where the references `of` them lead, if that is one chart; `all` of them must lead somewhere.
    fn decide(&mut self, of: impl Fn(&Names) -> &Vec<String>, all: bool) {
        let mut decided = Vec::new();
        for (number, sheet) in self.sheets.iter().enumerate() {
            let Place::Beside(_) = sheet.place else { continue };
            let references = of(&sheet.names);
            let found: Vec<Vec<usize>> =
                references.iter().map(|reference| self.lead(number, reference)).collect();
            let charts: BTreeSet<usize> =
                found.iter().flatten().filter_map(|to| self.owner(*to)).collect();
            let is_elsewhere = all && found.iter().any(Vec::is_empty);
            let place = match (charts.first(), charts.len(), is_elsewhere) {
                (Some(chart), 1, false) => Place::Of(*chart),
                (Some(_), ..) => Place::Out("about several patients".to_owned()),
                (None, _, true) => {
                    Place::Out("about a patient who is not in these files".to_owned())
                }
                (None, _, false) if all && !found.is_empty() => {
                    Place::Out("about no patient".to_owned())
                }
                (None, ..) => continue,
            };
            decided.push((number, place));
        }
        decided.into_iter().for_each(|(number, place)| self.sheets[number].place = place);
    }

    /// A Patient without an address answers to `Patient/1` of any server. If references disagree on the server, only
    /// the relative ones are certain.
    fn drop_other_servers(&mut self) {
        let mut servers = BTreeMap::<usize, BTreeSet<String>>::new();
        for sheet in &self.sheets {
            if let (Place::Of(chart), Some(server)) = (&sheet.place, sheet.names.server())
                && self.sheets[self.patients[*chart]].resource.server().is_none()
            {
                servers.entry(*chart).or_default().insert(server.to_owned());
            }
        }
        for sheet in &mut self.sheets {
            if let Place::Of(chart) = &sheet.place
                && servers.get(chart).is_some_and(|it| it.len() > 1)
                && sheet.names.server().is_some_and(|it| !it.is_empty())
            {
                sheet.place = Place::Out("about a patient who may be another server's".to_owned());
            }
        }
    }

    /// Puts what nobody owns beside everything that refers to it.
    fn beside(&mut self) {
        let owned = |number| Some((self.owner(number)?, number));
        let mut open: Vec<(usize, usize)> = (0..self.sheets.len()).filter_map(owned).collect();
        while let Some((chart, from)) = open.pop() {
            let references = self.sheets[from].names.all.iter();
            let found: Vec<usize> = references.flat_map(|to| self.lead(from, to)).collect();
            for to in found {
                if let Place::Beside(charts) = &mut self.sheets[to].place
                    && charts.insert(chart)
                {
                    open.push((chart, to));
                }
            }
        }
    }

    /// Puts what names nobody, and is named by nobody, into the chart of the only patient of its file.
    fn rest(&mut self) {
        let mut of_file: BTreeMap<usize, BTreeSet<usize>> = BTreeMap::new();
        for number in 0..self.sheets.len() {
            if let ("Patient", Some(chart)) =
                (self.sheets[number].resource.kind, self.owner(number))
            {
                of_file.entry(self.sheets[number].file).or_default().insert(chart);
            }
        }
        for sheet in &mut self.sheets {
            if let Place::Beside(charts) = &mut sheet.place
                && charts.is_empty()
                && let Some(only) = of_file.get(&sheet.file).filter(|charts| charts.len() == 1)
            {
                charts.clone_from(only);
            }
        }
    }

    /// The sheets to which a reference leads: in its own file, else in all others.
    fn lead(&self, from: usize, reference: &str) -> Vec<usize> {
        if let Some((_, number)) = reference.split_once(BY_NUMBER) {
            return self.numbered.get(number).cloned().unwrap_or_default();
        }
        let Sheet { file, resource, .. } = &self.sheets[from];
        let target = Target::new(reference, resource.full_url).of_any_version();
        let mut found = self.files[*file].document.matches(&target);
        if found.is_empty() {
            let files = target.names().filter_map(|name| self.having.get(name)).flatten();
            let files: BTreeSet<usize> = files.copied().collect();
            found =
                files.iter().flat_map(|file| self.files[*file].document.matches(&target)).collect();
        }
        found.iter().filter_map(|resource| self.at.get(&place_of(resource)).copied()).collect()
    }

    fn owner(&self, sheet: usize) -> Option<usize> {
        match self.sheets[sheet].place {
            Place::Of(chart) => Some(chart),
            _ => None,
        }
    }

    fn charts(&self) -> Vec<Chart<'a>> {
        let chart = |patient: &usize| {
            let Sheet { file, resource, .. } = &self.sheets[*patient];
            Chart { file: &self.files[*file].name, patient: *resource, resources: Vec::new() }
        };
        let mut charts: Vec<Chart<'a>> = self.patients.iter().map(chart).collect();
        let mut known = BTreeSet::new();
        for (number, sheet) in self.sheets.iter().enumerate() {
            for chart in sheet.charts() {
                // The same page may lie in several files.
                if sheet.resource.id.is_empty() || known.insert((chart, sheet.resource.text)) {
                    let document = &self.files[sheet.file].document;
                    let (resource, encounter) = (sheet.resource, self.encounter(number));
                    charts[chart].resources.push(Charted { resource, document, encounter });
                }
            }
        }
        charts
    }

    fn encounter(&self, number: usize) -> Option<Resource<'a>> {
        let sheet = &self.sheets[number];
        if sheet.resource.kind == "Encounter" {
            return Some(sheet.resource);
        }
        let found = self.lead(number, sheet.names.encounter.as_deref()?);
        let encounter = self.sheets[*found.first()?].resource;
        (encounter.kind == "Encounter").then_some(encounter)
    }

    /// One line for each file, kind of resource and reason.
    fn left_out(&self) -> Vec<LeftOut> {
        let mut lines: BTreeMap<(usize, &str, &str), (usize, usize)> = BTreeMap::new();
        for sheet in &self.sheets {
            if let Some(reason) = sheet.reason() {
                let key = (sheet.file, sheet.resource.kind, reason);
                lines.entry(key).or_insert((sheet.resource.line, 0)).1 += 1;
            }
        }
        let told = lines.into_iter().map(|((file, kind, reason), (line, count))| LeftOut {
            file: self.files[file].name.clone(),
            line: Some(line),
            reason: format!("{count} {kind}, {reason}"),
        });
        told.collect()
    }
}

// === impl Sheet ===

impl<'a> Sheet<'a> {
    fn new(file: usize, resource: Resource<'a>) -> Self {
        let (names, place) = match resource.parse() {
            Ok(value) => (Names::of(&value), Place::Beside(BTreeSet::new())),
            Err(error) => (Names::default(), Place::Out(error.to_string())),
        };
        Self { file, resource, names, place }
    }

    fn charts(&self) -> Vec<usize> {
        match &self.place {
            Place::Of(chart) => vec![*chart],
            Place::Beside(charts) if self.reason().is_none() => charts.iter().copied().collect(),
            _ => Vec::new(),
        }
    }

    /// Why it is in no chart.
    fn reason(&self) -> Option<&str> {
        match &self.place {
            Place::Out(reason) => Some(reason),
            Place::Beside(charts) if charts.is_empty() => Some("without a patient"),
            Place::Beside(charts) if charts.len() > 1 && !COMMON.contains(&self.resource.kind) => {
                Some("beside what several patients have")
            }
            _ => None,
        }
    }
}

fn place_of(resource: &Resource<'_>) -> usize {
    resource.text.as_ptr().addr()
}
