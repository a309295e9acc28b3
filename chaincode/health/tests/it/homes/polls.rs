//! What a home channel tells another hospital's portal about that hospital's doctors.

use base64::{Engine, engine::general_purpose::STANDARD};

use super::*;

impl Home {
    fn permission(&self, signer: &TestIdentity, seconds: i64) -> Value {
        let until = self.town.ledger.now + seconds;
        let statement = format!("carecord-relations-v1\ncare\n{}\n{until}", self.doctor.id);
        json!({
            "subject": self.doctor.id,
            "publicKey": STANDARD.encode(&self.doctor.identity.caller().public_key),
            "until": until,
            "signature": STANDARD.encode(signer.sign(statement.as_bytes())),
        })
    }

    fn calls_unrelated(&mut self, asker: &TestIdentity, permission: &Value) -> bool {
        let answer: Value =
            self.town.ok(asker, &["homes:Unrelated", &json!([permission]).to_string()]);
        answer["people"] == json!([self.doctor.id])
    }

    fn may_skip(&mut self) -> bool {
        let permission = self.permission(&self.doctor.identity, 60);
        self.calls_unrelated(&self.town.admin_b.clone(), &permission)
    }
}

#[test]
fn only_a_permit_in_force_makes_a_doctor_related() {
    let mut home = Home::new();
    let patient = home.patient.clone();
    assert!(home.may_skip());
    for grantee in [
        json!({"subject": home.doctor.id}),
        json!({"org": "HospitalBMSP"}),
        json!({"role": "practitioner", "org": "HospitalBMSP"}),
    ] {
        let id = grant(&mut home.town, &patient, &grantee, "TREAT");
        assert!(!home.may_skip(), "{grantee}");
        let _: Value = home.town.ok(&patient.identity, &["consent:Revoke", &id]);
        assert!(home.may_skip(), "{grantee}");
    }
    let denial = json!({"id": random_id(), "effect": "deny", "grantee": {"subject": home.doctor.id},
        "verbs": ["read"], "purposes": ["TREAT"], "until": home.town.ledger.now + 600});
    let _: Value = home.town.ok(&patient.identity, &["consent:Grant", &denial.to_string()]);
    assert!(home.may_skip(), "a block must stay secret");
}

#[test]
fn an_offered_referral_makes_a_doctor_related() {
    let mut home = Home::new();
    let (patient, sender) = (home.patient.clone(), home.town.author.clone());
    let (until, id, referral) = (home.town.ledger.now + 600, random_id(), random_id());
    let new = json!({"id": id, "grantee": {"subject": sender.id}, "verbs": ["read", "forward"],
        "purposes": ["TREAT"], "until": until, "delegate": 1});
    let _: Value = home.town.ok(&patient.identity, &["consent:Grant", &new.to_string()]);
    let offer = json!({"id": referral, "grant": id, "to": home.doctor.id, "verbs": ["read"],
        "purposes": ["TREAT"], "until": until});
    let _: Value = home.town.ok(&sender.identity, &["consent:Refer", &offer.to_string()]);
    assert!(!home.may_skip());
    let _: Value = home.town.ok(&sender.identity, &["consent:EndReferral", &referral]);
    assert!(home.may_skip());
}

#[test]
fn without_the_doctors_permission_the_answer_says_nothing() {
    let mut home = Home::new();
    let (own, foreign) = (home.town.admin_b.clone(), home.town.admin_i.clone());
    let cases = [
        (&own, home.permission(&own, 60)),
        (&own, home.permission(&home.doctor.identity, -1)),
        (&foreign, home.permission(&home.doctor.identity, 60)),
    ];
    let answers = |home: &mut Home| {
        cases.each_ref().map(|(asker, permission)| home.calls_unrelated(asker, permission))
    };
    let before = answers(&mut home);
    home.permit();
    assert_eq!(answers(&mut home), before);
}
