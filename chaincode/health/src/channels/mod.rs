//! Contract `channels`: a visit is paid by the minute, off the ledger, out of deposits on it.
//!
//! Two transactions per visit: one opens the channel with its deposits, one closes it. In between the two sides sign
//! states to each other ([`state`]); the ledger is asked again only if they disagree, and then the newest state that
//! both signed counts, and who kept one back pays for it ([`machine`]).

pub(crate) mod close;
mod dispute;
pub(crate) mod events;
mod keys;
mod ledger;
pub mod machine;
mod model;
pub(crate) mod open;
pub mod state;

pub use close::Close;
pub(crate) use ledger::{find, refund};
pub use model::{
    Beats, Channel, ChannelId, Closing, Invoice, Mode, NewChannel, Shown, Side, Status,
};
pub use open::{
    LIFE_SECONDS_MAX, WINDOW_BLOCKS_MAX, WINDOW_BLOCKS_MIN, WINDOW_SECONDS_MAX, WINDOW_SECONDS_MIN,
};
pub(crate) use open::{key_of, open_for, propose};
pub use state::{SignedState, State, channel_key, final_statement, update_statement};
