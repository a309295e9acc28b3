//! Allergies. A message's AL1 segments are its sender's whole list, and each IAM segment changes one allergy.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::event::Event;
use super::segment::Segment;
use super::values::{self, concept};
use crate::Gap;
use crate::fhir::{self, add_note, first, joined, pruned, term};

const KIND: &str = "AllergyIntolerance";
/// How the names begin that senders write where they could not learn the allergies.
const NOT_KNOWN: [&str; 6] =
    ["unable to", "not asked", "not assessed", "not on file", "not recorded", "no information"];

#[derive(Default)]
pub(super) struct Allergies {
    /// By the allergen.
    known: BTreeMap<String, Allergy>,
    /// The allergen of each sender's IAM-7.
    by_identifier: BTreeMap<String, String>,
}

struct Allergy {
    resource: Value,
    /// The lists that have it: each is that of one sender for one registration.
    lists: BTreeSet<String>,
    /// The IAM-7 of each of the senders' entries for it that has not ended.
    entries: BTreeSet<String>,
}

impl Allergies {
    pub(super) fn apply(&mut self, event: &Event<'_>, gaps: &mut BTreeSet<Gap>) {
        self.apply_list(event, gaps);
        for iam in event.all("IAM") {
            self.apply_action(iam, event, gaps);
        }
    }

    pub(super) fn resources(self) -> impl Iterator<Item = Value> {
        self.known.into_values().map(|allergy| allergy.resource)
    }

    fn apply_list(&mut self, event: &Event<'_>, gaps: &mut BTreeSet<Gap>) {
        let list = format!("{} {}", event.registration, event.sender);
        let mut listed = BTreeSet::new();
        let mut is_whole = event.segment("AL1").is_some();
        for al1 in event.all("AL1").filter(|al1| !al1.field(3).is_deletion()) {
            let key = allergen(al1);
            if key.is_empty() {
                // A placeholder ends nothing.
                is_whole = false;
                if !al1.field(3).is_empty() || !al1.field(5).is_empty() {
                    gaps.insert(Gap::new(KIND, "an AL1 segment names no allergen"));
                }
                continue;
            }
            let allergy = self.entry(&key, event);
            allergy.lists.insert(list.clone());
            // One allergen can have a segment for each of its reactions.
            let is_repeated = !listed.insert(key);
            let earlier =
                if is_repeated { allergy.resource["reaction"].take() } else { Value::Null };
            describe(&mut allergy.resource, al1);
            if let Some(identified) = event.clock.date_time(&al1.get(6)) {
                allergy.resource["onsetDateTime"] = identified.into();
            }
            for reaction in earlier.as_array().into_iter().flatten() {
                if allergy.resource.pointer("/reaction/0") != Some(reaction) {
                    fhir::push(&mut allergy.resource["reaction"], reaction.clone());
                }
            }
            set_status(&mut allergy.resource, ("active", ""), "");
        }
        for (key, allergy) in self.known.iter_mut().filter(|_| is_whole) {
            if !listed.contains(key) && allergy.lists.remove(&list) && allergy.lists.is_empty() {
                set_status(
                    &mut allergy.resource,
                    ("inactive", ""),
                    "The sender's latest list no longer has it.",
                );
            }
        }
    }

