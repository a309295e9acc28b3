//! The writes of one call. They arrive one by one or in batches, and follow the same rules.

use bytes::Bytes;
use carecord_chaincode::Stub;
use carecord_proto::protos::{
    DelState, PutState, PutStateMetadata, StateMetadata, WriteBatchState, WriteRecord,
    chaincode_message::Type, write_record::Type as Operation,
};
use prost::Message;

use super::{Served, named};
use crate::{
    chaincode::{
        invoke::INITIALIZED_KEY,
        stub::{TxStub, cursor::Failure},
    },
    config::MAX_WRITTEN_BYTES,
};

/// Counts what one call has written.
#[derive(Default)]
pub(super) struct Writes {
    bytes: usize,
}

impl Writes {
    /// Applies the writes of one message.
    pub(super) fn serve(
        &mut self,
        stub: &mut TxStub<'_, '_>,
        kind: Type,
        payload: Bytes,
    ) -> Served {
        for record in records(kind, payload)? {
            self.apply(stub, record)?;
        }
        Ok(Bytes::new())
    }

    fn apply(&mut self, stub: &mut TxStub<'_, '_>, record: WriteRecord) -> Result<(), Failure> {
        let operation = record.r#type();
        let WriteRecord { key, value, collection, metadata, .. } = record;
        self.bytes += key.len() + value.len() + metadata.as_ref().map_or(0, Message::encoded_len);
        if self.bytes > MAX_WRITTEN_BYTES {
            return Err(format!("a call may write {MAX_WRITTEN_BYTES} bytes").into());
        }
        if collection.is_empty() && key == INITIALIZED_KEY {
            return Err("only the peer writes the key that records the init call".into());
        }
        match (operation, named(&collection)) {
            (Operation::PutState, None) => stub.put_state(&key, value)?,
            (Operation::PutState, Some(name)) => stub.put_private_data(name, &key, value)?,
            (Operation::DelState, None) => stub.del_state(&key)?,
            (Operation::DelState, Some(name)) => stub.del_private_data(name, &key)?,
            (Operation::PurgePrivateData, _) => stub.purge_private_data(&collection, &key)?,
            (Operation::PutStateMetadata, collection) => {
                let StateMetadata { metakey, value } = metadata.ok_or("the metadata is missing")?;
                stub.set_metadata(collection, &key, (&metakey, value))?;
            }
            (Operation::Undefined, _) => return Err("unknown operation type".into()),
        }
        Ok(())
    }
}

fn records(kind: Type, payload: Bytes) -> Result<Vec<WriteRecord>, Failure> {
    // The protocol gives an operation the same number as its message.
    let record = WriteRecord { r#type: kind.into(), ..WriteRecord::default() };
    Ok(match kind {
        Type::PutState => {
            let PutState { key, value, collection } = PutState::decode(payload)?;
            vec![WriteRecord { key, value, collection, ..record }]
        }
        Type::PutStateMetadata => {
            let PutStateMetadata { key, collection, metadata } = PutStateMetadata::decode(payload)?;
            vec![WriteRecord { key, collection, metadata, ..record }]
        }
        Type::DelState | Type::PurgePrivateData => {
            let DelState { key, collection } = DelState::decode(payload)?;
            vec![WriteRecord { key, collection, ..record }]
        }
        _ => WriteBatchState::decode(payload)?.rec,
    })
}
