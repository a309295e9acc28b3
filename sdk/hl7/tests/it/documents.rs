//! C-CDA documents, alone and in series.

use carecord_hl7::{Chart, Settings};

use crate::{chart, charts, gaps, lines, orders};

pub(crate) fn document(day: &str, head: &str, section: &str, entries: &str) -> String {
    format!(
        r#"<ClinicalDocument><id root="2.999.1" extension="{day}"/><code code="34133-9"/><effectiveTime value="{day}"/>{head}
        <recordTarget><patientRole><id root="2.999.2" extension="1"/></patientRole></recordTarget><component><structuredBody>
        <component><section><code code="{section}"/><title>Title</title>{entries}</section></component>
        </structuredBody></component></ClinicalDocument>"#
    )
}

pub(crate) fn drug(name: &str, status: &str, more: &str) -> String {
    format!(
        r#"<entry><substanceAdministration><id root="2.999.3"/><statusCode code="{status}"/>{more}<consumable><manufacturedProduct>
        <manufacturedMaterial><code displayName="{name}"/></manufacturedMaterial></manufacturedProduct></consumable></substanceAdministration></entry>"#
    )
}

pub(crate) fn concern(status: &str, attributes: &str, inner: &str) -> String {
    format!(
        r#"<entry><act><statusCode code="{status}"/><entryRelationship typeCode="SUBJ"><observation {attributes}>{inner}</observation></entryRelationship></act></entry>"#
    )
}

pub(crate) fn one(section: &str, entries: &str) -> Chart {
    chart(&[document("20260301", "", section, entries)])
}

fn drugs(chart: &Chart) -> Vec<String> {
    lines(chart, "MedicationStatement", &["/medicationCodeableConcept/text", "/status"])
}

pub(crate) const STATUSES: [&str; 3] =
    ["/code/text", "/clinicalStatus/coding/0/code", "/verificationStatus/coding/0/code"];
const NEGATED: &str = r#"negationInd="true""#;

