//! Chaincode services: what they can ask for, what they may not, and what becomes of calls when they go.

use bytes::Bytes;
use carecord_comm::{ClientAuth, ServerHandle, ServerTls};
use carecord_proto::protos::{
    ChaincodeId, ChaincodeInput, ChaincodeMessage, ChaincodeSpec, DelState, GetHistoryForKey,
    GetState, GetStateByRange, GetStateMetadata, PutState, PutStateMetadata, QueryMetadata,
    QueryResponse, QueryResponseMetadata, QueryStateClose, QueryStateNext, Response, StateMetadata,
    StateMetadataResult, TxValidationCode,
};
use carecord_proto::queryresult::{KeyModification, Kv};
use carecord_wait::eventually;
use prost::Message;
use serde_json::json;

use crate::client::Client;
use crate::packages::{approve, commit, install, package, with_package};
use crate::puppet::Puppet;
use crate::world::{Org, World, definition};

pub(crate) const ONE: &str = "OR('AMSP.peer')";

/// A peer on which a puppet is deployed, and on request the built-in `mischief`.
pub(crate) struct Stage {
    pub(crate) world: World,
    pub(crate) puppet: Puppet,
    pub(crate) served: Option<ServerHandle>,
    pub(crate) address: String,
    pub(crate) client: Client,
}

impl Stage {
    async fn set() -> Self {
        Self::with(|_| None, |_| json!({})).await
    }

    /// A service under TLS, and what else its package says of the connection.
    async fn with(
        tls: impl Fn(&World) -> Option<ServerTls>,
        connection: impl Fn(&World) -> serde_json::Value,
    ) -> Self {
        let world = World::new(&["AMSP"]).await;
        let puppet = Puppet::default();
        let served = puppet.serve("127.0.0.1:0", tls(&world)).await;
        let address = served.address().to_string();
        let mut told = connection(&world);
        told["address"] = json!(address);
        let admin = world.admin(0, 0);
        let bytes = package("ccaas", "puppet_1", "connection.json", &told.to_string());
        let id = install(&admin, &bytes).await.expect("installed");
        let args = definition("puppet", ONE, 1, false);
        approve(&admin, &with_package(&args, &id), "AMSP").await;
        commit(&world, &args, &["AMSP"]).await;
        *puppet.id.lock().unwrap() = id;
        let client = world.client(0, 0);
        Self { world, puppet, served: Some(served), address, client }
    }

    /// The response to a call that is not ordered.
    async fn call(&self, chaincode: &str, args: &[&[u8]]) -> Response {
        let (signed, _) = self.client.propose(chaincode, args);
        self.client.process(signed).await.expect("a response").response.expect("there")
    }

    /// What the peer answers the puppet's last request.
    pub(crate) async fn ask(&self, requests: &[(&str, Vec<u8>)]) -> Result<Bytes, String> {
        let response = self.call("puppet", &asking(requests)).await;
        if response.status == 200 { Ok(response.payload) } else { Err(response.message) }
    }

    pub(crate) async fn transact(&self, requests: &[(&str, Vec<u8>)]) {
        let code = self.client.transact("puppet", &asking(requests), &["AMSP"]).await;
        assert_eq!(code.expect("committed"), TxValidationCode::Valid);
    }

    async fn stop_puppet(&mut self) {
        self.served.take().expect("it runs").stop(std::time::Duration::ZERO).await;
    }
}

pub(crate) fn asking<'a>(requests: &'a [(&str, Vec<u8>)]) -> Vec<&'a [u8]> {
    let pairs = requests.iter().flat_map(|(kind, payload)| [kind.as_bytes(), payload]);
    std::iter::once(&b"ask"[..]).chain(pairs).collect()
}

pub(crate) fn put(key: &str, value: &str) -> (&'static str, Vec<u8>) {
    let value = Bytes::copy_from_slice(value.as_bytes());
    let put = PutState { key: key.to_owned(), value, ..PutState::default() };
    ("PUT_STATE", put.encode_to_vec())
}

