use serde_json::{Value, json};

use super::*;

fn matches(query: &str, resource: &Value) -> bool {
    let kind = resource["resourceType"].as_str().unwrap();
    Criteria::read(kind, &Parameters::of(query)).expect(query).matches(resource)
}

/// Asserts that the queries in `yes` match an Observation with these fields, and that those in `no` do not.
fn check(mut fields: Value, yes: &str, no: &str) {
    fields.as_object_mut().unwrap().entry("resourceType").or_insert("Observation".into());
    for (queries, expected) in [(yes, true), (no, false)] {
        for query in queries.split_whitespace() {
            assert_eq!(matches(query, &fields), expected, "{query} on {fields}");
        }
    }
}

#[test]
fn a_day_is_the_day_of_the_events_own_time_zone() {
    check(
        json!({"effectiveDateTime": "2026-03-31T21:30:00-05:00"}),
        "date=2026-03-31 date=2026-03 date=le2026-03-31 date=lt2026-04 date=2026-03-31T21:30 \
         date=2026-04-01T02:30:00Z date=2026-04-01T04:30:00+02:00 date=ap2026-03-31 date=ne2026-04-01",
        "date=2026-04-01 date=gt2026-03-31 date=ge2026-04 date=2026-03-31T21:30:00Z date=ap1990",
    );
    check(
        json!({"effectiveInstant": "2026-01-01T00:30:00.250+13:00"}),
        "date=2026 date=gt2025-12-31T11:30:00.1Z",
        "date=2025",
    );
}

#[test]
fn flawed_and_very_old_dates_are_found() {
    for time in [
        "2026-03-05T21:30:00",
        "2026-03-05T21:30",
        "2026-03-05 21:30:00",
        "2026-03-05T21:30:00-0500",
    ] {
        check(
            json!({"effectiveDateTime": time}),
            "date=2026-03-05 date=gt2026-03-05T21:29",
            "date=2026-03-06",
        );
    }
    check(
        json!({"resourceType": "Patient", "birthDate": "1899-12-31"}),
        "birthdate=1899 birthdate=lt1900 birthdate=gt0001-01-01 birthdate=le9999",
        "birthdate=1900",
    );
    for date in [
        "2026-02-30",
        "1900-02-29",
        "2026-03-05T25:00",
        "2026-03-05x",
        "26-03-05",
        "2026-03-05T",
        "ü026",
    ] {
        assert!(Moment::read(date).is_none(), "{date}");
    }
}

#[test]
fn periods_and_timings_are_ranges() {
    let (yes, no) = (
        "date=2026-03 date=ge2026-03-05 date=le2026-03-01 date=gt2026-03-04 date=lt2026-03-02 date=sa2026-02-28 date=eb2026-03-06",
        "date=2026-03-02 date=gt2026-03-05 date=lt2026-03-01 date=sa2026-03-01 date=eb2026-03-05",
    );
    let period = json!({"start": "2026-03-01", "end": "2026-03-05T23:00:00-08:00"});
    check(json!({"effectivePeriod": period}), yes, no);
    check(json!({"effectiveTiming": {"repeat": {"boundsPeriod": period}}}), yes, no);
    check(json!({"effectiveTiming": {"event": ["2026-03-05", "2026-03-01"]}}), yes, no);
    check(
        json!({"effectivePeriod": {"start": "2026-03-01"}}),
        "date=gt2999 date=ne2026",
        "date=2026 date=eb2999",
    );
}

#[test]
fn quantities_have_precision_comparators_and_ranges() {
    check(
        json!({"valueQuantity": {"value": "6.9", "system": "s", "code": "mmol/L"}}),
        "value-quantity=7 value-quantity=ap7.5 value-quantity=gt6|s|mmol/L value-quantity=le6.9||mmol/L",
        "value-quantity=7.0 value-quantity=ap8 value-quantity=gt6||mg",
    );
    check(
        json!({"valueQuantity": {"value": 500, "comparator": ">"}}),
        "value-quantity=gt500 value-quantity=gt600",
        "value-quantity=500 value-quantity=le500",
    );
    check(
        json!({"resourceType": "Condition", "onsetRange": {"low": {"value": 30}, "high": {"value": 40}}}),
        "onset-age=lt35 onset-age=sa29",
        "onset-age=35 onset-age=gt40",
    );
}

#[test]
fn tokens_references_and_uris_take_their_modifiers_and_escapes() {
    let number = json!({"system": "s", "value": "a|b,c", "type": {"text": "Order", "coding": [{"system": "t", "code": "PLAC"}]}});
    check(
        json!({"identifier": [number], "code": {"coding": [{"code": "x"}]}, "performer": [{"identifier": {"value": "7"}}], "meta": {"profile": ["http://p/q|1.0"]}}),
        r"identifier=s|a\|b\,c identifier=s| identifier:of-type=t|PLAC|a\|b\,c identifier:text=ord code=|x code=y,x category:not=x
          performer:identifier=7 _profile=http://p/q _profile:below=http://p category:missing=true",
        r"identifier=a identifier=|a\|b\,c identifier:of-type=t|MR|a\|b\,c code=s|x code:not=y,x performer:identifier=8 _profile=http://p",
    );
}

