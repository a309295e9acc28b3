//! What is worked out for a key once it was used often, for only so many keys of a process.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, AtomicUsize, Ordering};

/// From which use on something is kept, and for how many keys.
pub(super) struct Room {
    uses_min: u32,
    keys_max: usize,
    keys: AtomicUsize,
}

pub(super) struct Kept<T> {
    room: &'static Room,
    uses: AtomicU32,
    made: OnceLock<(T, Place)>,
}

/// One key's place in a room, until it is dropped.
struct Place(&'static Room);

impl Room {
    pub(super) const fn new(uses_min: u32, keys_max: usize) -> Self {
        Self { uses_min, keys_max, keys: AtomicUsize::new(0) }
    }

    fn place(&'static self) -> Option<Place> {
        let one_more = |keys| (keys < self.keys_max).then_some(keys + 1);
        self.keys.try_update(Ordering::Relaxed, Ordering::Relaxed, one_more).ok()?;
        Some(Place(self))
    }
}

impl<T> Kept<T> {
    pub(super) fn within(room: &'static Room) -> Self {
        Self { room, uses: AtomicU32::new(0), made: OnceLock::new() }
    }

    /// Counts a use; what `make` has made, if the key is used often and there is room.
    pub(super) fn get(&self, make: impl FnOnce() -> Option<T>) -> Option<&T> {
        if self.uses.load(Ordering::Relaxed) < self.room.uses_min {
            self.uses.fetch_add(1, Ordering::Relaxed);
            return None;
        }
        if self.made.get().is_none() {
            let place = self.room.place()?;
            // Somebody else may have been faster; then this is dropped.
            let _ = self.made.set((make()?, place));
        }
        self.made.get().map(|(made, _)| made)
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        self.0.keys.fetch_sub(1, Ordering::Relaxed);
    }
}
