//! Transactions with good hashes and signatures around any read-write set.

use std::sync::LazyLock;

use bytes::Bytes;
use carecord_channel::policy::dsl;
use carecord_ledger::definition::{LIFECYCLE, field_key, metadata_key};
use carecord_msp::{Signer, SigningIdentity};
use carecord_proto::common::SignaturePolicyEnvelope;
use carecord_proto::kvrwset::range_query_info::ReadsInfo;
use carecord_proto::kvrwset::{QueryReads, RangeQueryInfo};
use carecord_proto::lifecycle::state_data::Type as Field;
use carecord_proto::lifecycle::{
    ChaincodeEndorsementInfo, ChaincodeValidationInfo, StateData, StateMetadata,
};
use carecord_proto::protos::{
    ApplicationPolicy, ChaincodeEvent, ChaincodeId, CollectionConfig, CollectionConfigPackage,
    CollectionPolicyConfig, Endorsement, ProposalResponse, Response, StaticCollectionConfig,
    application_policy, collection_config, collection_policy_config,
};
use carecord_proto::rwset::{KeyMetadata, RangeQueryResults, Results, RwSetBuilder, kv_read};
use carecord_proto::{envelope, proposal, transaction};
use prost_types::Timestamp;

use super::channel::CHANNEL;
use super::identities::{PEERS, sign};
use super::{NOW, encoded};

pub(crate) const CHAINCODE: &str = "notes";
pub(crate) const TIME: Timestamp = Timestamp { seconds: NOW, nanos: 1 };
const COLLECTION: &str = "secrets";
const KEYS: [&str; 4] = ["a", "b", "c", "d"];
/// Where the second of [`FIRST`] stands in the chain.
const WRITTEN_AT: Option<(u64, u64)> = Some((2, 0));

/// The chaincode is defined, and its keys are written.
pub(crate) static FIRST: LazyLock<[Bytes; 2]> = LazyLock::new(|| {
    let defined = payload(LIFECYCLE, "first", definition());
    [defined, payload(CHAINCODE, "second", writes().build().public)].map(signed)
});

/// Valid after [`FIRST`].
pub(crate) static NEXT: LazyLock<Bytes> =
    LazyLock::new(|| signed(payload(CHAINCODE, "next", everything().public)));

pub(crate) fn signed(payload: Bytes) -> Bytes {
    let signature = sign(&payload);
    envelope::canonical(payload, signature)
}

pub(crate) fn proposal(chaincode: &str, nonce: &'static str) -> Bytes {
    let (args, transient) = (vec!["put".into()], [("secret".into(), "value".into())].into());
    let creator = PEERS[0].serialized();
    encoded(&proposal::build(CHANNEL, chaincode, args, transient, creator, nonce.into(), TIME).0)
}

/// A transaction's payload, endorsed by both organisations.
pub(crate) fn payload(chaincode: &str, nonce: &'static str, results: Bytes) -> Bytes {
    let opened = proposal::Opened::open_bytes(&proposal(chaincode, nonce)).expect("our proposal");
    let response = Response { status: 200, ..Response::default() };
    let id = ChaincodeId { name: chaincode.into(), version: "1".into(), path: String::new() };
    let event = ChaincodeEvent { chaincode_id: chaincode.into(), ..ChaincodeEvent::default() };
    let answer =
        transaction::response_payload(&opened.hash, results, Some(&event), response.clone(), id);
    let responses = PEERS.each_ref().map(|peer| ProposalResponse {
        response: Some(response.clone()),
        payload: answer.clone(),
        endorsement: Some(endorsement(peer, &answer)),
        ..ProposalResponse::default()
    });
    transaction::build(&opened, &responses).expect("equal answers")
}

fn endorsement(peer: &SigningIdentity, answer: &[u8]) -> Endorsement {
    let endorser = peer.serialized();
    Endorsement { signature: sign(&transaction::endorsed_bytes(answer, &endorser)), endorser }
}

