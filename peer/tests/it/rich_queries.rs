//! Rich queries of a chaincode service: indexes from its package, pages, collections and `ExplainQuery`.

use std::time::Duration;

use carecord_proto::protos::{
    CollectionConfig, CollectionConfigPackage, GetQueryResult, PutState, QueryMetadata,
    QueryResponse, QueryResponseMetadata, Response, collection_config::Payload,
};
use carecord_proto::{hash::sha256, queryresult::Kv};
use carecord_wait::eventually;
use prost::Message;
use serde_json::{Value, json};

use crate::client::Client;
use crate::packages::{approve, commit, install, packed, with_package};
use crate::private_data::collection;
use crate::puppet::Puppet;
use crate::services::{ONE, Stage};
use crate::world::{World, definition};

const BY_AGE: &[u8] = br#"{"index":{"fields":["age"]},"ddoc":"people","name":"age"}"#;
const OLDEST_FIRST: &str = r#"{"selector":{},"sort":[{"age":"desc"}]}"#;

/// The package is installed after its definition was committed.
async fn stage() -> Stage {
    let execution = Duration::from_secs(30);
    let world =
        World::acquainted(&["AMSP"], move |_, _, it| it.timeouts.execution = execution).await;
    let puppet = Puppet::default();
    let served = puppet.serve("127.0.0.1:0", None).await;
    let address = served.address().to_string();
    let code = packed(&[
        ("connection.json", json!({"address": address}).to_string().as_bytes()),
        ("META-INF/statedb/couchdb/indexes/age.json", BY_AGE),
        ("META-INF/statedb/couchdb/indexes/broken.json", b"{"),
        ("META-INF/statedb/couchdb/collections/ours/indexes/age.json", BY_AGE),
    ]);
    let metadata = br#"{"type":"ccaas","label":"puppet"}"#;
    let package = packed(&[("metadata.json", metadata), ("code.tar.gz", &code)]);
    let id = format!("puppet:{}", hex::encode(sha256(&[&package])));
    let config =
        [("ours", "OR('AMSP.member')"), ("admins", "OR('AMSP.admin')")].map(|(name, policy)| {
            let mut collection = collection(name, policy);
            collection.member_only_read = true;
            CollectionConfig { payload: Some(Payload::StaticCollectionConfig(collection)) }
        });
    let mut args = definition("puppet", ONE, 1, false);
    args.collections = Some(CollectionConfigPackage { config: config.into() });
    approve(&world.admin(0, 0), &with_package(&args, &id), "AMSP").await;
    commit(&world, &args, &["AMSP"]).await;
    *puppet.id.lock().unwrap() = id;
    install(&world.admin(0, 0), &package).await.unwrap();
    Stage { client: world.client(0, 0), world, puppet, served: Some(served), address }
}

/// The keys of a page of two, and its bookmark.
async fn page(stage: &Stage, collection: &str, bookmark: &str) -> Result<(String, String), String> {
    let metadata = QueryMetadata { page_size: 2, bookmark: bookmark.into() }.encode_to_vec().into();
    let asked =
        GetQueryResult { query: OLDEST_FIRST.into(), collection: collection.into(), metadata };
    let answer = stage.ask(&[("GET_QUERY_RESULT", asked.encode_to_vec())]).await?;
    let answer = QueryResponse::decode(answer).unwrap();
    let keys = answer.results.into_iter().map(|row| Kv::decode(row.result_bytes).unwrap().key);
    Ok((keys.collect(), QueryResponseMetadata::decode(answer.metadata).unwrap().bookmark))
}

async fn explain(client: &Client, collection: &str) -> Response {
    let args = ["ExplainQuery", crate::world::CHANNEL, "puppet", collection, OLDEST_FIRST];
    let (signed, _) = client.propose("qscc", &args.map(str::as_bytes));
    client.process(signed).await.unwrap().response.unwrap()
}

async fn explained_when_ready(admin: &Client, collection: &str) -> Value {
    eventually(|| async {
        let told: Value =
            serde_json::from_slice(&explain(admin, collection).await.payload).unwrap();
        if told["indexes"][0]["ready"] == true { Ok(told) } else { Err(told) }
    })
    .await
}

#[tokio::test]
async fn a_service_pages_through_the_indexes_of_its_package() {
    let stage = stage().await;
    for (collection, keys, pages) in
        [("", ["a", "b", "c"], ["ba", "c"]), ("ours", ["x", "y", "z"], ["yx", "z"])]
    {
        let puts = keys.into_iter().zip([20, 30, 10]).map(|(key, age)| {
            let value = json!({"age": age}).to_string().into();
            (
                "PUT_STATE",
                PutState { key: key.into(), value, collection: collection.into() }.encode_to_vec(),
            )
        });
        stage.transact(&Vec::from_iter(puts)).await;
        let told = explained_when_ready(&stage.world.admin(0, 0), collection).await;
        assert_eq!(told["plan"]["index"], "people/age");
        assert_eq!(told["invalid_files"].as_object().unwrap().len(), 1);
        let (first, bookmark) = page(&stage, collection, "").await.unwrap();
        assert_eq!([first, page(&stage, collection, &bookmark).await.unwrap().0], pages);
    }
    assert!(page(&stage, "admins", "").await.unwrap_err().contains("read access permission"));
    assert_eq!(explain(&stage.client, "").await.status, 500, "only administrators may ask");
}
