//! What a contract function works with: the stub, the caller, and typed access to the state.

use std::cell::OnceCell;
use std::sync::Arc;

use bytes::Bytes;
use serde::{Serialize, de::DeserializeOwned};

use crate::argument::not_serialised;
use crate::{Caller, ContractError, Contracts, KeyValue, Stub, codes, key};

/// Somebody who acts in another's name; the contract that lets them has made sure that they may.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proxy {
    /// In whose name.
    pub principal: String,
    /// Who acts.
    pub agent: String,
    /// The principal's role, by which the function that is called is allowed.
    pub role: &'static str,
}

/// One call of a contract function.
pub struct Context<'a> {
    stub: &'a mut dyn Stub,
    caller: OnceCell<Arc<Caller>>,
    contracts: Option<&'a Contracts>,
    proxy: Option<Proxy>,
    trial: bool,
}

impl<'a> Context<'a> {
    /// Opens a call over what the peer gave.
    pub fn new(stub: &'a mut dyn Stub) -> Self {
        Self { stub, caller: OnceCell::new(), contracts: None, proxy: None, trial: false }
    }

    /// See [`Context::new`]; functions can then call others of the same chaincode.
    pub(crate) fn within(stub: &'a mut dyn Stub, contracts: &'a Contracts) -> Self {
        Self { contracts: Some(contracts), ..Self::new(stub) }
    }

    /// Runs another function of the chaincode in somebody's name, with all its own checks of role and arguments.
    ///
    /// Whoever acts for somebody cannot let a third act through them.
    pub fn call_for(
        &mut self,
        proxy: Proxy,
        function: &str,
        args: &[Bytes],
    ) -> Result<Bytes, ContractError> {
        let contracts = self.contracts.filter(|_| self.proxy.is_none());
        let contracts =
            contracts.ok_or_else(|| codes::FUNCTION.because("it cannot be called from here"))?;
        self.proxy = Some(proxy);
        let answer = contracts.find(function).and_then(|function| function.call(self, args));
        self.proxy = None;
        answer
    }

    /// See [`Context::call_for`]; refuses what would be refused, and keeps nothing of what would be written.
    pub fn try_for(
        &mut self,
        proxy: Proxy,
        function: &str,
        args: &[Bytes],
    ) -> Result<(), ContractError> {
        self.trial = true;
        let answer = self.call_for(proxy, function, args);
        self.trial = false;
        answer.map(drop)
    }

