//! How current the systems are from which records were synchronised, as the ledger has it.

use std::collections::BTreeMap;
use std::sync::Arc;

use carecord_health::ids::Id;
use carecord_health::records::FeedName;
use carecord_sdk::health::calls;
use futures::{StreamExt, stream};

use super::{AT_ONCE, Shelf};
use crate::chart::{Feeds, Sheet};

/// For each patient in turn. A system whose state cannot be read is shown with the date of its newest record.
pub(super) async fn of(shelf: &Shelf, sheets: &BTreeMap<Id, Vec<Arc<Sheet>>>) -> Vec<Feeds> {
    let of_patient = async |own: &Vec<Arc<Sheet>>| {
        let named =
            own.iter().filter_map(|it| Some(((&it.record.author, it.system()?), &it.record.id)));
        let mut feeds = Feeds::new();
        for ((writer, system), record) in BTreeMap::from_iter(named) {
            let Some(name) = FeedName::new(system) else { continue };
            let state =
                shelf.me.call(calls::records::get_feed(record, &name, &shelf.purpose)).await;
            feeds.extend(state.ok().map(|it| ((writer.clone(), system.to_owned()), it)));
        }
        feeds
    };
    stream::iter(sheets.values())
        .map(|it| Box::pin(of_patient(it)))
        .buffered(AT_ONCE)
        .collect()
        .await
}
