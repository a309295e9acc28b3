//! Joining: telephone number, one-time code, then a key that the browser made of twelve words. The names are Patientory's.

use std::collections::VecDeque;
use std::sync::Arc;

use axum::Json;
use axum::extract::State as Shared;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use carecord_client::clock::now_unix_s;
use carecord_client::session::Session;
use carecord_health::ids::{Id, KeyHash};
use carecord_health::vocabulary::Role;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Value, json};

use crate::Portal;
use crate::codes::reference;
use crate::http::Url;
use crate::limits::{ACCOUNTS_PER_NUMBER, APPLICANTS, NAME_LETTERS, RENEWAL_SECONDS};
use crate::members::{Member, State};
use crate::refusal::{Answer, Refusal};
use crate::signed::{Key, Plain, Signed};
use crate::visitor::Visitor;

/// The latest codes of a portal that has no hook, the newest first.
pub(crate) type Outbox = VecDeque<Value>;
const OUTBOX_MAX: usize = 500;
/// Digits of a number with its country (E.164).
const DIGITS: std::ops::RangeInclusive<usize> = 7..=15;

#[derive(Deserialize)]
pub(crate) struct Register {
    phone: String,
}

#[derive(Deserialize)]
pub(crate) struct Verify {
    registration_reference_id: String,
    otp: String,
}

#[derive(Deserialize)]
pub(crate) struct SignUp {
    signup_reference_id: String,
    role: Role,
    name: Option<String>,
}

/// It does not look whether the number is known, so neither answer nor time can tell.
pub(crate) async fn register(
    Shared(portal): Shared<Arc<Portal>>,
    visitor: Visitor,
    Plain(Register { phone }): Plain<Register>,
) -> Answer<Json<Value>> {
    let phone =
        in_e164(&phone).ok_or(Refusal::Malformed("a number begins with + and its country"))?;
    let work = move |portal: &Portal| {
        let number = portal.members.number(&phone);
        let (reference, code) = portal.codes.lock().issue(number, visitor.address, now_unix_s())?;
        portal
            .send(json!({"to": phone, "code": code}))
            .inspect_err(|_| portal.codes.lock().take_back(&reference))?;
        Ok(Json(json!({"registration_reference_id": reference})))
    };
    portal.at_work(work).await
}

pub(crate) async fn verify(
    Shared(portal): Shared<Arc<Portal>>,
    Plain(asked): Plain<Verify>,
) -> Answer<Json<Value>> {
    let work = move |portal: &Portal| {
        let Verify { registration_reference_id, otp } = asked;
        let (reference, number) =
            portal.codes.lock().verify(&registration_reference_id, &otp, now_unix_s())?;
        Ok(Json(
            json!({"signup_reference_id": reference, "known": portal.members.accounts_of(&number) > 0}),
        ))
    };
    portal.at_work(work).await
}

/// May be repeated: the key is what counts.
pub(crate) async fn sign_up(
    Shared(portal): Shared<Arc<Portal>>,
    Signed(key, asked): Signed<SignUp>,
) -> Answer<Json<Member>> {
    portal.at_work(move |portal| portal.finished(portal.applied(&key, asked)?)).await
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

pub(crate) async fn outbox(
    Shared(portal): Shared<Arc<Portal>>,
    visitor: Visitor,
) -> Answer<Json<Outbox>> {
    visitor.local().map(|()| Json(portal.outbox.lock().clone()))
}

impl Portal {
    fn send(&self, message: Value) -> Answer<()> {
        let Some(hook) = &self.config.code_hook else {
            let mut outbox = self.outbox.lock();
            outbox.push_front(message);
            outbox.truncate(OUTBOX_MAX);
            return Ok(());
        };
        let ca = self.config.code_hook_ca.as_deref();
        let sent = Url::parse(hook).and_then(|url| url.ask(ca, Some(&message.to_string())));
        sent.map(drop).map_err(|error| {
            tracing::warn!(%error, "the hook took no code");
            Refusal::Broken
        })
    }

    fn applied(&self, key: &Key, asked: SignUp) -> Answer<Member> {
        let _alone = self.members.alone();
        if let Some(known) = self.members.find(&key.hash)? {
            return Ok(known);
        }
        let SignUp { signup_reference_id, role, name } = asked;
        let name = self.checked(role, name)?;
        let number = self.codes.lock().spend(&signup_reference_id, now_unix_s())?;
        if self.members.accounts_of(&number) >= ACCOUNTS_PER_NUMBER {
            return Err(Refusal::TooMany("this number has as many accounts as it can have"));
        }
        let member = Member {
            id: Id::new(reference()).ok_or(Refusal::Broken)?,
            key: key.hash.clone(),
            spki: STANDARD.encode(&key.spki),
            state: State::Waiting,
            since: now_unix_s(),
            certificate: None,
            replaced: Vec::new(),
            role,
            name,
        };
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
    fn finished(&self, mut member: Member) -> Answer<Json<Member>> {
        let session = &self.folder.view().session;
        if (member.role, member.state) == (Role::Patient, State::Waiting) {
            self.organisation.enter(session, &member.id, &member.key)?;
            member.state = State::Admitted;
        }
        if member.state == State::Admitted && is_due(&member) {
            member = self.certified(session, &member.key)?;
        }
        if member.state == State::Revoked {
            return Err(Refusal::Revoked);
        }
        Ok(Json(member))
    }

    /// Issues one certificate at a time, so that the member's file lists every certificate that was handed out.
    fn certified(&self, session: &Session, key: &KeyHash) -> Answer<Member> {
        let _alone = self.members.alone();
        let stored = || self.members.find(key)?.ok_or(Refusal::Stranger);
        let mut member = stored()?;
        if member.state != State::Revoked && is_due(&member) {
            let spki = STANDARD.decode(&member.spki).map_err(|_| Refusal::Broken)?;
            let new = self.organisation.certify(session, &spki, member.role)?;
            member.replaced.extend(member.certificate.replace(new));
            member.replaced.retain(|(_, until)| *until >= now_unix_s());
            self.members.keep(&Member { state: State::Admitted, ..member })?;
        }
        // Read again: a command may have revoked the account before it could see the new certificate.
        stored()
    }
}

/// Whether the member needs a first certificate, or a new one.
fn is_due(member: &Member) -> bool {
    member.certificate.as_ref().is_none_or(|it| it.1 <= now_unix_s() + RENEWAL_SECONDS)
}

/// Blanks and the usual separators do not count, nor the (0) that some write behind the country.
fn in_e164(typed: &str) -> Option<String> {
    let mut plain = typed.replace("(0)", "");
    plain.retain(|it| !it.is_whitespace() && !"-./()".contains(it));
    let digits = plain.strip_prefix('+').or_else(|| plain.strip_prefix("00"))?;
    let is_number = DIGITS.contains(&digits.len()) && digits.bytes().all(|it| it.is_ascii_digit());
    (is_number && !digits.starts_with('0')).then(|| format!("+{digits}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_the_same_however_people_write_it_and_needs_its_country() {
        for typed in ["+44 20 7946 0018", "0044 20-7946-0018", "+44 (0)20 7946\u{a0}0018"] {
            assert_eq!(in_e164(typed).as_deref(), Some("+442079460018"));
        }
        assert_eq!(["020 7946 0018", "+44 20 x", "+1", ""].map(in_e164), [None, None, None, None]);
    }
}
