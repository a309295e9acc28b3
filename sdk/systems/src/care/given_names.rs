//! Whether two registrations have the same given name, allowing for short forms and spellings.

use serde_json::Value;

use super::drugs::{is_among, words};
use crate::resource::{items, texts};
pub(crate) use crate::tables::PLACEHOLDERS;
use crate::tables::{FOLDED, NAME_STEM_LETTERS_MIN, SHORT_FORMS};

/// Twins can share one of two given names, so all of the shorter name must match. Known twins' names must match exactly.
pub(super) fn differ(one: &Value, other: &Value, is_twin: bool) -> bool {
    let is_same = |a: &str, b: &str| fold(a) == fold(b) || (!is_twin && is_form_of(a, b));
    let is_within = |short: &Vec<String>, long: &Vec<String>| {
        short.iter().all(|a| long.iter().any(|b| is_same(a, b)))
    };
    let [own, others] = [one, other].map(given_names);
    let has_match = own.iter().any(|a| others.iter().any(|b| is_within(a, b) || is_within(b, a)));
    !own.is_empty() && !others.is_empty() && !has_match
}

/// The given names in each of a Patient's names. Those in another script than Latin cannot be compared, and are left out.
fn given_names(patient: &Value) -> Vec<Vec<String>> {
    let given = |name: &Value| {
        let all = texts(name, "given").into_iter().flat_map(words).filter(|it| fold(it).is_ascii());
        Vec::from_iter(all.filter(|it| !is_among(it, PLACEHOLDERS)))
    };
    items(&patient["name"]).iter().map(given).filter(|it| !it.is_empty()).collect()
}

fn is_form_of(one: &str, other: &str) -> bool {
    let is_short_for = |short: &str, long: &str| {
        let stem = short.strip_suffix("ie").or_else(|| short.strip_suffix('y'));
        long.starts_with(stem.filter(|it| it.len() >= NAME_STEM_LETTERS_MIN).unwrap_or(short))
    };
    is_short_for(one, other)
        || is_short_for(other, one)
        || sound(one) == sound(other)
        || SHORT_FORMS.split(',').any(|it| is_among(one, it) && is_among(other, it))
}

/// A lower-case word without the differences that transliteration makes.
pub(crate) fn fold(word: &str) -> String {
    FOLDED.iter().fold(word.to_owned(), |it, (from, to)| it.replace(from, to))
}

/// Equal for spellings such as Carl and Karl, or Sophia and Sofia. Vowels count, because twins' names often differ in just one.
fn sound(name: &str) -> String {
    let plain = fold(name).replace("ph", "f").replace('c', "k").replace('y', "i").replace('z', "s");
    let kept = plain.char_indices().filter(|(at, it)| *at == 0 || *it != 'h');
    let mut letters = Vec::from_iter(kept.map(|(_, it)| it));
    letters.dedup();
    String::from_iter(letters)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn similar_names_of_twins_differ_and_forms_of_one_name_do_not() {
        let differ = |pair: &str| {
            let (one, other) = pair.split_once('/').unwrap();
            let [one, other] = [one, other].map(|it| json!({"name": [{"given": [it]}]}));
            differ(&one, &other, false)
        };
        for pair in ["Mia/Maya", "Christina/Christine", "Min-jun/Min-seo", "Mary/Martha"] {
            assert!(differ(pair), "{pair}");
        }
        for pair in ["Lena/Lina", "Tim/Tom", "Jan/Jon", "Amir/Amar", "Hassan/Hussein"] {
            assert!(differ(pair), "{pair}");
        }
        for pair in ["Mohammed/Muhamad", "Carl/Karl", "Sophia/Sofia", "Søren/Soeren"] {
            assert!(!differ(pair), "{pair}");
        }
        for pair in ["Jenny/Jennifer", "Jon/John", "Jürgen/Juergen", "Anne-Marie/Annemarie"] {
            assert!(!differ(pair), "{pair}");
        }
    }
}
