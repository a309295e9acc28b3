//! Joining: telephone number, one-time code, then a key that the browser made of twelve words. The names are Patientory's.

use std::sync::Arc;

use axum::Json;
use axum::extract::State as Shared;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use carecord_client::clock::now_unix_s;
use carecord_client::session::Session;
use carecord_health::homes::NewPatient;
use carecord_health::ids::{Id, KeyHash};
use carecord_health::keys::KeyRegistration;
use carecord_health::vocabulary::Role;
use serde::Deserialize;
use serde::de::IgnoredAny;

use crate::Portal;
use crate::devices::Token;
use crate::limits::{APPLICANTS, NAME_LETTERS, RENEWAL_SECONDS, REPLACED_CERTIFICATES};
use crate::members::{Member, State};
use crate::refusal::{Answer, Refusal};
use crate::signed::{Key, Signed};

#[derive(Deserialize)]
pub(crate) struct SignUp {
    signup_reference_id: String,
    role: Role,
    name: Option<String>,
    /// The recovery phrase's token. Older clients send none.
    recovery: Option<Token>,
    /// A patient's first encryption key, signed for the reference as their id. Without it the client registers the key afterwards.
    encryption_key: Option<KeyRegistration>,
}

/// May be repeated: the key is what counts.
pub(crate) async fn sign_up(
    Shared(portal): Shared<Arc<Portal>>,
    Signed(key, mut asked): Signed<SignUp>,
) -> Answer<Json<Member>> {
    let registration = asked.encryption_key.take();
    let work = move |portal: &Portal| {
        let mut member = portal.applied(&key, asked)?;
        if let Some(registration) = registration.filter(|_| member.awaits_entry()) {
            let patient =
                NewPatient { id: member.id.clone(), public_key: member.spki.clone(), registration };
            if portal.organisation.enter_with_key(&portal.folder.view().session, &patient)? {
                member.state = State::Admitted;
            }
        }
        portal.finished(member)
    };
    portal.at_work(work).await
}

/// What a device needs beside the twelve words.
pub(crate) async fn me(
    Shared(portal): Shared<Arc<Portal>>,
    Signed(key, _): Signed<IgnoredAny>,
) -> Answer<Json<Member>> {
    portal
        .at_work(move |it| it.finished(it.members.find(&key.hash)?.ok_or(Refusal::Stranger)?))
        .await
}

impl Portal {
    fn applied(&self, key: &Key, asked: SignUp) -> Answer<Member> {
        let _alone = self.members.alone();
        if let Some(known) = self.members.find(&key.hash)? {
            return Ok(known);
        }
        let SignUp { signup_reference_id, role, name, recovery, .. } = asked;
        let name = self.checked(role, name)?;
        let number = self.codes.lock().spend(&signup_reference_id, now_unix_s())?;
        self.members.check_quota(&number)?;
        let member = Member {
            // The portal drew it at random, and it is spent. So the browser knows the id in time to sign its encryption key.
            id: Id::new(signup_reference_id).ok_or(Refusal::Broken)?,
            key: key.hash.clone(),
            spki: STANDARD.encode(&key.spki),
            state: State::Waiting,
            since: now_unix_s(),
            certificate: None,
            replaced: Vec::new(),
            role,
            name,
        };
        if let Some(token) = recovery {
            self.devices.create(&key.hash, token)?;
        }
        self.members.count(&number)?;
        self.members.keep(&member)?;
        Ok(member)
    }

    /// The name that is kept: none of a patient.
    fn checked(&self, role: Role, name: Option<String>) -> Answer<Option<String>> {
        if !self.organisation.roles(&self.folder.view().session)?.contains(&role) {
            return Err(Refusal::Forbidden("this organisation does not give that role"));
        }
        if role == Role::Patient {
            return Ok(None);
        }
        if self.members.staff()?.iter().filter(|it| it.state == State::Waiting).count()
            >= APPLICANTS
        {
            return Err(Refusal::TooMany("too many wait for a registrar"));
        }
        let is_line = |name: &String| {
            (1..=NAME_LETTERS).contains(&name.trim().chars().count())
                && !name.chars().any(char::is_control)
        };
        name.filter(is_line)
            .map(Some)
            .ok_or(Refusal::Malformed("staff need a name of at most 200 letters"))
    }

    /// Does what is left: a patient's entry on the ledger, and a certificate for who is admitted.
    pub(crate) fn finished(&self, mut member: Member) -> Answer<Json<Member>> {
        let session = &self.folder.view().session;
        if member.awaits_entry() {
            self.organisation.enter(session, &member.id, &member.key)?;
            member.state = State::Admitted;
        }
        let is_due = |member: &Member| {
            is_due(member)
                || member
                    .certificate
                    .iter()
                    .any(|it| self.organisation.is_superseded(session, &it.0))
        };
        if member.state == State::Admitted && is_due(&member) {
            member = self.certified(session, &member.key, is_due)?;
        }
        if member.state == State::Revoked {
            return Err(Refusal::Revoked);
        }
        Ok(Json(member))
    }

    /// Gives an admitted member a new certificate before the current one is due.
    pub(crate) fn replace_certificate(&self, key: &KeyHash) -> Answer<()> {
        let has_room = |member: &Member| member.replaced.len() < REPLACED_CERTIFICATES;
        self.certified(&self.folder.view().session, key, has_room).map(drop)
    }

    /// Issues one certificate at a time, so that the member's file lists every certificate that was handed out.
    fn certified(
        &self,
        session: &Session,
        key: &KeyHash,
        is_wanted: impl Fn(&Member) -> bool,
    ) -> Answer<Member> {
        let _alone = self.members.alone();
        let stored = || self.members.find(key)?.ok_or(Refusal::Stranger);
        let mut member = stored()?;
        if member.state != State::Revoked && is_wanted(&member) {
            let spki = STANDARD.decode(&member.spki).map_err(|_| Refusal::Broken)?;
            let new = self.organisation.certify(session, &spki, member.role)?;
            member.replace_certificate(new);
            self.members.keep(&Member { state: State::Admitted, ..member })?;
        }
        // Read again: a command may have revoked the account before it could see the new certificate.
        stored()
    }
}

impl Member {
    /// A patient needs no approval, and waits only to be entered on the ledger.
    fn awaits_entry(&self) -> bool {
        self.role == Role::Patient && self.state == State::Waiting
    }
}

/// Whether the member needs a first certificate, or a new one.
fn is_due(member: &Member) -> bool {
    member.certificate.as_ref().is_none_or(|it| it.1 <= now_unix_s() + RENEWAL_SECONDS)
}
