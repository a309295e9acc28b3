//! Sequences of HL7 v2 messages.

use carecord_hl7::v2::{Verdict, acknowledgement};
use carecord_hl7::{Chart, Settings};
use data_encoding::BASE64;
use jiff::tz::TimeZone;

use crate::{chart, charts, gaps, lines, orders};

const PID: &str = "PID|||1^^^H^MR||Example^Pat||19600504|F";

fn message(kind: &str, hour: u32, segments: &[&str]) -> String {
    format!("MSH|^~\\&|App|H|||20260301{hour:02}00||{kind}|1|P|2.5\r{}\r", segments.join("\r"))
}

fn potassium(hour: u32, value: &str, status: &str) -> String {
    let obx = format!("OBX|1|NM|K^Potassium||{value}|mmol/L|||||{status}");
    message("ORU^R01", hour, &[PID, "OBR|1||A1|P^Panel|||202603010600", &obx])
}

fn results(chart: &Chart) -> Vec<String> {
    let fields = ["/status", "/valueQuantity/comparator", "/valueQuantity/value", "/valueString"];
    lines(chart, "Observation", &fields)
}

fn allergies(chart: &Chart) -> Vec<String> {
    lines(
        chart,
        "AllergyIntolerance",
        &["/code/text", "/clinicalStatus/coding/0/code", "/verificationStatus/coding/0/code"],
    )
}

/// The text of all notes.
fn notes(chart: &Chart) -> String {
    let data = lines(chart, "DocumentReference", &["/content/0/attachment/data"]);
    String::from_iter(data.iter().map(|data| {
        String::from_utf8_lossy(&BASE64.decode(data.as_bytes()).unwrap_or_default()).into_owned()
    }))
}

#[test]
fn a_correction_counts_in_any_order_and_despite_replays_with_new_headers() {
    let sent = [
        potassium(7, "7.2", "P"),
        potassium(8, "6.9", "F"),
        potassium(9, "4.1", "C"),
        potassium(20, "6.9", "F"),
        potassium(21, "7.2", "P"),
    ];
    for order in orders(&sent) {
        assert_eq!(results(&chart(&order)), ["corrected 4.1"]);
    }
    let before = lines(&chart(&sent[..2]), "Observation", &["/id"]);
    assert_eq!(lines(&chart(&sent), "Observation", &["/id"]), before);
}

#[test]
fn each_status_does_what_it_says() {
    for (status, value, expected) in [
        ("D", "", "entered-in-error 6.9"),
        ("W", "6.9", "entered-in-error"),
        ("X", "", "cancelled"),
        ("U", "", "final 6.9"),
        ("F", "4.1", "final 4.1"),
        ("P", "7.2", "final 6.9"),
    ] {
        let chart = chart(&[potassium(8, "6.9", "F"), potassium(9, value, status)]);
        assert_eq!(results(&chart), [expected], "{status}");
        assert_eq!(notes(&chart).contains("6.9"), status != "W", "{status}");
    }
}

#[test]
fn an_order_number_that_is_used_again_replaces_nothing() {
    let last_year = potassium(8, "3.5", "F").replace("2026", "2025");
    assert_eq!(results(&chart(&[last_year, potassium(8, "4.1", "F")])), ["final 3.5", "final 4.1"]);
}

#[test]
fn a_correction_of_one_of_two_equal_tests_is_a_gap() {
    let twice = potassium(8, "3.5", "F") + "OBX|2|NM|K^Potassium||3.9|mmol/L|||||F\r";
    let chart = chart(&[twice, potassium(9, "4.1", "C")]);
    assert_eq!(results(&chart), ["corrected 4.1", "final 3.5", "final 3.9"]);
    assert_eq!(gaps(&chart), ["Observation"]);
}

#[test]
fn values_keep_their_comparators_units_and_words() {
    for (obx, expected) in [
        ("SN|T||<^5|ng/L", "< 5 ng/L"),
        ("SN|T||^1^:^128|", "1:128"),
        ("NM|T||>=.5|10^9/L", ">= 0.5 10^9/L"),
        ("NM|T||1,500|mg^milligram", "1,500 mg"),
        ("ST|T||007|", "007"),
        ("FT|T||a\\.br\\b \\S\\ \\XB5\\g C:\\dir^2|", "a\nb ^ µg C:\\dir^2"),
    ] {
        let chart = chart(&[message("ORU^R01", 8, &[PID, "OBR|1||A1", &format!("OBX|1|{obx}")])]);
        let fields = [
            "/valueQuantity/comparator",
            "/valueQuantity/value",
            "/valueQuantity/unit",
            "/valueString",
        ];
        assert_eq!(lines(&chart, "Observation", &fields), [expected]);
    }
}

