//! A typed call of one contract function. [`super::calls`] has a constructor for each function.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use carecord_health::homes::Target;
use carecord_health::ids::MspId;
use carecord_health::page::{PAGE_MAX, Page};
use futures::future::BoxFuture;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{Person, follow_bookmarks, json, parse};
use crate::{Contract, Error, ProposalBuilder};

/// A call with a result of type `T` that has not been sent yet.
///
/// It does not implement `Debug`, because transient fields hold keys and health data.
#[derive(Clone)]
#[must_use = "a call does nothing until it is sent"]
pub struct Call<T> {
    request: Request,
    decode: fn(&Bytes) -> Result<T, Error>,
}

/// The part of a call that does not depend on the result's type.
#[derive(Clone, Default)]
struct Request {
    function: &'static str,
    is_submit: bool,
    arguments: Vec<String>,
    transient: BTreeMap<String, Bytes>,
    organisations: BTreeSet<MspId>,
    gateway_chooses: bool,
}

/// Encodes an argument as contracts parse it: text without quotes, and everything else as JSON.
pub(super) fn encode(value: impl Serialize) -> Option<String> {
    let json = json(&value);
    serde_json::from_str(&json).unwrap_or(Some(json))
}

impl<T: DeserializeOwned> Call<T> {
    pub(super) fn submit(function: &'static str, arguments: Vec<Option<String>>) -> Self {
        Self {
            request: Request { is_submit: true, ..Request::new(function, arguments) },
            decode: parse,
        }
    }

    pub(super) fn evaluate(function: &'static str, arguments: Vec<Option<String>>) -> Self {
        Self { request: Request::new(function, arguments), decode: parse }
    }
}

impl<T> Call<T> {
    /// The function's name, as `contract:Function`.
    pub fn function(&self) -> &'static str {
        self.request.function
    }

    /// The encoded arguments.
    pub fn arguments(&self) -> &[String] {
        &self.request.arguments
    }

    /// Adds a field that the gateway and the endorsers see, and that blocks do not contain.
    pub fn transient(mut self, name: &str, value: impl Into<Bytes>) -> Self {
        self.request.transient.insert(name.to_owned(), value.into());
        self
    }

    /// Adds a transient field as JSON.
    ///
    /// # Panics
    ///
    /// If `value` has no JSON form. All types of the contracts have one.
    pub fn transient_json(self, name: &str, value: &(impl Serialize + ?Sized)) -> Self {
        self.transient(name, json(&value))
    }

    /// Names the organisations that endorse, as [`ProposalBuilder::organisations`] does.
    pub fn organisations<'a>(mut self, organisations: impl IntoIterator<Item = &'a MspId>) -> Self {
        self.request.organisations = organisations.into_iter().cloned().collect();
        self.request.gateway_chooses = false;
        self
    }

    /// Limits the gateway's choice of endorsers, as [`ProposalBuilder::among`] does.
    pub fn among<'a>(self, organisations: impl IntoIterator<Item = &'a MspId>) -> Self {
        let mut call = self.organisations(organisations);
        call.request.gateway_chooses = true;
        call
    }

    pub(super) fn ignore_result(self) -> Call<()> {
        Call { request: self.request, decode: |_| Ok(()) }
    }

    /// The call as a proposal, for callers who endorse and submit in separate steps.
    pub fn proposal(&self, contract: &Contract) -> ProposalBuilder {
        self.request.proposal(contract)
    }

    /// Evaluates the call, or submits it and waits for a valid commit, as the function is declared.
    ///
    /// It goes to the home channel that it belongs on, see [`Contract::routed`].
    pub async fn send(&self, contract: &Contract) -> Result<T, Error> {
        self.send_as_routed(&contract.routed_once()).await
    }

    /// Like [`Self::send`], but a contract without routing keeps to its own channel.
    pub(crate) async fn send_as_routed(&self, contract: &Contract) -> Result<T, Error> {
        (self.decode)(&self.request.send(contract.clone()).await?)
    }

    /// Reads the result of a proposal that was made from this call.
    pub(crate) fn decode(&self, result: &Bytes) -> Result<T, Error> {
        (self.decode)(result)
    }
}

