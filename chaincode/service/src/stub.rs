//! The [`Stub`] of a service: each method is a request to the peer.

use std::{
    collections::BTreeMap,
    panic::{AssertUnwindSafe, catch_unwind},
};

use bytes::Bytes;
use carecord_chaincode::{
    Chaincode, KeyModification, KeyValue, QueryPage, Response, Stub, StubError, Timestamp,
};
use carecord_proto::{
    proposal::Opened,
    protos::{
        self, ChaincodeEvent, ChaincodeId, ChaincodeInput, ChaincodeMessage, ChaincodeSpec,
        DelState, GetQueryResult, GetState, GetStateMetadata, PutState, PutStateMetadata,
        QueryMetadata, StateMetadata, StateMetadataResult, chaincode_message::Type,
    },
};
use prost::Message;

use crate::{
    call::{Call, decode, payload_of},
    queries,
};

/// The collection name of the public state.
const PUBLIC: &str = "";
/// The metadata entry that holds a key's endorsement policy.
const VALIDATION_PARAMETER: &str = "VALIDATION_PARAMETER";

struct RemoteStub<'a> {
    call: &'a Call,
    /// They differ from the proposal's when another chaincode is the caller.
    args: Vec<Bytes>,
    proposal: Opened,
    event: Option<ChaincodeEvent>,
}

/// Runs a call, and returns the message that ends it.
pub(crate) fn execute(chaincode: &dyn Chaincode, call: &Call) -> ChaincodeMessage {
    let mut stub = match RemoteStub::open(call) {
        Ok(stub) => stub,
        Err(error) => return call.message(Type::Error, error.to_string()),
    };
    let invoked = catch_unwind(AssertUnwindSafe(|| chaincode.invoke(&mut stub)));
    let Ok(Response { status, message, payload }) = invoked else {
        return call.message(Type::Error, "the chaincode panicked");
    };
    let response = protos::Response { status, message, payload }.encode_to_vec();
    ChaincodeMessage { chaincode_event: stub.event, ..call.message(Type::Completed, response) }
}

/// The peer would take an empty name for the public state, and publish a private value.
fn private(collection: &str) -> Result<&str, StubError> {
    match collection {
        PUBLIC => Err(StubError::Peer("the collection name is empty".to_owned())),
        name => Ok(name),
    }
}

impl<'a> RemoteStub<'a> {
    fn open(call: &'a Call) -> Result<Self, StubError> {
        let ChaincodeInput { args, .. } = decode(call.opening.payload.clone())?;
        let signed =
            call.opening.proposal.as_ref().ok_or(StubError::Unavailable("the proposal"))?;
        let proposal = Opened::open(signed).map_err(|error| StubError::Peer(error.to_string()))?;
        Ok(Self { call, args, proposal, event: None })
    }

    fn get(&self, kind: Type, collection: &str, key: &str) -> Result<Option<Bytes>, StubError> {
        let request = GetState { key: key.to_owned(), collection: collection.to_owned() };
        Ok(Some(self.call.ask(kind, &request)?).filter(|value| !value.is_empty()))
    }

    fn put(&self, collection: &str, key: &str, value: Bytes) -> Result<(), StubError> {
        let request = PutState { key: key.to_owned(), value, collection: collection.to_owned() };
        self.call.ask(Type::PutState, &request).map(drop)
    }

    fn delete(&self, kind: Type, collection: &str, key: &str) -> Result<(), StubError> {
        let request = DelState { key: key.to_owned(), collection: collection.to_owned() };
        self.call.ask(kind, &request).map(drop)
    }

    fn policy(&self, collection: &str, key: &str) -> Result<Option<Bytes>, StubError> {
        let request = GetStateMetadata { key: key.to_owned(), collection: collection.to_owned() };
        let found: StateMetadataResult = decode(self.call.ask(Type::GetStateMetadata, &request)?)?;
        let entry = found.entries.into_iter().find(|entry| entry.metakey == VALIDATION_PARAMETER);
        Ok(entry.map(|entry| entry.value))
    }

    fn set_policy(&self, collection: &str, key: &str, value: Bytes) -> Result<(), StubError> {
        let request = PutStateMetadata {
            key: key.to_owned(),
            collection: collection.to_owned(),
            metadata: Some(StateMetadata { metakey: VALIDATION_PARAMETER.to_owned(), value }),
        };
        self.call.ask(Type::PutStateMetadata, &request).map(drop)
    }

    fn invoke(&self, name: String, args: Vec<Bytes>) -> Result<Response, StubError> {
        let request = ChaincodeSpec {
            chaincode_id: Some(ChaincodeId { name, ..ChaincodeId::default() }),
            input: Some(ChaincodeInput { args, ..ChaincodeInput::default() }),
            ..ChaincodeSpec::default()
        };
        let last = decode(self.call.ask(Type::InvokeChaincode, &request)?)?;
        let protos::Response { status, message, payload } = decode(payload_of(last)?)?;
        Ok(Response { status, message, payload })
    }
}