/// A read-write set with every kind of read and write.
pub(crate) fn everything() -> Results {
    let mut set = writes();
    set.add_read(CHAINCODE, "a", WRITTEN_AT);
    set.add_write(CHAINCODE, "d", Bytes::new());
    set.add_hashed_read(CHAINCODE, COLLECTION, "a", WRITTEN_AT);
    set.add_private_purge(CHAINCODE, COLLECTION, "b");
    let kv_reads = KEYS.map(|key| kv_read(key, WRITTEN_AT)).to_vec();
    let mut tree = RangeQueryResults::new(2);
    kv_reads.iter().for_each(|read| tree.add(read.clone()));
    let hashed = tree.done().1.map(ReadsInfo::ReadsMerkleHashes);
    let raw = Some(ReadsInfo::RawReads(QueryReads { kv_reads }));
    for (end, itr_exhausted, reads_info) in [("", true, hashed), ("d", false, raw)] {
        let (start_key, end_key) = ("a".into(), end.into());
        let query = RangeQueryInfo { start_key, end_key, itr_exhausted, reads_info };
        set.add_range_query(CHAINCODE, query);
    }
    set.build()
}

fn writes() -> RwSetBuilder {
    let mut set = RwSetBuilder::new();
    KEYS.iter().for_each(|key| set.add_write(CHAINCODE, key, "value".into()));
    let guarded = KeyMetadata::from([("VALIDATION_PARAMETER".into(), encoded(&either()))]);
    set.add_metadata_write(CHAINCODE, "a", &guarded);
    set.add_private_write(CHAINCODE, COLLECTION, "a", "secret".into());
    set.add_private_write(CHAINCODE, "_implicit_org_A", "a", "secret".into());
    set.add_private_metadata_write(CHAINCODE, COLLECTION, "a", &guarded);
    set
}

/// The read-write set that defines the chaincode.
pub(crate) fn definition() -> Bytes {
    let mut set = RwSetBuilder::new();
    let mut metadata = StateMetadata { datatype: "ChaincodeDefinition".into(), fields: Vec::new() };
    for (name, field) in fields() {
        let value = encoded(&StateData { r#type: Some(field) });
        set.add_write(LIFECYCLE, &field_key(CHAINCODE, name), value);
        metadata.fields.push(name.into());
    }
    set.add_write(LIFECYCLE, &metadata_key(CHAINCODE), encoded(&metadata));
    set.build().public
}

fn fields() -> [(&'static str, Field); 4] {
    let endorsement = ChaincodeEndorsementInfo {
        version: "1".into(),
        init_required: false,
        endorsement_plugin: "escc".into(),
    };
    let validation = ChaincodeValidationInfo {
        validation_plugin: "vscc".into(),
        validation_parameter: encoded(&policy(either())),
    };
    [
        ("Sequence", Field::Int64(1)),
        ("EndorsementInfo", Field::Bytes(encoded(&endorsement))),
        ("ValidationInfo", Field::Bytes(encoded(&validation))),
        ("Collections", Field::Bytes(encoded(&collections()))),
    ]
}

fn collections() -> CollectionConfigPackage {
    let payload = Some(collection_policy_config::Payload::SignaturePolicy(either()));
    let config = StaticCollectionConfig {
        name: COLLECTION.into(),
        member_orgs_policy: Some(CollectionPolicyConfig { payload }),
        block_to_live: 1,
        endorsement_policy: Some(policy(either())),
        ..StaticCollectionConfig::default()
    };
    let payload = Some(collection_config::Payload::StaticCollectionConfig(config));
    CollectionConfigPackage { config: vec![CollectionConfig { payload }] }
}

pub(crate) fn policy(rule: SignaturePolicyEnvelope) -> ApplicationPolicy {
    ApplicationPolicy { r#type: Some(application_policy::Type::SignaturePolicy(rule)) }
}

fn either() -> SignaturePolicyEnvelope {
    dsl::parse("OR('A.member', 'B.member')").expect("a good policy")
}
