//! Which patients have records that wait for their screening.

use std::collections::BTreeSet;

use carecord_client::error::Outcome;
use carecord_health::ids::Id;
use carecord_sdk::health::calls;
use futures::{StreamExt, TryStreamExt, stream};

use super::{AT_ONCE, Shelf};
use crate::{NO_SUCH_FUNCTION, ledger};

pub(super) async fn withheld(
    shelf: &Shelf,
    patients: impl Iterator<Item = &Id>,
) -> Outcome<BTreeSet<Id>> {
    let ask = async |patient: &Id| match ledger(|| {
        shelf.me.call(calls::records::get_screening(patient, &shelf.purpose))
    })
    .await
    {
        Err(failure) if failure.code() == NO_SUCH_FUNCTION => Ok(None),
        answer => answer.map(|it| it.withheld.then(|| patient.clone())),
    };
    let others = stream::iter(patients.filter(|it| *it != shelf.me.id()));
    let found: Vec<_> = others.map(|it| Box::pin(ask(it))).buffered(AT_ONCE).try_collect().await?;
    Ok(found.into_iter().flatten().collect())
}
