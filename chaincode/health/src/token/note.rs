//! Money goes into a circle as a note: it is destroyed on the parent channel, and comes to be in the circle, once.
//!
//! A note's id is a hash of the circle's name, its owner and a count. So it is good in that circle alone, and outsiders cannot tell in which.

use carecord_chaincode::{Context, ContractError, Response, codes, json_object, serde_json};
use carecord_proto::hash::sha256;

use super::{
    Account, Amount,
    account::overflow,
    book::{Book, Money},
    functions::{changed, check_amount},
    keys,
    words::{Currency, Movement},
};
use crate::{circle, error, ids::Id, person, policy, vocabulary::NAME};

const DOMAIN: &[u8] = b"carecord-note-v1";
const ID_BYTES: usize = 16;

json_object! {
    /// CARE that has left a channel.
    pub struct Note {
        /// Whose it is.
        pub owner: Id,
        /// How much.
        pub amount: Amount,
    }
}

/// `NextNote()`.
pub(crate) fn next(context: &mut Context<'_>) -> Result<Id, ContractError> {
    let owner = person::caller(context)?.id;
    Ok(due(context, &owner)?.0)
}

/// `WriteNote(noteId, amount)`.
pub(crate) fn write(
    context: &mut Context<'_>,
    id: Id,
    amount: Amount,
) -> Result<(), ContractError> {
    let owner = person::caller(context)?;
    check_amount(amount, "/amount")?;
    let key = keys::note(&owner.id, &id);
    if context.bytes(&key)?.is_some() {
        return Err(error::TAKEN.because("this note is written already").at("/noteId"));
    }
    context.put(&key, &Note { owner: owner.id.clone(), amount })?;
    policy::protect(context, &owner.msp, &[key])?;
    let mut book = Book::new();
    book.transfer(
        context,
        &Account::Person(owner.id),
        &Account::Burnt,
        care(amount),
        Movement::Burn,
    )?;
    book.write(context)?;
    changed(context)
}

/// `Note(noteId)`.
pub(crate) fn get(context: &mut Context<'_>, id: Id) -> Result<Note, ContractError> {
    let owner = person::caller(context)?.id;
    context.get(&keys::note(&owner, &id))?.ok_or_else(absent)
}

/// `RedeemNote()`. Outside a circle the note is of this very channel, and its money comes back.
pub(crate) fn redeem(context: &mut Context<'_>) -> Result<Note, ContractError> {
    let owner = person::caller(context)?.id;
    let (id, count) = due(context, &owner)?;
    let parent = circle::parent(context.channel_id()).map(str::to_owned);
    let note = match &parent {
        Some(parent) => of_parent(context, parent, &id)?,
        None => get(context, id)?,
    };
    context.put(&keys::notes_redeemed(&owner), &(count + 1))?;
    let (mut book, to) = (Book::new(), Account::Person(owner));
    if parent.is_some() {
        let key = keys::supply(Currency::Care);
        let supply = context.get::<Amount>(&key)?.unwrap_or_default();
        context.put(&key, &supply.plus(note.amount).ok_or_else(overflow)?)?;
        book.mint(context, &to, care(note.amount))?;
    } else {
        book.refund(context, &Account::Burnt, &to, care(note.amount))?;
    }
    book.write(context)?;
    changed(context).map(|()| note)
}

/// The id of the owner's next note for this channel, and how many there were before it.
fn due(context: &mut Context<'_>, owner: &Id) -> Result<(Id, u64), ContractError> {
    let count: u64 = context.get(&keys::notes_redeemed(owner))?.unwrap_or_default();
    let hash = sha256(&[
        DOMAIN,
        owner.as_str().as_bytes(),
        &count.to_be_bytes(),
        context.channel_id().as_bytes(),
    ]);
    Ok((Id::new(hex::encode(&hash[..ID_BYTES])).expect("16 bytes are 32 hex digits"), count))
}

/// Each endorser reads its own copy of the parent. That read is in no transaction, and need not be: a note never changes.
fn of_parent(context: &mut Context<'_>, parent: &str, id: &Id) -> Result<Note, ContractError> {
    let args = vec!["token:Note".into(), id.to_string().into()];
    let answer = context.stub().invoke_chaincode(NAME, args, parent);
    if answer.status != Response::OK {
        let is_absent = answer.message.contains(error::ABSENT.id);
        return Err(if is_absent { absent() } else { error::STATE.because(answer.message) });
    }
    serde_json::from_slice(&answer.payload)
        .map_err(|error| codes::FAILED.because(error.to_string()))
}

fn care(amount: Amount) -> Money {
    Money { currency: Currency::Care, amount }
}

fn absent() -> ContractError {
    error::ABSENT.because("no such note of the caller")
}
