//! Research: studies and places, joining and leaving, contributions and suppressed counts.

use carecord_health::ids::{Commitment, Id};
use carecord_health::research::duo::Consented;
use carecord_health::research::{Acceptance, NewSearch, Party, Search};

use super::{Person, json, random_id};
use crate::Error;

/// For researchers and ethics boards.
impl Person {
    /// Asks the hospitals how many patients fit; the question itself goes to them sealed, by another way.
    pub async fn search(&self, study: &Id, query: Commitment) -> Result<Search, Error> {
        let new = NewSearch { id: random_id()?, study: study.clone(), query };
        self.submit("research:Search", [json(&new)]).await
    }
}

/// For patients, and for those who keep their records.
impl Person {
    /// Joins a study: consents to its use of data, and is paid.
    pub async fn join_study(&self, study: &Id, terms: Consented) -> Result<Party, Error> {
        let acceptance = Acceptance { study: study.clone(), r#use: terms, grant: random_id()? };
        self.submit("research:Accept", [json(&acceptance)]).await
    }
}
