//! How large a record's entry may grow, and how many are opened at once.

/// Most tags of a record.
pub const TAGS_MAX: usize = 16;

/// Most versions of a record: it has to be possible to erase them all in one transaction.
pub const VERSIONS_MAX: u64 = 20_000;

/// Most records that one `OpenMine` opens.
pub const OPENED_MAX: usize = 100;

/// Most records that one `OpenMany` opens. Each adds about 2.5 KB to the transaction.
pub const OPEN_MANY_MAX: usize = 500;