#[test]
fn a_time_takes_its_own_offset_the_headers_or_the_zones_and_is_never_guessed() {
    let london = Settings { zone: Some(TimeZone::get("Europe/London").unwrap()), encoding: None };
    for (header, own, settings, expected) in [
        ("202607010900-0500", "202607010800+0200", &london, "2026-07-01T08:00:00+02:00"),
        ("202607010900-0500", "202607010800", &london, "2026-07-01T08:00:00-05:00"),
        ("202607010900", "202607010800", &london, "2026-07-01T08:00:00+01:00"),
        ("202610250300", "202610250130", &london, "2026-10-25"),
        ("202607010900", "202607010800", &Settings::default(), "2026-07-01"),
    ] {
        let sent =
            potassium(8, "4.1", "F").replace("202603010800", header).replace("202603010600", own);
        let chart = charts(&[sent], settings).remove(0);
        assert_eq!(lines(&chart, "Observation", &["/effectiveDateTime"]), [expected]);
        assert_eq!(lines(&chart, "Patient", &["/birthDate"]), ["1960-05-04"]);
    }
}

#[test]
fn a_list_of_allergies_replaces_its_senders_last_one_and_no_list_changes_nothing() {
    let sent = [
        message("ADT^A01", 1, &[PID, "AL1|1||^Penicillin", "AL1|2||^Latex"]),
        message("ADT^A08", 2, &[PID, "AL1|1||^Penicillin"]),
        message("ADT^A08", 3, &[PID, "AL1|1"]),
        message("ADT^A08", 4, &[PID, "AL1|1||^Egg"]).replace("App", "Other"),
    ];
    for order in orders(&sent) {
        assert_eq!(
            allergies(&chart(&order)),
            ["Egg active", "Latex inactive", "Penicillin active"]
        );
    }
}

#[test]
fn an_action_changes_one_allergy() {
    let added = message("ADT^A60", 1, &[PID, "IAM|1||^Egg|||A|7", "IAM|2||^Nut|||A|8"]);
    for (iam, expected) in
        [("IAM|1|||||D|7", "Egg inactive"), ("IAM|1||^Egg|||U|||||||||||E", "Egg entered-in-error")]
    {
        assert_eq!(
            allergies(&chart(&[&added, &message("ADT^A60", 2, &[PID, iam])])),
            [expected, "Nut active"]
        );
    }
}

#[test]
fn an_empty_field_keeps_a_value_and_two_quotation_marks_delete_it() {
    let first = message("ADT^A28", 1, &[PID]);
    let chart = chart(&[first, message("ADT^A31", 2, &["PID|||1^^^H^MR|||||\"\""])]);
    assert_eq!(lines(&chart, "Patient", &["/birthDate", "/gender"]), ["1960-05-04"]);
}

#[test]
fn a_merge_joins_two_numbers_and_its_reverse_turns_it_round() {
    let merge = |hour: u32, survivor: u32, retired: u32| {
        message(
            "ADT^A40",
            hour,
            &[&format!("PID|||{survivor}^^^H^MR"), &format!("MRG|{retired}^^^H^MR")],
        )
    };
    let corrected = potassium(12, "4.1", "C").replace("|1^^^H", "|2^^^H");
    let sent =
        [potassium(8, "6.9", "F"), merge(9, 2, 1), merge(10, 2, 2), corrected, merge(13, 1, 2)];
    for (count, expected) in [(4, ["1 replaced-by", "2"]), (5, ["1", "2 replaced-by"])] {
        for order in orders(&sent[..count]) {
            let chart = chart(&order);
            assert_eq!(
                lines(&chart, "Patient", &["/identifier/0/value", "/link/0/type"]),
                expected
            );
            assert_eq!(results(&chart), ["corrected 4.1"]);
        }
    }
}

#[test]
fn neither_another_authority_nor_a_shared_number_of_another_type_joins_patients() {
    let sent = ["1^^^H^MR~9^^^S^SS", "1^^^Other^MR~9^^^S^SS", "1^^^H^AN"]
        .map(|ids| message("ADT^A28", 1, &[&format!("PID|||{ids}")]));
    assert_eq!(charts(&sent, &Settings::default()).len(), 3);
}

#[test]
fn a_message_about_somebody_else_is_withheld_unless_the_visit_shows_one_person() {
    let stranger = potassium(8, "6.9", "F").replace("Pat||19600504", "Unknown||19000101");
    let withheld = chart(&[&stranger, &message("ADT^A08", 9, &[PID])]);
    assert_eq!((results(&withheld).len(), gaps(&withheld)), (0, vec!["*"]));
    assert!(!notes(&withheld).contains("6.9"));

    let visit = "PV1||E|||||||||||||||||V1";
    let identified = chart(&[stranger + visit, message("ADT^A08", 9, &[PID, visit])]);
    assert_eq!(results(&identified), ["final 6.9"]);
}

#[test]
fn a_deletion_or_move_that_is_not_carried_out_is_reported_as_such() {
    for kind in ["ADT^A29", "ADT^A43"] {
        let chart = chart(&[potassium(8, "6.9", "F"), message(kind, 9, &[PID])]);
        assert_eq!(results(&chart), ["final 6.9"]);
        assert!(chart.gaps.iter().any(|gap| gap.fate == carecord_hl7::Fate::NotApplied), "{kind}");
    }
}

