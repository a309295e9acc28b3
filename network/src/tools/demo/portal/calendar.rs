//! Dates relative to the moment at which the demo was created.

use serde::{Deserialize, Serialize};

use crate::clock::moment;

pub(super) const DAY_S: i64 = 86_400;

/// That moment, in seconds since 1970.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) struct Calendar(pub(super) i64);

impl Calendar {
    /// As `YYYY-MM-DD`, in UTC.
    pub(super) fn date(self, days_ago: i64) -> String {
        moment(self.in_days(-days_ago)).chars().take_while(|it| *it != 'T').collect()
    }

    /// In seconds since 1970.
    pub(super) fn in_days(self, days: i64) -> i64 {
        self.0.saturating_add(days * DAY_S)
    }
}
