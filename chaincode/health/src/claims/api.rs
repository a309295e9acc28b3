//! Arguments, transient values and results of the functions that work on member accounts (decision 55).

mod account;
mod adoption;
mod coverage;
mod decision;
mod filing;
mod payment;

pub use account::*;
pub use adoption::*;
pub use coverage::*;
pub use decision::*;
pub use filing::*;
pub use payment::*;
