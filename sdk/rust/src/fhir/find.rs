//! Keywords and codes in what a record holds.

mod content;

use serde::Serialize;
use serde_json::Value;

use super::{attachment, markup};

pub use content::{Searched, Skipped};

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
        Some(self.search(content)?.finds)
    }

    /// Whether a resource has them all, in its fields or in the text of its attachments.
    pub fn are_in(&self, resource: &Value) -> bool {
        let texts =
            attachment::all(resource).into_iter().filter_map(|it| attachment::text(it).ok());
        self.are_in_any(resource, &Vec::from_iter(texts.map(|it| it.to_lowercase())))
    }

    /// `texts` are in lower case.
    fn are_in_any(&self, resource: &Value, texts: &[String]) -> bool {
        self.0.iter().all(|word| has(resource, word) || texts.iter().any(|it| it.contains(word)))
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
            let narrative = value["div"].as_str().map(markup::text);
            is_code
                || narrative.is_some_and(|text| text.to_lowercase().contains(word))
                || fields.iter().any(|(name, field)| is_read(name) && has(field, word))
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

    #[test]
    fn attachments_are_searched_or_listed_as_skipped() {
        let letter = |name: &str, attachment: Value| serde_json::json!({"resourceType": "DocumentReference", "type": {"text": name}, "content": [{"attachment": attachment}]});
        let data = data_encoding::BASE64.encode(b"<p>hyper<b>thermia</b></p>");
        let resources = serde_json::json!([
            letter("inline", serde_json::json!({"contentType": "text/html", "data": data})),
            letter("linked", serde_json::json!({"url": "Binary/1"})),
            letter("scan", serde_json::json!({"contentType": "image/png", "data": data})),
            letter("elsewhere", serde_json::json!({"url": "https://ehr.example/Binary/2"})),
            {"resourceType": "Binary", "id": "1", "contentType": "text/html", "data": data},
        ]);
        let words = Words::new("Hyperthermia").unwrap();
        let Searched { finds, skipped, binaries } =
            words.search(resources.to_string().as_bytes()).unwrap();
        assert_eq!(
            Vec::from_iter(finds.iter().map(|it| &it.what)),
            ["inline", "linked", "hyperthermia"]
        );
        assert_eq!(
            Vec::from_iter(skipped.iter().map(|it| (&*it.resource.what, it.binary.as_deref()))),
            [("scan", None), ("elsewhere", Some("2"))]
        );
        assert_eq!(binaries, ["1"]);
        assert!(words.are_in(&resources[0]));
    }
}
