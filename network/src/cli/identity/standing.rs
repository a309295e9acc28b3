//! What the ledger says about an id, for commands that also work without a network.

use std::time::Duration;

use carecord_health::error::ABSENT;
use carecord_health::identity::PublicSubject;
use carecord_health::ids::Id;
use carecord_sdk::health::calls;
use serde::Serialize;

use crate::session::Session;

/// How long the ledger is waited for.
const TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum Standing {
    Active,
    Suspended,
    Unregistered,
    Unknown,
}

impl Standing {
    pub(super) async fn of(session: &Session, id: &Id) -> Self {
        let answer = tokio::time::timeout(TIMEOUT, Box::pin(Self::ask(session, id))).await;
        answer.ok().flatten().unwrap_or(Self::Unknown)
    }

    async fn ask(session: &Session, id: &Id) -> Option<Self> {
        let file = session.file();
        let user = file
            .users
            .iter()
            .filter(|it| it.role.is_some())
            .min_by_key(|it| it.reader().is_person())?;
        let network = session.gateway(user, None).ok()?.network(&file.channel(None).ok()?.name);
        let proposal = calls::identity::get(id).proposal(&network.contract(carecord_health::NAME));
        // No other organisation learns about whom was asked.
        let proposal = proposal.organisations([&user.msp_id]);
        match proposal.build().ok()?.evaluate().await {
            Ok(answer) => {
                let subject: PublicSubject = carecord_health::parse_result(&answer).ok()?;
                Some(if subject.active { Self::Active } else { Self::Suspended })
            }
            Err(error) => error.is_refused(ABSENT.id).then_some(Self::Unregistered),
        }
    }

    pub(super) fn text(self) -> &'static str {
        match self {
            Self::Active => "active",
            Self::Suspended => "suspended",
            Self::Unregistered => "not registered",
            Self::Unknown => "unknown, because the ledger did not answer",
        }
    }
}
