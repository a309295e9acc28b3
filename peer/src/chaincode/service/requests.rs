//! What a chaincode service asks for during a call, and what it gets: the messages of Fabric's shims.

mod iterators;
mod writes;

use bytes::Bytes;
use carecord_chaincode::Stub;
use carecord_comm::MAX_MESSAGE_BYTES;
use carecord_proto::protos::{
    ChaincodeAdditionalParams, ChaincodeInput, ChaincodeMessage, ChaincodeSpec, GetHistoryForKey,
    GetQueryResult, GetState, GetStateByRange, GetStateMetadata, GetStateMultiple,
    GetStateMultipleResult, QueryStateClose, QueryStateNext, Response, StateMetadata,
    StateMetadataResult, chaincode_message::Type,
};
use prost::Message;

use self::{
    iterators::{Iterators, Page},
    writes::Writes,
};
use crate::{
    chaincode::stub::{TxStub, cursor::Failure},
    config::MAX_RANGE_ROWS,
};

/// What a request gives, or why it failed.
type Served = Result<Bytes, Failure>;

/// The most reads or writes that a shim is asked to put into one message; Fabric's default.
const KEYS_PER_MESSAGE: u32 = 1_000;

/// A larger request is not served in the runtime's thread.
const QUICK_BYTES: usize = 16 << 10;

/// What one call has asked for so far.
#[derive(Default)]
pub(super) struct Requests {
    writes: Writes,
    iterators: Iterators,
}

/// The payload of READY. It tells a shim that it may batch reads and writes.
pub(super) fn ready_parameters() -> Bytes {
    let parameters = ChaincodeAdditionalParams {
        use_write_batch: true,
        max_size_write_batch: KEYS_PER_MESSAGE,
        use_get_multiple_keys: true,
        max_size_get_multiple_keys: KEYS_PER_MESSAGE,
    };
    parameters.encode_to_vec().into()
}

