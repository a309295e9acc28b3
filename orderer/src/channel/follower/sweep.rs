//! One pass over all sources, in which a consenter with new data fetches every block that it can get.

use std::time::Duration;

use futures::future::join_all;

use super::{Follower, Left, Source};
use crate::channel::life::End;

/// How long a source may take to say whether it has the next block.
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);

/// What a source said when it was asked for the next block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::channel) enum Offer {
    /// It has that block.
    More,
    /// It does not have that block, or not the channel.
    Nothing,
    /// It cannot be reached, or refuses.
    Unknown,
}

impl Follower {
    /// Asks all sources at once for the next block, and fetches from those that have it. Returns each source's offer.
    pub(in crate::channel) async fn sweep(&mut self) -> Result<Vec<(String, Offer)>, End> {
        self.prepare().await?;
        let addresses = self.shared.sources(&self.host);
        let probes: Vec<_> = addresses.iter().map(|address| self.probe(address)).collect();
        let offers = join_all(probes).await;
        let offers: Vec<_> = addresses.into_iter().zip(offers).collect();
        for (address, offer) in &offers {
            if *offer == Offer::More {
                self.visit(address).await?;
            }
        }
        Ok(offers)
    }

    /// Whether the source at `address` has the next block.
    pub(super) async fn probe(&self, address: &str) -> Offer {
        let next = async {
            let mut source =
                Source::open(&self.host, &self.shared.name, address, self.next(), true).await?;
            Ok::<_, Left>(source.next().await?)
        };
        match tokio::time::timeout(PROBE_TIMEOUT, next).await {
            Ok(Ok(Some(_))) => Offer::More,
            Ok(Ok(None)) => Offer::Nothing,
            Ok(Err(_)) | Err(_) => Offer::Unknown,
        }
    }
}