pub(crate) fn get(key: &str) -> (&'static str, Vec<u8>) {
    ("GET_STATE", GetState { key: key.to_owned(), ..GetState::default() }.encode_to_vec())
}

pub(crate) fn range(start: &str, end: &str, page: Option<(i32, &str)>) -> (&'static str, Vec<u8>) {
    let metadata = page.map(|(page_size, bookmark)| {
        QueryMetadata { page_size, bookmark: bookmark.to_owned() }.encode_to_vec()
    });
    let range = GetStateByRange {
        start_key: start.to_owned(),
        end_key: end.to_owned(),
        metadata: metadata.unwrap_or_default().into(),
        ..GetStateByRange::default()
    };
    ("GET_STATE_BY_RANGE", range.encode_to_vec())
}

/// The keys of an answer, first and last, how many, and whether there are more.
fn outline(answer: &QueryResponse) -> (String, String, usize, bool) {
    let key = |at: usize| Kv::decode(answer.results[at].result_bytes.clone()).expect("a row").key;
    (key(0), key(answer.results.len() - 1), answer.results.len(), answer.has_more)
}

#[tokio::test]
async fn a_service_reads_and_writes_what_it_asks_for() {
    let stage = Stage::set().await;
    let keys: Vec<_> = (0..250).map(|n| put(&format!("k{n:03}"), "v")).collect();
    stage.transact(&keys).await;
    stage.transact(&[put("k000", "w")]).await;
    assert_eq!(stage.ask(&[get("k000")]).await.unwrap(), "w");
    assert_eq!(stage.ask(&[get("absent")]).await.unwrap(), "");

    let decoded = |bytes: Bytes| QueryResponse::decode(bytes).expect("the promised message");
    let first = decoded(stage.ask(&[range("k", "l", None)]).await.unwrap());
    assert_eq!(outline(&first), ("k000".into(), "k099".into(), 100, true));
    let next = ("QUERY_STATE_NEXT", QueryStateNext { id: first.id.clone() }.encode_to_vec());
    let requests = [range("k", "l", None), next.clone(), next.clone()];
    let last = decoded(stage.ask(&requests).await.unwrap());
    assert_eq!(outline(&last), ("k200".into(), "k249".into(), 50, false));
    let close = ("QUERY_STATE_CLOSE", QueryStateClose { id: first.id }.encode_to_vec());
    let text = stage.ask(&[range("k", "l", None), close, next]).await.unwrap_err();
    assert!(text.ends_with(": query iterator not found"), "{text}");

    let page = decoded(stage.ask(&[range("k", "l", Some((120, "")))]).await.unwrap());
    assert_eq!(outline(&page), ("k000".into(), "k119".into(), 120, false));
    let told = QueryResponseMetadata::decode(page.metadata.clone()).unwrap();
    assert_eq!((told.fetched_records_count, told.bookmark.as_str()), (120, "k120"));
    let page = decoded(stage.ask(&[range("k", "l", Some((200, "k120")))]).await.unwrap());
    assert_eq!(outline(&page), ("k120".into(), "k249".into(), 130, false));

    let history = GetHistoryForKey { key: "k000".to_owned() }.encode_to_vec();
    let history = decoded(stage.ask(&[("GET_HISTORY_FOR_KEY", history)]).await.unwrap());
    let newest = KeyModification::decode(history.results[0].result_bytes.clone()).unwrap();
    assert_eq!((history.results.len(), &newest.value[..]), (2, &b"w"[..]));

    stage
        .transact(&[(
            "DEL_STATE",
            DelState { key: "k000".into(), ..DelState::default() }.encode_to_vec(),
        )])
        .await;
    assert_eq!(stage.ask(&[get("k000")]).await.unwrap(), "");
}

#[tokio::test]
async fn a_service_may_end_before_it_has_its_last_answer() {
    let stage = Stage::set().await;
    for turn in 0..30 {
        let key = format!("k{turn}");
        let args = [&b"hurry"[..], &put(&key, "v").1];
        let code = stage.client.transact("puppet", &args, &["AMSP"]).await;
        assert_eq!(code.expect("committed"), TxValidationCode::Valid);
        assert_eq!(stage.ask(&[get(&key)]).await.unwrap(), "v");
    }
}

