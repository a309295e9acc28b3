//! What the contracts tell about themselves. That each answer, event and error is as they tell, the town checks at every call.

use carecord_chaincode::serde_json::{Map, Value};

fn fields(value: &Value) -> &Map<String, Value> {
    value.as_object().unwrap()
}

#[test]
fn each_event_and_transient_value_has_its_schema_and_each_change_its_endorsers() {
    let metadata = carecord_health::chaincode().metadata();
    let functions = fields(&metadata["contracts"])
        .values()
        .flat_map(|it| it["transactions"].as_array().unwrap());
    for function in functions {
        for (names, schemas) in
            [("x-events", "x-event-schemas"), ("x-transient", "x-transient-schemas")]
        {
            let mut names = function[names].as_array().into_iter().flatten();
            assert_eq!(
                names.find(|it| function[schemas].get(it.as_str().unwrap()).is_none()),
                None,
                "{}",
                function["name"]
            );
        }
        assert!(function["tag"][0] != "submit" || function["x-endorsers"][0] == "channel");
    }
}

#[test]
fn a_number_that_says_when_has_its_unit_and_so_has_each_amount_of_a_decision() {
    let metadata = carecord_health::chaincode().metadata();
    for (title, schema) in fields(&metadata["components"]["schemas"]) {
        for (name, field) in fields(&schema["properties"])
            .iter()
            .filter(|(_, it)| it["type"].to_string().contains("integer"))
        {
            let text = field["description"].as_str().unwrap();
            let is_measured = text.starts_with("When")
                || text.starts_with("Until when")
                || ["Totals", "LineOutcome"].contains(&title.as_str());
            assert!(!is_measured || field["x-unit"].is_string(), "{title}.{name}");
        }
    }
}
