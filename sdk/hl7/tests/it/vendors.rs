//! What vendors write in place of the standard's form.

use carecord_hl7::{Chart, Settings};

use crate::documents::{STATUSES, concern, drug, one};
use crate::{chart, charts, gaps, lines};

fn agent(code: &str) -> String {
    format!(
        "<participant><participantRole><playingEntity>{code}</playingEntity></participantRole></participant>"
    )
}

#[test]
fn an_interval_without_a_length_ends_no_allergy() {
    let penicillin = agent(r#"<code code="7980" displayName="Penicillin"/>"#);
    for (low, expected) in [("20161212", "Penicillin"), ("20100101", "Penicillin resolved")] {
        let time = format!(
            r#"<effectiveTime><low value="{low}"/><high value="20161212"/></effectiveTime>"#
        );
        let chart = one("48765-2", &concern("completed", "", &format!("{time}{penicillin}")));
        assert_eq!(lines(&chart, "AllergyIntolerance", &STATUSES), [expected]);
    }
}

#[test]
fn a_placeholder_is_no_name() {
    for placeholder in ["null", "????", "Unknown", "314076"] {
        for real in [
            "<originalText>Lisinopril</originalText>",
            r#"<translation code="1" displayName="Lisinopril"/>"#,
            r#"<translation nullFlavor="NA"><originalText>Lisinopril</originalText></translation>"#,
        ] {
            let code = format!(r#"<code code="314076" displayName="{placeholder}">{real}</code>"#);
            let chart = one("48765-2", &concern("active", "", &agent(&code)));
            assert_eq!(
                lines(&chart, "AllergyIntolerance", &["/code/text", "/code/coding/0/display"]),
                ["Lisinopril"]
            );
        }
    }
}

#[test]
fn an_entry_with_only_a_code_stays_and_is_a_gap() {
    let code = agent(r#"<code code="7980" displayName="null"/>"#);
    for (words, name, missing) in [
        ("Drug allergy", "7980", vec!["AllergyIntolerance"]),
        ("Penicillin G", "7980 Penicillin G", vec![]),
    ] {
        let kind =
            format!(r#"<value code="416098002"><originalText>{words}</originalText></value>"#);
        let chart = one("48765-2", &concern("active", "", &format!("{kind}{code}")));
        assert_eq!(
            lines(&chart, "AllergyIntolerance", &["/code/coding/0/code", "/code/text"]),
            [name]
        );
        assert_eq!(gaps(&chart), missing);
    }
}

#[test]
fn a_general_code_gives_way_to_its_translation() {
    let value = r#"<value code="55607006" displayName="Problem"><translation code="346.10" displayName="Migraine"/></value>"#;
    for (attributes, expected) in
        [("", "346.10 Migraine active"), (r#"negationInd="true""#, "346.10 Migraine refuted")]
    {
        let chart = one("11450-4", &concern("active", attributes, value));
        assert_eq!(
            lines(&chart, "Condition", &[&["/code/coding/0/code"], &STATUSES[..]].concat()),
            [expected]
        );
    }
}

#[test]
fn a_reaction_is_known_by_its_template_under_any_prefix() {
    let reaction = r#"<v3:entryRelationship xmlns:v3="urn:hl7-org:v3" typeCode="SUBJ"><v3:observation>
        <templateId root="2.16.840.1.113883.10.20.22.4.9"/><value code="1" displayName="Hives"/></v3:observation></v3:entryRelationship>"#;
    let penicillin = agent(r#"<code code="7980" displayName="Penicillin"/>"#);
    let chart = one("48765-2", &concern("active", "", &format!("{penicillin}{reaction}")));
    assert_eq!(
        lines(&chart, "AllergyIntolerance", &["/reaction/0/manifestation/0/text"]),
        ["Hives"]
    );
}

#[test]
fn a_statements_text_is_the_instruction_unless_it_names_the_drug() {
    for (text, expected) in [
        ("2 puffs as needed", "2 puffs as needed"),
        ("Albuterol, since May", "In the document: Albuterol, since May"),
    ] {
        let chart = one("10160-0", &drug("Albuterol", "active", &format!("<text>{text}</text>")));
        assert_eq!(
            lines(&chart, "MedicationStatement", &["/dosage/0/text", "/note/0/text"]),
            [expected]
        );
    }
}

#[test]
fn a_result_without_a_readable_value_is_a_gap() {
    for (attributes, value) in [
        ("", r#"<value xsi:type="ED"><reference value="YELLOW"/></value>"#),
        ("", r##"<value xsi:type="ED"><reference value="#name"/></value>"##),
        (r#"nullFlavor="NI""#, r#"<value xsi:type="CD" nullFlavor="NI"/>"#),
    ] {
        let entry = format!(
            r#"<text><content ID="name">Colour</content></text><entry><organizer><component><observation {attributes}>
            <code code="5778-6" displayName="Colour"/>{value}</observation></component></organizer></entry>"#
        );
        let chart = one("30954-2", &entry);
        let entries =
            ["Observation", "DiagnosticReport"].map(|kind| lines(&chart, kind, &["/code/text"]));
        assert_eq!((entries.concat().len(), gaps(&chart)), (0, vec!["Observation"]));
    }
}

#[test]
fn a_message_keeps_an_allergys_date_and_names_its_own_segments() {
    let message = "MSH|^~\\&|A|H|||20260101||ADT^A08|1|P|2.5\rPID|||1^^^H^MR\rAL1|1|DA|1^Latex|||20100203\rZAL|x\r";
    let chart = chart(&[message]);
    assert_eq!(lines(&chart, "AllergyIntolerance", &["/onsetDateTime"]), ["2010-02-03"]);
    assert!(lines(&chart, "DocumentReference", &["/description"])[0].ends_with("only here: ZAL."));
}

/// ADT messages, one for each hour. Each is its trigger and its segments.
fn feed(messages: &[(&str, &str)]) -> Vec<Chart> {
    let mut text = String::new();
    for (hour, (trigger, segments)) in (10..).zip(messages) {
        text +=
            &format!("MSH|^~\\&|A|H|||20260101{hour}00||ADT^{trigger}|{hour}|P|2.5\r{segments}\r");
    }
    charts(&[text], &Settings::default())
}

/// For each chart, its patients' numbers and its allergies.
fn allergies(charts: &[Chart]) -> Vec<String> {
    let line = |chart: &Chart| {
        let numbers = lines(chart, "Patient", &["/identifier/0/value"]).join("+");
        format!("{numbers}: {}", lines(chart, "AllergyIntolerance", &STATUSES).join(", "))
    };
    let mut all = Vec::from_iter(charts.iter().map(line));
    all.sort();
    all
}

#[test]
fn a_retired_number_that_somebody_else_uses_joins_nobody() {
    let owner = ("A08", "PID|||B^^^H^MR||Other^Bea||19700101\rIAM|1|DA|2^Latex|||A");
    let mistyped = ("A04", "PID|||B^^^H^MR||Example^Alice||19600504\rIAM|1|DA|1^Penicillin|||A");
    let late = ("A08", "PID|||B^^^H^MR||Example^Alice||19600504\rIAM|1|DA|3^Codeine|||A");
    for trigger in ["A47", "A40"] {
        let merge = (trigger, "PID|||A^^^H^MR||Example^Alice||19600504\rMRG|B^^^H^MR");
        for messages in
            [&[mistyped, merge, owner, late][..], &[owner, mistyped, merge, late, owner]]
        {
            let charts = feed(messages);
            assert_eq!(
                allergies(&charts),
                ["A: Codeine active, Penicillin active", "B: Latex active"]
            );
            assert!(charts.iter().all(|chart| chart.gaps.is_empty()));
        }
        assert_eq!(
            allergies(&feed(&[mistyped, merge, late])),
            ["A+B: Codeine active, Penicillin active"]
        );
    }
}

#[test]
fn a_merge_retires_each_number_also_without_its_type() {
    let first = ("A04", "PID|||B^^^H^PI\rAL1|1|DA|1^Penicillin");
    let second = ("A04", "PID|||C^^^H^PI\rAL1|1|DA|2^Latex");
    let merge = ("A40", "PID|||A^^^H^PI\rMRG|B^^^H~C^^^H^PI");
    assert_eq!(
        allergies(&feed(&[first, second, merge])),
        ["A+B+C: Latex active, Penicillin active"]
    );
}

#[test]
fn a_list_that_could_not_be_obtained_ends_no_allergy() {
    for allergen in ["UNK^Unable to obtain", "^Unknown", "Not on File"] {
        let later = format!("PID|||A^^^H^MR\rAL1|1|DA|{allergen}");
        let charts = feed(&[("A04", "PID|||A^^^H^MR\rAL1|1|DA|1^Penicillin"), ("A08", &later)]);
        assert_eq!(allergies(&charts), ["A: Penicillin active"]);
        assert_eq!(gaps(&charts[0]), ["AllergyIntolerance"]);
    }
}

#[test]
fn an_allergy_ends_with_the_last_of_its_duplicates() {
    let actions = ["A|1", "A|2", "D|1", "D|2"]
        .map(|action| format!("PID|||A^^^H^MR\rIAM|1|DA|1^Penicillin|||{action}"));
    let messages = Vec::from_iter(actions.iter().map(|segments| ("A60", segments.as_str())));
    assert_eq!(allergies(&feed(&messages[..3])), ["A: Penicillin active"]);
    assert_eq!(allergies(&feed(&messages)), ["A: Penicillin inactive"]);
}

#[test]
fn an_uncoded_allergen_has_its_own_name_and_the_reaction_beside_it() {
    let uncoded = agent(
        r#"<code nullFlavor="UNK"><originalText>Coded name not available</originalText></code><name>Soy</name>"#,
    );
    let reaction = r#"<entryRelationship typeCode="MFST"><observation><value code="1" displayName="Anaphylaxis"/></observation></entryRelationship></act>"#;
    let chart = one("48765-2", &concern("active", "", &uncoded).replace("</act>", reaction));
    assert_eq!(
        lines(&chart, "AllergyIntolerance", &["/code/text", "/reaction/0/manifestation/0/text"]),
        ["Soy Anaphylaxis"]
    );
}

#[test]
fn a_result_whose_text_has_another_number_says_so() {
    for (text, notes) in [
        ("INR - 3.5 (high)", "In the document: INR - 3.5 (high)"),
        ("INR 15", "In the document: INR 15"),
        ("INR 1.50", ""),
        ("INR", ""),
    ] {
        let entry = format!(
            r#"<entry><observation><code code="6301-6" displayName="INR"/><text>{text}</text><value xsi:type="PQ" value="1.5"/></observation></entry>"#
        );
        assert_eq!(lines(&one("30954-2", &entry), "Observation", &["/note/0/text"]), [notes]);
    }
}

#[test]
fn a_merge_takes_no_account_number_for_a_record_number() {
    let other = ("A04", "PID|||777^^^&1.2.3&ISO^MR\rAL1|1|DA|2^Latex");
    let merge = ("A40", "PID|||A^^^&1.2.3&ISO^MR\rMRG|B^^^&1.2.3&ISO^MR~777^^^&1.2.3&ISO^AN");
    assert_eq!(allergies(&feed(&[other, merge])), ["777: Latex active", "A+B: "]);
}
