//! What Fabric's `discover` tool asks of a peer, and what it would print of the answers.

use std::path::Path;
use std::sync::Arc;

use carecord::session::Session;
use carecord::state::{NodeEntry, UserEntry};
use carecord_ca::{Organisation, Validity};
use carecord_comm::discovery::discovery_client::DiscoveryClient;
use carecord_comm::{ClientTls, Endpoint, TlsIdentity, dial};
use carecord_msp::Signer;
use carecord_proto::discovery::query::Query as Asked;
use carecord_proto::discovery::query_result::Result as Answer;
use carecord_proto::discovery::{
    AuthInfo, ChaincodeQuery, ConfigQuery, LocalPeerQuery, Peer, PeerMembershipQuery, Query,
    Request, SignedRequest,
};
use carecord_proto::gossip::{Envelope, GossipMessage, gossip_message::Content};
use carecord_proto::msp::SerializedIdentity;
use carecord_proto::protos::{ChaincodeCall, ChaincodeInterest};
use prost::Message;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::support::Running;

const CHANNEL: &str = "care";

/// One run of the tool at one server: `--peerTLSCA`, `--userCert`, `--userKey`, `--MSP`, `--server`.
struct Discover {
    signer: Arc<dyn Signer>,
    channel: tonic::transport::Channel,
    tls_cert_hash: Vec<u8>,
}

impl Discover {
    /// Without `--tlsCert` the tool makes an authority of its own for one certificate, and hashes its PEM text.
    fn new(session: &Session, server: &NodeEntry, user: &UserEntry) -> Self {
        let validity = Validity::days_from(now(), 1);
        let authority = Organisation::create("discover.test", None, validity).unwrap();
        let own = authority.tls("client", &["client".to_owned()], validity).unwrap();
        let (certificate, key) = (own.certificate_pem.as_bytes(), own.key_pem.as_bytes());
        let identity = TlsIdentity::from_pem(certificate, key).unwrap();
        let roots = [std::fs::read(&server.tls_ca_file).unwrap()];
        let endpoint = Endpoint {
            address: server.address.clone(),
            tls: Some(ClientTls::new(&roots, Some(identity)).unwrap()),
            server_name: None,
        };
        Self {
            signer: session.signer(user).unwrap(),
            channel: dial(&endpoint).unwrap(),
            tls_cert_hash: Sha256::digest(certificate).to_vec(),
        }
    }

    async fn ask(&self, channel: &str, query: Asked) -> Answer {
        let authentication = AuthInfo {
            client_identity: self.signer.serialized(),
            client_tls_cert_hash: self.tls_cert_hash.clone().into(),
        };
        let queries = vec![Query { channel: channel.to_owned(), query: Some(query) }];
        let payload = Request { authentication: Some(authentication), queries }.encode_to_vec();
        let signature = self.signer.sign(&payload).unwrap().into();
        let request = SignedRequest { payload: payload.into(), signature };
        let response = DiscoveryClient::new(self.channel.clone()).discover(request).await;
        response.unwrap().into_inner().results.remove(0).result.unwrap()
    }

    /// `discover peers`, by endpoint.
    async fn peers(&self, channel: &str) -> Vec<Value> {
        let query = match channel {
            "" => Asked::LocalPeers(LocalPeerQuery {}),
            _ => Asked::PeerQuery(PeerMembershipQuery { filter: Some(Default::default()) }),
        };
        let Answer::Members(members) = self.ask(channel, query).await else { panic!("no peers") };
        let peers = members.peers_by_org.values().flat_map(|peers| &peers.peers);
        let mut peers: Vec<_> = peers.map(printed).collect();
        peers.sort_by_key(|peer| peer["Endpoint"].to_string());
        peers
    }

    /// `discover endorsers`: each layout by the organisations of its groups.
    async fn endorsers(&self, calls: Vec<ChaincodeCall>) -> Vec<Vec<String>> {
        let interests = vec![ChaincodeInterest { chaincodes: calls.clone() }];
        let query = Asked::CcQuery(ChaincodeQuery { interests });
        let Answer::CcQueryRes(result) = self.ask(CHANNEL, query).await else {
            panic!("no endorsers")
        };
        let [found] = &result.content[..] else { panic!("one descriptor for one interest") };
        assert_eq!(found.chaincode, calls[0].name);
        let group = |group: &String| {
            let peers = found.endorsers_by_groups[group].peers.iter().map(printed);
            peers.map(|peer| peer["MSPID"].as_str().unwrap().to_owned()).collect::<String>()
        };
        let layouts = found.layouts.iter().map(|layout| {
            assert!(layout.quantities_by_group.values().all(|count| *count == 1));
            layout.quantities_by_group.keys().map(group).collect()
        });
        layouts.collect()
    }
}

