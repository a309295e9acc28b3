//! Finding claims on all channels.

use std::collections::BTreeSet;
use std::sync::Arc;

use carecord_health::claims::Claim;
use carecord_health::error::ABSENT;
use carecord_health::ids::Id;
use carecord_sdk::health::Call;
use carecord_sdk::health::calls::claims as calls;
use serde::Serialize;

use super::Client;
use super::api::{ClaimEntry, ClaimQuery, ClaimQueue};
use super::keys::MEMBERS_MAX;
use crate::acting::{Acting, Sought, meant};
use crate::error::{Exit, Failure, Missing, Outcome};

/// Most members whose records are opened to find a claim number without a plan file.
const SEARCHED_MEMBERS_MAX: usize = 20;

/// A claim and its channel.
#[derive(Clone, Debug, Serialize)]
#[serde(transparent)]
pub struct Located {
    /// The channel.
    #[serde(skip)]
    pub channel: String,
    /// The claim's public facts when it was read.
    pub entry: ClaimEntry,
}

impl Located {
    /// The claim's header.
    pub fn claim(&self) -> &Claim {
        &self.entry.claim
    }

    fn new(there: &Acting, entry: ClaimEntry) -> Self {
        Self { channel: there.channel.clone(), entry }
    }
}

impl Client {
    /// The caller's claims in the order of receipt. A client with plan files lists only those plans.
    pub async fn list(&self, query: &ClaimQuery) -> Outcome<Vec<Located>> {
        let mut all = Vec::new();
        for there in self.channels().await? {
            all.extend(self.list_on(&there, query).await?);
        }
        Ok(in_order(all))
    }

    pub(super) async fn list_on(
        &self,
        there: &Acting,
        query: &ClaimQuery,
    ) -> Outcome<Vec<Located>> {
        let all = there.entries(query).await?.into_iter().filter(|it| self.lists(&it.claim.plan));
        Ok(all.map(|entry| Located::new(there, entry)).collect())
    }

    /// The claim with this ledger id.
    pub async fn get(&self, id: &Id) -> Outcome<Located> {
        let found = self.locate(calls::claim_entry(id)).await?;
        found.map(|(there, entry)| Located::new(&there, entry)).ok_or_else(|| {
            Failure::foreign(ABSENT.id, Exit::NotFound, format!("you have no claim {id}"))
                .hint("`carecord claim list` shows your claims")
        })
    }

    /// The present state of a claim under one of the client's plans.
    pub async fn refresh(&self, claim: &Claim) -> Outcome<Located> {
        let there = self.on(self.channel_of(self.part(&claim.plan)?)).await?;
        Ok(Located::new(&there, there.query(calls::claim_entry(&claim.id)).await?))
    }

    /// The claim with this ledger id, with this provider's number, or with an id that starts so.
    pub async fn find(&self, name: &str) -> Outcome<Located> {
        if let Some(id) = Id::new(name) {
            match self.get(&id).await {
                Err(failure) if failure.is(ABSENT) => {}
                found => return found,
            }
        }
        let all = self.list(&ClaimQuery::default()).await?;
        let id = |it: &Located| it.claim().id.to_string();
        // A number such as 1001 can also be the prefix of another claim's id, so numbers come first.
        let numbered = Box::pin(self.with_number(&all, name)).await?;
        if !numbered.is_empty() {
            return meant(Sought::new("claim with this number", "claim list"), numbered, id, None);
        }
        meant(Sought::new("claim", "claim list"), all, id, Some(name)).map_err(|failure| match failure.kind() {
            Exit::NotFound => Failure::missing(Missing::Candidate, format!("no claim with the id or number {name:?} was found"))
                .hint("`carecord claim list` shows the ids. Give --plan to search all of a plan's claims by number"),
            _ => failure,
        })
    }

    async fn with_number(&self, claims: &[Located], number: &str) -> Outcome<Vec<Located>> {
        let mut found = Vec::new();
        let members = Vec::from_iter(BTreeSet::from_iter(
            claims.iter().map(|it| (&it.channel, &it.claim().patient)),
        ));
        let insurers = BTreeSet::from_iter(claims.iter().map(|it| &it.claim().insurer));
        let opens_records = self.plans.is_empty() && members.len() <= SEARCHED_MEMBERS_MAX;
        for some in members.chunk_by(|a, b| a.0 == b.0).flat_map(|it| it.chunks(MEMBERS_MAX)) {
            let (there, mut keys) = (self.on(some[0].0).await?, Vec::new());
            for (_, patient) in some {
                keys.push(match opens_records {
                    true => self.find_keys(&there, patient).await?,
                    false => {
                        let mut keys = self.read_keys(&there, patient)?;
                        keys.keys.extend(
                            insurers.iter().filter_map(|it| there.saved_member_key(it, patient)),
                        );
                        keys
                    }
                });
            }
            let call =
                calls::find_claims().transient_json("keys", &keys).transient_json("number", number);
            found.extend(there.query(call).await?.into_iter().map(|it| Located::new(&there, it)));
        }
        Ok(found)
    }

    /// Evaluates a call on each channel until one has the object.
    pub(super) async fn locate<T: Clone>(
        &self,
        call: Call<T>,
    ) -> Outcome<Option<(Arc<Acting>, T)>> {
        for there in self.channels().await? {
            match there.query(call.clone()).await {
                Err(failure) if failure.is(ABSENT) => {}
                found => return Ok(Some((there, found?))),
            }
        }
        Ok(None)
    }
}

impl Acting {
    pub(super) async fn entries(&self, query: &ClaimQuery) -> Outcome<Vec<ClaimEntry>> {
        self.query_all(|after, limit| calls::claims(after, limit, Some(query))).await
    }

    pub(super) async fn entries_of(&self, patient: &Id) -> Outcome<Vec<ClaimEntry>> {
        self.entries(&ClaimQuery { patient: Some(patient.clone()), ..ClaimQuery::default() }).await
    }
}

pub(crate) fn queue(queue: ClaimQueue) -> ClaimQuery {
    ClaimQuery { queue: Some(queue), ..ClaimQuery::default() }
}

pub(super) fn in_order(mut claims: Vec<Located>) -> Vec<Located> {
    claims.sort_by_cached_key(|it| (it.entry.received_micros, it.claim().id.clone()));
    claims
}
