//! Attack on what proves the trail: rule 13.

use carecord::codes::Code;
use carecord::configuring::genesis;
use carecord::error::{Failure, Outcome};
use carecord::session::from_sdk;
use carecord_channel::Bundle;
use carecord_health::audit::Entry;
use carecord_proto::carecord::attestation::{EntryProof, SignedStatement, TransactionStatement};
use carecord_sdk::proof;
use prost::Message;

use super::scene::{Scene, won};
use crate::trial::CHANNEL;

/// The hospital's operator, who has its peer's key, says that an entry was written at another time.
pub(super) async fn forged(scene: &mut Scene) -> Outcome<String> {
    let trail = scene.patient.my_audit().await.map_err(|error| from_sdk(&error))?;
    let entry = trail.first().ok_or_else(|| won("the trail has no entry that could be forged"))?;
    let proof = scene.patient.prove(entry).await.map_err(|error| from_sdk(&error))?;
    let unreadable = |error: &dyn ToString| Failure::new(Code::Short, error.to_string());
    let genuine = EntryProof::decode(&proof[..]).map_err(|error| unreadable(&error))?;
    let channel = scene.session().file().channel(Some(CHANNEL))?;
    let bundle = Bundle::from_block(&genesis(channel)?).map_err(|error| unreadable(&error))?;
    proof::verify(&proof, &bundle).map_err(|error| unreadable(&error))?;

    let backdated = Entry { at: entry.at - 1, ..entry.clone() };
    let backdated = serde_json::to_vec(&backdated).map_err(|error| unreadable(&error))?;
    let peer = scene.peer_key(&scene.session().file().peer_of("HospitalA")?.name)?;
    let own = |signed: &SignedStatement| -> Outcome<SignedStatement> {
        let mut statement = TransactionStatement::decode(signed.statement.clone())
            .map_err(|error| unreadable(&error))?;
        statement.entry = backdated.clone().into();
        statement.identity = peer.serialized();
        let statement = statement.encode_to_vec();
        let signature = peer.sign(&statement).map_err(|error| unreadable(&error))?;
        Ok(SignedStatement { statement: statement.into(), signature: signature.into() })
    };
    let mine = genuine.statements.iter().map(own).collect::<Outcome<Vec<_>>>()?;
    let beside_others = [&mine[..1], &genuine.statements[1..]].concat();
    let forgeries = [genuine.statements[..1].to_vec(), mine, beside_others]
        .map(|statements| EntryProof { statements, ..genuine });
    let mut answer = String::new();
    for forgery in forgeries {
        answer = match proof::verify(&forgery.encode_to_vec(), &bundle) {
            Err(error) => error.to_string(),
            Ok(_) => return Err(won("a forged proof holds")),
        };
    }
    Ok(answer)
}
