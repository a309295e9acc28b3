//! How a command finds the circles of who acts: lists are joined, and a step goes where its thing lies.

use std::sync::Arc;

use carecord_health::circle;
use carecord_health::error::FUNDS;
use carecord_health::identity::PublicSubject;
use carecord_health::ids::Id;
use carecord_health::token::{Amount, Currency};
use carecord_sdk::Error;
use carecord_sdk::health::Person;
use futures::future::{LocalBoxFuture, try_join_all};

use crate::acting::Acting;
use crate::circles::{self, Partial, known_here};
use crate::codes::Code;
use crate::error::{Failure, Missing, Outcome};
use crate::output::Output;
use crate::session::Session;

/// Makes sure that an insurer and a hospital of a channel have their circle; it takes their administrators, which a client has not.
pub type Found =
    for<'a> fn(&'a Session, &'a str, [&'a str; 2], Output) -> LocalBoxFuture<'a, Outcome<()>>;

/// A payment that a circle cannot cover brings in at least this share of what its payer has outside, so that the sum tells nothing of the payment.
const LOT_SHARE: u128 = 16;
const NOTE_TRIES: usize = 10;
const ON_ITS_WAY: &str = "the money has left the main channel and is pending. Run the same command again when both members' peers are up: it is credited exactly once";

impl Acting {
    /// The same person on another channel.
    pub(crate) fn on(&self, channel: &str) -> Outcome<Self> {
        if channel == self.channel {
            return Ok(self.clone());
        }
        Ok(Self {
            person: self.session.person(&self.user, channel)?,
            channel: channel.to_owned(),
            ..self.clone()
        })
    }

    /// They on this channel, and in each of its circles in which they are entered.
    pub(crate) async fn everywhere(&self) -> Outcome<Vec<Self>> {
        let mut places = vec![self.clone()];
        let mut is_outside = false;
        for answer in self.session.ask_circles(&self.user, &self.channel).await {
            match answer {
                Ok(Some((channel, person))) => {
                    places.push(Self { person, channel, ..self.clone() })
                }
                Ok(None) => {}
                Err(failure) if circles::is_not_entered(&failure) => is_outside = true,
                Err(failure) => return Err(failure),
            }
        }
        if is_outside {
            self.output.warning(circles::NOT_ENTERED);
        }
        Ok(places)
    }

    /// They on this channel, and in every circle of their organisation: a guardian or a registrar need not be entered.
    pub(crate) fn with_all_circles(&self) -> Outcome<Vec<Self>> {
        let circles = self.session.ready_circles(&self.channel, &self.user.organisation);
        std::iter::once(Ok(self.clone()))
            .chain(circles.map(|circle| self.on(&circle.name)))
            .collect()
    }

    /// A list of all those, each entry with where it lies.
    pub(crate) async fn gather<T>(
        &self,
        list: impl AsyncFn(&Person) -> Result<Vec<T>, Error>,
    ) -> Outcome<Vec<(Arc<Self>, T)>> {
        Self::gather_from(self.everywhere().await?, list).await
    }

    /// Like [`Self::gather`], but a circle with a damaged ledger is skipped with a warning.
    pub(crate) async fn gather_readable<T>(
        &self,
        list: impl AsyncFn(&Person) -> Result<Vec<T>, Error>,
    ) -> Outcome<Partial<(Arc<Self>, T)>> {
        let asked = self.session.ask_circles(&self.user, &self.channel).await;
        let Partial { items, is_incomplete } = Partial::of(asked, self.output)?;
        let circles =
            items.into_iter().map(|(channel, person)| Self { person, channel, ..self.clone() });
        let places = std::iter::once(self.clone()).chain(circles).collect();
        Ok(Partial { items: Self::gather_from(places, list).await?, is_incomplete })
    }

    /// The entries alone, and whether a circle was skipped.
    pub(crate) async fn joined_readable<T>(
        &self,
        list: impl AsyncFn(&Person) -> Result<Vec<T>, Error>,
    ) -> Outcome<(Vec<T>, bool)> {
        let Partial { items, is_incomplete } = self.gather_readable(list).await?;
        Ok((items.into_iter().map(|(_, entry)| entry).collect(), is_incomplete))
    }

    /// The entries among which `given` names one. If a circle was skipped, an id is required.
    pub(crate) async fn candidates<T>(
        &self,
        given: Option<&str>,
        list: impl AsyncFn(&Person) -> Result<Vec<T>, Error>,
    ) -> Outcome<Vec<(Arc<Self>, T)>> {
        let found = self.gather_readable(list).await?;
        found.require_id(given).map(|()| found.items)
    }

    async fn gather_from<T>(
        places: Vec<Self>,
        list: impl AsyncFn(&Person) -> Result<Vec<T>, Error>,
    ) -> Outcome<Vec<(Arc<Self>, T)>> {
        let lists = places.into_iter().map(async |there| {
            let (entries, there) = (there.ask(&list).await?, Arc::new(there));
            Ok::<_, Failure>(Vec::from_iter(
                entries.into_iter().map(|entry| (Arc::clone(&there), entry)),
            ))
        });
        Ok(try_join_all(lists).await?.into_iter().flatten().collect())
    }