    /// Runs `read` on this chaincode's state on another channel; see [`Stub::read_channel`].
    pub fn on_channel<T>(
        &mut self,
        channel: &str,
        read: impl FnOnce(&mut Context<'_>) -> Result<T, ContractError>,
    ) -> Result<T, ContractError> {
        let (mut read, mut answer, contracts) = (Some(read), None, self.contracts);
        let mut once = |stub: &mut dyn Stub| {
            let mut context = Context { contracts, ..Context::new(stub) };
            answer = read.take().map(|read| read(&mut context));
        };
        let served = self.stub.read_channel(channel, &mut once);
        served.map_err(|error| codes::STALE.because(error.to_string()))?;
        answer.unwrap_or_else(|| Err(codes::PEER.because("the peer did not read the channel")))
    }

    /// Who acts in whose name; none if the signer acts for themselves.
    pub fn proxy(&self) -> Option<&Proxy> {
        self.proxy.as_ref()
    }

    /// The role in which somebody acts: their own, or that of the person in whose name they do.
    pub(crate) fn role(&self) -> Result<Option<&str>, ContractError> {
        match &self.proxy {
            Some(proxy) => Ok(Some(proxy.role)),
            None => Ok(self.caller()?.role()),
        }
    }

    /// The stub itself, for what this type does not wrap.
    pub fn stub(&mut self) -> &mut dyn Stub {
        self.stub
    }

    /// Who signed the transaction.
    pub fn caller(&self) -> Result<&Caller, ContractError> {
        if let Some(caller) = self.caller.get() {
            return Ok(caller);
        }
        let creator = self.stub.creator();
        let caller = match self.contracts {
            Some(contracts) => contracts.callers.read(creator),
            None => Caller::from_creator(creator).map(Arc::new),
        };
        let caller = caller.map_err(|e| codes::CREATOR.because(e.to_string()))?;
        Ok(self.caller.get_or_init(|| caller))
    }

    /// The transaction's time in seconds since 1970: the only clock a contract has.
    pub fn now(&self) -> i64 {
        self.stub.timestamp().seconds
    }

    /// The transaction's id.
    pub fn tx_id(&self) -> &str {
        self.stub.tx_id()
    }

    /// The channel.
    pub fn channel_id(&self) -> &str {
        self.stub.channel_id()
    }

    /// The committed bytes under a key.
    pub fn bytes(&mut self, key: &str) -> Result<Option<Bytes>, ContractError> {
        key::check(key)?;
        Ok(self.stub.get_state(key)?)
    }

    /// The committed object under a key.
    pub fn get<T: DeserializeOwned>(&mut self, key: &str) -> Result<Option<T>, ContractError> {
        match self.bytes(key)? {
            None => Ok(None),
            Some(value) => decode(&value).map(Some),
        }
    }

    /// The committed object under a key, outside the read set; see [`Stub::peek_state`].
    pub fn peek<T: DeserializeOwned>(&mut self, key: &str) -> Result<Option<T>, ContractError> {
        key::check(key)?;
        self.stub.peek_state(key)?.map(|value| decode(&value)).transpose()
    }

    /// Writes an object as JSON.
    pub fn put<T: Serialize>(&mut self, key: &str, value: &T) -> Result<(), ContractError> {
        let json = serde_json::to_vec(value).map_err(not_serialised)?;
        self.put_bytes(key, json)
    }

    /// Writes bytes.
    pub fn put_bytes(&mut self, key: &str, value: impl Into<Bytes>) -> Result<(), ContractError> {
        key::check(key)?;
        if self.trial {
            return Ok(());
        }
        Ok(self.stub.put_state(key, value.into())?)
    }

    /// Deletes a key.
    pub fn delete(&mut self, key: &str) -> Result<(), ContractError> {
        key::check(key)?;
        if self.trial {
            return Ok(());
        }
        Ok(self.stub.del_state(key)?)
    }

    /// Sets the key-level endorsement policy of a key.
    pub fn protect(&mut self, key: &str, policy: Bytes) -> Result<(), ContractError> {
        if self.trial {
            return Ok(());
        }
        Ok(self.stub.set_state_validation_parameter(key, policy)?)
    }

    /// Up to `limit` entries of simple keys, `start` included, `end` not; empty bounds are open.
    pub fn range(
        &mut self,
        start: &str,
        end: &str,
        limit: usize,
    ) -> Result<Vec<KeyValue>, ContractError> {
        let (start, end) = key::simple_bounds(start, end)?;
        Ok(self.stub.range(&start, &end, limit)?)
    }

    /// Up to `limit` entries whose composite keys begin with these parts.
    pub fn composite_range(
        &mut self,
        object_type: &str,
        attributes: &[&str],
        limit: usize,
    ) -> Result<Vec<KeyValue>, ContractError> {
        let (start, end) = key::composite_bounds(object_type, attributes)?;
        Ok(self.stub.range(&start, &end, limit)?)
    }

    /// Sets the transaction's event, its payload as JSON.
    pub fn event<T: Serialize>(&mut self, name: &str, payload: &T) -> Result<(), ContractError> {
        let json = serde_json::to_vec(payload).map_err(not_serialised)?;
        if self.trial {
            return Ok(());
        }
        Ok(self.stub.set_event(name, json.into())?)
    }
}

/// Reads a stored object.
pub(crate) fn decode<T: DeserializeOwned>(value: &[u8]) -> Result<T, ContractError> {
    serde_json::from_slice(value)
        .map_err(|e| codes::FAILED.because(format!("stored object cannot be read: {e}")))
}
