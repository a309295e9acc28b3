//! Tells a reader that a record is lost for good, so that they do not try again (decision 96).

use std::collections::BTreeSet;

use carecord_health::ids::Id;
use carecord_health::model::Record;

use super::Person;
use super::chart::kept_by;
use super::quorum::at_keepers;
use crate::Error;

impl Person {
    /// Those of the records that an operator has acknowledged as lost. Opening one fails with `CR-VLT-029`.
    pub async fn lost_records(&self, records: &[Record]) -> Result<BTreeSet<Id>, Error> {
        let mut lost = BTreeSet::new();
        for (me, records) in self.by_channel(records).await? {
            lost.extend(me.lost_here(&records).await?);
        }
        Ok(lost)
    }

    /// The error with which a permitted record has failed to open, unless its loss is the cause.
    pub(super) async fn or_lost(&self, record: &Record, mut error: Error) -> Error {
        self.explain_losses(vec![(record, &mut error)]).await;
        error
    }

    /// The same for many records of this channel, with one request to each holder.
    pub(super) async fn explain_losses(&self, mut failures: Vec<(&Record, &mut Error)>) {
        // An unreachable holder may have what is missing, and asking it again would only add to the wait.
        failures.retain(|(_, error)| !error.is_unreached() && !matches!(error, Error::File(_)));
        if failures.is_empty() {
            return;
        }
        let records = Vec::from_iter(failures.iter().map(|(record, _)| (*record).clone()));
        let lost = Box::pin(self.lost_here(&records)).await.unwrap_or_default();
        for (Record { id, .. }, error) in failures {
            if lost.contains(id) {
                let text = format!(
                    "CR-VLT-029 record {id} is lost for good, and trying again will not open it; ask its author for a new copy"
                );
                *error = Error::gateway("vault", tonic::Status::data_loss(text));
            }
        }
    }

    /// At most one holder has its share of a lost key, so any two answers include one from a vault that knows of the loss.
    async fn lost_here(&self, records: &[Record]) -> Result<BTreeSet<Id>, Error> {
        let find = |keeper| async move {
            match self.vault(keeper)?.find_lost(&kept_by(keeper, records)).await {
                Err(error) if error.is_of_older_peer() => Ok(Vec::new()),
                lost => lost,
            }
        };
        let answers = at_keepers(records, find).await?;
        Ok(answers.into_values().flatten().filter_map(Id::new).collect())
    }
}