/// Whether serving a request takes less time than a change of threads.
pub(super) fn is_quick(asked: &ChaincodeMessage) -> bool {
    use Type::{DelState, GetState, PutState, WriteBatchState};
    matches!(asked.r#type(), GetState | PutState | DelState | WriteBatchState)
        && asked.payload.len() <= QUICK_BYTES
}

/// The first message of a call. The shim finds creator, transient data and time in the client's own bytes.
pub(super) fn opening(stub: &TxStub<'_, '_>, is_init: bool) -> ChaincodeMessage {
    let kind = if is_init { Type::Init } else { Type::Transaction };
    let input = ChaincodeInput { args: stub.args().to_vec(), is_init, ..ChaincodeInput::default() };
    let proposal = Some(stub.proposal().clone());
    ChaincodeMessage { proposal, ..message(stub, kind, input.encode_to_vec()) }
}

fn message(stub: &TxStub<'_, '_>, kind: Type, payload: impl Into<Bytes>) -> ChaincodeMessage {
    ChaincodeMessage {
        r#type: kind.into(),
        payload: payload.into(),
        txid: stub.tx_id().to_owned(),
        channel_id: stub.channel_id().to_owned(),
        ..ChaincodeMessage::default()
    }
}

/// An empty collection name means the public state.
fn named(collection: &str) -> Option<&str> {
    Some(collection).filter(|name| !name.is_empty())
}

fn get(stub: &mut TxStub<'_, '_>, collection: &str, key: &str) -> Served {
    let value = match named(collection) {
        None => stub.get_state(key)?,
        Some(collection) => stub.get_private_data(collection, key)?,
    };
    Ok(value.unwrap_or_default())
}

fn get_multiple(stub: &mut TxStub<'_, '_>, asked: &GetStateMultiple) -> Served {
    let (mut values, mut bytes) = (Vec::new(), 0);
    for key in &asked.keys {
        let value = get(stub, &asked.collection, key)?;
        bytes += value.len();
        if bytes > MAX_MESSAGE_BYTES {
            let text = format!("the values exceed {MAX_MESSAGE_BYTES} bytes: ask for fewer keys");
            return Err(text.into());
        }
        values.push(value);
    }
    Ok(GetStateMultipleResult { values }.encode_to_vec().into())
}

fn get_metadata(stub: &mut TxStub<'_, '_>, asked: &GetStateMetadata) -> Served {
    let entries = stub.metadata(named(&asked.collection), &asked.key)?.into_iter();
    let entries = entries.map(|(metakey, value)| StateMetadata { metakey, value }).collect();
    Ok(StateMetadataResult { entries }.encode_to_vec().into())
}

/// The answer is the message with which the called chaincode ended.
fn invoke(stub: &mut TxStub<'_, '_>, spec: ChaincodeSpec) -> Served {
    let name = spec.chaincode_id.unwrap_or_default().name;
    let args = spec.input.unwrap_or_default().args;
    let answer = stub.call_chaincode(&name, &args, "")?;
    let carecord_chaincode::Response { status, message: text, payload } = answer;
    let answer = Response { status, message: text, payload };
    Ok(message(stub, Type::Completed, answer.encode_to_vec()).encode_to_vec().into())
}

// === impl Requests ===

impl Requests {
    /// The answer to one request: RESPONSE, or ERROR with the text that Fabric's peer gives.
    pub(super) fn answer(
        &mut self,
        stub: &mut TxStub<'_, '_>,
        asked: ChaincodeMessage,
    ) -> ChaincodeMessage {
        let kind = asked.r#type();
        match self.serve(stub, kind, asked.payload) {
            Ok(payload) => message(stub, Type::Response, payload),
            Err(reason) => {
                let (kind, tx_id) = (kind.as_str_name(), stub.tx_id());
                let text = format!("{kind} failed: transaction ID: {tx_id}: {reason}");
                message(stub, Type::Error, text)
            }
        }
    }

    fn serve(&mut self, stub: &mut TxStub<'_, '_>, kind: Type, payload: Bytes) -> Served {
        match kind {
            Type::GetState => {
                let GetState { key, collection } = GetState::decode(payload)?;
                get(stub, &collection, &key)
            }
            Type::GetStateMultiple => get_multiple(stub, &GetStateMultiple::decode(payload)?),
            Type::GetPrivateDataHash => {
                let GetState { key, collection } = GetState::decode(payload)?;
                Ok(stub.get_private_data_hash(&collection, &key)?.unwrap_or_default())
            }
            Type::GetStateMetadata => get_metadata(stub, &GetStateMetadata::decode(payload)?),
            Type::PutState
            | Type::DelState
            | Type::PurgePrivateData
            | Type::PutStateMetadata
            | Type::WriteBatchState => self.writes.serve(stub, kind, payload),
            Type::GetStateByRange => self.range(stub, GetStateByRange::decode(payload)?),
            Type::GetHistoryForKey => {
                let cursor = stub.history_cursor(&GetHistoryForKey::decode(payload)?.key)?;
                self.iterators.open(stub, cursor, MAX_RANGE_ROWS, false)
            }
            Type::QueryStateNext => self.iterators.next(stub, QueryStateNext::decode(payload)?.id),
            Type::QueryStateClose => Ok(self.iterators.close(QueryStateClose::decode(payload)?.id)),
            Type::GetQueryResult => self.query(stub, GetQueryResult::decode(payload)?),
            Type::InvokeChaincode => invoke(stub, ChaincodeSpec::decode(payload)?),
            other => {
                Err(format!("the peer does not know the request {}", other.as_str_name()).into())
            }
        }
    }

    fn query(&mut self, stub: &mut TxStub<'_, '_>, asked: GetQueryResult) -> Served {
        let page = Page::of(asked.metadata)?;
        let results =
            stub.open_query(&asked.collection, &asked.query, page.size, &page.bookmark)?;
        // The query ends its own page, and fails if it has too many results.
        self.iterators.open(stub, Box::new(results), usize::MAX, page.is_set())
    }

    fn range(&mut self, stub: &mut TxStub<'_, '_>, asked: GetStateByRange) -> Served {
        let GetStateByRange { start_key, end_key, collection, metadata } = asked;
        let page = Page::of(metadata)?;
        if !collection.is_empty() {
            // Fabric does not paginate a collection. A page size only limits the rows.
            let cursor = stub.private_range_cursor(collection, start_key, end_key)?;
            return self.iterators.open(stub, cursor, page.limit(), false);
        }
        let start = if page.bookmark.is_empty() { &start_key } else { &page.bookmark };
        let cursor = stub.range_cursor(start, &end_key, page.is_set().then_some(page.size))?;
        self.iterators.open(stub, cursor, page.limit(), page.is_set())
    }
}
