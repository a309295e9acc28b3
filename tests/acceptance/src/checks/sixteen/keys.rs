//! Attacks on data keys: rules 1, 4, 6 and 16.

use carecord::error::Outcome;
use carecord::session::from_sdk;
use carecord_health::vocabulary::{Decision, Purpose};
use carecord_sdk::Error;
use carecord_sdk::vault::{PeerAt, Vault};
use serde_json::json;

use super::scene::{Scene, won};
use crate::registered::refused;
use crate::trial::CHANNEL;

/// The vault that has the record's wraps, as a user of the network reaches it.
fn vault(scene: &Scene, user: &str) -> Outcome<Vault> {
    let (session, user) = (scene.session(), scene.user(user)?);
    let node = session.file().peer_of("HospitalA")?;
    let peer = PeerAt { channel: session.connect(node, user)?, address: node.address.clone() };
    Ok(Vault::new(&peer, &node.msp_id, CHANNEL, session.signer(user)?))
}

pub(super) async fn glass(scene: &mut Scene) -> Outcome<String> {
    let emergency = json!({"id": hex::encode([7; 16]), "patient": scene.patient.id(),
                           "reason": hex::encode([7; 32]), "full": true})
    .to_string();
    let thief = scene.thief.contract();
    refused("CR-CC-025", thief.submit("consent:BreakGlass", [emergency])).await
}

/// An attempt of this person to open the record: its transaction.
async fn attempt(scene: &Scene, who: &carecord_sdk::health::Person) -> Outcome<String> {
    let args = [scene.record.id.to_string(), Purpose::Treatment.as_str().to_owned()];
    let open = async {
        let proposal = who.contract().proposal("records:Open").arguments(args).build()?;
        let commit = proposal.endorse().await?.submit().await?;
        commit.wait_valid().await?;
        Ok::<_, Error>(commit.tx_id().to_owned())
    };
    let tx_id = open.await.map_err(|error| from_sdk(&error))?;
    scene.settle().await?;
    Ok(tx_id)
}

pub(super) async fn others_permit(scene: &mut Scene) -> Outcome<String> {
    let denied = attempt(scene, &scene.thief).await?;
    let permitted = attempt(scene, &scene.doctor).await?;
    let (vault, record) = (vault(scene, "doctor-b")?, scene.record.id.as_str());
    let own = scene.thief.kid();
    let first = refused("CR-VLT-031", vault.release_wrap(record, own.as_str(), &denied)).await?;
    let kid = scene.doctor.kid();
    for kid in [&own, &kid] {
        refused("CR-VLT-031", vault.release_wrap(record, kid.as_str(), &permitted)).await?;
    }
    Ok(first)
}

pub(super) async fn unsubmitted(scene: &mut Scene) -> Outcome<String> {
    let args = [scene.record.id.to_string(), Purpose::Treatment.as_str().to_owned()];
    let build = || scene.doctor.contract().proposal("records:Open").arguments(args.clone()).build();
    let failed = |error: Error| from_sdk(&error);
    let evaluated = build().map_err(failed)?;
    let tx_ids = [evaluated.tx_id().to_owned()];
    let answer = evaluated.evaluate().await.map_err(failed)?;
    let endorsed = build().map_err(failed)?.endorse().await.map_err(failed)?;
    let told = [answer, endorsed.result().clone()];
    if told.iter().any(|answer| answer.len() > 1024) {
        return Err(won("an answer is long enough for a wrap"));
    }
    let (vault, kid) = (vault(scene, "doctor-a")?, scene.doctor.kid());
    let mut text = String::new();
    for tx_id in tx_ids.iter().map(String::as_str).chain([endorsed.tx_id()]) {
        let release = vault.release_wrap(scene.record.id.as_str(), kid.as_str(), tx_id);
        text = refused("CR-VLT-031", release).await?;
    }
    Ok(text)
}

pub(super) async fn denied(scene: &mut Scene) -> Outcome<String> {
    let tx_id = attempt(scene, &scene.thief).await?;
    let trail = scene.patient.my_audit().await.map_err(|error| from_sdk(&error))?;
    let entry = trail.iter().find(|entry| entry.tx == tx_id && entry.decision == Decision::Deny);
    match entry {
        Some(entry) if entry.actor == *scene.thief.id() => {
            Ok("the patient's trail names who tried".to_owned())
        }
        _ => Err(won("the attempt is not in the patient's trail")),
    }
}
