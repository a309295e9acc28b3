//! What a drug or an allergen is, as far as its codes and its name say. The classes are in `definitions/drug-classes.json`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use serde::Deserialize;
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

use super::text::{Code, joined};
use crate::tables::{ATC_SUBSTANCE_CHARS, COMPOUND_ENDS, NAME_LETTERS_MIN, STEM_LETTERS_MIN};

static TABLE: LazyLock<Table> = LazyLock::new(|| {
    serde_json::from_str(include_str!("../../definitions/drug-classes.json"))
        .expect("a test reads this table")
});

#[derive(Deserialize)]
struct Table {
    /// Salts, forms and units. They name a substance only if the name has nothing else, as in "potassium chloride".
    fillers: Words,
    /// Words such as "allergy" and "drug", which never tell one allergen from another.
    generic: Words,
    /// The words of common allergens that are not drugs.
    nondrugs: Words,
    /// Common generic names that belong to none of the classes.
    others: Words,
    /// Abbreviations and regional names, each with the name that is compared.
    synonyms: BTreeMap<String, String>,
    classes: Vec<Class>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Class {
    name: String,
    /// Names of the class and of its members, as whole words.
    #[serde(default)]
    names: Vec<String>,
    /// The beginnings and ends of its members' generic names.
    #[serde(default)]
    prefixes: Words,
    #[serde(default)]
    suffixes: Words,
    /// Words with such a beginning or end that are no members.
    #[serde(default)]
    except: Words,
    #[serde(default)]
    snomed: Words,
    #[serde(default)]
    rxnorm: Words,
    #[serde(default)]
    icd10: Words,
    /// The beginnings of ATC codes.
    #[serde(default)]
    atc: Words,
    /// Classes whose members all belong to this one. An allergy to one of them says nothing about the others.
    #[serde(default)]
    includes: Vec<String>,
}

/// Written as one text with spaces.
#[derive(Default, Deserialize)]
#[serde(from = "String")]
struct Words(BTreeSet<String>);

impl From<String> for Words {
    fn from(text: String) -> Self {
        Self(text.split_whitespace().map(str::to_owned).collect())
    }
}

/// One way in which a drug can match an allergen.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Mark {
    Code(String),
    Word(String),
    /// A whole name, as [`substance_key`] gives it.
    Name(String),
    Class(&'static str),
}

/// The words and numbers of a text, in lower case and without accents.
pub(crate) fn words(text: &str) -> impl Iterator<Item = String> + use<> {
    let plain = String::from_iter(text.nfd().filter(|it| !is_combining_mark(*it))).to_lowercase();
    let words = plain.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty());
    Vec::from_iter(words.map(str::to_owned)).into_iter()
}

/// Whether a word is in a list that is separated by spaces.
pub(crate) fn is_among(word: &str, list: &str) -> bool {
    list.split(' ').any(|it| it == word)
}

/// Whether a text has one of these comma-separated phrases, as whole words.
pub(super) fn has_phrase(text: &str, phrases: &str) -> bool {
    let text = format!(" {} ", Vec::from_iter(words(text)).join(" "));
    phrases.split(',').any(|it| text.contains(&format!(" {it} ")))
}

/// Whether an allergen's name has foods or materials, and nothing else.
pub(super) fn is_non_drug(name: &str) -> bool {
    let is_listed =
        |it: &str| TABLE.nondrugs.0.contains(it) || TABLE.nondrugs.0.contains(singular(it));
    words(name).any(|it| is_listed(&it))
        && words(name).all(|it| is_listed(&it) || TABLE.generic.0.contains(&it))
        && !has_phrase(name, "drug,medication,medicine,antibiotic,antibacterial")
}

/// Equal for two names of one substance that differ in strength, form, salt, spelling or brand in brackets.
pub(super) fn substance_key(name: &str) -> String {
    let named = BTreeSet::from_iter(generic_words(name).iter().map(|it| stem(it).to_owned()));
    // A bare code, as in "code 7980 (rxnorm)", has nothing but its number.
    if named.is_empty() || name.starts_with("code ") {
        joined(words(name), " ")
    } else {
        joined(named, " ")
    }
}

