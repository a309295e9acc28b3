//! A request that brought no usable answer: whether the server refused it, or it failed and may work later.

use bytes::Bytes;
use carecord_client::error::Failure;
use carecord_proto::outside::Class;
use hyper::{Response, StatusCode};
use serde_json::Value;

use super::gap::{Cause, Extent, Gap};
use super::http::{self, Refusal};
use super::unusable;
use crate::resource::{items, texts, word};

/// Issue codes with which a server says that the client may not see something. The numbers are Epic's.
const DENIAL_CODES: [&str; 8] =
    ["forbidden", "security", "suppressed", "login", "expired", "4118", "4119", "59204"];
/// Issue codes with which a server says that it gave up. 4127 is Epic's code for too many results.
const FAILURE_CODES: [&str; 5] = ["timeout", "transient", "throttled", "exception", "no-store"];
const TRUNCATION_CODES: [&str; 3] = ["incomplete", "too-costly", "4127"];
/// Words with which a warning under a general code says that results are missing.
const LOSS_PHRASES: [&str; 5] =
    ["not authorized", "not authorised", "not been included", "withheld", "truncated"];

/// After this many refusals or failures in a row, similar requests are not sent.
const REFUSALS_IN_A_ROW_MAX: usize = 25;
const FAILURES_IN_A_ROW_MAX: usize = 3;

#[derive(Clone)]
pub(super) struct Trouble {
    pub(super) failure: Failure,
    /// None if the response is not the FHIR server's own, or if there is no response.
    pub(super) status: Option<StatusCode>,
    /// The codes of the server's OperationOutcome.
    codes: Vec<String>,
}

/// Counts troubles in a row, so that a lost permission or an outage does not cost a request for each resource.
#[derive(Default)]
pub(super) struct Streak {
    count: usize,
    last: Option<Trouble>,
}

impl Trouble {
    /// None for a success.
    pub(super) fn of(answer: &Response<Bytes>) -> Option<Self> {
        let refusal = Refusal::of(answer)?;
        let outcome: Value = serde_json::from_slice(answer.body()).unwrap_or_default();
        // A page of HTML is a proxy's, which knows nothing of resources.
        let is_foreign =
            http::is_from_elsewhere(answer) || answer.body().trim_ascii_start().starts_with(b"<");
        Some(Self {
            failure: refusal.failure(),
            status: (!is_foreign || refusal.is_denial()).then_some(refusal.status),
            codes: items(&outcome["issue"]).iter().flat_map(codes).collect(),
        })
    }

    /// What an OperationOutcome in a successful response says is missing, if anything. Most only remark on the request.
    pub(super) fn of_outcome(outcome: &Value, answer: &Response<Bytes>) -> Option<Self> {
        Self::of_issues(outcome, http::request_of(answer))
    }

    /// The same for an OperationOutcome in a file of an export, as a gap of any type.
    pub(super) fn gap_in_export(outcome: &Value, file: &str) -> Option<Gap> {
        let trouble = Self::of_issues(outcome, "the export")?;
        let cause = match trouble.cause() {
            Cause::Refused if !trouble.is_denial() && !trouble.has_code(&["not-supported"]) => {
                Cause::Failed
            }
            cause => cause,
        };
        Some(Gap { cause, ..trouble.gap(Extent::Anything, file) })
    }

    fn of_issues(outcome: &Value, request: &str) -> Option<Self> {
        let is_error = |issue: &Value| matches!(word(issue, "severity"), "error" | "fatal");
        let tells_of_loss = |issue: &&Value| {
            let known = DENIAL_CODES.iter().chain(&FAILURE_CODES).chain(&TRUNCATION_CODES);
            is_error(issue)
                || warns_of_loss(issue)
                || known.into_iter().any(|it| codes(issue).iter().any(|own| own == it))
        };
        let issues = Vec::from_iter(items(&outcome["issue"]).iter().filter(tells_of_loss));
        let reason = http::reason_of(&serde_json::json!({"issue": issues}));
        let cause = format!(
            "{request}: the server says that its answer is incomplete ({})",
            reason.as_deref().unwrap_or("no reason given")
        );
        (!issues.is_empty()).then(|| Self {
            failure: unusable(cause),
            status: Some(match issues.iter().any(|it| is_error(it)) {
                true => StatusCode::BAD_REQUEST,
                false => StatusCode::OK,
            }),
            codes: issues.into_iter().flat_map(codes).collect(),
        })
    }

    /// A successful response that lacks something.
    pub(super) fn withheld(cause: String) -> Self {
        Self { failure: unusable(cause), status: Some(StatusCode::OK), codes: Vec::new() }
    }

    pub(super) fn has_status(&self, statuses: &[u16]) -> bool {
        self.status.is_some_and(|it| statuses.contains(&it.as_u16()))
    }

    pub(super) fn has_code(&self, codes: &[&str]) -> bool {
        self.codes.iter().any(|it| codes.contains(&it.as_str()))
    }

    /// Whether the client lacks a permission.
    pub(super) fn is_denial(&self) -> bool {
        self.has_status(&[401, 403]) || self.has_code(&DENIAL_CODES)
    }

    pub(super) fn cause(&self) -> Cause {
        match self.status.map(|it| it.as_u16()) {
            _ if self.has_code(&FAILURE_CODES) && self.has_status(&[200]) => Cause::Failed,
            Some(200) => Cause::Withheld,
            _ if self.class() == Class::Permanent => Cause::Refused,
            _ => Cause::Failed,
        }
    }

    fn class(&self) -> Class {
        match self.status.filter(|it| it.as_u16() >= 400) {
            _ if self.has_code(&FAILURE_CODES[..3]) => Class::Temporary,
            Some(status) => Class::of_status(status.as_u16()),
            None => Class::Unknown,
        }
    }

    /// `what` names the affected part for the operator.
    pub(super) fn gap(&self, extent: Extent, what: &str) -> Gap {
        Gap::new(extent, self.cause(), what, self.failure.placed_cause())
    }
}

impl From<Failure> for Trouble {
    fn from(failure: Failure) -> Self {
        Self { failure, status: None, codes: Vec::new() }
    }
}

impl Streak {
    pub(super) fn note(&mut self, trouble: Option<&Trouble>) {
        self.count = if trouble.is_some() { self.count + 1 } else { 0 };
        self.last = trouble.cloned();
    }

    /// The last trouble, if there were too many to go on.
    pub(super) fn too_long(&self) -> Option<&Trouble> {
        self.last.as_ref().filter(|it| match it.failure.is_of_network() {
            true => self.count >= FAILURES_IN_A_ROW_MAX,
            false => self.count >= REFUSALS_IN_A_ROW_MAX,
        })
    }
}

fn warns_of_loss(issue: &Value) -> bool {
    let text = issue.to_string().to_lowercase();
    issue["severity"] == "warning" && LOSS_PHRASES.iter().any(|it| text.contains(it))
}

fn codes(issue: &Value) -> Vec<String> {
    let own = texts(issue, "code").into_iter().chain(texts(issue, "details.coding.code"));
    own.map(str::to_owned).collect()
}
