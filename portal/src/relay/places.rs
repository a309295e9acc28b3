//! Admission to the relay: request slots for each user, and memory for each IP address.

use std::collections::HashSet;
use std::hash::{BuildHasher, RandomState};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Instant;

use axum::body::Body;
use bytes::Bytes;
use carecord_health::ids::KeyHash;
use carecord_monitoring::resources::{self, Limited, Resource};
use futures::StreamExt;
use parking_lot::Mutex;

use super::pool::{Lease, Pool};
use crate::limits::{
    ADDRESS_SHARE, HELD_BYTES, PLACE_PATIENCE, QUESTION_BYTES, RELAYED, RELAYED_TO_END, SLOT_POLL,
    SUBMISSIONS_KEPT, USER_SHARE,
};
use crate::refusal::{Answer, Refusal};

/// What a call holds until its response has ended.
pub(super) type Slot = Lease<KeyHash>;
/// What a large request or response holds while it is in memory.
pub(crate) type Memory = Lease<IpAddr>;

pub(crate) struct Places {
    /// Slots for any call.
    general: Pool<KeyHash>,
    /// Slots for calls that finish an operation.
    reserved: Pool<KeyHash>,
    bytes: Pool<IpAddr>,
    /// Hashes of user and transaction id, in a newer and an older generation.
    submitted: Mutex<[HashSet<u64>; 2]>,
    hasher: RandomState,
}

impl Limited for Places {
    /// New calls are refused when the general slots are taken.
    fn usage_ratio(&self) -> f64 {
        resources::ratio(self.general.total(), RELAYED - RELAYED_TO_END)
    }
}

impl Places {
    pub(crate) fn new() -> Arc<Self> {
        let (submitted, hasher) = (Mutex::default(), RandomState::new());
        let places = Arc::new(Self {
            general: Pool::new(),
            reserved: Pool::new(),
            bytes: Pool::new(),
            submitted,
            hasher,
        });
        resources::watch(Resource::Streams, &places);
        places
    }

    /// Reserves memory for a response.
    pub(crate) fn hold(&self, address: IpAddr, bytes: u64) -> Answer<Memory> {
        let mut memory = self.bytes.lease(address);
        reserve(&mut memory, usize::try_from(bytes).unwrap_or(usize::MAX))?;
        Ok(memory)
    }

    /// Reads a request. Only the bytes that have arrived count, so a slow upload reserves nothing in advance.
    pub(super) async fn receive(
        &self,
        address: IpAddr,
        body: Body,
        length: u32,
    ) -> Answer<(Bytes, Memory)> {
        // What cannot fit now is refused before it is sent.
        drop(self.hold(address, length.into())?);
        let (mut memory, mut whole) = (self.bytes.lease(address), Vec::<u8>::new());
        let mut chunks = body.into_data_stream();
        while let Some(chunk) = chunks.next().await {
            let chunk = chunk.ok().filter(|it| whole.len() + it.len() <= length as usize);
            let chunk = chunk.ok_or(Refusal::Malformed("the request is cut short"))?;
            reserve(&mut memory, whole.len() + chunk.len())?;
            whole.extend_from_slice(&chunk);
        }
        Ok((whole.into(), memory))
    }

    /// A call that finishes an operation waits for a slot. Any other is refused at once.
    pub(super) async fn take(&self, method: &str, user: &KeyHash, tx_id: &[u8]) -> Answer<Slot> {
        let transaction = self.hasher.hash_one((user, tx_id));
        let (finishes, since) = (self.finishes(method, transaction), Instant::now());
        let slot = loop {
            if let Some(slot) = self.free_slot(user, finishes) {
                break slot;
            }
            if !finishes || since.elapsed() >= PLACE_PATIENCE {
                return Err(Refusal::Busy);
            }
            tokio::time::sleep(SLOT_POLL).await;
        };
        if method == "Submit" {
            self.remember(transaction);
        }
        Ok(slot)
    }

