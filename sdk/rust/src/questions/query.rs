//! A question: who is counted, and in which groups. Each person falls into one cell at most.

use std::cmp::Ordering;

use carecord_health::questions::CELLS_MAX;
use serde::{Deserialize, Serialize};

use super::{Decimal, Facts};

const CRITERIA_MAX: usize = 32;
const SEXES: [&str; 4] = ["female", "male", "other", "unknown"];
const SIGNS: [(&str, &[Ordering]); 5] = [
    (">=", &[Ordering::Greater, Ordering::Equal]),
    ("<=", &[Ordering::Less, Ordering::Equal]),
    (">", &[Ordering::Greater]),
    ("<", &[Ordering::Less]),
    ("=", &[Ordering::Equal]),
];

/// A question as people write it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Wording {
    /// Who is counted: `sex=female`, `born>=1950`, `has=CODE`, `lacks=CODE`, or a test's newest value as `CODE<8 UNIT`.
    pub all: Vec<String>,
    /// What tells groups apart: `sex`, `born=1940,1960`, or `CODE=25,30 UNIT`.
    pub by: Vec<String>,
    /// A criterion: how many of each group meet it, and how many do not.
    pub measure: Option<String>,
}

/// A question that can be counted.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(try_from = "Wording", into = "Wording")]
pub struct Query {
    wording: Wording,
    all: Vec<Criterion>,
    /// The groups along each axis, with their names; a person is in the first that they fit.
    axes: Vec<Vec<(String, Criterion)>>,
}

/// What a hospital has counted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tally {
    /// The people in each cell.
    pub cells: Vec<u64>,
    /// Those in none.
    pub outside: u64,
}

#[derive(Clone, Debug)]
enum Criterion {
    Anybody,
    Sex(&'static str),
    Code { code: String, has: bool },
    Number { of: String, unit: String, is: &'static [Ordering], than: Decimal },
}

impl TryFrom<Wording> for Query {
    type Error = String;

    fn try_from(wording: Wording) -> Result<Self, String> {
        let unread = |text: &str, what: &str| format!("{text:?} is no {what}");
        let criterion =
            |text: &String| Criterion::read(text).ok_or_else(|| unread(text, "criterion"));
        let all = wording.all.iter().map(criterion).collect::<Result<Vec<_>, _>>()?;
        let axes = wording.by.iter().map(|text| axis(text).ok_or_else(|| unread(text, "grouping")));
        let mut axes = axes.collect::<Result<Vec<_>, _>>()?;
        let met = wording.measure.as_ref().map(criterion).transpose()?;
        axes.extend(
            met.map(|met| {
                vec![("met".to_owned(), met), ("not met".to_owned(), Criterion::Anybody)]
            }),
        );
        let query = Self { wording, all, axes };
        match query.cells() <= CELLS_MAX as usize && query.all.len() <= CRITERIA_MAX {
            true => Ok(query),
            false => Err(format!(
                "a question has at most {CRITERIA_MAX} criteria and {CELLS_MAX} groups"
            )),
        }
    }
}

impl From<Query> for Wording {
    fn from(query: Query) -> Self {
        query.wording
    }
}

impl Query {
    /// How it was written.
    pub fn wording(&self) -> &Wording {
        &self.wording
    }

    /// How many groups it counts.
    pub fn cells(&self) -> usize {
        self.axes.iter().fold(1, |cells, axis| cells.saturating_mul(axis.len()))
    }

    /// For each cell, its group along each axis; the measure's is the last.
    pub fn labels(&self) -> Vec<Vec<&str>> {
        self.axes.iter().fold(vec![Vec::new()], |cells, axis| {
            cells
                .iter()
                .flat_map(|cell| {
                    axis.iter().map(|(name, _)| [cell.as_slice(), &[name.as_str()]].concat())
                })
                .collect()
        })
    }

    /// Counts people.
    pub fn tally<'a>(&self, people: impl IntoIterator<Item = &'a Facts>) -> Tally {
        let mut tally = Tally { cells: vec![0; self.cells()], outside: 0 };
        for person in people {
            *self.cell(person).map_or(&mut tally.outside, |cell| &mut tally.cells[cell]) += 1;
        }
        tally
    }

    fn cell(&self, person: &Facts) -> Option<usize> {
        let first = self.all.iter().all(|it| it.fits(person)).then_some(0)?;
        self.axes.iter().try_fold(first, |cell, axis| {
            Some(cell * axis.len() + axis.iter().position(|(_, it)| it.fits(person))?)
        })
    }
}

impl Criterion {
    fn read(text: &str) -> Option<Self> {
        let (name, rest) = text.split_at(text.find(['<', '=', '>'])?);
        let (sign, is) = SIGNS.iter().find(|(sign, _)| rest.starts_with(sign))?;
        let (name, value) = (name.trim(), rest[sign.len()..].trim());
        match (name, *sign) {
            ("sex", "=") => SEXES.into_iter().find(|sex| *sex == value).map(Self::Sex),
            ("has" | "lacks", "=") => {
                is_code(value).then(|| Self::Code { code: value.to_owned(), has: name == "has" })
            }
            _ => {
                let (number, unit) = value
                    .split_once(' ')
                    .map_or((value, ""), |(number, unit)| (number, unit.trim()));
                let is_whole = is_code(name) && unit.is_empty() == (name == "born");
                let than = Decimal::read(number).filter(|_| is_whole)?;
                Some(Self::Number { of: name.to_owned(), unit: unit.to_owned(), is, than })
            }
        }
    }

    /// A value in another unit is as none.
    fn fits(&self, person: &Facts) -> bool {
        match self {
            Self::Anybody => true,
            Self::Sex(sex) => person.sex.as_deref().unwrap_or("unknown") == *sex,
            Self::Code { code, has } => person.codes.contains(code) == *has,
            Self::Number { of, unit, is, than } => {
                let value = match of.as_str() {
                    "born" => person.born.map(Decimal::whole),
                    code => person
                        .latest
                        .get(code)
                        .filter(|it| it.unit == *unit)
                        .and_then(|it| it.value),
                };
                value.is_some_and(|value| is.contains(&value.cmp(than)))
            }
        }
    }
}

/// Who has no value is in no group.
fn axis(text: &str) -> Option<Vec<(String, Criterion)>> {
    if text.trim() == "sex" {
        return Some(SEXES.map(|sex| (sex.to_owned(), Criterion::Sex(sex))).to_vec());
    }
    let (name, rest) = text.split_once('=')?;
    let rest = rest.trim().replace(", ", ",");
    let (edges, unit) = rest.split_once(' ').unwrap_or((&rest, ""));
    let edges = Vec::from_iter(edges.split(','));
    let numbers = edges.iter().map(|edge| Decimal::read(edge)).collect::<Option<Vec<_>>>()?;
    let last = edges.last().filter(|_| numbers.is_sorted_by(|a, b| a < b))?;
    let group =
        |label, sign, edge| Some((label, Criterion::read(&format!("{name}{sign}{edge} {unit}"))?));
    let between = edges
        .windows(2)
        .map(|pair| group(format!("{} to under {}", pair[0], pair[1]), "<", pair[1]));
    let (lowest, highest) = (
        group(format!("under {}", edges[0]), "<", edges[0]),
        group(format!("{last} and over"), ">=", last),
    );
    [lowest].into_iter().chain(between).chain([highest]).collect()
}

fn is_code(text: &str) -> bool {
    !text.is_empty() && !text.contains(char::is_whitespace) && !text.contains(',')
}