impl Request {
    /// Omits absent arguments at the end, because an older peer may not know them.
    fn new(function: &'static str, mut arguments: Vec<Option<String>>) -> Self {
        while arguments.last() == Some(&None) {
            arguments.pop();
        }
        let arguments = arguments.into_iter().map(Option::unwrap_or_default).collect();
        Self { function, arguments, ..Self::default() }
    }

    fn proposal(&self, contract: &Contract) -> ProposalBuilder {
        let mut proposal = contract.proposal(self.function).arguments(self.arguments.clone());
        for (name, value) in &self.transient {
            proposal = proposal.transient(name, value.clone());
        }
        let names = self.organisations.iter().map(MspId::as_str);
        if self.gateway_chooses { proposal.among(names) } else { proposal.organisations(names) }
    }

    /// Boxed, so that the futures of all callers stay small.
    fn send(&self, contract: Contract) -> BoxFuture<'static, Result<Bytes, Error>> {
        let proposal = self.proposal(&contract);
        let is_submit = self.is_submit;
        Box::pin(async move {
            if is_submit { contract.commit(proposal).await } else { contract.query(proposal).await }
        })
    }
}

impl Person {
    /// Evaluates a call, or submits it and waits for a valid commit, as the function is declared.
    ///
    /// If endorsers refuse it for insufficient funds, it compacts the caller's credits and retries once.
    pub async fn call<T>(&self, call: Call<T>) -> Result<T, Error> {
        (call.decode)(&self.with_funds(|| call.request.send(self.contract.routed_once())).await?)
    }

    /// Evaluates a call, even if its function is declared as `submit`. The ledger does not change.
    pub async fn preview<T>(&self, mut call: Call<T>) -> Result<T, Error> {
        call.request.is_submit = false;
        call.send(&self.contract).await
    }

    /// Evaluates all pages of a list. `page` makes the call for a bookmark and a page size.
    pub async fn all_pages<T>(
        &self,
        page: impl Fn(&str, u32) -> Call<Page<T>>,
    ) -> Result<Vec<T>, Error> {
        let Request { function, arguments, .. } = page("", PAGE_MAX).request;
        let page = &page;
        let read = |me: Self| async move {
            follow_bookmarks(|after| me.preview(page(&after, PAGE_MAX))).await
        };
        Box::pin(self.whole_list(Target::of(function, &arguments), read)).await
    }

    /// Evaluates `call`, and fails unless peers of two organisations give the same answer.
    ///
    /// Transient fields are not sent, because any organisation may be asked.
    pub async fn agreed_call<T>(&self, call: Call<T>) -> Result<T, Error> {
        call.decode(&self.agreed(call.function(), call.arguments()).await?)
    }

    pub(super) async fn agreed_pages<T>(
        &self,
        page: impl Fn(&str, u32) -> Call<Page<T>>,
    ) -> Result<Vec<T>, Error> {
        follow_bookmarks(|after| self.agreed_call(page(&after, PAGE_MAX))).await
    }
}

#[cfg(test)]
mod tests {
    use carecord_health::ids::Id;
    use carecord_health::token::{Amount, Currency};

    use super::*;
    use crate::health::calls;

    #[test]
    fn ids_words_and_amounts_are_sent_without_quotes() {
        let to = Id::new("1".repeat(32)).unwrap();
        let call = calls::token::transfer(&to, &Currency::Care, &Amount(u128::MAX));
        assert_eq!(call.function(), "token:Transfer");
        assert_eq!(call.arguments(), [to.as_str(), "CARE", &u128::MAX.to_string()]);
        assert!(call.request.is_submit);
    }

    #[test]
    fn text_is_unchanged_and_other_values_are_json() {
        for text in ["", "null", "\"a\"\\\n"] {
            assert_eq!(encode(text).unwrap(), text);
        }
        assert_eq!(encode(-7).unwrap(), "-7");
        let page = Page { items: vec!["a"], next: String::new() };
        assert_eq!(encode(page).unwrap(), r#"{"items":["a"],"next":""}"#);
    }

    #[test]
    fn absent_arguments_are_omitted_only_at_the_end() {
        let call = calls::claims::statement("", 5, None);
        assert_eq!(call.arguments(), ["", "5"]);
        assert!(!call.request.is_submit);
        let request = Request::new("a:B", vec![None, encode(1), encode(""), None, None]);
        assert_eq!(request.arguments, ["", "1", ""]);
    }
}
