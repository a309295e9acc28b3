//! A revocation that is committed during an access: before its transaction, or before its requests to the vaults.

use std::io::Cursor;

use carecord_sdk::card::Card;

use super::*;

#[tokio::test]
async fn an_overtaken_access_is_decided_again() {
    let network = Running::up("demo.toml");
    network.run("home create HospitalA --witness Insurer,Research");
    for name in ["alice", "doctor-a", "doctor-b"] {
        network.run(&format!("identity register {name}"));
    }
    Box::pin(story(&Session::open(Path::new(network.dir())).unwrap())).await;
}

async fn story(session: &Session) {
    let [patient, other] = ["alice", "doctor-a"].map(|name| Actor::new(session, name).me);
    let visitor = Actor::new(session, "doctor-b");
    let (purpose, until) = (Purpose::Treatment, now_unix_s() + 86_400);
    let home = carecord_health::home::name("care", "HospitalAMSP");
    let card = Card::new("Letter".to_owned(), None, None, None).unwrap();
    let stored = patient.add_record_with_card(patient.id(), Cursor::new(b"first"), &card);
    let record = stored.await.unwrap();
    let permit = patient.grant(visitor.me.id(), purpose, until, None).await.unwrap();
    let revoke = async |grant: Grant, reader: &Person| {
        patient.revoke(&grant.id, reader.id()).await.unwrap();
        carecord::chain::settle(session, &home).await.unwrap();
    };
    let another_grant = async || patient.grant(other.id(), purpose, until, None).await.unwrap();
    let open = || Box::pin(visitor.cut.open_record(&record.id, purpose));

    let records = [record.clone()];
    for path in ["/Submit", "Vault/"] {
        let between = revoke(another_grant().await, &other);
        let opened = visitor.line.overtaking(path, open(), between).await;
        assert_eq!(opened.unwrap().content, b"first", "{path}");

        let between = revoke(another_grant().await, &other);
        let cards = Box::pin(visitor.cut.cards(&records, purpose));
        let cards = visitor.line.overtaking(path, cards, between).await;
        assert_eq!(cards.unwrap().get(&record.id), Some(&card), "{path}");
    }

    let denied = visitor.line.overtaking("Vault/", open(), revoke(permit, &visitor.me)).await;
    assert!(matches!(denied, Err(Error::Denied { .. })), "{denied:?}");
}