/// Whether the table knows every substance in a name. Any other name may be a brand of anything.
pub(super) fn is_listed(name: &str) -> bool {
    let all = generic_words(name);
    let is_class_name = || !all.iter().any(is_known) && is_in_class(&letters(name));
    (!all.is_empty() && all.iter().all(is_known)) || is_class_name()
}

/// The substances in a name that the table knows. Two insulins are different drugs.
pub(super) fn ingredients(name: &str) -> BTreeSet<String> {
    let known = generic_words(name).into_iter().filter(|it| is_known(it) && it != "insulin");
    // A class that lists its own name is one substance, with the combinations that contain it.
    let all = letters(name);
    let hidden = TABLE.classes.iter().filter(|it| it.names.contains(&it.name) && it.is_named(&all));
    known.chain(hidden.map(|it| it.name.clone())).map(|it| stem(&it).to_owned()).collect()
}

fn is_known(word: &String) -> bool {
    static OTHERS: LazyLock<BTreeSet<&str>> =
        LazyLock::new(|| TABLE.others.0.iter().map(|it| stem(it)).collect());
    OTHERS.contains(stem(word)) || is_in_class(std::slice::from_ref(word))
}

fn is_in_class(name: &[String]) -> bool {
    TABLE.classes.iter().any(|it| it.is_named(name))
}

/// The words that name substances.
fn generic_words(name: &str) -> Vec<String> {
    // RxNorm writes `warfarin [Coumadin]`, and EHRs write `warfarin (COUMADIN)`.
    let is_brand = |place: usize, part: &str| place % 2 == 1 && !part.contains(char::is_lowercase);
    let parts = name.split(['[', ']']).step_by(2).flat_map(|it| it.split(['(', ')']).enumerate());
    let generic = parts.filter(|(place, it)| !is_brand(*place, it)).flat_map(|(_, it)| words(it));
    let generic = generic.filter(|it| !it.starts_with(|it: char| it.is_ascii_digit()));
    generic.map(compared).filter(|it| !is_filler(it)).collect()
}

/// Those of an allergen with these codes and names.
pub(super) fn allergen_marks(codes: &[Code], names: &[String]) -> BTreeSet<Mark> {
    let mut marks = BTreeSet::from_iter(
        codes.iter().filter(|it| it.is_specific()).map(|it| Mark::Code(it.token())),
    );
    for name in names {
        let (name, before) = (letters(name), marks.len());
        let classes = TABLE.classes.iter().filter(|it| it.is_named(&name));
        marks.extend(classes.map(|it| Mark::Class(&it.name)).chain(substances(&name)));
        // "Potassium chloride" and "egg" have no word that names a substance by itself.
        if marks.len() == before && substances(&name).next().is_none() {
            let specific = Vec::from_iter(
                name.iter().filter(|it| !TABLE.generic.0.contains(*it)).map(|it| stem(it)),
            );
            marks.extend((!specific.is_empty()).then(|| Mark::Word(specific.join(" "))));
        }
    }
    marks.extend(
        TABLE
            .classes
            .iter()
            .filter(|it| codes.iter().any(|code| it.has(code)))
            .map(|it| Mark::Class(&it.name)),
    );
    marks
}

/// Whether a code names a product or a substance. One of another system may as well name a class.
pub(super) fn names_drug(code: &Code) -> bool {
    let is_of_substance = code.system == Code::ATC && code.code.len() >= ATC_SUBSTANCE_CHARS;
    code.is_specific() && (code.system == Code::RXNORM || is_of_substance)
}

/// Those marks that identify it: a standard code, a class or substance of the table, or its whole name.
pub(super) fn identifying_marks(codes: &[Code], names: &[String]) -> BTreeSet<Mark> {
    let mut marks = allergen_marks(codes, names);
    marks.retain(|mark| matches!(mark, Mark::Class(_)));
    marks.extend(own_marks(codes, names));
    marks
}

