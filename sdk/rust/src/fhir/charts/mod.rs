//! One chart for each patient, in whichever files their resources lie.
//!
//! | a resource | is put |
//! |---|---|
//! | whose `subject`, `patient`, `beneficiary` or the like is one patient | into that patient's chart |
//! | that names nobody, but an encounter or another resource that is a patient's | into that chart |
//! | that a chart refers to and that is nobody's: a hospital, a medication, a scanned page | beside what refers to it |
//! | that names nobody, in a file that has one patient only | into that patient's chart: the file is theirs |
//! | about several patients, about one who is not there, or about nobody | into no chart: it is listed |

mod identity;
mod names;
mod pages;
mod sorting;

use super::folder::{File, LeftOut};
use super::read::{Document, Resource};
pub use identity::{have_common_number, have_different_numbers};
pub use sorting::COMMON;
use sorting::Sorting;

/// What belongs to one patient.
#[derive(Clone)]
pub struct Chart<'a> {
    /// The file in which the patient stands first.
    pub file: &'a str,
    /// The patient.
    pub patient: Resource<'a>,
    /// The patient and everything else, in the order of the files.
    pub resources: Vec<Charted<'a>>,
}

/// A resource of a chart.
#[derive(Clone, Copy)]
pub struct Charted<'a> {
    /// As it stands in its file.
    pub resource: Resource<'a>,
    /// The file, in which its references lead on.
    pub document: &'a Document,
    /// The encounter during which it came about.
    pub encounter: Option<Resource<'a>>,
}

/// The patients of some files.
#[derive(Clone)]
pub struct Charts<'a> {
    /// In the order in which the patients stand in the files.
    pub charts: Vec<Chart<'a>>,
    /// What is in no chart, and files that are only a part of something.
    pub left_out: Vec<LeftOut>,
}

// === impl Charts ===

impl<'a> Charts<'a> {
    /// Puts each resource of `files` into the chart of the patient whose it is.
    pub fn sort(files: &'a [File]) -> Self {
        let (charts, mut left_out) = Sorting::new(files).done();
        left_out.splice(0..0, pages::missing(files));
        Self { charts, left_out }
    }
}

#[cfg(test)]
mod tests;
