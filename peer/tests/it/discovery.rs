//! The discovery service, read as Fabric's own clients read it.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use carecord_channel::policy::dsl;
use carecord_comm::discovery::discovery_client::DiscoveryClient;
use carecord_comm::membership::membership_server;
use carecord_comm::{ClientAuth, ClientTls, Endpoint, Server, TlsIdentity, cause, dial};
use carecord_msp::{Signer, encode_pem};
use carecord_peer::RemoteNode;
use carecord_proto::discovery::query::Query as Asked;
use carecord_proto::discovery::query_result::Result as Answer;
use carecord_proto::discovery::{
    AuthInfo, ChaincodeQuery, ConfigQuery, EndorsementDescriptor, LocalPeerQuery, Peer,
    PeerMembershipQuery, PeerMembershipResult, Query, Request, Response, SignedRequest,
};
use carecord_proto::gossip::{
    AliveMessage, Envelope, GossipMessage, Member, PeerTime, Properties, StateInfo,
    gossip_message::Content,
};
use carecord_proto::hash::sha256;
use carecord_proto::msp::SerializedIdentity;
use carecord_proto::protos::{ChaincodeCall, ChaincodeInterest};
use prost::Message;
use tonic::{Code, Status, service::Routes};

use crate::client::Client;
use crate::private_data::{ORGS, three};
use crate::world::{CHANNEL, Org, PATIENCE, World, validity, with_tls};

const DENIED: &str = "access denied";
/// Longer than a peer keeps what others have told it.
const KEPT: Duration = Duration::from_millis(1100);

/// What the `discover` tool shows of a peer.
#[derive(Debug, PartialEq, Eq)]
struct Shown {
    msp_id: String,
    endpoint: String,
    height: u64,
    chaincodes: Vec<String>,
}

fn shown(peer: &Peer) -> Shown {
    let content = |envelope: &Envelope| {
        GossipMessage::decode(envelope.payload.clone()).expect("gossip").content
    };
    let Some(Content::AliveMsg(alive)) = content(peer.membership_info.as_ref().expect("alive"))
    else {
        panic!("no alive message")
    };
    assert!(alive.timestamp.is_some());
    let state = peer.state_info.as_ref().map(|state| match content(state) {
        Some(Content::StateInfo(state)) if state.timestamp.is_some() => state,
        other => panic!("no state info: {other:?}"),
    });
    let properties = state.map(|state| state.properties.expect("properties")).unwrap_or_default();
    Shown {
        msp_id: SerializedIdentity::decode(peer.identity.clone()).expect("an identity").mspid,
        endpoint: alive.membership.expect("a member").endpoint,
        height: properties.ledger_height,
        chaincodes: properties.chaincodes.into_iter().map(|chaincode| chaincode.name).collect(),
    }
}

async fn send(
    client: &Client,
    tls_hash: &[u8],
    queries: Vec<Query>,
) -> Result<tonic::Response<Response>, Status> {
    let authentication = AuthInfo {
        client_identity: client.signer.serialized(),
        client_tls_cert_hash: Bytes::copy_from_slice(tls_hash),
    };
    let payload = Request { authentication: Some(authentication), queries }.encode_to_vec();
    let signature = client.signer.sign(&payload).expect("a signature").into();
    let request = SignedRequest { payload: payload.into(), signature };
    DiscoveryClient::new(client.channel.clone()).discover(request).await
}

async fn ask(client: &Client, channel: &str, query: Asked) -> Answer {
    let query = Query { channel: channel.to_owned(), query: Some(query) };
    let response = send(client, b"", vec![query]).await.expect("answered").into_inner();
    let [result] = &response.results[..] else { panic!("one query, one result") };
    result.result.clone().expect("a result")
}

fn error(answer: Answer) -> String {
    match answer {
        Answer::Error(error) => error.content,
        other => panic!("no error: {other:?}"),
    }
}

fn members(answer: Answer) -> PeerMembershipResult {
    match answer {
        Answer::Members(members) => members,
        other => panic!("no members: {other:?}"),
    }
}

fn call(name: &str) -> ChaincodeCall {
    ChaincodeCall { name: name.to_owned(), ..ChaincodeCall::default() }
}

