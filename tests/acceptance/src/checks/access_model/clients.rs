//! The three clients that carry requests out: the Rust SDK, the JavaScript SDK, and the `carecord` command.

mod command;
mod javascript;
mod link;
mod rust;

use std::time::Duration;

use carecord::error::Outcome;
use carecord_health::consent::{NewGrant, NewReferral};
use carecord_health::ids::Id;
use carecord_health::vocabulary::Purpose;
use futures::FutureExt;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::broken;
use super::cast::Org;
use super::network::Network;

pub(super) use javascript::Driver;

/// How long a request may take.
const TIMEOUT: Duration = Duration::from_secs(300);
/// The contracts' codes for something that exists already, is in another state, or is a key recovery that is not due.
const WRONG_STATE: [&str; 3] = ["CR-CC-040", "CR-CC-050", "CR-CC-055"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Client {
    Rust,
    JavaScript,
    Command,
}

/// A call by one user on one channel.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Request {
    pub(super) user: String,
    pub(super) channel: String,
    pub(super) action: Action,
    /// The arguments of the command that does the same, if there is one.
    #[serde(skip)]
    pub(super) command: Option<Vec<String>>,
}

/// What an SDK is asked to do. Records and grants are passed as the SDKs returned them.
#[derive(Clone, Debug, Serialize)]
#[serde(tag = "call", rename_all = "camelCase")]
pub(super) enum Action {
    Open {
        record: Id,
        purpose: Purpose,
    },
    Add {
        id: Id,
        patient: Id,
        content: String,
        tags: Vec<Id>,
    },
    Give {
        grant: NewGrant,
    },
    GiveFor {
        ward: Id,
        grant: NewGrant,
    },
    Revoke {
        grant: Value,
    },
    EndAccess {
        subject: Id,
    },
    Refer {
        grant: Value,
        referral: NewReferral,
    },
    Hide {
        record: Value,
    },
    Unhide {
        record: Value,
    },
    Erase {
        record: Id,
    },
    Withdraw {
        record: Id,
    },
    FinishRecovery,
    /// Registers the encryption key of a finished recovery in a circle.
    FollowRecovery,
    DeliverKeys,
    /// One transaction in a ward's name.
    ActFor {
        ward: Id,
        function: &'static str,
        argument: Id,
    },
    /// One transaction of the health contracts.
    Submit {
        function: &'static str,
        args: Vec<String>,
    },
}

/// How a client is interrupted.
#[derive(Clone, Copy, Debug)]
pub(super) struct Interruption {
    /// How far the request gets, from 0 to 1. Each client maps this to its messages; a short request may finish first.
    pub(super) depth: f64,
    pub(super) kind: InterruptionKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum InterruptionKind {
    Kill,
    /// The client loses its connections, to one organisation's peer or to all, and reports an error.
    Disconnect(Option<Org>),
}

/// How a request ended.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum Answer {
    Done(Value),
    Failed(Error),
    Killed,
}

#[derive(Clone, Debug, Deserialize)]
pub(super) struct Error {
    pub(super) code: String,
    pub(super) cause: String,
    pub(super) kind: ErrorKind,
    /// What the error says about its effect; `None` if it says nothing.
    pub(super) effect: Option<Effect>,
    pub(super) retryable: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum ErrorKind {
    /// The ledger decided against the request.
    Refused,
    /// The ledger permitted reading, and the vaults have no key for the reader.
    NoKey,
    Other,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Effect {
    None,
    Partial,
    Unknown,
}

/// All clients of one network.
#[derive(Clone, Copy)]
pub(super) struct Clients<'a> {
    pub(super) network: &'a Network,
    pub(super) driver: &'a Driver,
}

impl Clients<'_> {
    pub(super) async fn send(
        &self,
        client: Client,
        request: &Request,
        interruption: Option<Interruption>,
    ) -> Outcome<Answer> {
        let answer = match client {
            Client::Rust => rust::send(self.network.session(), request, interruption).boxed_local(),
            Client::JavaScript => self.driver.send(request, interruption).boxed_local(),
            Client::Command => command::send(self.network, request, interruption).boxed_local(),
        };
        let hangs = |_| broken(format!("{client:?} does not answer {request:?}"));
        tokio::time::timeout(TIMEOUT, answer).await.map_err(hangs)?
    }
}

impl Request {
    /// Whether a client has a way to carry this out.
    pub(super) fn suits(&self, client: Client) -> bool {
        match client {
            Client::Rust => true,
            Client::JavaScript => !matches!(
                self.action,
                Action::GiveFor { .. } | Action::FinishRecovery | Action::FollowRecovery
            ),
            Client::Command => self.command.is_some(),
        }
    }
}

impl Error {
    /// Whether the ledger decided against the request: for who made it, or for the state that something is in.
    pub(super) fn is_refusal(&self) -> bool {
        self.kind == ErrorKind::Refused || WRONG_STATE.contains(&self.code.as_str())
    }
}

impl Interruption {
    /// A number from `least` to `most`. Small ones are likelier, because most requests are short.
    fn between(self, least: u32, most: u32) -> u32 {
        let (least, most) = (f64::from(least), f64::from(most));
        (least * (most / least).powf(self.depth)).round() as u32
    }
}

impl std::fmt::Display for Answer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Done(_) => f.write_str("done"),
            Self::Killed => f.write_str("killed"),
            Self::Failed(Error { code, cause, effect: Some(effect), .. }) => {
                write!(f, "{code} with effect {effect:?}: {cause}")
            }
            Self::Failed(Error { code, cause, .. }) => write!(f, "{code}: {cause}"),
        }
    }
}
