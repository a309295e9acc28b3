//! Attacks on what the ledger takes: rules 5, 7, 8, 12, 14 and 15.

use std::time::Duration;

use bytes::Bytes;
use carecord::chain;
use carecord::chaincodes::{self, Deployment};
use carecord::clock::now_unix_s;
use carecord::codes::Code;
use carecord::configuring::broadcast;
use carecord::error::{Failure, Outcome};
use carecord::session::{from_sdk, retry};
use carecord_health::channels::{Close, Mode, NewChannel, SignedState, State, update_statement};
use carecord_health::ids::Id;
use carecord_health::token::{Amount, Currency, NewMoney, NewSettings};
use carecord_health::vocabulary::Purpose;
use carecord_proto::proposal::{Opened, Request, build_request};
use carecord_proto::protos::{
    ChaincodeId, Endorsement, ProposalResponse, Response, SignedProposal, TxValidationCode,
};
use carecord_proto::rwset::RwSetBuilder;
use carecord_proto::{common::Envelope, transaction};
use carecord_sdk::health::{init_token, mint, random_id};
use carecord_sdk::{Commit, Error};
use prost::Message;
use serde_json::json;

use super::scene::{Scene, won};
use crate::registered::refused;
use crate::trial::CHANNEL;

/// A little more than an orderer and a peer allow a signer's clock to be off.
const HELD_S: i64 = 16 * 60;
const DAY: i64 = 86_400;
const PURSE: Amount = Amount(1_000);

/// A collection of the two hospitals on the chaincode `bench`.
const WARDS: &str = r#"[{"name": "wards", "policy": "OR('HospitalAMSP.member','HospitalBMSP.member')",
    "requiredPeerCount": 1, "maxPeerCount": 3, "memberOnlyRead": true, "memberOnlyWrite": true,
    "endorsementPolicy": {"signaturePolicy": "OR('HospitalAMSP.peer','HospitalBMSP.peer')"}}]"#;
const SECRET: &str = "what only the hospitals may read";

pub(super) async fn private_data(scene: &mut Scene) -> Outcome<String> {
    let session = scene.session();
    let file = scene.trial.dir().join("wards.json");
    carecord::state::replace_file(&file, WARDS.as_bytes())?;
    let file = file.display().to_string();
    let deploy = ["chaincode", "deploy", "bench", "--collections", &file, "--quiet"];
    scene.trial.run(&deploy, Duration::from_secs(120)).await?;
    let member = session.gateway(scene.user("doctor-a")?, None)?.network(CHANNEL).contract("bench");
    let put = || async {
        let proposal = member.proposal("putPrivate").arguments(["wards"]).transient("key", "bed");
        let proposal =
            proposal.transient("value", SECRET).organisations(["HospitalAMSP"]).build()?;
        proposal.endorse().await?.submit().await?.wait_valid().await
    };
    let written = retry(put).await.map_err(|error| from_sdk(&error))?;
    scene.settle().await?;
    let (mut own, mut others) = (0, 0);
    for (user, found) in [("registrar-b", &mut own), ("registrar-research", &mut others)] {
        for organisation in ["HospitalA", "HospitalB", "Research"] {
            let node = session.file().peer_of(organisation)?;
            let range = chain::Range::Between(written.block, written.block);
            let told = chain::private(session, node, scene.user(user)?, CHANNEL, range).await?;
            *found += usize::from(told.windows(SECRET.len()).any(|part| part == SECRET.as_bytes()));
        }
    }
    match (own, others) {
        (1.., 0) => Ok("three peers sent the blocks without it; a member got it".to_owned()),
        (0, _) => Err(won("not even a member gets it")),
        _ => Err(won("an organisation that is no member got it")),
    }
}

