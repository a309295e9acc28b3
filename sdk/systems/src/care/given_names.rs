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

/// A Patient's given names in lower case. Those in another script than Latin cannot be compared, and are left out.
pub(super) struct GivenNames {
    first: Vec<String>,
    all: Vec<String>,
}

impl GivenNames {
    pub(super) fn of(patient: &Value) -> Self {
        let given = |name: &Value| {
            let all = texts(name, "given").into_iter().flat_map(words).filter(|it| it.is_ascii());
            Vec::from_iter(all.filter(|it| !is_among(it, PLACEHOLDERS)))
        };
        let names = Vec::from_iter(items(&patient["name"]).iter().map(given));
        let first = names.iter().filter_map(|it| it.first().cloned()).collect();
        Self { first, all: names.concat() }
    }

    /// Twins can share a middle name, and some people go by theirs. They often have similar names, which must then be equal.
    pub(super) fn differ(&self, other: &Self, is_twin: bool) -> bool {
        let has = |one: &Self, other: &Self| {
            let is_same = |a: &String, b: &String| a == b || (!is_twin && is_form_of(a, b));
            one.first.iter().any(|a| other.all.iter().any(|b| is_same(a, b)))
        };
        !self.all.is_empty() && !other.all.is_empty() && !has(self, other) && !has(other, self)
    }
}

fn is_form_of(one: &str, other: &str) -> bool {
    one.starts_with(other)
        || other.starts_with(one)
        || consonants(one) == consonants(other)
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
