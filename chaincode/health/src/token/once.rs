//! Transfers and burns with an idempotency key. A client that got no answer sends the same call again.

use carecord_chaincode::{Context, ContractError, json_object};

use super::{Amount, functions, keys, words::Currency};
use crate::{error, ids::Id, person, policy};

json_object! {
    /// A transfer or burn of CARE that was made under an idempotency key.
    pub struct Debit {
        /// The key. Each payer has their own.
        pub id: Id,
        /// The recipient. Absent for a burn.
        pub to: Option<Id>,
        /// The amount.
        pub amount: Amount,
        /// When the tokens moved, seconds since 1970.
        pub at: i64,
        /// Whether an earlier call moved them, and this one changed nothing.
        pub repeated: bool,
    }
}

/// `TransferOnce(id, to, amount)`.
pub(crate) fn transfer(
    context: &mut Context<'_>,
    id: Id,
    to: Id,
    amount: Amount,
) -> Result<Debit, ContractError> {
    debit(context, id, Some(to), amount)
}

/// `BurnOnce(id, amount)`.
pub(crate) fn burn(
    context: &mut Context<'_>,
    id: Id,
    amount: Amount,
) -> Result<Debit, ContractError> {
    debit(context, id, None, amount)
}

fn debit(
    context: &mut Context<'_>,
    id: Id,
    to: Option<Id>,
    amount: Amount,
) -> Result<Debit, ContractError> {
    let payer = person::caller(context)?;
    let key = keys::debit(&payer.id, &id);
    if let Some(earlier) = context.get::<Debit>(&key)? {
        if earlier.to != to || earlier.amount != amount {
            let reason = "this id was used with another recipient or amount";
            return Err(error::TAKEN.because(reason).at("/id"));
        }
        return Ok(Debit { repeated: true, ..earlier });
    }
    match to.clone() {
        Some(to) => functions::transfer(context, to, Currency::Care, amount)?,
        None => functions::burn(context, Currency::Care, amount)?,
    }
    let debit = Debit { id, to, amount, at: context.now(), repeated: false };
    context.put(&key, &debit)?;
    policy::protect(context, &payer.msp, &[key])?;
    Ok(debit)
}