fn reading(collections: &[&str]) -> ChaincodeCall {
    let collection_names = collections.iter().map(|name| (*name).to_owned()).collect();
    ChaincodeCall { collection_names, ..call("mischief") }
}

fn endorsers_of(calls: Vec<ChaincodeCall>) -> Asked {
    Asked::CcQuery(ChaincodeQuery { interests: vec![ChaincodeInterest { chaincodes: calls }] })
}

async fn descriptor(client: &Client, calls: Vec<ChaincodeCall>) -> EndorsementDescriptor {
    match ask(client, CHANNEL, endorsers_of(calls)).await {
        Answer::CcQueryRes(mut result) => result.content.remove(0),
        other => panic!("no descriptor: {other:?}"),
    }
}

/// Each layout with its groups put in as organisations: `AMSP BMSP`, two peers of one as `AMSP*2`.
fn layouts(descriptor: &EndorsementDescriptor) -> Vec<String> {
    let group = |(group, count): (&String, &u32)| {
        let peers = &descriptor.endorsers_by_groups[group].peers;
        assert!(peers.len() >= *count as usize, "a group has as many peers as are wanted");
        let orgs: Vec<_> = peers.iter().map(|peer| shown(peer).msp_id).collect();
        let count = if *count == 1 { String::new() } else { format!("*{count}") };
        format!("{}{count}", orgs.join("/"))
    };
    let layout = |layout: &carecord_proto::discovery::Layout| {
        let mut groups: Vec<_> = layout.quantities_by_group.iter().map(group).collect();
        groups.sort();
        groups.join(" ")
    };
    descriptor.layouts.iter().map(layout).collect()
}

#[tokio::test]
async fn a_writer_learns_the_peers_of_the_channel_with_height_and_chaincodes() {
    let world = World::acquainted(&["AMSP", "BMSP"], |_, _, _| {}).await;
    world.deploy("mischief", "AND('AMSP.peer','BMSP.peer')").await;
    let client = world.client(0, 0);
    let all = Asked::PeerQuery(PeerMembershipQuery::default());
    let by_org = members(ask(&client, CHANNEL, all).await).peers_by_org;
    assert_eq!(by_org.keys().collect::<Vec<_>>(), ["AMSP", "BMSP"]);
    for (index, peers) in by_org.values().enumerate() {
        let expected = Shown {
            msp_id: world.orgs[index].msp_id.clone(),
            endpoint: world.peers[index].config.address.clone(),
            height: world.solo.height(),
            chaincodes: vec!["mischief".to_owned(), "_lifecycle".to_owned()],
        };
        assert_eq!(peers.peers.iter().map(shown).collect::<Vec<_>>(), [expected]);
    }
    let runs = |name| {
        let filter = Some(ChaincodeInterest { chaincodes: vec![call(name)] });
        Asked::PeerQuery(PeerMembershipQuery { filter })
    };
    let by_org = members(ask(&client, CHANNEL, runs("mischief")).await).peers_by_org;
    assert!(by_org.values().all(|peers| peers.peers.len() == 1));
    let unknown = error(ask(&client, CHANNEL, runs("other")).await);
    assert_eq!(unknown, "No metadata was found for chaincode other in channel care");
}

#[tokio::test]
async fn a_writer_learns_the_organisations_msps_and_the_orderers() {
    let world = World::new(&["AMSP"]).await;
    let asked = Asked::ConfigQuery(ConfigQuery {});
    let Answer::ConfigResult(config) = ask(&world.client(0, 0), CHANNEL, asked).await else {
        panic!("no configuration")
    };
    assert_eq!(config.msps.keys().collect::<Vec<_>>(), ["AMSP", "OrdererMSP"]);
    let msp = &config.msps["AMSP"];
    assert_eq!(msp.name, "AMSP");
    assert_eq!(msp.tls_root_certs, [world.orgs[0].tls_root()]);
    let [orderer] = &config.orderers["OrdererMSP"].endpoint[..] else { panic!("one orderer") };
    let address = world.orderer.as_ref().expect("it runs").address();
    assert_eq!(format!("{}:{}", orderer.host, orderer.port), address.to_string());
}