    /// A finishing call uses a general slot if it can, so that fewer operations begin meanwhile.
    fn free_slot(&self, user: &KeyHash, finishes: bool) -> Option<Slot> {
        let from = |pool: &Pool<KeyHash>, capacity: usize| {
            let mut slot = pool.lease(user.clone());
            slot.grow_to(1, capacity, USER_SHARE).ok()?;
            Some(slot)
        };
        match from(&self.general, RELAYED - RELAYED_TO_END) {
            None if finishes => from(&self.reserved, RELAYED_TO_END),
            slot => slot,
        }
    }

    /// Waiting for a transaction finishes an operation only if the same user has submitted it here.
    fn finishes(&self, method: &str, transaction: u64) -> bool {
        match method {
            "Evaluate" | "Endorse" | "Put" => false,
            "CommitStatus" => self.submitted.lock().iter().any(|it| it.contains(&transaction)),
            _ => true,
        }
    }

    fn remember(&self, transaction: u64) {
        let [newer, older] = &mut *self.submitted.lock();
        if newer.len() >= SUBMISSIONS_KEPT {
            *older = std::mem::take(newer);
        }
        newer.insert(transaction);
    }
}

fn reserve(memory: &mut Memory, bytes: usize) -> Answer<()> {
    if bytes > QUESTION_BYTES { memory.grow_to(bytes, HELD_BYTES, ADDRESS_SHARE) } else { Ok(()) }
}

#[cfg(test)]
mod tests {
    use futures::{FutureExt, stream};

    use super::*;

    fn user(number: u8) -> KeyHash {
        KeyHash::new(format!("{number:064x}")).unwrap()
    }

    /// All slots that a user gets without waiting.
    fn fill(places: &Places, method: &str, number: u8, tx_id: &[u8]) -> Vec<Slot> {
        let user = user(number);
        std::iter::from_fn(|| places.take(method, &user, tx_id).now_or_never()?.ok()).collect()
    }

    #[test]
    fn the_usage_ratio_follows_the_slots_for_new_calls() {
        let places = Places::new();
        let slots = fill(&places, "Evaluate", 1, b"");
        assert_eq!(places.usage_ratio(), 1.0 / 6.0);
        drop(slots);
        assert_eq!(places.usage_ratio(), 0.0);
    }

    #[tokio::test]
    async fn a_user_at_the_slot_limit_can_finish_a_transaction() {
        let (places, eager) = (Places::new(), user(0));
        let waits = fill(&places, "CommitStatus", 0, b"unknown");
        assert_eq!(waits.len(), 100);
        assert!(places.take("Endorse", &eager, b"").await.is_err());
        let submissions = fill(&places, "Submit", 0, b"own");
        assert_eq!(submissions.len(), 50);
        let mut status = std::pin::pin!(places.take("CommitStatus", &eager, b"own"));
        assert!(status.as_mut().now_or_never().is_none());
        drop(submissions);
        assert!(status.await.is_ok());
        drop(waits);
        assert_eq!(fill(&places, "Endorse", 0, b"").len(), 100);
    }

    #[tokio::test]
    async fn twenty_users_at_the_slot_limit_leave_slots_for_another() {
        for method in ["Endorse", "Get"] {
            let places = Places::new();
            let _held = Vec::from_iter((1..=20).map(|it| fill(&places, method, it, b"")));
            for wanted in ["Endorse", "Submit"] {
                assert!(!fill(&places, wanted, 0, b"").is_empty(), "{wanted} after {method}");
            }
        }
    }

    #[tokio::test]
    async fn neither_slow_uploads_nor_one_address_fill_the_memory() {
        let places = Places::new();
        let [one, other] = [1_u8, 2].map(|it| IpAddr::from([127, 0, 0, it]));
        let stalled = || Body::from_stream(stream::pending::<std::io::Result<Bytes>>());
        let mut slow =
            Vec::from_iter((0..20).map(|_| Box::pin(places.receive(one, stalled(), 32 << 20))));
        assert!(slow.iter_mut().all(|it| it.as_mut().now_or_never().is_none()));
        let upload = |from| places.receive(from, Body::from(vec![7_u8; 1 << 20]), 1 << 20);
        let (bytes, _memory) = upload(one).await.unwrap();
        assert_eq!(bytes.len(), 1 << 20);
        let _rest = places.hold(one, 191 << 20).unwrap();
        assert!(upload(one).await.is_err());
        assert!(upload(other).await.is_ok());
    }
}
