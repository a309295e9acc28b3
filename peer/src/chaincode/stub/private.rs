//! Who may use a collection, and what asking for it leaves in the read-write set.

use carecord_chaincode::StubError;
use carecord_ledger::{
    SimulationError,
    definition::{LIFECYCLE, field_key, metadata_key},
};

use super::TxStub;

/// The fields of a definition that Fabric reads with every use of private data, beside its metadata.
const FIELDS: [&str; 4] = ["Sequence", "EndorsementInfo", "ValidationInfo", "Collections"];

/// What the creator of a transaction may do with a collection.
#[derive(Clone, Copy, Debug)]
pub(super) struct Rights {
    read: bool,
    write: bool,
}

impl TxStub<'_, '_> {
    pub(super) fn may_read(&mut self, collection: &str) -> Result<(), StubError> {
        if self.rights(collection)?.read { Ok(()) } else { Err(self.refused("read", collection)) }
    }

    pub(super) fn may_write(&mut self, collection: &str) -> Result<(), StubError> {
        if self.rights(collection)?.write { Ok(()) } else { Err(self.refused("write", collection)) }
    }

    /// Everybody may read the hashes of a collection that exists.
    pub(super) fn may_read_hashes(&mut self, collection: &str) -> Result<(), StubError> {
        self.find_rights(collection)?.map(drop).ok_or_else(|| {
            StubError::Peer(format!(
                "collection [{collection}] not defined in the collection config for chaincode [{}]",
                self.namespace
            ))
        })
    }

    pub(super) fn may_purge(&mut self, collection: &str) -> Result<(), StubError> {
        let bundle = self.channel.bundle();
        if !bundle.application().is_some_and(|config| config.capabilities.purge_private_data()) {
            let text = "purge private data is not enabled, channel application capability of V2_5 \
                        or later is required";
            return Err(StubError::Peer(text.to_owned()));
        }
        if collection.is_empty() {
            return Err(StubError::Peer("only applicable for private data".to_owned()));
        }
        self.may_write(collection)
    }

    /// Fabric's text.
    fn refused(&self, right: &str, collection: &str) -> StubError {
        StubError::Peer(format!(
            "tx creator does not have {right} access permission on privatedata in \
             chaincodeName:{} collectionName: {collection}",
            self.namespace
        ))
    }

    /// The creator's rights; members have both, others what the collection does not keep to its members.
    fn rights(&mut self, collection: &str) -> Result<Rights, StubError> {
        self.find_rights(collection)?.ok_or_else(|| {
            let (channel, namespace) = (self.channel.id(), self.namespace);
            StubError::Peer(format!(
                "collection {channel}/{namespace}/{collection} could not be found"
            ))
        })
    }

    /// The same, or none if the collection does not exist.
    fn find_rights(&mut self, collection: &str) -> Result<Option<Rights>, StubError> {
        if let Some(known) = self.rights.get(collection) {
            return Ok(Some(*known));
        }
        // A chaincode that the init call invokes is not itself being initialised.
        if self.call.opened.is_init() && self.depth == 0 {
            let text = "private data APIs are not allowed in chaincode Init()";
            return Err(StubError::Peer(text.to_owned()));
        }
        if self.rights.is_empty() {
            self.read_definition().map_err(|error| StubError::Peer(error.to_string()))?;
        }
        let found = self.deployed.collection(&self.channel.bundle(), collection);
        let Some(found) = found else { return Ok(None) };
        let open = Rights { read: !found.member_only_read, write: !found.member_only_write };
        let is_member = (open.read && open.write) || found.admits(self.call.identity);
        let rights = if is_member { Rights { read: true, write: true } } else { open };
        self.rights.insert(collection.to_owned(), rights);
        Ok(Some(rights))
    }

    /// Records the reads of the definition that Fabric records, so that endorsements by its peers are equal, and a
    /// transaction that was simulated under another definition conflicts.
    fn read_definition(&mut self) -> Result<(), SimulationError> {
        let chaincode = self.namespace;
        self.simulator.get(LIFECYCLE, &metadata_key(chaincode))?;
        for field in FIELDS {
            self.simulator.get(LIFECYCLE, &field_key(chaincode, field))?;
        }
        Ok(())
    }
}
