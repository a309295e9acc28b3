//! The health contracts, called as the organisation's registrar: for those who have no key of their own.

use carecord_client::error::Outcome;
use carecord_client::session::{from_sdk, retry};
use carecord_health::homes::Home;
use carecord_health::ids::Id;
use carecord_sdk::health::Call;
use carecord_sdk::health::calls;
use carecord_sdk::{Contract, Gateway, NO_SUCH_FUNCTION};

pub(crate) struct Ledger(pub(crate) Contract);

impl Ledger {
    pub(crate) fn at(gateway: &Gateway, channel: &str) -> Self {
        Self(gateway.network(channel).contract(carecord_health::NAME).routed())
    }

    /// The ledger of the channel that has a record. If two channels have its id, the patient decides.
    ///
    /// `None` if that patient is unknown, or if the record may be on a channel that does not answer.
    pub(crate) async fn with_record(
        &self,
        record: &Id,
        patient: Option<&Id>,
    ) -> Outcome<Option<Self>> {
        let find = || async {
            let found = match patient {
                Some(patient) => Box::pin(self.0.for_patient(patient)).await,
                None => Box::pin(self.0.for_object("record", record.as_str())).await,
            };
            match found {
                Err(error) if error.is_ambiguous_id() || !error.missing_homes().is_empty() => {
                    Ok(None)
                }
                found => found.map(|it| Some(Self(it))),
            }
        };
        retry(find).await.map_err(|error| from_sdk(&error))
    }

    pub(crate) fn channel(&self) -> &str {
        self.0.network().name()
    }

    /// Peers of an earlier release have no home channels.
    pub(crate) async fn homes(&self) -> Outcome<Vec<Home>> {
        let homes = self.call(calls::homes::list()).await;
        homes.or_else(|it| if it.code() == NO_SUCH_FUNCTION { Ok(Vec::new()) } else { Err(it) })
    }

    /// Evaluates or submits a call, as its function is declared.
    pub(crate) async fn call<T>(&self, call: Call<T>) -> Outcome<T> {
        retry(|| call.send(&self.0)).await.map_err(|error| from_sdk(&error))
    }
}
