//! The records that patients let an insurer read: sealed claims in the circles, and what they name on the channel.

use carecord_health::vocabulary::Purpose;

use super::{Error, Insurer, Record};

/// See [`Insurer::records`].
pub struct Records<'a>(pub(super) &'a Insurer);

impl Records<'_> {
    /// All of them; no trail tells of it.
    pub async fn list(&self) -> Result<Vec<Record>, Error> {
        let list = async || {
            self.0.me.gather(async |person| person.records_for_me(Purpose::Payment).await).await
        };
        Ok(self.0.patiently(list).await?.into_iter().map(|(_, record)| record).collect())
    }

    /// What one holds; the access is on the ledger, permitted or not.
    pub async fn open(&self, record: &Record) -> Result<Vec<u8>, Error> {
        let open = async || {
            let mut place = self.0.me.clone();
            for circle in self.0.me.everywhere().await?.into_iter().skip(1) {
                if circle
                    .ask(async |person| person.may_open(&record.id, Purpose::Payment).await)
                    .await?
                {
                    place = circle;
                }
            }
            place.ask(async |person| person.open_record(&record.id, Purpose::Payment).await).await
        };
        Ok(self.0.patiently(open).await?.content)
    }
}
