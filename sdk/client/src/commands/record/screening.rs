//! Finds the patients who have records that a reader's list omits, because they wait for screening.

use std::collections::BTreeSet;

use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::vocabulary::Purpose;
use carecord_sdk::health::{Person, calls};
use futures::{StreamExt, TryStreamExt, stream};

use crate::error::Outcome;
use crate::homes::across;
use crate::session::{from_sdk, retry};

const PATIENTS_AT_ONCE: usize = 16;
/// The answer of a peer whose release has no screening.
const NO_SUCH_FUNCTION: &str = "CR-CC-001";

/// Asks about the patients of `listed`, and about those who have given the reader a personal grant.
pub(super) async fn withholding(
    me: &Person,
    listed: &[Record],
    purpose: Purpose,
) -> Outcome<Vec<Id>> {
    // The list of records reports the channels that do not answer.
    let (grants, _) = across(me, async |it| it.grants_for_me().await).await?;
    let mut patients = BTreeSet::from_iter(grants.iter().map(|it| &it.patient));
    patients.extend(listed.iter().map(|it| &it.owner).filter(|it| *it != me.id()));
    let asked =
        Vec::from_iter(patients.into_iter().map(|it| Box::pin(if_withholding(me, it, purpose))));
    let found: Vec<_> = stream::iter(asked).buffered(PATIENTS_AT_ONCE).try_collect().await?;
    Ok(found.into_iter().flatten().collect())
}

async fn if_withholding(me: &Person, patient: &Id, purpose: Purpose) -> Outcome<Option<Id>> {
    match retry(|| me.call(calls::records::get_screening(patient, &purpose))).await {
        Ok(screening) => Ok(screening.withheld.then(|| patient.clone())),
        Err(error) if error.is_refused(NO_SUCH_FUNCTION) => Ok(None),
        Err(error) => Err(from_sdk(&error)),
    }
}
