//! Research: studies and places, joining and leaving, contributions and suppressed counts.

use carecord_health::homes::MAIN_ONLY;
use carecord_health::ids::{Commitment, Id};
use carecord_health::research::duo::Consented;
use carecord_health::research::{Acceptance, NewSearch, Party, Search};

use super::{Person, random_id};
use crate::effect::persist;
use crate::health::Call;
use crate::health::calls;
use crate::{Error, operation};

/// For researchers and ethics boards.
impl Person {
    /// Asks the hospitals how many patients fit; the question itself goes to them sealed, by another way.
    pub async fn search(&self, study: &Id, query: Commitment) -> Result<Search, Error> {
        let new = NewSearch { id: random_id()?, study: study.clone(), query };
        self.call(calls::research::search(&new)).await
    }
}

/// For patients, and for those who keep their records.
impl Person {
    /// Joins a study: consents to its use of data, and is paid.
    pub async fn join_study(&self, study: &Id, terms: Consented) -> Result<Party, Error> {
        let acceptance = Acceptance { study: study.clone(), r#use: terms, grant: random_id()? };
        self.answer_study(calls::research::accept(&acceptance)).await
    }

    /// Declines an invitation to a study.
    pub async fn decline_study(&self, study: &Id) -> Result<Party, Error> {
        self.answer_study(calls::research::decline(study)).await
    }

    /// Withdraws from a study, which ends its grant.
    pub async fn leave_study(&self, study: &Id) -> Result<Party, Error> {
        self.answer_study(calls::research::withdraw(study)).await
    }

    /// A patient of a home channel answers there for the grant, and then on the main channel. Repeat it after an interruption.
    async fn answer_study(&self, answer: Call<Party>) -> Result<Party, Error> {
        operation(async {
            let me = self.unpinned();
            let party = me.call(answer.clone()).await?;
            if !self.at_own_home().await?.is_on_home_channel() {
                return Ok(party);
            }
            let main = self.on_channel(self.main_channel()).await?;
            let function = format!("{MAIN_ONLY}{}", answer.function());
            persist(|| main.submit(&function, answer.arguments())).await
        })
        .await
    }
}