#[test]
fn names_are_found_without_their_special_letters() {
    check(
        json!({"resourceType": "Patient", "name": [{"family": "Weiß", "given": ["Łukasz", "Søren"]}]}),
        "family=WEISS given=lukasz given=soren",
        "family:exact=Weiss",
    );
}

#[test]
fn an_allergy_without_a_status_may_be_active() {
    let chart = Chart::new(
        &carecord_health::ids::Id::new("1".repeat(32)).unwrap(),
        &[],
        &Default::default(),
        0,
    );
    let active =
        Criteria::read("AllergyIntolerance", &Parameters::of("clinical-status=active")).unwrap();
    for (code, expected) in [("confirmed", Verdict::Unknown), ("refuted", Verdict::No)] {
        let allergy = json!({"verificationStatus": {"coding": [{"code": code}]}});
        assert_eq!(active.verdict(&chart, &crate::chart::Item::made(allergy)), expected);
    }
}

#[test]
fn a_chain_reaches_contained_resources() {
    let drug = |id: &str, code: &str| json!({"resourceType": "Medication", "id": id, "code": {"coding": [{"code": code}]}});
    check(
        json!({"resourceType": "MedicationRequest", "medicationReference": {"reference": "#b"}, "contained": [drug("a", "1"), drug("b", "2")]}),
        "medication.code=2 medication:Medication.code=2",
        "medication.code=1",
    );
}

#[test]
fn us_cores_own_parameters_work() {
    let extension = |name: &str, mut value: Value| {
        value["url"] = format!("http://hl7.org/fhir/StructureDefinition/{name}").into();
        value
    };
    let date = |name: &str, day: &str| extension(name, json!({"valueDateTime": day}));
    let coded = json!({"coding": [{"code": "c"}]});
    check(
        json!({"resourceType": "Condition", "extension": [date("other", "2020"), date("condition-assertedDate", "2021")]}),
        "asserted-date=2021",
        "asserted-date=2020",
    );
    check(
        json!({"resourceType": "CareTeam", "participant": [{"role": [coded]}]}),
        "role=c",
        "role=d",
    );
    check(json!({"resourceType": "Goal", "description": coded}), "description=c", "description=d");
    check(
        json!({"resourceType": "Encounter", "hospitalization": {"dischargeDisposition": coded}}),
        "discharge-disposition=c",
        "",
    );
    let race = extension(
        "us-core-race",
        json!({"extension": [{"url": "ombCategory", "valueCoding": {"code": "c"}}]}),
    );
    check(
        json!({"resourceType": "Patient", "deceasedDateTime": "2020", "extension": [race], "telecom": [{"system": "phone", "value": "1"}]}),
        "deceased=true race=c phone=1",
        "deceased=false ethnicity=c email=1",
    );
}

#[test]
fn pages_lose_and_repeat_nothing_while_the_result_changes() {
    let snapshots = Snapshots::default();
    let page = |snapshots: &Snapshots, query: &str, all: &str| {
        let (given, all) = (Parameters::of(query), Vec::from_iter(all.chars()));
        let page = Paging::of(String::new(), &given, 2)?.page(snapshots, &all, char::to_string)?;
        let next = page.links.as_array().unwrap().iter().find(|it| it["relation"] == "next");
        let next = next.map(|it| it["url"].as_str().unwrap()[1..].to_owned());
        Answer::Ok((String::from_iter(page.entries), next))
    };
    let (first, next) = page(&snapshots, "a=1", "abcdefg").unwrap();
    let next = next.unwrap();
    // One is new, two are deleted, and two have moved past the page's border.
    let (second, last) = page(&snapshots, &next, "gxcefb").unwrap();
    let third = page(&snapshots, &last.unwrap(), "gxcefb").unwrap();
    assert_eq!((&*first, &*second, third), ("ab", "ce", ("fg".to_owned(), None)));
    assert_eq!(page(&snapshots, "_offset=3", "abcdefg").unwrap().0, "de");
    assert_eq!(page(&snapshots, &next.replace("a=1", "a=2"), "abc").unwrap_err().0, 410);
    let restarted = Snapshots::default();
    assert_eq!(page(&restarted, &next, "bcdefg").unwrap_err().0, 410);
    assert_eq!(page(&restarted, &next, "abcdefg").unwrap().0, "cd");
}

#[test]
fn a_plain_code_has_the_system_of_its_element() {
    check(
        json!({"status": "final"}),
        "status=final status=http://hl7.org/fhir/observation-status|final status=http://hl7.org/fhir/observation-status| \
         status=|final status:not=urn:wrong|final status=urn:wrong|final,final",
        "status=urn:wrong|final status=urn:wrong| status=http://hl7.org/fhir/diagnostic-report-status|final",
    );
}
