//! The metadata of keys. The ledger interprets one entry: the key-level endorsement policy.

use bytes::Bytes;
use carecord_chaincode::StubError;
use carecord_proto::rwset::KeyMetadata;

use super::TxStub;
use crate::chaincode::shim_metrics::Request;

impl TxStub<'_, '_> {
    /// All entries of a key in a collection, or of a public key.
    pub(in crate::chaincode) fn metadata(
        &mut self,
        collection: Option<&str>,
        key: &str,
    ) -> Result<KeyMetadata, StubError> {
        if let Some(collection) = collection {
            self.may_read(collection)?;
        }
        self.request(Request::GetStateMetadata, |simulator, namespace| match collection {
            Some(collection) => simulator.private_metadata(namespace, collection, key),
            None => simulator.metadata(namespace, key),
        })
    }

    /// Sets one entry. As in Fabric, it replaces all others.
    pub(in crate::chaincode) fn set_metadata(
        &mut self,
        collection: Option<&str>,
        key: &str,
        (name, value): (&str, Bytes),
    ) -> Result<(), StubError> {
        if let Some(collection) = collection {
            self.may_write(collection)?;
        }
        let entries = KeyMetadata::from([(name.to_owned(), value)]);
        self.request(Request::PutStateMetadata, |simulator, namespace| match collection {
            Some(collection) => {
                simulator.set_private_metadata(namespace, collection, key, &entries)
            }
            None => simulator.set_metadata(namespace, key, &entries),
        })
    }
}