#[tokio::test]
async fn layouts_follow_policies_collections_and_keys() {
    // `mischief` may be endorsed by any of three; `wards` belongs to two of them, `own` to one.
    let world = three(|_| {}).await;
    let client = world.client(0, 0);
    let check = async |calls, expected: &[&str]| {
        let found = descriptor(&client, calls).await;
        assert_eq!(found.chaincode, "mischief");
        assert_eq!(layouts(&found), expected);
    };
    check(vec![call("mischief")], &["AMSP", "BMSP", "CMSP"]).await;
    check(vec![reading(&["wards"])], &["AMSP", "BMSP"]).await;
    check(vec![reading(&["wards", "own"])], &["AMSP"]).await;
    let blind = ChaincodeCall { no_private_reads: true, ..reading(&["own"]) };
    check(vec![blind], &["AMSP", "BMSP", "CMSP"]).await;
    check(vec![call("mischief"), reading(&["own"])], &["AMSP"]).await;
    let key = dsl::parse("AND('BMSP.peer','CMSP.peer')").expect("a policy");
    let keyed = ChaincodeCall { key_policies: vec![key], ..call("mischief") };
    let alone = ChaincodeCall { disregard_namespace_policy: true, ..keyed.clone() };
    check(vec![alone], &["BMSP CMSP"]).await;
    check(vec![keyed], &["BMSP CMSP", "AMSP BMSP CMSP"]).await;

    let nobody = dsl::parse("OR('AMSP.admin')").expect("a policy");
    let unsatisfiable = ChaincodeCall { key_policies: vec![nobody], ..call("mischief") };
    for (calls, expected) in [
        (vec![call("none")], r#"failed constructing descriptor for chaincodes:{name:"none"}"#),
        (
            vec![reading(&["nowhere"])],
            r#"failed constructing descriptor for chaincodes:{name:"mischief" collection_names:"nowhere"}"#,
        ),
        (vec![unsatisfiable], r#"failed constructing descriptor for chaincodes:{name:"mischief"}"#),
        (vec![call("")], "chaincode name in interest cannot be empty"),
        (vec![], "chaincode interest must contain at least one chaincode"),
    ] {
        assert_eq!(error(ask(&client, CHANNEL, endorsers_of(calls)).await), expected);
    }
    let query =
        Query { channel: CHANNEL.to_owned(), query: Some(endorsers_of(vec![call("none")])) };
    let answer = send(&client, b"", vec![query]).await.expect("answered");
    let told = "No metadata was found for chaincode none in channel care";
    assert_eq!(cause(&answer).as_deref(), Some(told));
}

#[tokio::test]
async fn a_peer_that_is_gone_is_offered_to_nobody() {
    let mut world = World::acquainted(&["AMSP", "BMSP"], |_, _, _| {}).await;
    world.deploy("mischief", "OR('AMSP.peer','BMSP.peer')").await;
    let client = world.client(0, 0);
    assert_eq!(layouts(&descriptor(&client, vec![call("mischief")]).await), ["AMSP", "BMSP"]);
    world.peers[1].stop().await;
    tokio::time::sleep(KEPT).await;
    assert_eq!(layouts(&descriptor(&client, vec![call("mischief")]).await), ["AMSP"]);
}

#[tokio::test]
async fn who_is_no_writer_gets_one_answer_to_every_question() {
    let world = World::acquainted(&["AMSP", "BMSP"], |_, _, _| {}).await;
    let stranger = world.client_as(Org::new("CMSP").person(false, validity()), 0);
    let writer = world.client(1, 0);
    let config = || Asked::ConfigQuery(ConfigQuery {});
    assert_eq!(error(ask(&stranger, CHANNEL, config()).await), DENIED);
    assert_eq!(error(ask(&writer, "nowhere", config()).await), DENIED);

    let known = || Asked::LocalPeers(LocalPeerQuery {});
    assert_eq!(error(ask(&world.client(0, 0), "", known()).await), DENIED);
    assert_eq!(error(ask(&world.admin(1, 0), "", known()).await), DENIED);
    let by_org = members(ask(&world.admin(0, 0), "", known()).await).peers_by_org;
    let peers = by_org.values().flat_map(|peers| &peers.peers);
    let endpoints: Vec<_> =
        peers.map(|peer| (peer.state_info.is_none(), shown(peer).endpoint)).collect();
    let expected = world.peers.iter().map(|peer| (true, peer.config.address.clone()));
    assert_eq!(endpoints, expected.collect::<Vec<_>>());

    let unknown = "unknown or missing request type";
    assert_eq!(error(ask(&writer, CHANNEL, known()).await), unknown);
    assert_eq!(error(ask(&world.admin(0, 0), "", config()).await), unknown);
}

#[tokio::test]
async fn questions_without_end_are_refused_or_bounded() {
    let world = World::acquainted(&ORGS, |_, _, _| {}).await;
    world.deploy("mischief", "OR('AMSP.peer','BMSP.peer','CMSP.peer')").await;
    let client = world.client(0, 0);
    let query = |query| Query { channel: CHANNEL.to_owned(), query: Some(query) };
    let many = vec![query(Asked::ConfigQuery(ConfigQuery {})); 65];
    let refused = send(&client, b"", many).await.expect_err("too many");
    assert_eq!(refused.code(), Code::InvalidArgument);
    let many = endorsers_of(vec![call("mischief"); 257]);
    let text = "a chaincode query may name 256 chaincodes, collections and rules of keys, not 257";
    assert_eq!(error(ask(&client, CHANNEL, many).await), text);

    // Any 20 of 60 signatures, each of any of three organisations: there are far more ways than atoms.
    let any = "OR('AMSP.peer','BMSP.peer','CMSP.peer')";
    let many = format!("OutOf(20, {})", vec![any; 60].join(", "));
    let key_policies = vec![dsl::parse(&many).expect("a policy")];
    let endless = vec![ChaincodeCall { key_policies, ..call("mischief") }];
    let asked = std::time::Instant::now();
    let answer = error(ask(&client, CHANNEL, endorsers_of(endless)).await);
    assert!(
        answer.starts_with("failed constructing descriptor"),
        "three peers give no 20: {answer}"
    );
    assert!(asked.elapsed() < PATIENCE, "{:?}", asked.elapsed());
}

/// Says always the same of itself, true or not.
#[derive(Clone)]
struct Parrot(Arc<Mutex<Peer>>);

#[tonic::async_trait]
impl membership_server::Membership for Parrot {
    async fn introduce(
        &self,
        _: tonic::Request<carecord_proto::carecord::privdata::SignedRequest>,
    ) -> Result<tonic::Response<Peer>, Status> {
        Ok(self.0.lock().unwrap().clone().into())
    }
}

/// What the peer with this key would say of itself on a channel.
fn introduction(signer: &dyn Signer, channel: &str) -> Peer {
    let identity = signer.serialized();
    let parts = SerializedIdentity::decode(identity.clone()).expect("an identity");
    let pki_id = sha256(&[parts.mspid.as_bytes(), &parts.id_bytes]);
    let signed = |content| {
        let message = GossipMessage { content: Some(content), ..GossipMessage::default() };
        let payload = message.encode_to_vec();
        let signature = signer.sign(&payload).expect("a signature").into();
        Some(Envelope { payload: payload.into(), signature })
    };
    let pki_id = Bytes::copy_from_slice(&pki_id);
    let timestamp = Some(PeerTime { inc_num: 1, seq_num: 1 });
    let endpoint = "b.test:7051".to_owned();
    let member = Member { endpoint, pki_id: pki_id.clone(), ..Member::default() };
    let alive = AliveMessage { membership: Some(member), timestamp, ..AliveMessage::default() };
    let state = StateInfo {
        timestamp,
        channel_mac: Bytes::copy_from_slice(&sha256(&[&pki_id, channel.as_bytes()])),
        pki_id,
        properties: Some(Properties { ledger_height: 7, ..Properties::default() }),
    };
    Peer {
        membership_info: signed(Content::AliveMsg(alive)),
        state_info: signed(Content::StateInfo(state)),
        identity,
    }
}

#[tokio::test]
async fn an_introduction_is_about_its_signer_and_this_channel() {
    let mut world = World::without_peers(&["AMSP", "BMSP"]).await;
    let theirs = world.peer_config(1);
    let signer = Arc::clone(&theirs.signer);
    let parrot = Parrot(Arc::new(Mutex::new(introduction(&*signer, CHANNEL))));
    let routes = Routes::new(membership_server::MembershipServer::new(parrot.clone()));
    let _server = Server::default().bind(&theirs.address, routes).await.expect("a free port");
    let node = RemoteNode {
        msp_id: "BMSP".to_owned(),
        address: theirs.address.clone(),
        tls_roots: Vec::new(),
        server_name: None,
    };
    world.add_peer(0, |config| config.peers = vec![node]).await;
    let client = world.client(0, 0);
    let stranger = introduction(&*Org::new("BMSP").person(false, validity()), CHANNEL);
    let true_words = introduction(&*signer, CHANNEL);
    let other = introduction(&*world.peers[0].config.signer, CHANNEL);
    for (said, counts) in [
        (true_words.clone(), true),
        (introduction(&*signer, "another"), false),
        (stranger.clone(), false),
        (Peer { identity: other.identity.clone(), ..true_words.clone() }, false),
        (Peer { state_info: other.state_info.clone(), ..true_words.clone() }, false),
        (Peer { state_info: None, ..true_words.clone() }, false),
        (other, false),
        (true_words, true),
    ] {
        *parrot.0.lock().unwrap() = said;
        tokio::time::sleep(KEPT).await;
        let all = Asked::PeerQuery(PeerMembershipQuery::default());
        let by_org = members(ask(&client, CHANNEL, all).await).peers_by_org;
        let found: usize = by_org.values().map(|peers| peers.peers.len()).sum();
        assert_eq!((by_org.contains_key("BMSP"), found), (counts, 1 + usize::from(counts)));
    }
}

fn connect_with(world: &World, own: Option<TlsIdentity>) -> Client {
    let tls = Some(ClientTls::new(&[world.orgs[0].tls_root()], own).expect("TLS"));
    let address = world.peers[0].config.address.clone();
    let endpoint = Endpoint { address, tls, server_name: Some("localhost".to_owned()) };
    let signer = world.orgs[0].person(false, validity());
    Client { signer, channel: dial(&endpoint).expect("an address") }
}

async fn is_answered(client: &Client, hash: &[u8]) -> Result<bool, tonic::Status> {
    let query = Some(Asked::ConfigQuery(ConfigQuery {}));
    let answer = send(client, hash, vec![Query { channel: CHANNEL.to_owned(), query }]).await?;
    Ok(matches!(answer.into_inner().results[0].result, Some(Answer::ConfigResult(_))))
}

#[tokio::test]
async fn under_ordinary_tls_a_request_needs_no_client_certificate() {
    let tls = |world: &World, org: usize, config: &mut carecord_peer::PeerConfig| {
        with_tls(world, org, config, ClientAuth::Any);
    };
    let world = World::acquainted(&ORGS[..1], tls).await;
    // Nobody whom the peer knows has issued it.
    let unknown = Org::new("ZMSP").tls_identity();
    for own in [None, Some(unknown)] {
        assert!(is_answered(&connect_with(&world, own), b"").await.expect("answered"));
    }
}

#[tokio::test]
async fn under_mutual_tls_a_request_names_the_certificate_of_its_connection() {
    let tls = |world: &World, org: usize, config: &mut carecord_peer::PeerConfig| {
        with_tls(world, org, config, ClientAuth::Require);
    };
    let world = World::acquainted(&ORGS[..1], tls).await;
    let (pem, key) = world.orgs[0].tls_pair();
    let own = TlsIdentity::from_pem(pem.as_bytes(), key.as_bytes()).expect("readable");
    let leaf = carecord_msp::decode_pem(pem.as_bytes()).expect("PEM").bytes;
    let hashes = [own.leaf_hash(), sha256(&[encode_pem("CERTIFICATE", &leaf).as_bytes()])];
    let client = connect_with(&world, Some(own));
    for hash in hashes {
        assert!(is_answered(&client, &hash).await.expect("its own connection"));
    }
    let refused = is_answered(&client, b"").await.expect_err("refused");
    let other = "client claimed TLS hash doesn't match computed TLS hash from gRPC stream";
    assert_eq!((refused.code(), refused.message()), (Code::Unknown, other));
}
