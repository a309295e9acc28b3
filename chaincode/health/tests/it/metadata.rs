//! What the contracts tell about themselves. That each answer, event and error is as they tell, the town checks at every call.

use carecord_chaincode::Response;
use carecord_chaincode::serde_json::{Map, Value};
use carecord_chaincode::test_util::{Published, Simulation};

use crate::town::PUBLISHED;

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

#[test]
fn a_function_that_is_described_on_demand_is_checked_as_the_whole_metadata_would_check_it() {
    let chaincode = carecord_health::chaincode();
    let whole = Published::of(&chaincode.metadata());
    let mut findings = 0;
    for (contract, function, _) in chaincode.table() {
        let name = format!("{contract}:{function}");
        for response in [Response::success("7"), Response::error("CR-CC-040 the id is in use")] {
            let mut call = Simulation::default();
            call.response = Some(response);
            let finding = PUBLISHED.undeclared(&name, &call);
            assert_eq!(finding, whole.undeclared(&name, &call), "{name}");
            findings += usize::from(finding.is_some());
        }
    }
    assert!(findings > chaincode.table().len(), "{findings}");
}