#[test]
fn a_problem_obeys_its_negation_and_both_statuses() {
    let diabetes = r#"<value code="73211009" displayName="Diabetes"/>"#;
    let ended = format!(r#"<effectiveTime><high value="2020"/></effectiveTime>{diabetes}"#);
    for (entry, expected) in [
        (concern("active", "", diabetes), "Diabetes active"),
        (concern("active", NEGATED, diabetes), "Diabetes refuted"),
        (concern("active", NEGATED, r#"<value code="55607006"/>"#), "No known problems active"),
        (concern("active", "", &ended), "Diabetes resolved"),
        (concern("completed", "", diabetes), "Diabetes"),
        (concern("nullified", "", diabetes), "Diabetes entered-in-error"),
    ] {
        assert_eq!(lines(&one("11450-4", &entry), "Condition", &STATUSES), [expected]);
    }
    for entry in [
        concern("active", "", &format!("<subject/>{diabetes}")),
        concern("active", r#"moodCode="RSK""#, diabetes),
    ] {
        let chart = one("11450-4", &entry);
        assert_eq!(
            (lines(&chart, "Condition", &STATUSES).len(), gaps(&chart)),
            (0, vec!["Condition"])
        );
    }
}

#[test]
fn no_information_is_not_no_allergy_and_one_denied_substance_is_not_all() {
    let agent = |code: &str| {
        format!(
            r#"<value code="416098002"/><participant><participantRole><playingEntity><code {code}/></playingEntity></participantRole></participant>"#
        )
    };
    for (attributes, code, expected) in [
        (NEGATED, r#"nullFlavor="NA""#, Some("No known drug allergy active")),
        (NEGATED, r#"code="1" displayName="Codeine""#, Some("Codeine refuted")),
        (NEGATED, r#"nullFlavor="OTH""#, None),
        ("", r#"nullFlavor="NI" displayName="NI""#, None),
    ] {
        let chart = one("48765-2", &concern("active", attributes, &agent(code)));
        assert_eq!(lines(&chart, "AllergyIntolerance", &STATUSES), Vec::from_iter(expected));
        assert_eq!(chart.gaps.is_empty(), expected.is_some());
    }
}

#[test]
fn a_severity_beside_an_allergy_is_no_allergy() {
    let allergy =
        r#"<code code="ASSERTION"/><value code="91936005" displayName="Allergy to penicillin"/>"#;
    let severity = r#"<entryRelationship typeCode="SUBJ"><observation><code code="SEV"/><value code="24484000"/></observation></entryRelationship></act>"#;
    let chart = one("48765-2", &concern("active", "", allergy).replace("</act>", severity));
    assert_eq!(
        lines(&chart, "AllergyIntolerance", &["/code/text", "/note/0/text"]),
        ["Allergy to penicillin Severity: severe"]
    );
}

#[test]
fn drugs_with_one_id_stay_apart_and_completed_needs_an_end() {
    let ended = r#"<effectiveTime><high value="2025"/></effectiveTime>"#;
    let refused = drug("D", "completed", "")
        .replace("<substanceAdministration", &format!("<substanceAdministration {NEGATED}"));
    let entries = [
        drug("A", "active", ""),
        drug("B", "completed", ended),
        drug("C", "completed", ""),
        refused,
    ];
    assert_eq!(
        drugs(&one("10160-0", &entries.concat())),
        ["A active", "B completed", "C unknown", "D not-taken"]
    );
}

#[test]
fn a_name_behind_an_ambiguous_reference_is_not_guessed() {
    let named = drug("", "active", "").replace(
        r#"<code displayName=""/>"#,
        r##"<code nullFlavor="OTH"><originalText><reference value="#m"/></originalText></code>"##,
    );
    let clear =
        one("10160-0", &format!(r#"<text><content ID="m">Aspirin</content></text>{named}"#));
    assert_eq!(drugs(&clear), ["Aspirin active"]);
    let twice = one(
        "10160-0",
        &format!(
            r#"<text><content ID="m">Aspirin</content><content ID="m">Warfarin</content></text>{named}"#
        ),
    );
    assert_eq!((drugs(&twice).len(), gaps(&twice)), (0, vec!["MedicationStatement"]));
}

#[test]
fn a_later_summary_takes_the_place_of_what_it_lists_and_casts_doubt_on_the_rest() {
    let first =
        document("20250101", "", "10160-0", &(drug("A", "active", "") + &drug("B", "active", "")));
    let second = document("20260101", "", "10160-0", &drug("A", "aborted", ""));
    for order in orders(&[&first, &second, &first]) {
        assert_eq!(drugs(&chart(&order)), ["A stopped", "B unknown"]);
    }
}

#[test]
fn a_replaced_document_keeps_its_text_and_gives_no_entries() {
    let version =
        |number: u32| format!(r#"<setId root="2.999.5"/><versionNumber value="{number}"/>"#);
    let link = r#"<relatedDocument typeCode="RPLC"><parentDocument><id root="2.999.1" extension="20250101"/></parentDocument></relatedDocument>"#;
    for head in [&version(2), link] {
        let first = document("20250101", &version(1), "10160-0", &drug("A", "active", ""));
        for order in
            orders(&[first, document("20260101", head, "10160-0", &drug("B", "active", ""))])
        {
            let chart = chart(&order);
            assert_eq!(drugs(&chart), ["B active"]);
            assert_eq!(lines(&chart, "DocumentReference", &["/status"]), ["current", "superseded"]);
            assert_eq!(lines(&chart, "Composition", &["/section/0/title"]), ["Title", "Title"]);
        }
    }
}

#[test]
fn text_stays_text() {
    let text = r#"<text><table onclick="x"><tr><td colspan="2">&lt;b&gt;<linkHtml href="javascript:x">a</linkHtml></td></tr></table><script>b</script><content revised="delete">c</content></text>"#;
    let expected = r#"<div xmlns="http://www.w3.org/1999/xhtml"><table><tr><td colspan="2">&lt;b&gt;<span>a</span></td></tr></table><div>b</div><del>c</del></div>"#;
    assert_eq!(lines(&one("1-1", text), "Composition", &["/section/0/text/div"]), [expected]);
}

#[test]
fn a_replacement_for_another_patient_withdraws_the_misfiled_document() {
    let of = |patient: &str, day: &str, head: &str| {
        document(day, head, "10160-0", &drug(patient, "active", ""))
            .replace(r#""2.999.2" extension="1""#, &format!(r#""2.999.2" extension="{patient}""#))
    };
    // The drugs of all charts, and the number of their gaps.
    let result = |files: &[String]| {
        let all = charts(files, &Settings::default());
        let mut names = Vec::from_iter(all.iter().flat_map(drugs));
        names.sort();
        (names.join(", "), all.iter().flat_map(gaps).count())
    };
    let names_first = r#"<relatedDocument typeCode="RPLC"><parentDocument><id root="2.999.1" extension="20260301"/></parentDocument></relatedDocument>"#;
    let version =
        |number: u8| format!(r#"<setId root="2.999.9"/><versionNumber value="{number}"/>"#);
    let elsewhere = "<custodian><assignedCustodian><representedCustodianOrganization><name>Other</name></representedCustodianOrganization></assignedCustodian></custodian>";
    let first = of("A", "20260301", &version(1));
    for (others, expected) in [
        (vec![of("B", "20260302", names_first)], ("B active", 1)),
        (vec![of("B", "20260301", names_first)], ("B active", 1)),
        (vec![of("B", "20260302", &version(2))], ("B active", 1)),
        (
            vec![of("B", "20260302", &format!("{names_first}{elsewhere}"))],
            ("A active, B active", 0),
        ),
        // A vendor that gives all documents one id or one set.
        (
            vec![of("B", "20260301", ""), of("B", "20260302", names_first)],
            ("A active, B active", 0),
        ),
        (vec![of("B", "20260302", &version(1))], ("A active, B active", 0)),
        (
            vec![of("B", "20260302", &version(2)), of("C", "20260303", &version(3))],
            ("A active, B active, C active", 0),
        ),
    ] {
        for files in orders(&[vec![first.clone()], others].concat()) {
            let (names, gap_count) = result(&files);
            assert_eq!((names.as_str(), gap_count), expected);
        }
    }
}
