//! Divides a resource so that each holder gets only a part of what the others leave.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::Arc;

use parking_lot::Mutex;

use crate::refusal::{Answer, Refusal};

pub(super) struct Pool<K>(Arc<Mutex<Usage<K>>>);

struct Usage<K> {
    total: usize,
    /// A holder of nothing has no entry.
    by_holder: HashMap<K, usize>,
}

/// An amount that counts until this is dropped.
pub(crate) struct Lease<K: Eq + Hash> {
    usage: Arc<Mutex<Usage<K>>>,
    holder: K,
    amount: usize,
}

impl<K: Eq + Hash> Pool<K> {
    pub(super) fn new() -> Self {
        Self(Arc::new(Mutex::new(Usage { total: 0, by_holder: HashMap::new() })))
    }

    /// What all holders have together.
    pub(super) fn total(&self) -> usize {
        self.0.lock().total
    }

    /// An empty lease.
    pub(super) fn lease(&self, holder: K) -> Lease<K> {
        Lease { usage: Arc::clone(&self.0), holder, amount: 0 }
    }
}

impl<K: Clone + Eq + Hash> Lease<K> {
    /// Fails if the holder would have more than this fraction of what the others leave of `capacity`.
    pub(super) fn grow_to(
        &mut self,
        amount: usize,
        capacity: usize,
        (numerator, denominator): (usize, usize),
    ) -> Answer<()> {
        let more = amount.saturating_sub(self.amount);
        let mut usage = self.usage.lock();
        let own = usage.by_holder.get(&self.holder).copied().unwrap_or(0);
        let left = capacity.saturating_sub(usage.total - own);
        if own.saturating_add(more) > (left * numerator).div_ceil(denominator) {
            return Err(Refusal::Busy);
        }
        usage.by_holder.insert(self.holder.clone(), own + more);
        usage.total += more;
        self.amount += more;
        Ok(())
    }
}

impl<K: Eq + Hash> Drop for Lease<K> {
    fn drop(&mut self) {
        let mut usage = self.usage.lock();
        usage.total -= self.amount;
        match usage.by_holder.get_mut(&self.holder) {
            Some(own) if *own > self.amount => *own -= self.amount,
            _ => _ = usage.by_holder.remove(&self.holder),
        }
    }
}
