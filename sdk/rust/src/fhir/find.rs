//! Keywords and codes in what a record holds.

use serde::Serialize;
use serde_json::Value;

use super::read::Document;

/// Letters of what is shown of a find.
const SHOWN_MAX: usize = 100;
/// Fields that only programs read.
const UNREAD: [&str; 7] = ["id", "meta", "reference", "system", "url", "data", "profile"];
/// Where resources say what they are about, and when.
const CONCEPTS: [&str; 6] =
    ["/code", "/vaccineCode", "/medicationCodeableConcept", "/type/0", "/type", "/category/0"];
const MOMENTS: [&str; 14] = [
    "/effectiveDateTime",
    "/effectiveInstant",
    "/effectivePeriod/start",
    "/occurrenceDateTime",
    "/performedDateTime",
    "/performedPeriod/start",
    "/onsetDateTime",
    "/period/start",
    "/authoredOn",
    "/recordedDate",
    "/dateAsserted",
    "/issued",
    "/date",
    "/created",
];

/// Words that must all be there: as a part of a text in any case, as a whole code, or as `system|code`.
#[derive(Clone, Debug)]
pub struct Words(Vec<String>);

/// A resource that has them, or a line of a text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Find {
    /// The resource's type; none in a text.
    pub kind: Option<String>,
    /// When it was.
    pub date: Option<String>,
    /// What it is.
    pub what: String,
}

impl Words {
    /// None if there is no word.
    pub fn new(text: &str) -> Option<Self> {
        Some(Self(text.split_whitespace().map(str::to_lowercase).collect()))
            .filter(|words| !words.0.is_empty())
    }

    /// What a record has of them; none if it is neither FHIR nor text.
    pub fn in_content(&self, content: &[u8]) -> Option<Vec<Find>> {
        let Ok(document) = Document::read(content) else {
            return Some(self.in_text(&super::read::text(content)?));
        };
        let resources = document.resources().filter_map(|resource| resource.parse::<Value>().ok());
        let find = |it: Value| Find {
            kind: it["resourceType"].as_str().map(str::to_owned),
            date: moment(&it).map(line),
            what: line(label(&it).unwrap_or_default()),
        };
        Some(resources.filter(|it| self.are_in(it)).map(find).collect())
    }

    /// Whether a resource has them all.
    pub fn are_in(&self, resource: &Value) -> bool {
        self.0.iter().all(|word| has(resource, word))
    }

    fn in_text(&self, text: &str) -> Vec<Find> {
        let lower = text.to_lowercase();
        let first = text.lines().find(|line| line.to_lowercase().contains(&self.0[0]));
        let first = first.filter(|_| self.0.iter().all(|word| lower.contains(word)));
        Vec::from_iter(first.map(|it| Find { kind: None, date: None, what: line(it) }))
    }
}

/// The concept that a resource is about.
pub fn concept(resource: &Value) -> Option<&Value> {
    // A drug or an allergy is not its category.
    let is_named = resource.get("medicationReference").is_some()
        || resource["resourceType"] == "AllergyIntolerance";
    let places = if is_named { &["/code", "/reaction/0/substance"][..] } else { &CONCEPTS };
    places.iter().filter_map(|place| resource.pointer(place)).find(|it| it.is_object())
}

/// What people call that concept.
pub fn label(resource: &Value) -> Option<&str> {
    let Some(concept) = concept(resource) else {
        return resource["medicationReference"]["display"].as_str();
    };
    ["/text", "/coding/0/display", "/coding/0/code"]
        .iter()
        .find_map(|place| concept.pointer(place)?.as_str())
}

/// When it was, as the resource writes it.
pub fn moment(resource: &Value) -> Option<&str> {
    MOMENTS.iter().find_map(|place| resource.pointer(place)?.as_str())
}

/// A text as one short line, which cannot steer a terminal.
pub fn line(text: &str) -> String {
    let words = text
        .split(|letter: char| letter.is_whitespace() || letter.is_control())
        .filter(|word| !word.is_empty());
    Vec::from_iter(words).join(" ").chars().take(SHOWN_MAX).collect()
}

fn has(value: &Value, word: &str) -> bool {
    match value {
        Value::String(text) => text.to_lowercase().contains(word),
        Value::Array(items) => items.iter().any(|item| has(item, word)),
        Value::Object(fields) => {
            let (system, code) =
                (value["system"].as_str().unwrap_or_default(), value["code"].as_str());
            let is_code = code.is_some_and(|code| {
                [code, &format!("{system}|{code}")].iter().any(|it| it.to_lowercase() == word)
            });
            let is_read =
                |name: &str| !UNREAD.contains(&name) && (name != "code" || code.is_none());
            is_code || fields.iter().any(|(name, field)| is_read(name) && has(field, word))
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn finds(words: &str, content: &str) -> Option<Vec<String>> {
        Some(
            Words::new(words)?
                .in_content(content.as_bytes())?
                .into_iter()
                .map(|it| it.what)
                .collect(),
        )
    }

    #[test]
    fn a_code_is_found_whole_and_a_word_in_any_case() {
        let result = r#"{"resourceType":"Observation","code":{"coding":[{"system":"http://loinc.org","code":"14548-4","display":"Hämoglobin"}]}}"#;
        for (words, count) in [
            ("HÄMO", 1),
            ("14548-4 globin", 1),
            ("http://loinc.org|14548-4", 1),
            ("4548-4", 0),
            ("loinc", 0),
        ] {
            assert_eq!(finds(words, result).map(|it| it.len()), Some(count), "{words}");
        }
    }

    #[test]
    fn a_letter_is_searched_and_a_picture_is_said_not_to_be() {
        assert_eq!(
            finds("knee left", "Dear colleague,\r\nthe\u{1b} knee\r\n(left)"),
            Some(vec!["the knee".to_owned()])
        );
        assert_eq!(finds("knee", "%PDF-1.7 knee"), None);
    }
}
