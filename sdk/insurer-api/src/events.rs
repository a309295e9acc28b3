//! The ledger's events, from a cursor.

use std::time::Duration;

use carecord_client::error::{Exit, Failure, Outcome};
use carecord_client::insurer;
use carecord_health::claims::events::{CLAIM_CHANGED, CLAIM_PAYMENT, CLAIM_PLAN_CHANGED};
use carecord_health::ids::Id;
use tokio::time::{Instant, timeout_at};

use crate::api::event::Kind;
use crate::api::{self, Event};
use crate::dispatch::Call;
use crate::errors::too_large;
use crate::values::page_size;

/// Longest wait for a first event.
const WAIT_SECONDS_MAX: u32 = 30;
const WAIT_SECONDS_DEFAULT: u32 = 5;
/// A page ends when no further event comes within this time.
const GAP: Duration = Duration::from_millis(50);

impl Call<'_> {
    pub(crate) async fn list_events(
        self,
        request: &api::ListEventsRequest,
    ) -> Outcome<api::ListEventsResponse> {
        let size = page_size(request.page_size)? as usize;
        let seconds = match request.wait_seconds {
            0 => WAIT_SECONDS_DEFAULT,
            seconds @ 1..=WAIT_SECONDS_MAX => seconds,
            _ => return Err(too_large(format!("wait_seconds is at most {WAIT_SECONDS_MAX}"))),
        };
        let names = [CLAIM_CHANGED, CLAIM_PLAN_CHANGED, CLAIM_PAYMENT];
        let mut feed = self.clerk.events_after(&names, &request.cursor).await?;
        let end = Instant::now() + Duration::from_secs(seconds.into());
        let mut events = Vec::new();
        while !request.cursor.is_empty() && events.len() < size && Instant::now() < end {
            let deadline = if events.is_empty() { end } else { Instant::now() + GAP };
            let Ok(next) = timeout_at(deadline, feed.next()).await else { break };
            // A feed fails only when all peers refuse the clerk.
            let next = next.map_err(|error| {
                Failure::foreign(&error.code, Exit::Denied, error.message).hint(error.hint)
            })?;
            events.extend(self.of_plans(&next).await?);
        }
        if events.is_empty() && !request.cursor.is_empty() {
            // A feed waits silently for a peer that is down. Starting one at the present asks each channel for its height.
            self.clerk.events_after(&names, "").await?;
        }
        Ok(api::ListEventsResponse { events, cursor: feed.cursor() })
    }

    /// The ledger announces other things under the same names, and a channel can have other plans.
    async fn of_plans(self, event: &insurer::Event) -> Outcome<Option<Event>> {
        let client = self.clerk.client();
        let (kind, field) = match event.name.as_str() {
            CLAIM_CHANGED => (Kind::ClaimChanged, "claim"),
            CLAIM_PAYMENT => (Kind::PaymentRecorded, "id"),
            _ => (Kind::AuthorisationChanged, "id"),
        };
        let Some(id) = event.payload[field].as_str().and_then(Id::new) else { return Ok(None) };
        // Each change of cover is announced under its plan's id.
        let is_plan = self.service.plans.with_id(&id).is_ok();
        let is_own = !is_plan && client.is_under_plans(&event.channel, &event.name, &id).await?;
        Ok(is_own.then(|| Event { kind: kind.into(), id: id.to_string() }))
    }
}
