//! Contract `channels`: a visit is paid by the minute, off the ledger, out of deposits on it.
//!
//! Two transactions per visit: one opens the channel with its deposits, one closes it. In between the two sides sign
//! states to each other ([`state`]); the ledger is asked again only if they disagree, and then the newest state that
//! both signed counts, and who kept one back pays for it ([`machine`]).

mod close;
mod dispute;
pub(crate) mod events;
mod keys;
mod ledger;
pub mod machine;
mod model;
mod open;
pub mod state;

use carecord_chaincode::{Contract, Function, codes};

use crate::{common_events::CHANNEL_CHANGED, error::*};

pub use close::Close;
pub(crate) use ledger::{find, refund};
pub use model::{
    Beats, Channel, ChannelId, Closing, Invoice, Mode, NewChannel, Shown, Side, Status,
};
pub use open::{
    LIFE_SECONDS_MAX, WINDOW_BLOCKS_MAX, WINDOW_BLOCKS_MIN, WINDOW_SECONDS_MAX, WINDOW_SECONDS_MIN,
};
pub(crate) use open::{cancel_as_either_side, key_of, open_for, propose};
pub use state::{SignedState, State, channel_key, final_statement, update_statement};

const PAYERS: &[&str] = &["patient", "insurer"];
const PAYEES: &[&str] = &["practitioner"];
const SIDES: &[&str] = &["patient", "insurer", "practitioner"];
const WATCHERS: &[&str] = &["patient", "practitioner", "insurer", "researcher"];

/// The contract's declaration.
pub(crate) fn contract() -> Contract {
    let contract = Contract::new(
        "channels",
        "payment channels: deposits from which visits are paid by the minute",
    );
    reading(disputing(closing(invoicing(opening(contract)))))
}

fn opening(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Open",
                "opens a payment channel to a practitioner with the caller's deposit",
                &["channel"],
                open::open,
            )
            .roles(PAYERS)
            .errors(&[PERSON, NOT_TRANSFERABLE, ABSENT, STATE, FUNDS, codes::VALUE])
            .events(&[CHANNEL_CHANGED]),
        )
        .function(
            Function::submit(
                "Accept",
                "adds the payee's deposit to a proposed payment channel",
                &["channelId"],
                open::accept,
            )
            .roles(PAYEES)
            .errors(&[PERSON, ABSENT, STATE, FUNDS])
            .events(&[CHANNEL_CHANGED]),
        )
        .function(
            Function::submit(
                "Cancel",
                "cancels a payment channel that was not accepted",
                &["channelId"],
                open::cancel,
            )
            .roles(PAYERS)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[CHANNEL_CHANGED]),
        )
        .function(
            Function::submit(
                "TopUp",
                "adds funds to a payment channel, starting from a state that both sides signed",
                &["channelId", "amount", "base"],
                open::top_up,
            )
            .roles(SIDES)
            .errors(&[PERSON, ABSENT, STATE, FUNDS, PROOF, codes::VALUE])
            .events(&[CHANNEL_CHANGED]),
        )
        .function(
            Function::submit(
                "Delegate",
                "authorises a watchtower to challenge on the caller's behalf",
                &["channelId", "tower"],
                open::delegate,
            )
            .roles(SIDES)
            .errors(&[PERSON, ABSENT, STATE, codes::VALUE])
            .events(&[CHANNEL_CHANGED]),
        )
}

fn invoicing(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Invoice",
                "invoices the visit, or replaces an unpaid invoice with a lower one",
                &["channelId", "invoice"],
                close::invoice,
            )
            .roles(PAYEES)
            .errors(&[PERSON, ABSENT, TAKEN, STATE, FUNDS, codes::VALUE])
            .events(&[CHANNEL_CHANGED]),
        )
        .function(
            Function::submit(
                "PayPart",
                "sets the part of the invoice that the payee gets if the payment channel closes without a signed state",
                &["channelId", "amount"],
                close::pay_part,
            )
            .roles(PAYERS)
            .errors(&[PERSON, ABSENT, STATE, codes::VALUE])
            .events(&[CHANNEL_CHANGED]),
        )
        .function(
            Function::submit(
                "PayInvoice",
                "pays the invoice from the deposit and closes the payment channel",
                &["channelId", "hash"],
                close::pay_invoice,
            )
            .roles(PAYERS)
            .errors(&[PERSON, ABSENT, STATE, PROOF])
            .events(&[CHANNEL_CHANGED]),
        )
}

fn closing(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "CloseCooperative",
                "closes the payment channel at a state that both sides signed as final",
                &["channelId", "state"],
                close::cooperative,
            )
            .roles(SIDES)
            .errors(&[PERSON, ABSENT, STATE, PROOF, codes::VALUE])
            .events(&[CHANNEL_CHANGED]),
        )
        .function(
            Function::submit(
                "CloseUnilateral",
                "starts closing the payment channel without the other side",
                &["channelId", "close"],
                close::unilateral,
            )
            .roles(SIDES)
            .errors(&[PERSON, ABSENT, STATE, PROOF, codes::VALUE])
            .events(&[CHANNEL_CHANGED]),
        )
        .function(
            Function::submit(
                "Expire",
                "starts closing a payment channel that has expired",
                &["channelId"],
                close::expire,
            )
            .roles(SIDES)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[CHANNEL_CHANGED]),
        )
}

fn disputing(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Challenge",
                "presents a newer state that the closing side withheld",
                &["channelId", "state"],
                close::challenge,
            )
            .roles(WATCHERS)
            .errors(&[PERSON, ABSENT, STATE, PROOF, codes::VALUE])
            .events(&[CHANNEL_CHANGED]),
        )
        .function(
            Function::submit(
                "Witness",
                "counts one block of the dispute window",
                &["channelId"],
                close::witness,
            )
            .roles(WATCHERS)
            .errors(&[PERSON, ABSENT, STATE]),
        )
        .function(
            Function::submit(
                "Finalize",
                "closes the payment channel after the dispute window",
                &["channelId"],
                close::finalize,
            )
            .roles(WATCHERS)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[CHANNEL_CHANGED]),
        )
}

fn reading(contract: Contract) -> Contract {
    contract
        .function(
            Function::evaluate(
                "Get",
                "returns a payment channel to its parties and their watchtowers",
                &["channelId"],
                close::get,
            )
            .roles(WATCHERS)
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate(
                "Beats",
                "returns how many blocks of the dispute window have been counted",
                &["channelId"],
                close::get_beats,
            )
            .roles(WATCHERS)
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate(
                "ListMine",
                "lists the payment channels in which the caller is a party or a watchtower",
                &["after", "limit"],
                close::list_mine,
            )
            .roles(WATCHERS)
            .errors(&[PERSON, codes::VALUE]),
        )
}
