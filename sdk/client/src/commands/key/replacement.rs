//! Moves a user whose keys were copied to a new certificate key and a new encryption key (decision 108).

use std::sync::Arc;

use carecord_health::identity::{KeyReplacement, PublicSubject};
use carecord_health::keys::{self, KeyRegistration};
use carecord_msp::{Signer, SigningIdentity};
use carecord_sdk::health::calls;
use carecord_sdk::wrap::{EncryptionKey, SUITE};
use data_encoding::BASE64;

use super::rotation::{exchange, seal_to_present};
use crate::circles::known_here;
use crate::codes::Code;
use crate::commands::acting::Acting;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;
use crate::state::{NetworkDir, UserEntry, read_credential};
use crate::wallet::{Wallet, key_hash, key_hash_of, known_id, public_key_of};

/// A user's next certificate and its key, as PEM.
pub struct Successor<'a> {
    /// The certificate.
    pub certificate: &'a str,
    /// The private key, or the URI of a key in an HSM.
    pub key: &'a str,
}

/// Registers `successor` and the wallet's next key for `user`, and wraps the user's records for that key.
///
/// `install` must put `successor` in the user's files. An interrupted call can be repeated with the same `successor`.
pub async fn replace_keys(
    dir: &NetworkDir,
    user: &UserEntry,
    successor: &Successor<'_>,
    install: impl FnOnce() -> Outcome<()>,
    output: Output,
) -> Outcome<()> {
    let Some(id) = known_id(user) else { return install() };
    let _alone = Wallet::alone(user)?;
    let session = Arc::new(Session::open(dir.root())?);
    let registrar = acting(&session, session.file().registrar(&user.organisation)?, output)?;
    let new_hash = key_hash_of(successor.certificate.as_bytes())?;
    let old_hash = key_hash(user)?;
    let subject = known_here(&registrar.person, &registrar.user, &id).await?;
    // After a recovery, the directory also has a user whose key the ledger no longer knows.
    let is_this_user =
        |subject: &PublicSubject| [&old_hash, &new_hash].contains(&&subject.key_hash);
    let next = Wallet::next(user)?;
    let Some(subject) = subject.filter(is_this_user) else {
        return install().and_then(|()| Wallet::exchange(user));
    };
    if subject.key_hash != new_hash {
        let me = acting(&session, user, output)?;
        if subject.active {
            seal_what_opens(&me, &next).await?;
        }
        let replacement = replacement(&me, &subject, successor, &next)?;
        let call = || calls::identity::replace_key(&id, &replacement);
        registrar.change(async |person| person.call(call()).await).await?;
    }
    install()?;

    let subject = known_here(&registrar.person, &registrar.user, &id).await?.unwrap_or(subject);
    let next_kid = keys::kid(SUITE, next.public());
    if subject.encryption_key.is_some_and(|key| key.registration.kid == next_kid) {
        Wallet::use_next(user)?;
    }
    if !subject.active {
        let name = &user.name;
        output.warning(&format!(
            "{name} is suspended. Run `carecord key rotate --as {name}` when they are reinstated"
        ));
        return Ok(());
    }
    // The first session's connections still show the old certificates.
    let me = acting(&Arc::new(Session::open(dir.root())?), user, output)?;
    exchange(&me, &me.everywhere().await?, &next).await
}

fn acting(session: &Arc<Session>, user: &UserEntry, output: Output) -> Outcome<Acting> {
    let channel = session.file().channel(None)?.name.clone();
    let person = session.person(user, &channel)?;
    Ok(Acting { session: Arc::clone(session), user: user.clone(), person, channel, output })
}

/// A record that the user cannot open anyway must not keep a copied key in force.
async fn seal_what_opens(me: &Acting, next: &EncryptionKey) -> Outcome<()> {
    let sealed = async {
        for there in me.everywhere().await? {
            seal_to_present(&there, next).await?;
        }
        Ok::<(), Failure>(())
    };
    match Box::pin(sealed).await {
        Err(failure) if !failure.is_of_network() => {
            me.output.warning(&format!("{}: {}", me.user.name, failure.cause()));
            Ok(())
        }
        sealed => sealed,
    }
}

fn replacement(
    me: &Acting,
    subject: &PublicSubject,
    successor: &Successor<'_>,
    next: &EncryptionKey,
) -> Outcome<KeyReplacement> {
    let unusable =
        |error: carecord_msp::Error| Failure::new(Code::Certificate, error).at(&me.user.name);
    let certificate = successor.certificate.as_bytes();
    let new_signer =
        SigningIdentity::from_pem(&me.user.msp_id, certificate, successor.key.as_bytes())
            .map_err(unusable)?;

    let present = subject.encryption_key.as_ref().map(|key| &key.registration);
    let seq = present.map_or(0, |registration| registration.seq) + 1;
    let previous = present.map(|registration| registration.kid.clone());
    let kid = keys::kid(SUITE, next.public());
    let statement = keys::statement(
        &me.channel,
        &subject.id,
        &kid,
        SUITE,
        next.public(),
        seq,
        previous.as_ref(),
    );
    let signature = BASE64.encode(&new_signer.sign(&statement).map_err(unusable)?);
    let key = BASE64.encode(next.public());
    let registration = KeyRegistration { kid, suite: SUITE, key, seq, previous, signature };

    let handover =
        keys::replacement_statement(&me.channel, &subject.id, &key_hash_of(certificate)?);
    Ok(KeyReplacement {
        old_key: BASE64.encode(&public_key_of(&read_credential(&me.user.certificate_file)?)?),
        new_key: BASE64.encode(&public_key_of(certificate)?),
        signature: BASE64.encode(&me.session.signer(&me.user)?.sign(&handover).map_err(unusable)?),
        registration,
    })
}
