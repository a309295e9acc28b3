//! Counts each user's relayed calls, so that nobody occupies all slots.

use std::collections::HashMap;
use std::sync::Arc;

use carecord_health::ids::KeyHash;
use parking_lot::Mutex;

use crate::refusal::{Answer, Refusal};

/// A user without calls has no entry.
#[derive(Clone, Default)]
pub(super) struct Users(Arc<Mutex<HashMap<KeyHash, usize>>>);

/// One call, which counts until this is dropped.
pub(super) struct UserCall {
    users: Users,
    user: KeyHash,
}

impl Users {
    /// Fails if the user already has `limit` calls.
    pub(super) fn count(&self, user: &KeyHash, limit: usize) -> Answer<UserCall> {
        let mut all = self.0.lock();
        let calls = all.entry(user.clone()).or_default();
        if *calls >= limit {
            return Err(Refusal::Busy);
        }
        *calls += 1;
        Ok(UserCall { users: self.clone(), user: user.clone() })
    }
}

impl Drop for UserCall {
    fn drop(&mut self) {
        let mut all = self.users.0.lock();
        match all.get_mut(&self.user) {
            Some(calls) if *calls > 1 => *calls -= 1,
            _ => _ = all.remove(&self.user),
        }
    }
}
