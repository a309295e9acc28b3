//! Whether two registrations have the same given name, allowing for short forms and spellings.

use serde_json::Value;

use super::drugs::{is_among, words};
use crate::resource::{items, texts};

/// What hospitals call a patient whose name they do not know yet.
pub(crate) const PLACEHOLDERS: &str = "baby babyboy babygirl boy girl infant newborn unknown";
/// Each group is one name, with those of its short forms that are not its beginning.
const SHORT_FORMS: &str = "abigail abby gail,alexander alexandra sandy sasha sandra,andrew andy drew,anthony antonia tony toni,\
    catherine katherine kathleen katharina kate katie kathy kitty,charles charlie chuck,charlotte lottie,dorothy dot dolly,\
    edward eddie ted ned,elizabeth elisabeth liz lizzie beth betty betsy lisa,francis franz frank,frederick friedrich freddie fritz,\
    henry harry hank,james jim jimmy jamie,john jack johnny,johannes hans,joseph josef joe sepp,lawrence larry,\
    margaret margarete maggie meg peggy greta,mary molly polly,michael mike mick,nicholas nick,patricia patty trish,\
    rebecca becky,richard rick dick,robert bob bobby,sarah sally,stephen steven steve,susan sue,theodore ted teddy,\
    thomas tom tommy,victoria vicky,william bill billy liam";

/// Shorter beginnings and spellings fit too many names: Mary is not Martha, and Mia is not Maya.
const STEM_LETTERS_MIN: usize = 4;
const CONSONANTS_MIN: usize = 2;

/// Twins can share one of two given names, so all of the shorter name must match. Known twins' names must match exactly.
pub(super) fn differ(one: &Value, other: &Value, is_twin: bool) -> bool {
    let is_same = |a: &str, b: &str| a == b || (!is_twin && is_form_of(a, b));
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
        let all = texts(name, "given").into_iter().flat_map(words).filter(|it| it.is_ascii());
        Vec::from_iter(all.filter(|it| !is_among(it, PLACEHOLDERS)))
    };
    items(&patient["name"]).iter().map(given).filter(|it| !it.is_empty()).collect()
}

fn is_form_of(one: &str, other: &str) -> bool {
    let is_short_for = |short: &str, long: &str| {
        let stem = short.strip_suffix("ie").or_else(|| short.strip_suffix('y'));
        long.starts_with(stem.filter(|it| it.len() >= STEM_LETTERS_MIN).unwrap_or(short))
    };
    let sound = consonants(one);
    let is_spelling = sound.len() >= CONSONANTS_MIN
        && sound == consonants(other)
        && one.chars().last() == other.chars().last();
    is_short_for(one, other)
        || is_short_for(other, one)
        || is_spelling
        || SHORT_FORMS.split(',').any(|it| is_among(one, it) && is_among(other, it))
}

/// Equal for spellings such as Mohammed and Muhamad, or Carl and Karl. The first letter always counts.
fn consonants(name: &str) -> String {
    let plain = name.replace("ph", "f").replace('c', "k");
    let kept = plain.char_indices().filter(|(at, it)| *at == 0 || !"aeiouyh".contains(*it));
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
        for pair in ["Jenny/Jennifer", "Jon/John", "Jürgen/Juergen", "Anne-Marie/Annemarie"] {
            assert!(!differ(pair), "{pair}");
        }
    }
}
