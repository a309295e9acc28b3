//! Generates the JavaScript SDK's claim tables, and runs the vectors that both SDKs share.

use std::collections::BTreeMap;

use carecord_health::claims::api::LineReason;
use carecord_health::claims::outcome::{CODES_MAX, DIAGNOSES_MAX};
use carecord_health::claims::terms::{Schedule, Service, tag};
use serde_json::{Value, json};

use super::amount::Currency;
use super::claim::Tariff;
use super::code_systems::{
    CPT, HCPCS, SYSTEMS, canonical, canonical_modifier, counterparts, systems_of,
};
use super::{modifiers, reasons};

const TABLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../javascript/src/claims/tables.js");
const UPDATE: &str = "UPDATE_VECTORS=1 cargo test -p carecord-sdk --lib fhir::javascript";

fn tables() -> String {
    let extend = |start: String| ('A'..='Z').map(move |letter| format!("{start}{letter}"));
    let currencies =
        extend(String::new()).flat_map(extend).flat_map(extend).filter_map(|it| Currency::iso(&it));
    let currencies = json!(BTreeMap::from_iter(currencies.map(|it| (it.code, it.decimals))));
    let reason = |word: &'static str| {
        (word, json!({"carc": reasons::carc(word), "text": reasons::text(word)}))
    };
    let reasons = json!(BTreeMap::from_iter(LineReason::ALL.iter().map(|it| reason(it.as_str()))));
    let systems = serde_json::to_string(&SYSTEMS).unwrap();
    let pricing = json!(modifiers::pricing());
    format!(
        "// biome-ignore-all format: generated\n\
         // Written from the Rust SDK's tables by `{UPDATE}`.\n\n\
         export const CPT = {CPT:?};\n\
         export const HCPCS = {HCPCS:?};\n\
         export const CODES_MAX = {CODES_MAX};\n\
         export const DIAGNOSES_MAX = {DIAGNOSES_MAX};\n\
         export const SYSTEMS = {systems};\n\
         export const PRICING_MODIFIERS = {pricing};\n\
         /** @type {{Record<string, number>}} */\n\
         export const CURRENCIES = {currencies};\n\
         /** @type {{Record<string, {{ text: string, carc: string | null }}>}} */\n\
         export const REASONS = {reasons};\n"
    )
}

#[test]
fn the_javascript_tables_are_up_to_date() {
    if std::env::var_os("UPDATE_VECTORS").is_some() {
        std::fs::write(TABLES, tables()).unwrap();
    }
    assert!(std::fs::read_to_string(TABLES).unwrap() == tables(), "run {UPDATE}");
}

#[test]
fn codes_and_currencies_match_the_shared_vectors() {
    let vectors: Value = serde_json::from_str(include_str!("../../vectors/codes.json")).unwrap();
    let tag_key = [7; 32];
    let tags = |name: &str| {
        let codes = vectors["plan"][name].as_array().unwrap().iter();
        let mut tags = Vec::from_iter(codes.map(|it| tag(&tag_key, it.as_str().unwrap())));
        tags.sort();
        tags
    };
    let rule = |tag| {
        let authorisation = tags("authorised").contains(&tag);
        Service { tag, allowed: 1, copay: 0, deductible: true, authorisation, excluded: false }
    };
    let services = tags("services").into_iter().map(rule).collect();
    let schedule = Schedule { salt: tag(&tag_key, ""), services, excluded: tags("excluded") };
    let tariff = Tariff { currency: Currency::in_hundredths("USD"), schedule, tag_key };
    for (function, cases) in vectors["cases"].as_object().unwrap() {
        for (input, expected) in cases.as_object().unwrap() {
            let got = match function.as_str() {
                "canonicalCode" => json!(canonical(input)),
                "canonicalModifier" => json!(canonical_modifier(input)),
                "counterparts" => json!(counterparts(std::slice::from_ref(input))),
                "systemsOf" => json!(systems_of(std::slice::from_ref(input))),
                "serviceCodes" => json!(tariff.service_codes(input)),
                "codesToAuthorise" => json!(tariff.codes_to_authorise(input)),
                "diagnosisCodes" => json!(tariff.diagnosis_codes(std::slice::from_ref(input))),
                "decimals" => json!(Currency::iso(input).map(|it| it.decimals)),
                other => panic!("no function {other}"),
            };
            assert_eq!(got, *expected, "{function}({input})");
        }
    }
}