    /// The entries of [`Self::gather`] alone.
    pub(crate) async fn joined<T>(
        &self,
        list: impl AsyncFn(&Person) -> Result<Vec<T>, Error>,
    ) -> Outcome<Vec<T>> {
        Ok(self.gather(list).await?.into_iter().map(|(_, entry)| entry).collect())
    }

    /// They in the circle of an insurer and a hospital, which `found` makes if need be. A channel of these two alone
    /// is as good as one.
    pub(crate) async fn between(
        &self,
        [insurer, hospital]: [&str; 2],
        found: Found,
    ) -> Outcome<Self> {
        let members = &self.session.file().channel(Some(&self.channel))?.organisations;
        if members.len() <= 2
            && [insurer, hospital].iter().all(|side| members.iter().any(|it| it == side))
        {
            return Ok(self.clone());
        }
        found(&self.session, self.parent(), [insurer, hospital], self.output).await?;
        let anew = Self { session: Arc::new(self.session.reopen()?), ..self.clone() };
        let missing =
            || Failure::new(Code::NoCircle, format!("{insurer} and {hospital} have no circle"));
        let there = anew.on(&anew
            .session
            .file()
            .circle(self.parent(), [insurer, hospital])
            .ok_or_else(missing)?
            .name)?;
        there.enter(self.own_id()).await.map(|()| there)
    }

    /// Somebody as the parent channel knows them.
    pub(crate) async fn at_home(&self, id: &Id) -> Outcome<PublicSubject> {
        let known = known_here(&self.on(self.parent())?.person, &self.user, id).await?;
        known.filter(|it| it.active).ok_or_else(|| {
            let name = self.session.names().of(id);
            Failure::missing(
                Missing::Registration,
                format!("{name} is not registered, or is suspended"),
            )
            .hint(format!("register them first: `carecord identity register {name}`"))
        })
    }

    /// Makes sure that this channel knows somebody, if it is a circle.
    pub(crate) async fn enter(&self, id: &Id) -> Outcome<()> {
        match self.is_in_circle() {
            true => self.session.enter(&self.channel, &self.at_home(id).await?, &self.user).await,
            false => Ok(()),
        }
    }

    /// Brings `amount` from the parent into this circle. If just so much waits from a try that broke off, that is it.
    pub(crate) async fn bring_in(&self, amount: Amount) -> Outcome<()> {
        let parent = self.on(self.parent())?;
        if self.redeem().await? == Some(amount) {
            self.note("this sum was on its way already; for another, give the command again");
            return Ok(());
        }
        for _ in 0..NOTE_TRIES {
            let is_written =
                parent.change(async |person| person.write_note(&self.person, amount).await).await?;
            // If another worker's note has come between, this takes that in.
            self.redeem().await.map_err(|it| it.hint(ON_ITS_WAY))?;
            if is_written {
                return Ok(());
            }
        }
        Err(Failure::new(
            Code::Deadline,
            "concurrent transfers into the circle keep conflicting with this one",
        )
        .hint("nothing was moved. Run the command again"))
    }

    /// CARE that has left the channel for this circle, and is not here yet.
    pub(crate) async fn on_its_way(&self) -> Outcome<Option<Amount>> {
        self.on(self.parent())?.ask(async |person| person.waiting_note(&self.person).await).await
    }

    /// Makes sure that they have `due` here, if this is a circle and they have enough outside it.
    pub(crate) async fn cover(&self, due: u128) -> Outcome<()> {
        self.cover_within(due, u128::MAX).await
    }

    /// Like [`Self::cover`], but the balance here does not rise above `most`, which is at least `due`.
    pub(crate) async fn cover_within(&self, due: u128, most: u128) -> Outcome<()> {
        let balance = async |it: &Self| {
            it.ask(async |person| person.balance(Currency::Care).await).await.map(|it| it.0)
        };
        if !self.is_in_circle() || balance(self).await? >= due {
            return Ok(());
        }
        self.redeem().await?;
        let (lacking, outside) =
            (due.saturating_sub(balance(self).await?), balance(&self.on(self.parent())?).await?);
        if lacking == 0 {
            return Ok(());
        }
        if outside >= lacking {
            let lot = (outside / LOT_SHARE).max((lacking + 1).next_power_of_two()).min(outside);
            let lot = lot.min(most.saturating_sub(due) + lacking);
            match self.bring_in(Amount(lot)).await {
                Err(failure) if failure.is(FUNDS) => {}
                brought => return brought,
            }
        }
        // Another worker may just have taken the money out. Until its note is redeemed, neither balance shows it.
        self.redeem().await.map(drop)
    }

    pub(crate) fn is_in_circle(&self) -> bool {
        circle::parent(&self.channel).is_some()
    }

    async fn redeem(&self) -> Outcome<Option<Amount>> {
        self.change(async |person| person.redeem_note().await).await
    }

    pub(crate) fn parent(&self) -> &str {
        circle::parent(&self.channel).unwrap_or(&self.channel)
    }
}
