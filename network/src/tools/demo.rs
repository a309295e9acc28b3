//! The main job, end to end: records are stored encrypted, a doctor with consent opens them, everybody else is refused,
//! every access is on the ledger, and all peers hold the same chain.
//!
//! Place in the flow: `carecord demo` brings a network up and calls [`run`]; the acceptance run does the same with
//! foreign patients. Patients come from FHIR files, or from [`generate`].

mod agreement;
mod bundle;
mod cast;
mod generator;
mod job;
pub(crate) mod portal;
mod report;
mod search;

pub use bundle::{Patient, load, load_all, split};
pub use generator::generate;
pub use job::run;
pub use report::{Report, StepResult};
