//! Which database rows are replicated. [`crate::store`] describes them.

/// Rows that are sent in order. There are two lanes, so that key shares never wait behind a large ciphertext.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lane {
    Keys,
    Contents,
}

/// A replicated table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Table {
    Tombstones,
    DeleteRequests,
    PendingNotes,
    Wraps,
    Uploads,
    Kept,
}

impl Table {
    /// In the order of a full scan: deletions first.
    pub(super) const ALL: [Self; 6] = [
        Self::Tombstones,
        Self::DeleteRequests,
        Self::PendingNotes,
        Self::Wraps,
        Self::Uploads,
        Self::Kept,
    ];

    /// The table and the channel of a row, if it is replicated.
    pub(super) fn of(key: &str) -> Option<(Self, &str)> {
        let table = Self::ALL.into_iter().find(|it| key.starts_with(it.prefix()))?;
        let position = match table {
            Self::Uploads => 3,
            Self::Kept => 2,
            _ => 1,
        };
        Some((table, key.split('/').nth(position)?))
    }

    pub(super) fn prefix(self) -> &'static str {
        match self {
            Self::Tombstones => "x/",
            Self::DeleteRequests => "t/",
            Self::PendingNotes => "s/",
            Self::Wraps => "w/",
            Self::Uploads => "p/",
            Self::Kept => "k/",
        }
    }

    /// The longest prefix that all of a channel's rows have.
    pub(super) fn range(self, channel: &str) -> String {
        match self.lane() {
            Lane::Keys => format!("{}{channel}/", self.prefix()),
            Lane::Contents => self.prefix().to_owned(),
        }
    }

    pub(super) fn lane(self) -> Lane {
        if matches!(self, Self::Uploads | Self::Kept) { Lane::Contents } else { Lane::Keys }
    }
}
