//! Contract `token`: money on the ledger, in whole minor units, every movement with two sides.
//!
//! | currency | on the ledger | can be given to others |
//! |---|---|---|
//! | `CARE` | yes | yes |
//! | `CREDIT` | yes | no: it is issued, held and burnt |
//! | `USD`, `EUR` | no: receipts only | - |
//!
//! Other contracts move money with [`book::Book`], in the transaction of the act that it pays for. What all accounts
//! hold, escrows and `burnt` included, is at any time what was ever issued.

pub(crate) mod account;
pub(crate) mod amount;
pub(crate) mod book;
pub(crate) mod functions;
pub(crate) mod hold;
mod keys;
mod line;
pub(crate) mod motion;
pub(crate) mod note;
pub(crate) mod once;
pub(crate) mod receipt;
pub(crate) mod signed;
pub(crate) mod statement;
pub(crate) mod words;

pub use crate::motion::{MOTION_SECONDS_MAX, Motion};
pub(crate) use account::{Account, Purpose};
pub use account::{FOLD_MAX, WAITING_MAX};
pub use amount::Amount;
pub(crate) use functions::holder;
pub use functions::{Balance, Fold, NewAllowance, TransferFrom, Waiting};
pub use hold::{Hold, NewHold, Release};
pub use motion::{NewMoney, NewSettings, Settings};
pub use note::Note;
pub use once::Debit;
pub use receipt::{NewReceipt, Receipt, statement as receipt_statement};
pub use signed::network_name;
pub use statement::Entry;
pub use words::{Currency, Movement};
