//! Arguments, transient values and results of the functions that work on member accounts (decision 55).

mod account;
mod adoption;
mod annex;
mod benefits;
mod coverage;
mod decision;
mod external;
mod filing;
mod payment;

pub use account::*;
pub use adoption::*;
pub use annex::*;
pub use benefits::*;
pub use coverage::*;
pub use decision::*;
pub use external::*;
pub use filing::*;
pub use payment::*;
