//! Enrols a listed member when they show their card at a hospital. It asks the ledger only when something has changed.

use std::rc::Rc;
use std::time::Duration;

use carecord_client::claims::Card;
use carecord_client::error::Outcome;
use carecord_health::claims::events::CLAIM_PLAN_CHANGED;
use tokio::time::{sleep, timeout};

use crate::dispatch::Call;
use crate::errors::{busy, is_refusal};
use crate::service::Service;
use crate::values::day;

/// The least time between two looks at the cards, so that a long member list is not followed by as many looks.
const PAUSE: Duration = Duration::from_millis(500);
const AFTER_FAILURE: Duration = Duration::from_secs(5);

impl Service {
    /// Runs for as long as the service. Each clerk has a turn until their first failure, so one who has left stops nothing.
    pub(crate) async fn match_cards(self: Rc<Self>) {
        for clerk in self.clerks.values().cycle() {
            let Err(failure) = Box::pin(Call { service: &self, clerk }.follow_cards()).await;
            self.output.warning(&format!(
                "insurance cards are not being matched: {}",
                failure.in_one_line()
            ));
            sleep(AFTER_FAILURE).await;
        }
    }
}

impl Call<'_> {
    async fn follow_cards(self) -> Outcome<std::convert::Infallible> {
        // The events are followed before the first look, so that no card falls between the two.
        let mut events = self.clerk.events_after(&[CLAIM_PLAN_CHANGED], "").await?;
        loop {
            let mut first_failure = None;
            for card in self.clerk.retrying(|| self.clerk.client().cards()).await? {
                let matched = self.clerk.retrying(|| self.match_card(&card)).await;
                first_failure = first_failure.or_else(|| matched.err());
            }
            first_failure.map_or(Ok(()), Err)?;
            tokio::select! {
                () = self.service.members_changed.notified() => {}
                event = events.next() => drop(event.map_err(|error| busy(error.message))?),
            }
            // One look serves all the events of this pause.
            let skip_events = async { while events.next().await.is_ok() {} };
            drop(timeout(PAUSE, skip_events).await);
        }
    }

    /// A card that matches nobody stays, because its member may be listed or corrected later.
    async fn match_card(self, card: &Card) -> Outcome<()> {
        let _lock = self.service.members.lock(&card.member_number).await;
        let Some(listed) = self.service.members.read(&card.member_number)? else { return Ok(()) };
        if day(&listed.member.birth_date, "birth_date")? != card.born {
            return Ok(());
        }
        let patient = &card.presented.patient;
        match self.admit(listed, patient).await {
            Err(failure) if is_refusal(&failure) => {
                let cause = failure.in_one_line();
                self.service
                    .output
                    .warning(&format!("the card of patient {patient} is refused: {cause}"));
            }
            admitted => admitted?,
        }
        self.clerk.client().remove_card(card).await
    }
}
