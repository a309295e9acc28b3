//! The codes and units that a study may receive. A local system's URL names the hospital, and its codes can be any word.

use super::fact::Code;
use crate::fhir::code_systems::{CPT, HCPCS, canonical, split};

const ICD_10: &str = "A9X A9X.Xxxx";
/// Public code systems, each with the forms of its codes. See [`fits`].
const SYSTEMS: [(&str, &str); 17] = [
    ("http://snomed.info/sct", "999999############"),
    ("http://loinc.org", "9#####-9 LA9#####-9"),
    (CPT, "9999X A9999"),
    (HCPCS, "9999X A9999"),
    ("http://www.nlm.nih.gov/research/umls/rxnorm", "9######"),
    ("http://hl7.org/fhir/sid/ndc", "9999999999# 9999#-999#-9#"),
    ("http://hl7.org/fhir/sid/cvx", "9##"),
    ("http://hl7.org/fhir/sid/icd-10", ICD_10),
    ("http://hl7.org/fhir/sid/icd-10-cm", ICD_10),
    ("http://hl7.org/fhir/sid/icd-9-cm", "X99## X9##.9#"),
    ("http://hl7.org/fhir/sid/icpc-2", "A99"),
    ("http://www.cms.gov/Medicare/Coding/ICD10", "XXXXXXX"),
    ("http://www.ada.org/cdt", "D9999"),
    ("http://www.whocc.no/atc", "A99xx##"),
    ("http://fhir.de/CodeSystem/bfarm/atc", "A99xx##"),
    ("http://fhir.de/CodeSystem/bfarm/icd-10-gm", ICD_10),
    ("http://fhir.de/CodeSystem/bfarm/ops", "9-99X 9-99X.Xx"),
];
const PREFIXES: [&str; 11] = ["", "G", "M", "k", "d", "c", "m", "u", "n", "p", "f"];
/// The clinical units of UCUM that take a prefix.
const METRIC: &str =
    "m g s L l mol eq Eq osm Osm U IU [IU] [iU] kat Pa bar m[Hg] m[H2O] cal J W V Hz B Gy Sv Bq K";
const OTHER: &str = "% 10* 10^ min h d wk mo a Cel deg pH [pH] [degF] [in_i] [ft_i] [lb_av] [oz_av] [HPF] [LPF] \
    [ppm] [diop] [drp] [CFU] [arb'U]";
/// An annotation is free text, so only these stay.
const ANNOTATIONS: &str = "score T-score Z-score count nominal ratio titer INR beats breaths cells copies creat tbl 1.73_m2";
/// Most digits of a factor, as in `mg/(24.h)`, or of an exponent.
const DIGITS_MAX: usize = 4;

/// The code in its standard spelling, if it has the form of a public system's codes.
pub(super) fn code(system: &str, code: &str) -> Option<Code> {
    let coded = canonical(&format!("{system}|{code}"));
    let (system, code) = split(&coded);
    let (_, forms) = SYSTEMS.iter().find(|(url, _)| *url == system)?;
    let is_code =
        code.contains(|it: char| it.is_ascii_digit()) && forms.split(' ').any(|it| fits(code, it));
    is_code.then(|| Code { system: system.to_owned(), code: code.to_owned() })
}

/// In a form, `9` is a digit, `A` a capital and `X` any letter or digit. `#` is an optional `9`, and `x` an optional `X`.
fn fits(code: &str, form: &str) -> bool {
    let mut rest = code.bytes().peekable();
    let has_all = form.bytes().all(|class| {
        let taken = rest.next_if(|it| match class {
            b'9' | b'#' => it.is_ascii_digit(),
            b'A' => it.is_ascii_uppercase(),
            b'X' | b'x' => it.is_ascii_alphanumeric(),
            _ => *it == class,
        });
        taken.is_some() || matches!(class, b'#' | b'x')
    });
    has_all && rest.next().is_none()
}

/// The unit, if it consists of known UCUM units. An unknown annotation is emptied.
pub(super) fn unit(unit: &str) -> Option<String> {
    let mut kept = Vec::new();
    for part in unit.split_inclusive('}') {
        let (terms, annotation) = part.split_at(part.find('{').unwrap_or(part.len()));
        if !terms.split(['.', '/', '(', ')']).all(is_term) {
            return None;
        }
        let is_known =
            annotation.is_empty() || is_among(annotation.trim_matches(['{', '}']), ANNOTATIONS);
        kept.extend([terms, if is_known { annotation } else { "{}" }]);
    }
    // Factors alone could spell a date.
    Some(kept.concat())
        .filter(|it| it == "1" || it.contains(|it: char| it.is_alphabetic() || "%*{".contains(it)))
}

fn is_term(term: &str) -> bool {
    let name = term.trim_end_matches(|it: char| it.is_ascii_digit() || it == '-');
    let is_metric =
        PREFIXES.iter().filter_map(|it| name.strip_prefix(it)).any(|it| is_among(it, METRIC));
    term.len() - name.len() <= DIGITS_MAX && (name.is_empty() || is_metric || is_among(name, OTHER))
}

fn is_among(word: &str, list: &str) -> bool {
    list.split(' ').any(|it| it == word)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn public_codes_and_units_stay() {
        for (system, it) in [
            ("urn:oid:2.16.840.1.113883.6.96", "44054006"),
            ("http://loinc.org", "4548-4"),
            ("http://loinc.org", "LA33-6"),
            ("http://hl7.org/fhir/sid/icd-10-cm", "S72.001A"),
            ("http://hl7.org/fhir/sid/icd-9-cm", "250.00"),
            ("http://hl7.org/fhir/sid/ndc", "0002-8215-01"),
            ("http://www.whocc.no/atc", "A10BA02"),
        ] {
            assert_eq!(code(system, it).unwrap().code, it);
        }
        for it in
            "% 1 /min 10*3/uL kg/m2 mL/min/{1.73_m2} mm[Hg] m[IU]/L mg/(24.h) {score}".split(' ')
        {
            assert_eq!(unit(it).as_deref(), Some(it));
        }
        assert_eq!(unit("mg{Ann}/dL").as_deref(), Some("mg{}/dL"));
    }
}
