//! A `Consent` becomes grants.

use bytes::Bytes;
use carecord_health::consent::{FOREVER, Grantee};
use carecord_health::ids::MspId;
use carecord_health::vocabulary::Effect;
use carecord_sdk::fhir::consent::{Known, KnownRecord, Party, Tags, Window, import};

use super::id;
use crate::world::{NOW, taken};

pub(super) const SEED: &str = include_str!("../../../seeds/consent.json");
const WINDOW: Window = Window { from: NOW, until: NOW + 365 * 24 * 3_600 };

pub(super) fn read(json: &Bytes) -> Option<()> {
    let consent: serde_json::Value = serde_json::from_slice(json).ok()?;
    let grants = taken(import(&consent, &known(), &mut Tags::new([1; 32]), WINDOW))?;
    assert_eq!(consent["status"], "active");
    assert!(
        grants.is_sorted_by_key(|grant| grant.effect != Some(Effect::Deny)),
        "denials go first"
    );
    for grant in grants {
        assert!(grant.from.is_some_and(|from| (WINDOW.from..grant.until).contains(&from)));
        assert!(grant.effect == Some(Effect::Deny) || grant.until != FOREVER, "a permission ends");
    }
    Some(())
}

fn known() -> Known {
    let org = MspId::new("A").expect("a good name");
    let person = |number| Party {
        grantee: Grantee::Subject { subject: id(number) },
        org: Some(org.clone()),
    };
    let hospital = Party { grantee: Grantee::Org { org: org.clone() }, org: None };
    let parties = [
        ("Patient/p", person(1)),
        ("Practitioner/d", person(2)),
        ("Organization/a", hospital.clone()),
    ];
    let record = |number| KnownRecord { id: id(number), refers_to: vec!["Observation/3".into()] };
    Known {
        patient: id(1),
        parties: parties.map(|(name, party)| (name.to_owned(), party)).into(),
        records: [3, 4].map(|number| (format!("Observation/{number}"), record(number))).into(),
        everybody: vec![hospital],
    }
}
