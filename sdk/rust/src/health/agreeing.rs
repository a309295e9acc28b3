//! Queries that peers of two organisations must answer alike.

use std::time::Duration;

use bytes::Bytes;
use carecord_comm::InTurn;
use carecord_health::homes::Target;

use super::{Call, Person};
use crate::{Error, Network};

/// How often two peers are asked again that answer differently, and the pause between: one may be a block behind.
const AGREED_TRIES: u32 = 20;
const AGREED_PAUSE: Duration = Duration::from_millis(100);
/// Why nothing is handed on while all but the caller's own organisation are away.
const NOBODY_ELSE: &str = "no other organisation's peer can be reached and serves this channel. Two must agree on who gets a key";

impl Person {
    /// An evaluation on which data keys hang: peers of two organisations must answer alike, since one lying peer
    /// could name a reader, or a key, of its own.
    ///
    /// Each is asked over a connection of its own: what one peer says that another one answered is its own word.
    pub(super) async fn agreed(&self, function: &str, args: &[String]) -> Result<Bytes, Error> {
        let attempt = |there, prefix| async move {
            self.with_contract(there).agreed_here(&format!("{prefix}{function}"), args, None).await
        };
        Box::pin(self.contract.route(&Target::of(function, args), attempt)).await
    }

    /// The first of the two answers, and the person on the channel that gave it. [`Self::confirmed`] gets the second.
    pub(super) async fn unconfirmed<T>(&self, call: &Call<T>) -> Result<(Self, Bytes), Error> {
        let (function, args) = (call.function(), call.arguments());
        let attempt = |there, prefix| async move {
            let me = self.with_contract(there);
            let function = format!("{prefix}{function}");
            let first = answer(&me.at_primary()?, me.primary()?, &function, args).await?;
            Ok((me, first))
        };
        Box::pin(self.contract.route(&Target::of(function, args), attempt)).await
    }

    /// Like [`Self::agreed_call`], with the answer that [`Self::unconfirmed`] gave.
    pub(super) async fn confirmed<T>(&self, call: &Call<T>, first: Bytes) -> Result<T, Error> {
        call.decode(&self.agreed_here(call.function(), call.arguments(), Some(first)).await?)
    }

    /// The channel at a peer of the organisation whose answer must be one of the two.
    fn at_primary(&self) -> Result<Network, Error> {
        if !self.is_relayed && !self.is_on_home_channel() {
            return Ok(self.network().clone());
        }
        let gateway = self.elsewhere.get(self.primary()?).ok_or(Error::Untrusted(NOBODY_ELSE))?;
        Ok(gateway.network(self.channel_name()))
    }

    async fn agreed_here(
        &self,
        function: &str,
        args: &[String],
        mut first: Option<Bytes>,
    ) -> Result<Bytes, Error> {
        let home = self.primary()?;
        let at_home = &self.at_primary()?;
        let mut tries = 0..AGREED_TRIES;
        loop {
            let known = first.take();
            let own = Box::pin(async move {
                match known {
                    Some(known) => Ok(known),
                    None => answer(at_home, home, function, args).await,
                }
            });
            let another = Box::pin(self.answer_of_another(function, args));
            let (own, other) = futures::join!(own, another);
            let same = match (&own, other?) {
                (Ok(own), Some(Ok(other))) => *own == other,
                (Ok(_), Some(Err(error))) if error.is_of_older_peer() => return Err(error),
                (Err(error), _) if error.is_of_older_peer() => true,
                (own, Some(other)) => own.is_err() && other.is_err(),
                (_, None) => true,
            };
            if same {
                return own;
            }
            if tries.next().is_none() {
                // What the own peer could not do says more than that another one could.
                own?;
                return Err(Error::Untrusted(crate::error::ANSWERS_DIFFER));
            }
            tokio::time::sleep(AGREED_PAUSE).await;
        }
    }

    /// What a peer of another organisation says: of the first one that can be reached; none where nobody else is known.
    async fn answer_of_another(
        &self,
        function: &str,
        args: &[String],
    ) -> Result<Option<Result<Bytes, Error>>, Error> {
        let home = self.primary()?;
        let others = self.elsewhere.iter().filter(|(org, _)| *org != home && self.holds(org));
        let mut others =
            Vec::from_iter(others.map(|(org, it)| (org, it.network(self.channel_name()))));
        others.sort_by_cached_key(|(_, network)| network.gateway.lines.is_silent());
        let mut asking = InTurn::new((0..others.len()).map(|at| {
            let (org, network) = &others[at];
            (answer(network, org, function, args), network.gateway.lines.silence())
        }));
        // A home channel always has witnesses, whether or not their peers are known.
        let mut unreached = self.is_on_home_channel();
        while let Some(answer) = asking.next().await {
            match answer {
                Err(error) if error.is_unreached() => unreached = true,
                answer => return Ok(Some(answer)),
            }
        }
        match unreached {
            true => Err(Error::Untrusted(NOBODY_ELSE)),
            false => Ok(None),
        }
    }
}

/// What a peer of `org` says, asked over its own connection.
pub(super) async fn answer(
    network: &Network,
    org: &str,
    function: &str,
    args: &[String],
) -> Result<Bytes, Error> {
    let contract = network.contract(carecord_health::NAME);
    let proposal = contract.proposal(function).arguments(args.iter().cloned());
    proposal.organisations([org]).build()?.evaluate().await
}