    fn apply_action(&mut self, iam: &Segment, event: &Event<'_>, gaps: &mut BTreeSet<Gap>) {
        let identifier = Some(iam.get(7)).filter(|id| !id.is_empty());
        let identifier =
            identifier.map(|id| format!("{} {} {id}", event.registration, event.sender));
        let earlier = identifier.as_ref().and_then(|id| self.by_identifier.get(id)).cloned();
        let key = first([allergen(iam), earlier.clone().unwrap_or_default()]);
        if key.is_empty() {
            gaps.insert(Gap::new(KIND, "an IAM segment names no allergen"));
            return;
        }
        let action = iam.get(6);
        let replaced = earlier.filter(|earlier| *earlier != key && action == "U");
        if let Some(replaced) = replaced.and_then(|earlier| self.known.get_mut(&earlier))
            && identifier.as_ref().is_some_and(|id| replaced.entries.remove(id))
            && replaced.entries.is_empty()
        {
            set_status(
                &mut replaced.resource,
                ("inactive", ""),
                "The sender has changed its allergen.",
            );
        }
        self.by_identifier.extend(identifier.clone().map(|id| (id, key.clone())));
        let allergy = self.entry(&key, event);
        let code = iam.get(17);
        if action != "D" && !matches!(code.as_str(), "E" | "I") {
            allergy.entries.extend(identifier);
        } else if identifier.is_some_and(|id| allergy.entries.remove(&id))
            && !allergy.entries.is_empty()
        {
            // The sender has removed a duplicate.
            return;
        } else {
            allergy.entries.clear();
        }
        allergy.lists.clear();
        describe(&mut allergy.resource, iam);
        if action == "X" && code.is_empty() && !allergy.resource["clinicalStatus"].is_null() {
            return;
        }
        let status = match code.as_str() {
            "E" => ("", "entered-in-error"),
            _ if action == "D" => ("inactive", ""),
            "I" => ("inactive", ""),
            "C" => ("active", "confirmed"),
            "U" | "P" | "S" | "D" => ("active", "unconfirmed"),
            "" => ("active", ""),
            _ => {
                gaps.insert(Gap::new(KIND, "an IAM segment has an unknown clinical status"));
                ("", "")
            }
        };
        let deleted = if action == "D" { "The sender has deleted it." } else { "" };
        set_status(&mut allergy.resource, status, &joined([deleted, &iam.field(8).text()], " "));
    }

    fn entry(&mut self, key: &str, event: &Event<'_>) -> &mut Allergy {
        self.known.entry(key.to_owned()).or_insert_with(|| Allergy {
            resource: json!({
                "resourceType": KIND, "id": fhir::id(&[KIND, &event.registration, key]), "recordedDate": event.recorded(),
            }),
            lists: BTreeSet::new(),
            entries: BTreeSet::new(),
        })
    }
}

/// Senders put one code, such as "other", on many allergens, so the name counts too. Empty for a placeholder.
fn allergen(segment: &Segment) -> String {
    let name = values::name(segment.field(3)).to_lowercase();
    // "Unknown antibiotic" is an allergen.
    let is_placeholder = ["unk", "unknown"].contains(&name.as_str())
        || NOT_KNOWN.iter().any(|start| name.starts_with(start));
    if is_placeholder {
        return String::new();
    }
    joined([segment.get(3), segment.field(3).get(2)], " ").to_lowercase()
}

/// AL1 and IAM agree in their fields 2 to 5.
fn describe(allergy: &mut Value, segment: &Segment) {
    if !segment.field(3).is_empty() {
        allergy["code"] = concept(segment.field(3));
    }
    if !segment.field(2).is_empty() {
        allergy["category"] = match segment.get(2).as_str() {
            "DA" => json!(["medication"]),
            "FA" => json!(["food"]),
            "EA" | "AA" | "PA" | "LA" => json!(["environment"]),
            _ => Value::Null,
        };
    }
    if segment.field(4).is_empty() && segment.field(5).is_empty() {
        return;
    }
    let severity = match segment.get(4).to_uppercase().as_str() {
        "SV" | "SEVERE" => "severe",
        "MO" | "MODERATE" => "moderate",
        "MI" | "MILD" => "mild",
        _ => "",
    };
    let own_words = first([segment.field(4).get(2), segment.get(4)]);
    let signs = segment
        .field(5)
        .repetitions()
        .map(|sign| json!({"text": first([sign.get(2), sign.text()])}));
    let signs = match pruned(signs.collect()) {
        Value::Null if segment.field(5).is_empty() => {
            allergy.pointer("/reaction/0/manifestation").cloned().unwrap_or_default()
        }
        signs => signs,
    };
    let description = if severity.is_empty() && !own_words.is_empty() {
        format!("severity: {own_words}")
    } else {
        String::new()
    };
    allergy["reaction"] = match signs {
        Value::Null if own_words.is_empty() => Value::Null,
        Value::Null => {
            json!([{"manifestation": [{"text": "reaction not stated"}], "severity": severity, "description": description}])
        }
        signs => {
            json!([{"manifestation": signs, "severity": severity, "description": description}])
        }
    };
}

fn set_status(allergy: &mut Value, (clinical, verification): (&str, &str), note: &str) {
    allergy["clinicalStatus"] = term("allergyintolerance-clinical", clinical);
    allergy["verificationStatus"] = term("allergyintolerance-verification", verification);
    allergy["note"] = Value::Null;
    add_note(allergy, note);
}
