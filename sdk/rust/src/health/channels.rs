//! The signer of off-ledger payment channel states, see [`crate::channel`].

use std::sync::Arc;

use carecord_msp::Signer;

use super::Person;

impl Person {
    /// What signs for the caller, for [`crate::channel::Payer`] and [`crate::channel::Payee`].
    pub fn signer(&self) -> Arc<dyn Signer> {
        Arc::clone(self.gateway().signer())
    }
}