#[tokio::test]
async fn a_service_sets_policies_and_events_and_calls_other_chaincode() {
    let stage = Stage::set().await;
    stage.world.deploy("mischief", ONE).await;
    let entry = StateMetadata { metakey: "VALIDATION_PARAMETER".into(), value: "\x12\0".into() };
    let policy = PutStateMetadata {
        key: "k".into(),
        metadata: Some(entry.clone()),
        ..PutStateMetadata::default()
    };
    stage.transact(&[put("k", "v"), ("PUT_STATE_METADATA", policy.encode_to_vec())]).await;
    let asked = GetStateMetadata { key: "k".into(), ..GetStateMetadata::default() };
    let found = stage.ask(&[("GET_STATE_METADATA", asked.encode_to_vec())]).await.unwrap();
    assert_eq!(StateMetadataResult::decode(found).unwrap().entries, [entry]);

    let (signed, _) = stage.client.propose("puppet", &[b"event"]);
    let prepared = stage.client.endorse(signed, &["AMSP"]).await.expect("endorsed");
    assert!(
        prepared.payload.windows(4).any(|bytes| bytes == b"told"),
        "the event is in the transaction"
    );

    let spec = |name: &str, args: &[&'static str]| ChaincodeSpec {
        chaincode_id: Some(ChaincodeId { name: name.to_owned(), ..ChaincodeId::default() }),
        input: Some(ChaincodeInput {
            args: args.iter().map(|arg| Bytes::from_static(arg.as_bytes())).collect(),
            ..ChaincodeInput::default()
        }),
        ..ChaincodeSpec::default()
    };
    let called = spec("mischief/care", &["put", "there", "x"]).encode_to_vec();
    let answer = stage.ask(&[("INVOKE_CHAINCODE", called.clone())]).await.unwrap();
    let answer =
        ChaincodeMessage::decode(answer).expect("the last message of the called chaincode");
    assert_eq!(Response::decode(answer.payload).unwrap().payload, "done");
    stage.transact(&[("INVOKE_CHAINCODE", called)]).await;
    assert_eq!(stage.client.evaluate("mischief", &[b"get", b"there"]).await.unwrap(), "x");

    // Built-in chaincode that has proven to be quick runs on the peer's own thread, where nobody may wait.
    let (kind, payload) = get("k");
    for _ in 0..20 {
        let args = [&b"call"[..], b"puppet", b"", b"ask", kind.as_bytes(), &payload];
        assert_eq!(stage.client.evaluate("mischief", &args).await.unwrap(), "v");
    }
}

#[tokio::test]
async fn s2_s3_what_a_service_may_not_ask_for_is_refused_in_fabrics_words() {
    let stage = Stage::set().await;
    let private = GetState { key: "k".into(), collection: "none".into() };
    for (request, text) in [
        (put("\0\u{10FFFF}initialized", "v"), "only the peer writes the key"),
        (("PUT_STATE_METADATA", Vec::new()), "the metadata is missing"),
        (("PURGE_PRIVATE_DATA", Vec::new()), "only applicable for private data"),
        (("GET_PRIVATE_DATA_HASH", private.encode_to_vec()), "collection [none] not defined in"),
        (("GET_STATE", private.encode_to_vec()), "collection care/puppet/none could not be found"),
        (("GET_STATE", vec![0xff]), "failed to decode Protobuf message"),
        (
            ("GET_QUERY_RESULT", Vec::new()),
            "invalid_query: malformed JSON: EOF while parsing a value at line 1 column 0",
        ),
        (("QUERY_STATE_NEXT", Vec::new()), "query iterator not found"),
        (("WRITE_BATCH_STATE", vec![0x0a, 0]), "unknown operation type"),
        (("READY", Vec::new()), "the peer does not know the request READY"),
    ] {
        let kind = request.0;
        let refused = stage.ask(&[request]).await.expect_err(text);
        assert!(refused.starts_with(&format!("{kind} failed: transaction ID: ")), "{refused}");
        assert!(refused.contains(text), "{refused}");
    }
}

