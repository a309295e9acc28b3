//! One title for one schema: who declares a title first keeps it, and the others put their contract's name before it.

use std::collections::BTreeMap;

use serde_json::Value;

/// The schemas so far, by their titles.
#[derive(Default)]
pub(super) struct Titles(BTreeMap<String, Value>);

impl Titles {
    /// Goes through all that a contract declares, the innermost first.
    pub(super) fn make_unique(&mut self, contract: &str, value: &mut Value) {
        match value {
            Value::Array(items) => items.iter_mut().for_each(|it| self.make_unique(contract, it)),
            Value::Object(fields) => {
                fields.values_mut().for_each(|it| self.make_unique(contract, it))
            }
            _ => return,
        }
        let (Some(title), true) = (value["title"].as_str(), value["properties"].is_object()) else {
            return;
        };
        let mut title = title.to_owned();
        while self.0.get(&title).is_some_and(|known| known["properties"] != value["properties"]) {
            title = format!("{}{}{title}", contract[..1].to_uppercase(), &contract[1..]);
        }
        value["title"] = title.as_str().into();
        let known = self.0.entry(title).or_insert_with(|| value.clone());
        known["type"] = "object".into();
    }

    pub(super) fn schemas(self) -> BTreeMap<String, Value> {
        self.0
    }
}
