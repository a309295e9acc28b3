//! An entry in a reader's list of patients.

use carecord_chaincode::json_object;

use crate::{consent::grant::Grant, ids::Id};

json_object! {
    /// What a reader may open of one patient.
    pub struct ListedChart {
        /// The patient.
        pub owner: Id,
        /// How many records the reader may open.
        pub records: u64,
        /// A hash of their ids and versions.
        pub digest: String,
        /// How many versions those records have whose author is not the reader.
        pub versions_by_others: u64,
        /// The permits in force that name the reader in person.
        pub grants: Vec<Grant>,
    }
}

json_object! {
    /// What a reader may open of one patient's recently stored records.
    pub struct RecentChart {
        /// The patient.
        pub owner: Id,
        /// How many of them are new records. The others have a new version.
        pub added: u64,
        /// The current data key id of each that has more than one version.
        pub revised: Vec<Id>,
        /// A hash of their ids and versions.
        pub digest: String,
        /// How many versions those records have whose author is not the reader.
        pub versions_by_others: u64,
    }
}
