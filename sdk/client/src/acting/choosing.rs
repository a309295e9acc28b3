//! Finds the object that a command is about: by a prefix of its id, or because it is the only one.

use carecord_health::ids::Id;

use crate::codes::Code;
use crate::error::{Failure, Missing, Outcome};

/// The shortest prefix by which an id may be given.
const PREFIX_MIN: usize = 4;
/// How many ids a hint lists.
const IDS_SHOWN: usize = 10;

/// What a command looks for, in the user's words.
#[derive(Clone, Copy)]
pub struct Sought<'a> {
    /// With every condition that the command puts on it, such as "grant in force".
    what: &'a str,
    /// The command that lists them, such as `consent list`.
    list: &'a str,
    /// What to do if none is found, where a look at that list is not enough.
    if_missing: Option<&'a str>,
}

impl<'a> Sought<'a> {
    /// `what` follows "there is no", and `list` follows `carecord`.
    pub const fn new(what: &'a str, list: &'a str) -> Self {
        Self { what, list, if_missing: None }
    }

    pub(crate) const fn if_missing(self, hint: &'a str) -> Self {
        Self { if_missing: Some(hint), ..self }
    }

    fn not_found(self, given: Option<&str>) -> Failure {
        let Self { what, list, if_missing } = self;
        let cause = match given {
            None => format!("there is no {what}"),
            Some(given) if !given.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f')) => {
                format!("{given:?} is not an id, which has only the characters 0 to 9 and a to f")
            }
            Some(given) if given.len() < PREFIX_MIN => {
                format!("{given:?} is too short: give at least {PREFIX_MIN} characters of the id")
            }
            Some(given) => format!("there is no {what} with the id '{given}'"),
        };
        let usual = format!("`carecord {list}` shows the ids and states, for the same --as");
        Failure::missing(Missing::Candidate, cause).hint(if_missing.unwrap_or(&usual))
    }
}

/// The id that `given` is, or else the listed one that it begins. A whole id is left for the ledger to judge, without a list.
pub(crate) async fn whole_id(
    sought: Sought<'_>,
    given: &str,
    list: impl AsyncFnOnce() -> Outcome<Vec<Id>>,
) -> Outcome<Id> {
    match Id::new(given) {
        Some(whole) => Ok(whole),
        None => meant(sought, list().await?, Id::to_string, Some(given)),
    }
}

/// The one of `all` whose id begins with `given`. Without that, the only one.
pub fn meant<T>(
    sought: Sought<'_>,
    all: impl IntoIterator<Item = T>,
    id: impl Fn(&T) -> String,
    given: Option<&str>,
) -> Outcome<T> {
    let fits = |thing: &T| {
        given.is_none_or(|given| given.len() >= PREFIX_MIN && id(thing).starts_with(given))
    };
    let mut found = Vec::from_iter(all.into_iter().filter(fits));
    if found.len() <= 1 {
        return found.pop().ok_or_else(|| sought.not_found(given));
    }
    let Sought { what, list, .. } = sought;
    let ids = Vec::from_iter(found.iter().take(IDS_SHOWN).map(&id)).join(", ");
    let hint = match found.len() > IDS_SHOWN {
        true => format!(
            "give one of the {} ids that `carecord {list}` shows, such as: {ids}",
            found.len()
        ),
        false => format!("give one of these ids, which `carecord {list}` describes: {ids}"),
    };
    Err(Failure::new(Code::Argument, format!("more than one {what} matches, so an id is needed"))
        .hint(hint))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of<'a>(all: &[&'a str], given: Option<&str>) -> Outcome<&'a str> {
        let sought = Sought::new("confirmed visit", "visit list");
        meant(sought, all.iter().copied(), |id| (*id).to_owned(), given)
    }

    #[test]
    fn a_thing_is_meant_by_the_beginning_of_its_id_or_by_being_the_only_one() {
        assert_eq!(of(&["abcd1"], None).unwrap(), "abcd1");
        assert_eq!(of(&["abcd1", "abff2"], Some("abff")).unwrap(), "abff2");
        assert_eq!(of(&["abcd1", "abcd2"], None).unwrap_err().code(), "CR-CLI-001");
    }

    #[tokio::test]
    async fn only_a_prefix_needs_the_list() {
        let sought = Sought::new("visit", "visit list");
        let id = Id::new("ab".repeat(16)).unwrap();
        let unavailable = async || Err(Failure::new(Code::Argument, "no list"));
        assert_eq!(whole_id(sought, id.as_str(), unavailable).await.unwrap(), id);
        assert_eq!(whole_id(sought, "abab", unavailable).await.unwrap_err().cause(), "no list");
        assert_eq!(whole_id(sought, "abab", async || Ok(vec![id.clone()])).await.unwrap(), id);
    }

    #[test]
    fn each_way_to_find_nothing_has_its_own_words() {
        for (given, words) in [
            (None, "there is no confirmed visit\n"),
            (Some("ffff"), "there is no confirmed visit with the id 'ffff'"),
            (Some("abc"), "at least 4 characters"),
            (Some("Monday"), "is not an id"),
        ] {
            let all: &[&str] = if given.is_some() { &["abcd1"] } else { &[] };
            let failure = of(all, given).unwrap_err();
            assert_eq!(failure.code(), "CR-CLI-002");
            let said = failure.to_string();
            assert!(said.contains(words) && said.contains("`carecord visit list`"), "{said}");
        }
    }
}
