//! Copies lie where contract `storage` has placed a content.

use carecord_chaincode::test_util::TestIdentity;
use carecord_vault::Round;
use serde_json::json;

use crate::copies::Fleet;
use crate::world::{Added, content, random, random_id};

const MEMBERS: [&str; 5] = ["WardMSP", "ClinicMSP", "LabMSP", "InsurerMSP", "ResearchMSP"];

impl Fleet {
    /// Money exists, and the record's author has some.
    fn enrich(&self) {
        let admins = ["WardMSP", "ClinicMSP"].map(|msp_id| self.ward.admin_of(msp_id));
        let rules = json!({"id": random_id(), "network": random_id(), "careCap": "1000000",
                           "creditCap": "1000000"});
        let mint = json!({"id": random_id(), "to": self.author.id, "currency": "CARE",
                          "amount": "100000"});
        for (function, argument) in [("token:Init", rules), ("token:Mint", mint)] {
            for admin in &admins {
                self.ward.submit(admin, &[function, &argument.to_string()]);
            }
        }
    }

    /// A provider of this organisation offers its vault.
    fn offer(&self, msp_id: &str, region: &str) {
        let provider = TestIdentity::new(msp_id, "storage-provider");
        let hash = provider.caller().key_hash.clone();
        let member = ["identity:RegisterMember", &random_id(), &hash, "storage-provider"];
        self.ward.submit(&self.ward.admin_of(msp_id), &member);
        let terms =
            json!({"region": region, "jurisdiction": "de", "capacity": 1 << 30, "price": 1});
        self.ward.submit(&provider, &["storage:RegisterProvider", &terms.to_string()]);
    }

    /// The author places the record's content; answers the object.
    fn place(&self, cid: &str, size: usize) -> String {
        let (quota, object) = (random_id(), random_id());
        let new = json!({"id": quota, "bytes": 1 << 24, "epochs": 3, "deposit": "1000"});
        self.ward.act(&self.author, &["storage:BuyQuota", &new.to_string()]);
        let new = json!({"id": object, "quota": quota, "cid": cid, "size": size, "copies": 3,
                         "root": hex::encode(random::<32>()), "residency": []});
        self.ward.act(&self.author, &["storage:Place", &new.to_string()]);
        object
    }
}

#[tokio::test]
async fn a_placed_content_lies_with_its_providers_and_leaves_where_it_was() {
    let fleet = Fleet::of(&MEMBERS).await;
    fleet.enrich();
    let sealed = content(5_000);
    let (Added { .. }, cid) = fleet.record(&sealed).await;
    assert_eq!(fleet.round(0).await.sent, 2);
    let by_hash = fleet.readable(&cid, &sealed).await;
    let order = carecord_vault::order(&cid, "WardMSP", &MEMBERS);

    // The one that comes second by the hash offers nothing; the home keeps its own all the same.
    let outside = MEMBERS.iter().position(|msp_id| *msp_id == order[1]).unwrap();
    assert!(by_hash.contains(&outside));
    let providers: Vec<usize> = (1..MEMBERS.len()).filter(|at| *at != outside).collect();
    for (at, region) in providers.iter().zip(["eu-west", "eu-north", "eu-west"]) {
        fleet.offer(MEMBERS[*at], region);
    }
    let object = fleet.place(&cid, sealed.len());
    let round = fleet.round(0).await;
    assert_eq!(round, Round { contents: 1, proven: 1, sent: 2, ..Round::default() });
    assert_eq!(fleet.readable(&cid, &sealed).await, [0, 1, 2, 3, 4]);
    let round = fleet.round(outside).await;
    assert_eq!(round, Round { contents: 1, proven: 3, moved: 1, ..Round::default() });
    let places = fleet.readable(&cid, &sealed).await;
    assert_eq!(places, [&[0], &providers[..]].concat());

    // Nobody pays for it any more: the hash decides again.
    fleet.ward.act(&fleet.author, &["storage:Remove", &object]);
    assert_eq!(fleet.round(0).await.sent, 1);
    assert!(fleet.readable(&cid, &sealed).await.contains(&outside));
}

#[tokio::test]
async fn a_removed_provider_leaves_no_content_short_and_no_copy_is_given_up_for_it() {
    let mut fleet = Fleet::of(&MEMBERS).await;
    fleet.enrich();
    let sealed = content(5_000);
    let (Added { .. }, cid) = fleet.record(&sealed).await;
    fleet.round(0).await;
    let by_hash = fleet.readable(&cid, &sealed).await;
    let outside = *by_hash.iter().find(|at| (1..4).contains(*at)).unwrap();
    let providers = (1..MEMBERS.len()).filter(|at| *at != outside);
    for (at, region) in providers.zip(["eu-west", "eu-north", "eu-west"]) {
        fleet.offer(MEMBERS[at], region);
    }
    fleet.place(&cid, sealed.len());
    fleet.stop(4).await;
    assert_eq!(fleet.round(0).await.short, 1);

    fleet.ward.remove_last_member();
    assert_eq!(fleet.round(0).await.short, 0);
    assert_eq!(fleet.round(outside).await, Round { contents: 1, proven: 2, ..Round::default() });
}