#[test]
fn each_patient_of_a_message_gets_only_their_own_segments() {
    let both = potassium(8, "6.9", "F") + "PID|||2^^^H^MR\rOBR|1||A2\rOBX|1|NM|K||3.3||||||F\r";
    let all = charts(&[both], &Settings::default());
    assert_eq!(all.len(), 2);
    assert!(all.iter().all(|chart| notes(chart).contains("6.9") != notes(chart).contains("3.3")));
}

#[test]
fn a_visit_follows_its_cancellations() {
    let sent = |triggers: &[&str]| {
        let event = |(hour, trigger)| {
            message(&format!("ADT^{trigger}"), hour, &[PID, "PV1||I|||||||||||||||||V1"])
        };
        lines(&chart(&Vec::from_iter((1..).zip(triggers).map(event))), "Encounter", &["/status"])
    };
    assert_eq!(sent(&["A01", "A03", "A08"]), ["finished"]);
    assert_eq!(sent(&["A01", "A03", "A13"]), ["in-progress"]);
    assert_eq!(sent(&["A01", "A11", "A08"]), ["cancelled"]);
}

#[test]
fn a_document_is_replaced_added_to_and_cancelled() {
    let document = |trigger: &str, hour: u32, ids: &str| {
        message(
            &format!("MDM^{trigger}"),
            hour,
            &[PID, &format!("TXA|1|{trigger}||||||||||{ids}"), "OBX|1|TX|||text"],
        )
    };
    let sent = [
        document("T02", 1, "1"),
        document("T10", 2, "2|1"),
        document("T06", 3, "2"),
        document("T02", 4, "3"),
        document("T11", 5, "3"),
    ];
    let chart = chart(&sent);
    let mut shown = lines(&chart, "DocumentReference", &["/type/text", "/status"]);
    shown.retain(|line| !line.starts_with("Original"));
    assert_eq!(
        shown,
        ["Addendum: T06 current", "T02 superseded", "T10 current", "T11 entered-in-error"]
    );
}

#[test]
fn another_type_of_message_is_kept_and_reported() {
    let chart = chart(&[message("VXU^V04", 1, &[PID, "RXA|0|1|20260301||03^MMR"])]);
    assert_eq!(gaps(&chart), ["Immunization"]);
    assert!(notes(&chart).contains("03^MMR"));
}

#[test]
fn the_acknowledgement_echoes_the_control_id_in_the_mode_that_was_asked_for() {
    for (modes, stored, refused) in [
        ("|", "AA", "AR"),
        ("AL|NE", "CA", "CR"),
        ("NE|AL", "AA", "AR"),
        ("ER|NE", "", "CR"),
        ("NE|NE", "", ""),
    ] {
        let sent = format!("MSH|^~\\&|A|B|C|D|2026||ORU^R01|77|P|2.5|||{modes}\rPID|||1");
        for (verdict, code, reason) in
            [(Verdict::Stored, stored, ""), (Verdict::Refused("a|b"), refused, "|a b")]
        {
            let expected =
                format!("MSH|^~\\&|C|D|A|B|now||ACK^R01^ACK|77|P|2.5\rMSA|{code}|77{reason}\r");
            assert_eq!(
                acknowledgement(sent.as_bytes(), verdict, "now"),
                (!code.is_empty()).then_some(expected)
            );
        }
    }
}

#[test]
fn an_order_that_only_its_orc_segment_cancels_is_not_left_pending() {
    let first = potassium(7, "7.2", "P");
    let then = |segments: &[&str]| chart(&[first.clone(), message("ORU^R01", 8, segments)]);
    let obr = "OBR|1||A1|P^Panel|||202603010600";
    for orc in ["ORC|OC||A1", "ORC|CR||A1", "ORC|SC||A1||CA"] {
        assert_eq!(results(&then(&[PID, orc, obr])), ["cancelled"], "{orc}");
        assert_eq!(gaps(&then(&[PID, orc])), ["Observation"], "{orc}");
    }
    assert_eq!(results(&then(&[PID, "ORC|RE||A1", obr])), ["preliminary 7.2"]);
    let still_final = format!("{obr}{}F", "|".repeat(18));
    assert_eq!(results(&then(&[PID, "ORC|OC||A1", &still_final])), ["preliminary 7.2"]);
}

#[test]
fn a_diagnosis_follows_the_cancellation_or_deletion_of_its_visit() {
    let pv1 = format!("PV1||I{}V1", "|".repeat(17));
    let admitted = message("ADT^A01", 7, &[PID, &pv1, "DG1|1||I21^Infarction||||F"]);
    let after = |kind: &str| {
        let chart = chart(&[admitted.clone(), message(kind, 8, &[PID, &pv1])]);
        lines(&chart, "Condition", &["/verificationStatus/coding/0/code", "/note/0/text"])
    };
    assert_eq!(after("ADT^A08"), [""]);
    assert_eq!(after("ADT^A11"), ["The visit of this diagnosis was cancelled."]);
    assert_eq!(after("ADT^A23"), ["entered-in-error"]);
}