impl Stub for RemoteStub<'_> {
    fn args(&self) -> &[Bytes] {
        &self.args
    }

    fn tx_id(&self) -> &str {
        &self.call.opening.txid
    }

    fn channel_id(&self) -> &str {
        &self.call.opening.channel_id
    }

    fn creator(&self) -> &Bytes {
        &self.proposal.signature_header.creator
    }

    fn timestamp(&self) -> Timestamp {
        let timestamp = self.proposal.channel_header.timestamp.unwrap_or_default();
        Timestamp { seconds: timestamp.seconds, nanos: timestamp.nanos }
    }

    fn transient(&self) -> &BTreeMap<String, Bytes> {
        self.proposal.transient()
    }

    fn get_state(&mut self, key: &str) -> Result<Option<Bytes>, StubError> {
        self.get(Type::GetState, PUBLIC, key)
    }

    fn put_state(&mut self, key: &str, value: Bytes) -> Result<(), StubError> {
        self.put(PUBLIC, key, value)
    }

    fn del_state(&mut self, key: &str) -> Result<(), StubError> {
        self.delete(Type::DelState, PUBLIC, key)
    }

    fn range(&mut self, start: &str, end: &str, limit: usize) -> Result<Vec<KeyValue>, StubError> {
        queries::range(self.call, PUBLIC, (start, end), limit)
    }

    fn history(&mut self, key: &str, limit: usize) -> Result<Vec<KeyModification>, StubError> {
        queries::history(self.call, key, limit)
    }

    fn query(
        &mut self,
        collection: &str,
        query: &str,
        page_size: i32,
        bookmark: &str,
    ) -> Result<QueryPage, StubError> {
        let page = QueryMetadata { page_size, bookmark: bookmark.to_owned() };
        let request = GetQueryResult {
            query: query.to_owned(),
            collection: collection.to_owned(),
            metadata: page.encode_to_vec().into(),
        };
        queries::rich(self.call, &request)
    }

    fn get_state_validation_parameter(&mut self, key: &str) -> Result<Option<Bytes>, StubError> {
        self.policy(PUBLIC, key)
    }

    fn set_state_validation_parameter(
        &mut self,
        key: &str,
        policy: Bytes,
    ) -> Result<(), StubError> {
        self.set_policy(PUBLIC, key, policy)
    }

    fn invoke_chaincode(&mut self, chaincode: &str, args: Vec<Bytes>, channel: &str) -> Response {
        let name = if channel.is_empty() {
            chaincode.to_owned()
        } else {
            format!("{chaincode}/{channel}")
        };
        self.invoke(name, args).unwrap_or_else(|error| Response::error(error.to_string()))
    }

    fn set_event(&mut self, name: &str, payload: Bytes) -> Result<(), StubError> {
        if name.is_empty() {
            return Err(StubError::Peer("the event name is empty".to_owned()));
        }
        let event_name = name.to_owned();
        self.event = Some(ChaincodeEvent { event_name, payload, ..ChaincodeEvent::default() });
        Ok(())
    }

    /// The protocol has no such request, so no membership can be confirmed.
    fn is_member(&self, _msp_id: &str) -> bool {
        false
    }

    fn get_private_data(
        &mut self,
        collection: &str,
        key: &str,
    ) -> Result<Option<Bytes>, StubError> {
        self.get(Type::GetState, private(collection)?, key)
    }

    fn get_private_data_hash(
        &mut self,
        collection: &str,
        key: &str,
    ) -> Result<Option<Bytes>, StubError> {
        self.get(Type::GetPrivateDataHash, private(collection)?, key)
    }

    fn put_private_data(
        &mut self,
        collection: &str,
        key: &str,
        value: Bytes,
    ) -> Result<(), StubError> {
        self.put(private(collection)?, key, value)
    }

    fn del_private_data(&mut self, collection: &str, key: &str) -> Result<(), StubError> {
        self.delete(Type::DelState, private(collection)?, key)
    }

    fn purge_private_data(&mut self, collection: &str, key: &str) -> Result<(), StubError> {
        self.delete(Type::PurgePrivateData, private(collection)?, key)
    }

    fn private_range(
        &mut self,
        collection: &str,
        start: &str,
        end: &str,
        limit: usize,
    ) -> Result<Vec<KeyValue>, StubError> {
        queries::range(self.call, private(collection)?, (start, end), limit)
    }

    fn get_private_data_validation_parameter(
        &mut self,
        collection: &str,
        key: &str,
    ) -> Result<Option<Bytes>, StubError> {
        self.policy(private(collection)?, key)
    }

    fn set_private_data_validation_parameter(
        &mut self,
        collection: &str,
        key: &str,
        policy: Bytes,
    ) -> Result<(), StubError> {
        self.set_policy(private(collection)?, key, policy)
    }
}
