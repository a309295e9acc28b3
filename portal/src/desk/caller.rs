//! The person on the ledger who signed a request.

use carecord_client::wallet::known_id;
use carecord_health::error::ABSENT;
use carecord_health::identity::PublicSubject;
use carecord_health::ids::Id;
use carecord_sdk::health::calls;
use tokio::runtime::Handle;

use super::user;
use crate::Portal;
use crate::members::State;
use crate::refusal::{Answer, Refusal};
use crate::signed::Key;

impl Portal {
    /// A member or a user of the network directory, whose key is still theirs. They may be suspended. Blocks.
    pub(crate) fn known_caller(&self, key: &Key) -> Answer<PublicSubject> {
        let id = match self.members.find(&key.hash)? {
            Some(member) if member.state == State::Admitted => member.id,
            Some(member) if member.state == State::Revoked => return Err(Refusal::Revoked),
            _ => user(&self.folder.view(), key).and_then(known_id).ok_or(Refusal::Stranger)?,
        };
        let subject = Some(self.registered_person(&id)?).filter(|it| it.key_hash == key.hash);
        subject.ok_or(Refusal::Forbidden("this account's key was replaced"))
    }

    /// The same, unless they are suspended.
    pub(crate) fn active_caller(&self, key: &Key) -> Answer<PublicSubject> {
        let subject = Some(self.known_caller(key)?).filter(|it| it.active);
        subject.ok_or(Refusal::Forbidden("this account is suspended"))
    }

    /// Blocks.
    pub(crate) fn registered_person(&self, id: &Id) -> Answer<PublicSubject> {
        let view = self.folder.view();
        let found = Handle::current().block_on(view.ledger.call(calls::identity::get(id)));
        found.map_err(|failure| if failure.is(ABSENT) { Refusal::Stranger } else { failure.into() })
    }
}
