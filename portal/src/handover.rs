//! Signing a browser in as a user of the folder, by a link that serves once, on this machine.
//!
//! The portal keeps the user's keys sealed; what opens them stands behind the link's `#`, which no browser sends.

use std::path::Path;
use std::sync::Arc;

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use axum::extract::State;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::{UserEntry, read_text, replace_secret};
use carecord_client::wallet::Wallet;
use carecord_health::ids::Id;
use carecord_health::vocabulary::Role;
use serde::Deserialize;
use serde_json::json;

use crate::codes::reference;
use crate::limits::HANDOVER;
use crate::refusal::{Answer, Refusal};
use crate::signed::Plain;
use crate::visitor::Visitor;
use crate::{Config, Portal};

const FOLDER: &str = "handover";

#[derive(Deserialize)]
pub(crate) struct Take {
    id: Id,
}

/// Leaves the keys of `user` in the portal's folder `home`; answers the link.
pub fn leave(home: &Path, config: &Config, user: &UserEntry) -> Outcome<String> {
    let (wallet, folder) = (Wallet::open(user)?, home.join(FOLDER));
    let is_clerk = user.role.as_deref() == Some(Role::Insurer.as_str());
    let decisions = is_clerk.then(|| Wallet::decisions(user)).transpose()?;
    let mut sealed = json!({
        "id": wallet.id(), "name": user.name, "mspId": user.msp_id,
        "role": if user.admin { Some("operator") } else { user.role.as_deref() },
        "certificate": read_text(&user.certificate_file)?, "signing": read_text(&user.key_file)?,
        "encryption": Vec::from_iter(wallet.keys().map(|key| STANDARD.encode(key.to_bytes()))),
        "decisions": decisions.map(|key| STANDARD.encode(key.as_bytes())),
    })
    .to_string()
    .into_bytes();
    let (id, secret) = (reference(), rand::random::<[u8; 32]>());
    // The key seals nothing else.
    let nonce = Nonce::assume_unique_for_key([0; NONCE_LEN]);
    UnboundKey::new(&AES_256_GCM, &secret)
        .and_then(|key| {
            LessSafeKey::new(key).seal_in_place_append_tag(nonce, Aad::empty(), &mut sealed)
        })
        .map_err(|error| Failure::new(Code::Seal, error))?;
    carecord_files::create_directory(&folder).map_err(|error| Failure::file(&folder, &error))?;
    forget_old(&folder);
    replace_secret(&folder.join(&id), &sealed)?;
    Ok(format!("{}/#/open/{id}/{}", config.url(), hex::encode(secret)))
}

pub(crate) async fn take(
    State(portal): State<Arc<Portal>>,
    visitor: Visitor,
    Plain(Take { id }): Plain<Take>,
) -> Answer<Vec<u8>> {
    visitor.not_remote()?;
    let work = move |portal: &Portal| {
        let folder = portal.home.join(FOLDER);
        forget_old(&folder);
        let path = folder.join(id.as_str());
        let sealed =
            std::fs::read(&path).and_then(|sealed| std::fs::remove_file(&path).map(|()| sealed));
        sealed.map_err(|_| Refusal::Spent)
    };
    portal.at_work(work).await
}

fn forget_old(folder: &Path) {
    for entry in std::fs::read_dir(folder).into_iter().flatten().flatten() {
        let age =
            entry.metadata().and_then(|it| it.modified()).ok().and_then(|it| it.elapsed().ok());
        if age.is_some_and(|age| age > HANDOVER) {
            let _ = std::fs::remove_file(entry.path());
        }
    }
}
