//! Lists that span channels. Each channel is asked in the same way, so the request says nothing about relations.

use std::sync::Arc;

use bytes::Bytes;
use carecord_health::homes::{Home, List, MAIN_ONLY};
use carecord_health::page::Page;
use futures::future::join_all;
use serde_json::Value;

use super::lookup::evaluate;
use super::partial::incomplete;
use super::settled::{caught_up, settled};
use super::{MissingHome, Partial, Router};
use crate::health::calls;
use crate::health::{json, parse};
use crate::{Contract, Error, ProposalBuilder};

/// Separates the channel from that channel's own bookmark.
const SEPARATOR: char = '/';

impl Router {
    /// The channels that have a part of a list, in the order of their names. `None` is the main channel.
    async fn parts(&self, list: Option<&List>) -> Result<Vec<Option<Home>>, Error> {
        let mut homes = self.current_homes().await?.to_vec();
        if let Some((kind, id)) = list.and_then(|it| it.object.as_ref()) {
            let channel = self.channel_with(kind, id, None).await?;
            if channel.as_deref() != Some(self.main_name()) {
                return Ok(vec![
                    homes.into_iter().find(|it| Some(&it.channel) == channel.as_ref()),
                ]);
            }
        }
        if let Some(caller) = self.caller.as_ref().filter(|_| list.is_some_and(|it| it.is_own)) {
            let me = evaluate(&self.main, calls::identity::get(caller)).await?;
            homes.retain(|it| it.hospital == me.msp);
        }
        Ok(std::iter::once(None).chain(homes.into_iter().map(Some)).collect())
    }

    /// Asks the channels of a list at once, or all channels. A failure of the first channel fails the call.
    ///
    /// A patient who moves between two of the requests would be in both answers or in neither. If any move ended meanwhile,
    /// the channels are asked again until each gives as many entries as before.
    pub(crate) async fn gather<T, F: Future<Output = Result<Vec<T>, Error>>>(
        self: &Arc<Self>,
        list: Option<&List>,
        ask: impl Fn(Contract) -> F,
    ) -> Result<Partial<T>, Error> {
        let parts = Box::pin(self.parts(list)).await?;
        let pass = |last: String| {
            let each = parts
                .iter()
                .map(|it| self.after_move(it.as_ref(), last.clone(), ask(self.pin(it.as_ref()))));
            join_all(Vec::from_iter(each))
        };
        let answers = match parts.len() {
            1 => vec![Box::pin(ask(self.pin(parts[0].as_ref()))).await],
            _ => Box::pin(settled(|| self.last_move(), pass)).await?,
        };
        let (mut items, mut missing) = (Vec::new(), Vec::new());
        for (home, answer) in parts.iter().zip(answers) {
            match (answer, home) {
                (Err(error), Some(home)) if parts.len() > 1 => {
                    missing.push(MissingHome::new(home, error))
                }
                (answer, _) => items.extend(answer?),
            }
        }
        Ok(Partial { items, missing })
    }

    /// Reads one channel's part, once its peer knows the move `last`.
    async fn after_move<T>(
        &self,
        home: Option<&Home>,
        last: String,
        part: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, Error> {
        if let Some(home) = home {
            let there = self.network_of(home);
            let at_home = || evaluate(&there, calls::moves::last_ended());
            Box::pin(caught_up(last, || self.last_move(), at_home)).await?;
        }
        part.await
    }

    async fn last_move(&self) -> Result<String, Error> {
        evaluate(&self.main, calls::moves::last_ended()).await
    }

    /// The next page that has entries. `at` is the position of the bookmark.
    async fn page(
        self: &Arc<Self>,
        list: &List,
        proposal: &ProposalBuilder,
        at: usize,
    ) -> Result<Page<Value>, Error> {
        let bookmark = proposal.argument(at);
        let (from, after) =
            bookmark.split_once(SEPARATOR).unwrap_or_else(|| (self.main_name(), bookmark));
        let parts = self.parts(Some(list)).await?;
        for (index, home) in parts.iter().enumerate() {
            let channel = home.as_ref().map_or_else(|| self.main_name(), |it| it.channel.as_str());
            if channel < from {
                continue;
            }
            let proposal = proposal.with_argument(at, if channel == from { after } else { "" });
            let mut page: Page<Value> = match (self.pin(home.as_ref()).part(&proposal).await, home)
            {
                (Err(error), Some(home)) if index > 0 => {
                    return Err(incomplete(&[MissingHome::new(home, error)]));
                }
                (answer, _) => parse(&answer?)?,
            };
            match parts.get(index + 1) {
                _ if !page.next.is_empty() => {
                    page.next = format!("{channel}{SEPARATOR}{}", page.next)
                }
                Some(_) if page.items.is_empty() => continue,
                Some(Some(next)) => page.next = format!("{}{SEPARATOR}", next.channel),
                _ => {}
            }
            return Ok(page);
        }
        Err(Error::Untrusted("the bookmark names no channel of this list"))
    }
}

impl Contract {
    /// Evaluates one page of a list that spans channels, or the whole list if it has no pages.
    pub(super) async fn list(
        &self,
        list: &List,
        proposal: &ProposalBuilder,
    ) -> Result<Bytes, Error> {
        let Some(router) = self.router.as_ref().filter(|_| !self.is_pinned) else {
            return self.clone().part(proposal).await;
        };
        if router.homes().await?.is_empty() {
            match self.clone().ask(proposal, "").await {
                // The first home channel has opened since the lookup.
                Err(error) if error.is_wrong_channel() => {}
                answer => return answer,
            }
        }
        if let Some(at) = list.bookmark {
            return Ok(json(&router.page(list, proposal, at).await?).into());
        }
        let ask = |there: Self| async move { parse::<Vec<Value>>(&there.part(proposal).await?) };
        Ok(json(&router.gather(Some(list), ask).await?.complete()?).into())
    }

    /// This channel's own part of a list.
    async fn part(self, proposal: &ProposalBuilder) -> Result<Bytes, Error> {
        let is_home = carecord_health::home::parent(self.network().name()).is_some();
        self.ask(proposal, if is_home { "" } else { MAIN_ONLY }).await
    }
}
