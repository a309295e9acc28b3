//! The state as the contracts see it on a home channel, so that they run there unchanged.

use std::collections::BTreeMap;

use bytes::Bytes;
use carecord_chaincode::{
    Context, ContractError, KeyModification, KeyValue, Response, Stub, StubError, Timestamp,
    codes::CHANNEL,
};

use super::{
    confirmed::Confirmations,
    main_rows::MainRows,
    model::{Home, table},
    shared::{Source, source},
    unconfirmed::as_break_glass,
};
use crate::{filtered::Filtered, model::Orgs};

/// A home channel's stub, with people and organisations from the main channel, and without unconfirmed consent.
pub(crate) struct HomeView<'a> {
    stub: &'a mut dyn Stub,
    main: String,
    home: Home,
    main_rows: MainRows,
    confirmations: Confirmations,
    /// Whether the call tried to change what belongs to the main channel.
    is_misplaced: bool,
}

impl<'a> HomeView<'a> {
    pub(crate) fn new(
        stub: &'a mut dyn Stub,
        main: String,
        home: Home,
        main_rows: MainRows,
    ) -> Self {
        Self {
            stub,
            main,
            home,
            main_rows,
            confirmations: Confirmations::default(),
            is_misplaced: false,
        }
    }

    /// Completes the call of `function` that gave `answer`.
    pub(crate) fn finish(
        self,
        function: &str,
        answer: Result<Bytes, ContractError>,
    ) -> Result<Bytes, ContractError> {
        if self.is_misplaced {
            return Err(CHANNEL.because("this call changes a registration on the main channel"));
        }
        if answer.is_ok() && function != "consent:BreakGlass" {
            self.confirmations.store(&mut Context::new(self.stub))?;
        }
        answer
    }

    /// The value that counts under a key. `stored` reads the home channel's own.
    fn read(
        &mut self,
        key: &str,
        stored: impl FnOnce(&mut dyn Stub) -> Result<Option<Bytes>, StubError>,
    ) -> Result<Option<Bytes>, StubError> {
        let at_home = match source(key) {
            // Key-level policies and key-share holders are chosen from this list.
            _ if table(key) == "orgs" => {
                let holders = Orgs { msps: self.home.holders().cloned().collect() };
                return Ok(serde_json::to_vec(&holders).ok().map(Bytes::from));
            }
            Source::Home => {
                let value = stored(self.stub)?;
                return value.map_or(Ok(None), |value| self.filter(key, value));
            }
            Source::Both => stored(self.stub)?.map(Vec::from),
            Source::Main => None,
        };
        match self.main_rows.0.get(key) {
            Some(known) => Ok(known.clone()),
            None => self.on_main(|main, rows| rows.read(main, key, at_home.clone())),
        }
    }

    fn on_main<T>(
        &mut self,
        read: impl Fn(&mut dyn Stub, &mut MainRows) -> Result<T, StubError>,
    ) -> Result<T, StubError> {
        let mut answer = Err(StubError::Unavailable("the main channel"));
        self.stub.read_channel(&self.main, &mut |main| answer = read(main, &mut self.main_rows))?;
        answer
    }

    fn note_write(&mut self, key: &str, value: &Bytes) {
        self.is_misplaced |= source(key) == Source::Main;
        self.confirmations.note_write(key, value);
    }
}

impl Filtered for HomeView<'_> {
    fn unfiltered(&mut self) -> &mut dyn Stub {
        self.stub
    }

    fn filter(&mut self, key: &str, value: Bytes) -> Result<Option<Bytes>, StubError> {
        let value = self.home.with_current_keepers(key, value);
        match self.confirmations.covers(self.stub, key, &value)? {
            true => Ok(Some(value)),
            false => as_break_glass(self, key, &value),
        }
    }
}

impl Stub for HomeView<'_> {
    fn get_state(&mut self, key: &str) -> Result<Option<Bytes>, StubError> {
        self.read(key, |stub| stub.get_state(key))
    }

    fn peek_state(&mut self, key: &str) -> Result<Option<Bytes>, StubError> {
        self.read(key, |stub| stub.peek_state(key))
    }

    fn put_state(&mut self, key: &str, value: Bytes) -> Result<(), StubError> {
        self.note_write(key, &value);
        self.stub.put_state(key, value)
    }

    fn del_state(&mut self, key: &str) -> Result<(), StubError> {
        self.note_write(key, &Bytes::new());
        self.stub.del_state(key)
    }

    fn range(&mut self, start: &str, end: &str, limit: usize) -> Result<Vec<KeyValue>, StubError> {
        if source(start) == Source::Main {
            return self.on_main(|main, _| main.range(start, end, limit));
        }
        self.filtered_range(start, end, limit)
    }

    fn history(&mut self, _: &str, _: usize) -> Result<Vec<KeyModification>, StubError> {
        Err(StubError::Unavailable("the history of a key"))
    }

    fn args(&self) -> &[Bytes] {
        self.stub.args()
    }

    fn tx_id(&self) -> &str {
        self.stub.tx_id()
    }

    fn channel_id(&self) -> &str {
        self.stub.channel_id()
    }

    fn creator(&self) -> &Bytes {
        self.stub.creator()
    }

    fn timestamp(&self) -> Timestamp {
        self.stub.timestamp()
    }

    fn transient(&self) -> &BTreeMap<String, Bytes> {
        self.stub.transient()
    }

    fn get_state_validation_parameter(&mut self, key: &str) -> Result<Option<Bytes>, StubError> {
        self.stub.get_state_validation_parameter(key)
    }

    fn set_state_validation_parameter(
        &mut self,
        key: &str,
        policy: Bytes,
    ) -> Result<(), StubError> {
        self.stub.set_state_validation_parameter(key, policy)
    }

    fn invoke_chaincode(&mut self, chaincode: &str, args: Vec<Bytes>, channel: &str) -> Response {
        self.stub.invoke_chaincode(chaincode, args, channel)
    }

    fn set_event(&mut self, name: &str, payload: Bytes) -> Result<(), StubError> {
        self.stub.set_event(name, payload)
    }

    fn read_channel(
        &mut self,
        channel: &str,
        read: &mut dyn FnMut(&mut dyn Stub),
    ) -> Result<(), StubError> {
        self.stub.read_channel(channel, read)
    }

    fn is_member(&self, msp_id: &str) -> bool {
        self.stub.is_member(msp_id)
    }
}
