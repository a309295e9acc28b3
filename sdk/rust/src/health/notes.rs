//! CARE on its way into a circle. Whatever breaks off in between, the next call brings in what has left.

use carecord_health::error::{ABSENT, TAKEN};
use carecord_health::token::{Amount, Note};

use super::Person;
use crate::Error;
use crate::health::calls;

impl Person {
    /// On a circle's parent: takes `amount` out, for the same person in `circle`. False if an earlier note waits, and nothing was taken.
    pub async fn write_note(&self, circle: &Self, amount: Amount) -> Result<bool, Error> {
        let id = circle.call(calls::token::next_note()).await?;
        match self.call(calls::token::write_note(&id, &amount)).await {
            Err(error) if error.is_refused(TAKEN.id) => Ok(false),
            written => written.map(|()| true),
        }
    }

    /// On a circle's parent: what has left it, and was not taken in by the same person in `circle` yet.
    pub async fn waiting_note(&self, circle: &Self) -> Result<Option<Amount>, Error> {
        let id = circle.call(calls::token::next_note()).await?;
        amount_of(self.call(calls::token::note(&id)).await)
    }

    /// In a circle: takes in the note that waits, if one does and both members' peers have it.
    pub async fn redeem_note(&self) -> Result<Option<Amount>, Error> {
        amount_of(self.call(calls::token::redeem_note()).await)
    }
}

fn amount_of(note: Result<Note, Error>) -> Result<Option<Amount>, Error> {
    match note {
        Err(error) if error.is_refused(ABSENT.id) => Ok(None),
        note => Ok(Some(note?.amount)),
    }
}