/// The same without the classes.
fn own_marks(codes: &[Code], names: &[String]) -> BTreeSet<Mark> {
    let mut marks = BTreeSet::new();
    for code in codes {
        if names_drug(code) || (code.system == Code::SNOMED && code.is_specific()) {
            marks.insert(Mark::Code(code.token()));
        }
    }
    for name in names {
        marks.extend(ingredients(name).into_iter().map(Mark::Word));
        marks.extend(Some(substance_key(name)).filter(|key| !key.is_empty()).map(Mark::Name));
    }
    marks
}

/// Those of a drug: the same, every word and pair of words in its names, and the wider classes that it belongs to.
pub(super) fn drug_marks(codes: &[Code], names: &[String]) -> BTreeSet<Mark> {
    let mut marks = allergen_marks(codes, names);
    marks.extend(own_marks(codes, names));
    for name in names {
        let name = Vec::from_iter(letters(name).iter().map(|it| stem(it).to_owned()));
        marks.extend(name.windows(1).chain(name.windows(2)).map(|it| Mark::Word(it.join(" "))));
    }
    let is_wider = |class: &&Class| {
        class
            .includes
            .iter()
            .any(|it| marks.iter().any(|mark| matches!(mark, Mark::Class(name) if name == it)))
    };
    let wider =
        Vec::from_iter(TABLE.classes.iter().filter(is_wider).map(|it| Mark::Class(&it.name)));
    marks.extend(wider);
    marks
}

/// The words without digits, and with synonyms replaced: `Amoxicillin500mg` has `amoxicillin`.
fn letters(name: &str) -> Vec<String> {
    let all = words(&name.replace(|it: char| it.is_ascii_digit(), " "));
    all.map(compared).collect()
}

fn compared(word: String) -> String {
    let bare =
        COMPOUND_ENDS.iter().find_map(|it| word.strip_suffix(it)).filter(|it| !it.is_empty());
    let word = bare.unwrap_or(&word);
    TABLE.synonyms.get(word).map_or(word, String::as_str).to_owned()
}

/// Equal for carbamazepine, Carbamazepin and carbamazepina.
fn stem(word: &str) -> &str {
    let word = singular(word);
    word.strip_suffix(['a', 'e', 'o'])
        .filter(|it| it.chars().count() >= STEM_LETTERS_MIN)
        .unwrap_or(word)
}

fn substances(name: &[String]) -> impl Iterator<Item = Mark> {
    let named = name.iter().filter(|it| it.len() >= NAME_LETTERS_MIN && !is_filler(it));
    named.map(|it| Mark::Word(stem(it).to_owned()))
}

fn singular(word: &str) -> &str {
    word.strip_suffix('s').unwrap_or(word)
}

fn is_filler(word: &str) -> bool {
    [word, singular(word)]
        .iter()
        .any(|it| TABLE.fillers.0.contains(*it) || TABLE.generic.0.contains(*it))
}

impl Class {
    fn is_named(&self, name: &[String]) -> bool {
        let text = format!(" {} ", Vec::from_iter(name.iter().map(|it| singular(it))).join(" "));
        let is_member = |word: &str| {
            let has_stem = self.prefixes.0.iter().any(|it| word.starts_with(it))
                || self.suffixes.0.iter().any(|it| word.ends_with(it));
            has_stem && !self.except.0.iter().any(|it| word.starts_with(it))
        };
        self.names.iter().any(|it| text.contains(&format!(" {} ", singular(it))))
            || name.iter().any(|it| is_member(singular(it)))
    }

    fn has(&self, Code { system, code, .. }: &Code) -> bool {
        match system.as_str() {
            Code::SNOMED => self.snomed.0.contains(code),
            Code::RXNORM => self.rxnorm.0.contains(code),
            Code::ATC => self.atc.0.iter().any(|it| code.starts_with(it)),
            system => system.contains("icd-10") && self.icd10.0.contains(code),
        }
    }
}
