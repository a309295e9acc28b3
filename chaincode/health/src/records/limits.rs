//! How large a record's entry may grow, and how many are opened at once.

/// Most tags of a record.
pub const TAGS_MAX: usize = 16;

/// Most versions of a record: it has to be possible to erase them all in one transaction.
pub const VERSIONS_MAX: u64 = 1000;

/// Most records that one transaction opens.
pub const OPENED_MAX: usize = 100;
