//! Signing blocks with a key that can be unavailable for a while, as one in an HSM can.

use bytes::Bytes;
use carecord_consensus::{Event, SignToken};

use super::Owner;

/// A block that waits for its signature.
pub(super) struct Unsigned {
    pub(super) token: SignToken,
    pub(super) metadata_value: Bytes,
    pub(super) header: Bytes,
}

impl Owner<'_> {
    /// Signs the block, or keeps it for [`Self::retry_signing`].
    pub(super) fn sign_or_keep(&mut self, block: Unsigned) {
        match self.sign(&block.metadata_value, &block.header) {
            Ok(signature) => self.next.push_back(Event::Signed { token: block.token, signature }),
            Err(error) => {
                tracing::error!(channel = self.start.shared.name, %error, "cannot sign a block");
                self.unsigned.push(block);
            }
        }
    }

    /// Runs at each tick. A leader that still cannot sign hands over to another orderer, if there is one.
    pub(super) fn retry_signing(&mut self) {
        let waiting = std::mem::take(&mut self.unsigned);
        if !self.start.core.is_leader() {
            return;
        }
        for block in waiting {
            match self.unsigned.is_empty() {
                true => self.sign_or_keep(block),
                false => self.unsigned.push(block),
            }
        }
        if !self.unsigned.is_empty() {
            let token = self.transfers.unheard();
            self.next.push_back(Event::TransferLeadership { token, to: None });
        }
    }
}