/// A peer as the tool prints it.
fn printed(peer: &Peer) -> Value {
    let content = |envelope: &Option<Envelope>| {
        let payload = envelope.as_ref()?.payload.clone();
        GossipMessage::decode(payload).unwrap().content
    };
    let identity = SerializedIdentity::decode(peer.identity.clone()).unwrap();
    let Some(Content::AliveMsg(alive)) = content(&peer.membership_info) else { panic!("no alive") };
    let mut printed = json!({
        "MSPID": identity.mspid,
        "Endpoint": alive.membership.unwrap().endpoint,
        "Identity": String::from_utf8(identity.id_bytes.to_vec()).unwrap(),
    });
    if let Some(Content::StateInfo(state)) = content(&peer.state_info) {
        let properties = state.properties.unwrap();
        let names = properties.chaincodes.iter().map(|chaincode| chaincode.name.as_str());
        printed["LedgerHeight"] = json!(properties.ledger_height);
        printed["Chaincodes"] = json!(names.collect::<Vec<_>>());
    }
    printed
}

fn now() -> i64 {
    let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH);
    i64::try_from(since.unwrap().as_secs()).unwrap()
}

fn call(name: &str, collections: &[&str], no_private_reads: bool) -> ChaincodeCall {
    let collection_names = collections.iter().map(|name| (*name).to_owned()).collect();
    let name = name.to_owned();
    ChaincodeCall { name, collection_names, no_private_reads, ..ChaincodeCall::default() }
}

#[tokio::test]
async fn discover_peers_config_and_endorsers() {
    let network = Running::of_text(include_str!("../../../tests/compat/topology.toml"));
    let session = Session::open(Path::new(network.dir())).unwrap();
    let file = session.file();
    let (a, b) = (file.node("hospital-a").unwrap(), file.node("hospital-b").unwrap());
    let user = Discover::new(&session, a, file.user("client-p256").unwrap());

    let peers = user.peers(CHANNEL).await;
    let mut expected = [a, b].map(|peer| (peer.address.as_str(), peer.msp_id.as_str()));
    expected.sort_unstable();
    let told = |peer: &Value, key: &str| peer[key].as_str().unwrap().to_owned();
    let found = peers.iter().map(|peer| (told(peer, "Endpoint"), told(peer, "MSPID")));
    let owned = |(at, msp_id): (&str, &str)| (at.to_owned(), msp_id.to_owned());
    assert_eq!(found.collect::<Vec<_>>(), expected.map(owned));
    for peer in &peers {
        assert!(told(peer, "Identity").starts_with("-----BEGIN CERTIFICATE-----\n"));
        assert_eq!(peer["Chaincodes"], json!(["bench", "health", "_lifecycle"]));
        assert_eq!(peer["LedgerHeight"], peers[0]["LedgerHeight"]);
    }
    let admin = Discover::new(&session, a, file.admin("HospitalA").unwrap());
    assert_eq!(admin.peers("").await.len(), 2);

    let Answer::ConfigResult(config) = user.ask(CHANNEL, Asked::ConfigQuery(ConfigQuery {})).await
    else {
        panic!("no configuration")
    };
    let msp_ids: Vec<_> = config.msps.keys().collect();
    assert_eq!(msp_ids, ["HospitalAMSP", "HospitalBMSP", "OrdererMSP"]);
    let orderers = config.orderers["OrdererMSP"].endpoint.iter();
    let mut orderers: Vec<_> = orderers.map(|it| format!("{}:{}", it.host, it.port)).collect();
    orderers.sort();
    let mut expected: Vec<_> = file.nodes_of("orderer").map(|node| node.address.clone()).collect();
    expected.sort();
    assert_eq!(orderers, expected);

    let own = "_implicit_org_HospitalAMSP";
    let both = [["HospitalAMSP", "HospitalBMSP"]];
    assert_eq!(user.endorsers(vec![call("bench", &[], false)]).await, both);
    let called = vec![call("bench", &[], false), call("health", &[], false)];
    assert_eq!(user.endorsers(called).await, both);
    assert_eq!(user.endorsers(vec![call("bench", &[own], false)]).await, [["HospitalAMSP"]]);
    let written = vec![call("health", &[], false), call("bench", &[own], true)];
    assert_eq!(user.endorsers(written).await, both);
}
