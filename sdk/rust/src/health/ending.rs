//! Ending access: a patient ends a person's, an organisation suspends one of its people, a hospital withdraws a misfiled record.

use carecord_health::consent::{EndedAccess, Grant};
use carecord_health::error::STATE;
use carecord_health::identity::WardCall;
use carecord_health::ids::Id;
use carecord_health::page::{PAGE_MAX, Page};
use carecord_health::vocabulary::Decision;
use serde::de::DeserializeOwned;

use super::{Person, follow_bookmarks};
use crate::card::Card;
use crate::health::Call;
use crate::health::calls;
use crate::{Contract, Error, operation};

/// The kind of a message's card.
const MESSAGE: &str = "message";
/// In the form of a contract's refusal, so that callers read it like one.
const NO_MESSAGES: &str = "chaincode response 500, CR-CC-030 NOT_FOUND: no grant lets you send messages to this patient (hint: the patient has to allow messages)";

/// Suspends a person of the administrator's organisation, on the main channel and so in all its circles. Idempotent.
pub async fn suspend(admin: &Contract, person: &Id) -> Result<(), Error> {
    set_status(admin, calls::identity::suspend(person)).await
}

/// Lets a suspended person act again. Idempotent.
pub async fn resume(admin: &Contract, person: &Id) -> Result<(), Error> {
    set_status(admin, calls::identity::reinstate(person)).await
}

async fn set_status(admin: &Contract, call: Call<()>) -> Result<(), Error> {
    match call.send_as_routed(admin).await {
        Err(error) if !error.is_refused(STATE.id) => Err(error),
        _ => Ok(()),
    }
}

impl Person {
    /// Ends all of a person's access to the caller's records: their permits, their right to write, and their messages. Idempotent.
    ///
    /// On the main channel it also counts in every circle. A later permit to that person by name lets them in again.
    pub async fn end_access(&self, reader: &Id) -> Result<EndedAccess, Error> {
        operation(async {
            let ended = self.call(calls::consent::end_access(reader)).await?;
            self.take_keys_back(reader).await?;
            Ok(ended)
        })
        .await
    }

    /// Calls a patient's function for the caller, or for a ward if one is given; see [`Person::act_for`].
    pub async fn act_as<T: DeserializeOwned>(
        &self,
        ward: Option<&Id>,
        function: &str,
        args: Vec<String>,
    ) -> Result<Option<T>, Error> {
        match ward {
            Some(ward) => self.act_for(ward, function, args).await,
            None => self.submit(function, &args).await.map(Some),
        }
    }

    /// The grants of a ward of the caller's, ended ones included.
    pub async fn ward_grants(&self, ward: &Id) -> Result<Vec<Grant>, Error> {
        self.list_for(ward, calls::consent::list_mine).await
    }

    /// All pages of a list that the caller asks for in a ward's name.
    pub(super) async fn list_for<T>(
        &self,
        ward: &Id,
        page: fn(&str, u32) -> Call<Page<T>>,
    ) -> Result<Vec<T>, Error> {
        follow_bookmarks(|after| async move {
            let page = page(&after, PAGE_MAX);
            let call =
                WardCall { function: page.function().to_owned(), args: page.arguments().to_vec() };
            let act = || self.preview(calls::identity::act_for(ward, &call));
            let acted = self.as_guardian(ward, act).await?;
            page.decode(&acted.answer.unwrap_or_default().into())
        })
        .await
    }

    /// Whether a patient's grants let the caller send her messages.
    pub async fn may_message(&self, patient: &Id) -> Result<bool, Error> {
        let answer = self.call(calls::consent::may_message(patient)).await?;
        Ok(answer.decision == Decision::Permit)
    }

    /// Refuses the card of a message to a patient who has not allowed the caller to send any. The ledger cannot see cards.
    pub(super) async fn check_message(
        &self,
        patient: &Id,
        card: Option<&Card>,
    ) -> Result<(), Error> {
        if patient == self.id() || card.and_then(Card::kind) != Some(MESSAGE) {
            return Ok(());
        }
        match self.may_message(patient).await {
            Ok(false) => Err(Error::gateway("evaluate", tonic::Status::unknown(NO_MESSAGES))),
            Err(error) if !error.is_of_older_peer() => Err(error),
            _ => Ok(()),
        }
    }
}
