//! A moved patient's credentials at their new hospital. They need these once their old hospital has left the consortium.

use std::path::Path;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use carecord_ca::attributes::PATIENT;
use carecord_ca::{Issued, KeyKind, Person};
use carecord_health::identity::PublicSubject;
use carecord_health::vocabulary::Role;
use carecord_portal::accounts;

use crate::admin::ca_client::failure as ca_failure;
use crate::base::tls_pairs;
use crate::codes::Code;
use crate::consortium::{portals, renewal};
use crate::error::{Failure, Outcome};
use crate::host::bringup::{enrol, load_cas, now_unix_s, user_entry};
use crate::session::Session;
use crate::state::{UserEntry, alone, read_text};
use crate::wallet::{self, key_hash};

/// Certifies a user of this directory, or else creates a portal account. Idempotent. Returns what it did.
pub(crate) fn certify(
    session: &Session,
    hospital: &str,
    patient: &PublicSubject,
) -> Outcome<&'static str> {
    let refuse = |cause: String| Failure::new(Code::Argument, cause).at(&patient.id);
    let is_own = patient.msp.as_str() == session.file().organisation(hospital)?.msp_id;
    if !is_own || patient.role != Role::Patient || !patient.active {
        return Err(refuse(format!("this is not an active patient of {hospital}")));
    }
    if let Some(user) =
        session.file().users.iter().find(|it| key_hash(it).is_ok_and(|it| it == patient.key_hash))
    {
        return reissue(session, user, hospital).map(|()| "certified");
    }
    let portal =
        portals::Home::all(session.dir()).into_iter().find(|it| it.organisation == hospital);
    let portal = portal.ok_or_else(|| {
        refuse(format!(
            "the patient's keys are not in this directory, and {hospital} has no portal here"
        ))
    })?;
    let signed = patient.encryption_key.as_ref().filter(|it| it.signer == patient.key_hash);
    let key = signed.and_then(|it| STANDARD.decode(&it.signer_key).ok());
    let key = key.ok_or_else(|| refuse("the patient has never registered a key".to_owned()))?;
    accounts::add_patient(&portal.path(), &patient.id, &patient.key_hash, &key)
        .map(|()| "portal account")
}

/// Builds a complete directory at the new hospital before the network file names it.
fn reissue(session: &Session, old: &UserEntry, hospital: &str) -> Outcome<()> {
    let _alone = alone(&session.dir().topology())?;
    let mut file = session.dir().read()?;
    if old.organisation == hospital {
        return Ok(());
    }
    if file.users.iter().any(|it| it.name == old.name && it.organisation == hospital) {
        return Err(Failure::new(Code::Argument, format!("{hospital} has a user of this name"))
            .at(&old.name));
    }
    let folder = renewal::folder_of(session, hospital)?;
    let cas = load_cas(&folder).map_err(ca_failure)?;
    let person = Person {
        name: old.name.clone(),
        role: Some(PATIENT.to_owned()),
        admin: false,
        key: KeyKind::P256,
    };
    let member = enrol(&cas, &folder, &person, now_unix_s()).map_err(ca_failure)?;
    let new = user_entry(
        hospital,
        &file.organisation(hospital)?.msp_id,
        folder.tls_ca_certificate(),
        &person,
        &member,
    );
    let signing = Issued {
        certificate_pem: renewal::same_key(old, cas.ca())?,
        key_pem: read_text(&old.key_file)?.into(),
    };
    tls_pairs::put(&new.certificate_file, &new.key_file, &signing)?;
    let (from, to) = (wallet::folder(old), wallet::folder(&new));
    copy_tree(&from, &to).map_err(|error| Failure::file(&to, &error))?;
    file.users.retain(|it| it != old);
    file.users.push(UserEntry { key_kind: old.key_kind.clone(), ..new });
    session.dir().write(&file)?;
    std::fs::remove_dir_all(&from).map_err(|error| Failure::file(&from, &error))
}

/// Durable when it returns, because the original is deleted afterwards.
fn copy_tree(from: &Path, to: &Path) -> std::io::Result<()> {
    if from.is_dir() {
        carecord_files::create_directory(to)?;
        for entry in std::fs::read_dir(from)? {
            let name = entry?.file_name();
            copy_tree(&from.join(&name), &to.join(&name))?;
        }
    } else {
        std::fs::copy(from, to)?;
    }
    std::fs::File::open(to)?.sync_all()
}