#[tokio::test]
async fn s1_s5_a_service_that_is_away_or_breaks_fails_its_calls_and_no_others() {
    let mut stage = Stage::set().await;
    let call = async |stage: &Stage, how: &[u8]| {
        let response = stage.call("puppet", &[how]).await;
        assert_eq!((response.status, response.payload), (500, Bytes::new()));
        response.message
    };
    let ends = |text: String, end: &str| assert!(text.ends_with(end), "{text}");
    ends(call(&stage, b"fail").await, "transaction returned with failure: it broke");
    ends(call(&stage, b"stay silent").await, "timeout expired while executing transaction");
    ends(call(&stage, b"ask late").await, "timeout expired while executing transaction");
    let registry = &stage.world.peers[0].config.metrics.registry;
    assert_eq!(registry.value(r#"chaincode_execute_timeouts{chaincode="puppet"}"#), Some(2.0));
    eventually(|| async { !stage.puppet.told_late.lock().unwrap().is_empty() }).await;
    let late = stage.puppet.told_late.lock().unwrap().clone();
    assert!(late.starts_with("GET_STATE failed: transaction ID: "), "{late}");
    ends(late, ": no ledger context");
    ends(call(&stage, b"go").await, "error sending: chaincode stream terminated");
    stage.transact(&[put("k", "v")]).await;

    stage.stop_puppet().await;
    // The peer may have yet to notice.
    let _ = stage.call("puppet", &[b"fail"]).await;
    let text = call(&stage, b"fail").await;
    assert!(text.contains("could not launch chaincode puppet_1:"), "{text}");
    assert!(text.contains("Connection refused"), "{text}");
    let id = std::mem::replace(&mut *stage.puppet.id.lock().unwrap(), "other:1".to_owned());
    stage.served = Some(stage.puppet.serve(&stage.address, None).await);
    let text = call(&stage, b"fail").await;
    assert!(text.contains("the chaincode registers as 'other:1'; start it with the id"), "{text}");
    *stage.puppet.id.lock().unwrap() = id;
    assert_eq!(stage.ask(&[get("k")]).await.unwrap(), "v");
}

#[tokio::test]
async fn the_first_call_waits_for_a_service_that_is_starting() {
    let mut stage = Stage::set().await;
    stage.stop_puppet().await;
    let start_late = async {
        tokio::time::sleep(std::time::Duration::from_millis(200)).await;
        stage.puppet.serve(&stage.address, None).await
    };
    let requests = [get("k")];
    let (answer, _served) = tokio::join!(stage.ask(&requests), start_late);
    assert_eq!(answer, Ok(Bytes::new()));
}

#[tokio::test]
async fn the_first_call_names_the_cause_if_the_service_never_starts() {
    let mut stage = Stage::set().await;
    stage.stop_puppet().await;
    let text = stage.ask(&[get("k")]).await.unwrap_err();
    assert!(text.contains("Connection refused"), "{text}");
}

#[tokio::test]
async fn s6_a_service_under_tls_is_known_by_the_roots_of_its_package() {
    let tls = |world: &World| {
        let roots = [world.orgs[0].tls_root()];
        let identity = world.orgs[0].tls_identity();
        Some(ServerTls::new(identity, ClientAuth::Require, &roots).expect("readable"))
    };
    let shown = |world: &World, root: String| {
        let (client_cert, client_key) = world.orgs[0].tls_pair();
        json!({"tls_required": true, "root_cert": root, "client_auth_required": true,
               "client_cert": client_cert, "client_key": client_key})
    };
    let stage = Stage::with(tls, |world| shown(world, world.orgs[0].tls_root())).await;
    stage.transact(&[put("k", "v")]).await;

    let stranger = Org::new("OtherMSP");
    let stage = Stage::with(tls, |world| shown(world, stranger.tls_root())).await;
    let text = stage.ask(&[get("k")]).await.expect_err("another root");
    assert!(text.contains(&format!("connection to {} failed: ", stage.address)), "{text}");
    assert!(text.contains("invalid peer certificate"), "{text}");
}
