//! Care comes before a move: a call that meets a frozen patient ends the freeze, and is repeated (decision 75).

use std::time::Duration;

use carecord_health::{NAME, home};

use crate::effect::{aside, persist};
use crate::health::calls;
use crate::{Error, Network, Proposal, Transaction};

pub(crate) const FROZEN: &str = "CR-CC-012";
const TRIES: u32 = 8;
/// Gives the home channel's peers time to commit the main channel's block.
const PAUSE: Duration = Duration::from_millis(100);

/// Endorses a proposal that its home channel has refused with [`FROZEN`].
pub(crate) async fn endorse(proposal: Proposal, home: Network) -> Result<Transaction, Error> {
    for _ in 1..TRIES {
        aside(persist(|| interrupt(&home))).await?;
        match proposal.clone().endorse_once().await {
            Err(error) if error.is_refused(FROZEN) => tokio::time::sleep(PAUSE).await,
            answer => return answer,
        }
    }
    proposal.endorse_once().await
}

async fn interrupt(home: &Network) -> Result<(), Error> {
    let main = home.gateway().network(home::parent(home.name()).unwrap_or_else(|| home.name()));
    let proposal = calls::moves::interrupt(home.name()).proposal(&main.contract(NAME));
    proposal.build()?.endorse_once().await?.commit().await.map(drop)
}