/// A transaction of the thief whose result these peers signed without running anything; answers what the ledger made of it.
async fn endorsed_by(
    scene: &Scene,
    peers: &[&str],
    key: &str,
    value: &str,
) -> Outcome<TxValidationCode> {
    let user = scene.user("doctor-b")?;
    let thief = scene.session().signer(user)?;
    let mut nonce = vec![0; 24];
    getrandom::fill(&mut nonce).map_err(|error| Failure::new(Code::Short, error))?;
    let (proposal, tx_id) = build_request(Request {
        channel_id: CHANNEL.to_owned(),
        chaincode: carecord_health::NAME.to_owned(),
        args: vec![Bytes::from_static(b"identity:Me")],
        transient: std::collections::BTreeMap::new(),
        creator: thief.serialized(),
        nonce: nonce.into(),
        timestamp: prost_types::Timestamp { seconds: now_unix_s(), nanos: 0 },
        is_init: false,
    });
    let signed =
        SignedProposal { proposal_bytes: proposal.encode_to_vec().into(), signature: Bytes::new() };
    let broken = |error: &dyn std::fmt::Display| Failure::new(Code::Short, error.to_string());
    let opened = Opened::open(&signed).map_err(|error| broken(&error))?;
    let mut writes = RwSetBuilder::new();
    writes.add_write(carecord_health::NAME, key, Bytes::copy_from_slice(value.as_bytes()));
    let id = ChaincodeId {
        name: carecord_health::NAME.to_owned(),
        version: "1.0".to_owned(),
        ..ChaincodeId::default()
    };
    let answer = Response { status: 200, ..Response::default() };
    let results = writes.build().public;
    let payload = transaction::response_payload(&opened.hash, results, None, answer.clone(), id);
    let mut responses = Vec::new();
    for peer in peers {
        let peer = scene.peer_key(peer)?;
        let endorser = peer.serialized();
        let signature =
            peer.sign(&transaction::endorsed_bytes(&payload, &endorser)).map_err(|e| broken(&e))?;
        let endorsement = Some(Endorsement { endorser, signature: signature.into() });
        let (response, payload) = (Some(answer.clone()), payload.clone());
        responses.push(ProposalResponse {
            response,
            payload,
            endorsement,
            ..ProposalResponse::default()
        });
    }
    let payload = transaction::build(&opened, &responses).map_err(|error| broken(&error))?;
    let signature = thief.sign(&payload).map_err(|error| broken(&error))?.into();
    let orderer =
        scene.session().file().nodes_of("orderer").next().ok_or_else(|| won("no orderer"))?;
    broadcast(scene.session(), orderer, user, &Envelope { payload, signature }).await?;
    let network = scene.thief.contract().network().clone();
    let status = Commit::new(network, &tx_id).status().await.map_err(|error| from_sdk(&error))?;
    Ok(status.code)
}

pub(super) async fn forged(scene: &mut Scene) -> Outcome<String> {
    let (patient, thief) = (scene.patient.id().to_string(), scene.thief.id().to_string());
    let id = hex::encode([9; 16]);
    let grant = json!({"id": id, "patient": patient, "effect": "permit", "grantee": {"subject": thief},
        "verbs": ["read"], "purposes": ["TREAT"], "from": 0, "until": now_unix_s() + DAY, "created": 0,
        "scope": {"records": [], "exceptRecords": [], "tags": [], "exceptTags": []}});
    let new = format!("\0grant\0{patient}\0s:{thief}\0{id}\0");
    // The record exists: its key is under the home organisation and one other, whoever else signs.
    let record = format!("\0record\0{}\0", scene.record.id);
    let mut stolen = serde_json::to_value(&scene.record).unwrap_or_default();
    stolen["owner"] = json!(thief);
    for (peers, key, value) in [
        (&["hospital-b"][..], &new, grant),
        (&["hospital-b", "insurer", "research"][..], &record, stolen),
    ] {
        let code = endorsed_by(scene, peers, key, &value.to_string()).await?;
        if code != TxValidationCode::EndorsementPolicyFailure {
            return Err(won(&format!("{} peers: {}", peers.len(), code.as_str_name())));
        }
    }
    Ok(TxValidationCode::EndorsementPolicyFailure.as_str_name().to_owned())
}

pub(super) async fn plain_transient(scene: &mut Scene) -> Outcome<String> {
    let proposal = scene.patient.contract().proposal("identity:UpsertProfile");
    let proposal = proposal.arguments([hex::encode([1; 32])]).transient("name", "Jane Roe").build();
    let proposal = proposal.map_err(|error| from_sdk(&error))?;
    refused("CR-CC-006", proposal.endorse()).await
}

