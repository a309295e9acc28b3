//! A capacity that organisations share, and that none of them can use up (decision 26).

use std::collections::BTreeMap;
use std::sync::Arc;

use carecord_monitoring::resources::{self, Limited};
use parking_lot::Mutex;

/// An organisation may hold this many times what it leaves free. Alone, it gets three quarters of the capacity.
const HELD_PER_FREE: usize = 3;

/// The capacity, and what each organisation holds of it.
#[derive(Debug)]
pub struct Quota {
    capacity: usize,
    held: Mutex<BTreeMap<String, usize>>,
}

/// A part of the capacity, which is returned when this is dropped.
#[derive(Debug)]
pub struct QuotaPermit {
    quota: Arc<Quota>,
    msp_id: String,
    amount: usize,
}

impl Quota {
    /// A quota of which nothing is held.
    pub fn new(capacity: usize) -> Arc<Self> {
        Arc::new(Self { capacity, held: Mutex::default() })
    }

    /// Takes `amount` for an authenticated organisation, unless that leaves too little for the others.
    pub fn take(self: &Arc<Self>, msp_id: &str, amount: usize) -> Option<QuotaPermit> {
        let mut held = self.held.lock();
        let free = (self.capacity - held.values().sum::<usize>()).checked_sub(amount)?;
        let own = held.entry(msp_id.to_owned()).or_default();
        (*own == 0 || *own + amount <= HELD_PER_FREE.saturating_mul(free)).then(|| {
            *own += amount;
            QuotaPermit { quota: Arc::clone(self), msp_id: msp_id.to_owned(), amount }
        })
    }
}

impl Limited for Quota {
    /// How near the organisation that holds the most is to being refused.
    fn usage_ratio(&self) -> f64 {
        let held = self.held.lock();
        let free = self.capacity - held.values().sum::<usize>();
        let largest = held.values().copied().max().unwrap_or_default();
        resources::ratio(largest * (HELD_PER_FREE + 1), (largest + free) * HELD_PER_FREE)
    }
}

impl Drop for QuotaPermit {
    fn drop(&mut self) {
        if let Some(own) = self.quota.held.lock().get_mut(&self.msp_id) {
            *own -= self.amount;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_organisation_leaves_a_quarter_for_the_next() {
        let quota = Quota::new(64);
        let fill = |msp_id| Vec::from_iter(std::iter::from_fn(|| quota.take(msp_id, 1)));
        let held = ["A", "B", "C"].map(fill);
        assert_eq!(held.each_ref().map(Vec::len), [48, 12, 3]);
        drop(held);
        assert_eq!(fill("C").len(), 48);
    }

    #[test]
    fn the_usage_ratio_is_1_when_an_organisation_is_refused() {
        let quota = Quota::new(64);
        let _half = quota.take("A", 24);
        assert_eq!(quota.usage_ratio(), 0.5);
        let _rest = quota.take("A", 24);
        assert_eq!(quota.usage_ratio(), 1.0);
        assert!(quota.take("A", 1).is_none());
    }
}
