//! The key derivations, against the vectors that the JavaScript SDK is tested with too.

use carecord_health::claims::member_keys::{
    authorised_service, group_key, member_key, member_secret, number_tag,
};
use carecord_health::ids::{Id, MspId};
use serde_json::{Value, json};

#[test]
fn derivations_equal_the_shared_vectors() {
    let cases: Vec<Value> =
        serde_json::from_str(include_str!("../../vectors/member-keys.json")).unwrap();
    assert!(!cases.is_empty());
    for case in &cases {
        let text = |name: &str| case[name].as_str().unwrap();
        let [patient, request] = ["patient", "authorisation"].map(|it| Id::new(text(it)).unwrap());
        let secret = hex::decode(text("secret")).unwrap();
        let provider = MspId::new(text("provider")).unwrap();
        let key = member_key(&secret, text("channel"), &patient);
        let derived = json!({
            "memberKey": key,
            "groupKey": group_key(&secret, text("number")),
            "memberSecret": member_secret(&secret, text("channel"), &patient).secret,
            "numberTag": number_tag(&secret, &provider, text("number")),
            "authorisationSalt": authorised_service(&key, &request, &request).salt,
        });
        assert_eq!(derived, case["derived"]);
    }
}
