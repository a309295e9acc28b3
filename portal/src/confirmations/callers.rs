//! Who signed a request, checked against the ledger each time.

use carecord_client::wallet::known_id;
use carecord_health::identity::PublicSubject;
use carecord_health::ids::Id;
use carecord_health::vocabulary::Role;
use carecord_sdk::health::calls;
use tokio::runtime::Handle;

use crate::Portal;
use crate::members::State;
use crate::refusal::{Answer, Refusal};
use crate::signed::Key;

const INACTIVE: Refusal = Refusal::Forbidden("this account is not active");

pub(super) struct Caller {
    pub(super) id: Id,
    pub(super) role: Role,
    /// Whether they belong to the portal's organisation.
    is_local: bool,
}

impl Caller {
    pub(super) fn of(portal: &Portal, key: &Key) -> Answer<Self> {
        let view = portal.folder.view();
        let id = match portal.members.find(&key.hash)? {
            Some(member) if member.state == State::Admitted => member.id,
            Some(_) => return Err(INACTIVE),
            None => {
                let user = crate::desk::user(&view, key).ok_or(Refusal::Stranger)?;
                let id = known_id(user).ok_or(Refusal::Stranger)?;
                // Registrars are not on the ledger.
                if user.role.as_deref() == Some(Role::Admin.as_str()) {
                    return Ok(Self {
                        id,
                        role: Role::Admin,
                        is_local: user.msp_id == view.msp_id,
                    });
                }
                id
            }
        };
        let subject = subject(portal, &id)?;
        if !subject.active || subject.key_hash != key.hash {
            return Err(INACTIVE);
        }
        Ok(Self { id, role: subject.role, is_local: subject.msp.as_str() == view.msp_id })
    }

    pub(super) fn staff(&self) -> Answer<&Id> {
        (self.is_local && matches!(self.role, Role::Practitioner | Role::Admin))
            .then_some(&self.id)
            .ok_or(Refusal::Forbidden("this is for the hospital's clinicians and registrars"))
    }

    /// A records officer looks up record numbers too, but confirms no account.
    pub(super) fn is_officer(&self, portal: &Portal) -> Answer<bool> {
        if !self.is_local || self.role != Role::Auditor {
            return Ok(false);
        }
        let office =
            Handle::current().block_on(portal.folder.view().ledger.call(calls::office::get()))?;
        Ok(office.officers.iter().any(|it| it.subject == self.id && it.approved_by.is_some()))
    }

    pub(super) fn patient(&self) -> Answer<&Id> {
        (self.role == Role::Patient)
            .then_some(&self.id)
            .ok_or(Refusal::Forbidden("this is for patients"))
    }
}

pub(super) fn subject(portal: &Portal, id: &Id) -> Answer<PublicSubject> {
    let view = portal.folder.view();
    Handle::current().block_on(view.ledger.call(calls::identity::get(id))).map_err(Refusal::gone)
}