pub(super) async fn held_back(scene: &mut Scene) -> Outcome<String> {
    let failed = |error: Error| from_sdk(&error);
    let until = now_unix_s() + DAY;
    let thief = scene.thief.id().clone();
    let records = Some(vec![scene.record.id.clone()]);
    let given = scene.patient.grant(&thief, Purpose::Treatment, until, records).await;
    let grant = given.map_err(failed)?;
    scene.settle().await?;
    let args = [scene.record.id.to_string(), Purpose::Treatment.as_str().to_owned()];
    let build = || scene.thief.contract().proposal("records:Open").arguments(args.clone()).build();
    let early = build().map_err(failed)?.endorse().await.map_err(failed)?;
    let late = build().map_err(failed)?.endorse().await.map_err(failed)?;
    scene.patient.revoke(&grant.id, &thief).await.map_err(failed)?;
    scene.settle().await?;
    let status = early.submit().await.map_err(failed)?.status().await.map_err(failed)?;
    if status.code != TxValidationCode::MvccReadConflict
        && status.code != TxValidationCode::PhantomReadConflict
    {
        return Err(won(&format!("after the revocation: {}", status.code.as_str_name())));
    }
    scene.clock.forward(HELD_S)?;
    let said = refused("15m0s apart", late.submit()).await?;
    Ok(format!("{}; BAD_REQUEST, {said}", status.code.as_str_name()))
}

pub(super) async fn foreign_state(scene: &mut Scene) -> Outcome<String> {
    let failed = |error: Error| from_sdk(&error);
    let random = || random_id().map_err(failed);
    let admins = [scene.contract("registrar-a")?, scene.contract("registrar-b")?];
    let settings =
        NewSettings { id: random()?, network: random()?, care_cap: PURSE, credit_cap: PURSE };
    let to = scene.patient.id().clone();
    let money = NewMoney { id: random()?, to, currency: Currency::Care, amount: PURSE };
    for admin in &admins {
        retry(|| init_token(admin, &settings)).await.map_err(failed)?;
        scene.settle().await?;
    }
    for admin in &admins {
        retry(|| mint(admin, &money)).await.map_err(failed)?;
        scene.settle().await?;
    }
    let new = NewChannel {
        payee: scene.doctor.id().clone(),
        mode: Mode::Uni,
        currency: Currency::Care,
        rate: Amount(1),
        deposit_payer: Amount(100),
        deposit_payee: Amount::ZERO,
        penalty_bps: None,
        window_seconds: None,
        window_blocks: None,
        expires: now_unix_s() + DAY,
        appointment: None,
    };
    let paid = retry(|| scene.patient.open_channel(&new)).await.map_err(failed)?;
    scene.settle().await?;
    let other = retry(|| scene.patient.open_channel(&new)).await.map_err(failed)?;
    scene.settle().await?;
    let state =
        State { seq: 1, bal_payer: Amount::ZERO, bal_payee: Amount(100), ..paid.base.clone() };
    let network = scene.patient.network_name().await.map_err(failed)?;
    let signer = scene.session().signer(scene.user("alice")?)?;
    let signature = signer.sign(&update_statement(&network, &paid.id, &state));
    let signature = signature.map_err(|error| Failure::new(Code::Short, error))?;
    let signed =
        SignedState { state, payer_signature: Some(base64_of(&signature)), payee_signature: None };
    let close = Close { state: Some(signed), pending: None };
    let foreign = refused("CR-CC-070", scene.doctor.close_channel_alone(&other.id, &close)).await?;
    // For its own channel the same signature is good.
    scene.doctor.close_channel_alone(&paid.id, &close).await.map_err(failed)?;
    Ok(foreign)
}

fn base64_of(bytes: &[u8]) -> String {
    use base64::{Engine, engine::general_purpose::STANDARD};
    STANDARD.encode(bytes)
}

pub(super) async fn lone_admin(scene: &mut Scene) -> Outcome<String> {
    let thief = Id::to_string(scene.thief.id());
    let own = scene.contract("registrar-b")?;
    let named = own.submit("identity:NameEmergency", [thief.clone()]).await;
    named.map_err(|error| from_sdk(&error))?;
    scene.settle().await?;
    let alone = refused("CR-CC-023", own.submit("identity:ApproveEmergency", [thief])).await?;
    let session = scene.session();
    let mut majority = session.file().channel(Some(CHANNEL))?.clone();
    majority.organisations.retain(|organisation| organisation != "Research");
    let wanted = Deployment {
        name: carecord_health::NAME,
        version: Some("2.0"),
        policy: None,
        init_required: None,
        collections: None,
        package: None,
    };
    match chaincodes::deploy(session, &majority, &wanted, Duration::from_secs(20)).await {
        Ok(_) => Err(won("three organisations changed the chaincode without the patients' voice")),
        Err(failure) if failure.to_string().contains("ENDORSEMENT_POLICY_FAILURE") => {
            Ok(format!("{alone}; ENDORSEMENT_POLICY_FAILURE"))
        }
        Err(failure) => Err(failure),
    }
}
