//! The indexes of rich queries: building them in the background, and explaining which one a query uses.

use std::{sync::Arc, time::Duration};

use bytes::Bytes;
use carecord_channel::acl::LocalPolicy;
use carecord_ledger::query::{Index, Indexes, Plan, Query};
use serde_json::{Value, json};

use super::{Call, packages::Installed, stub::cursor::Failure, text};
use crate::{acl, channel::Channel};

/// The function of `qscc` that explains a query. Its arguments are channel, chaincode, collection and query.
pub(super) const EXPLAIN: &str = "ExplainQuery";
/// The pause after a step of maintenance has failed.
const RETRY_PAUSE: Duration = Duration::from_secs(10);

/// The indexes that a package defines. As in Fabric, an invalid file is logged and skipped.
pub(super) fn of(package: &Installed) -> Indexes {
    let indexes = Indexes::read(&package.statedb_files());
    for (file, reason) in indexes.rejected() {
        tracing::warn!(package = package.id, file, reason, "an invalid index file is skipped");
    }
    indexes
}

/// Keeps a channel's stored indexes in line with its chaincodes, until the peer stops.
pub(crate) async fn maintain_indexes(channel: Arc<Channel>) {
    let mut changes = channel.definitions().wanted_indexes();
    loop {
        let wanted = changes.borrow_and_update().clone();
        let ledger = Arc::clone(channel.ledger());
        let step = move || ledger.maintain_indexes(&wanted).map_err(|error| error.to_string());
        let step = tokio::task::spawn_blocking(step).await;
        match step.unwrap_or_else(|error| Err(error.to_string())) {
            Ok(true) => {}
            Ok(false) => {
                let Ok(()) = changes.changed().await else { return };
            }
            Err(error) => {
                tracing::error!(channel = channel.id(), error, "index maintenance failed");
                tokio::time::sleep(RETRY_PAUSE).await;
            }
        }
    }
}

/// Tells an administrator of this peer about a chaincode's indexes, and about the plan of the query if there is one.
pub(super) fn explain(
    call: &Call<'_>,
    channel: &Channel,
    args: &[Bytes],
) -> Result<Vec<u8>, Failure> {
    let (msp, creator) =
        (call.peer.credentials().local_msp(), &call.opened.signature_header.creator);
    acl::check_local(&msp, LocalPolicy::Admins, creator, call.signed)?;
    let (name, collection, query) = (text(args, 2), text(args, 3), text(args, 4));
    let mut simulator = channel.ledger().simulator("")?;
    let deployed = channel.definitions().deployed(call.peer, channel, &mut simulator, &name)?;
    if !collection.is_empty() && deployed.collection(&channel.bundle(), &collection).is_none() {
        return Err(format!("chaincode {name} has no collection '{collection}'").into());
    }
    let query = (!query.is_empty()).then(|| Query::parse(&query)).transpose()?;
    let mut indexes = Vec::new();
    for index in deployed.indexes.all().iter().filter(|index| index.collection == collection) {
        indexes.push(json!({
            "name": full_name(index),
            "fields": index.fields(),
            "ready": channel.ledger().is_index_ready(&name, index)?,
            "unusable": query.as_ref().and_then(|query| query.cannot_use(index)),
        }));
    }
    let plan = query.map(|query| plan(&query, &deployed.indexes, &collection));
    let invalid_files = deployed.indexes.rejected();
    Ok(json!({"plan": plan, "indexes": indexes, "invalid_files": invalid_files}).to_string().into())
}

fn plan(query: &Query, indexes: &Indexes, collection: &str) -> Value {
    match Plan::new(query, indexes, collection) {
        Ok(plan) => json!({"index": plan.index().map(full_name), "full_scan": plan.is_full_scan()}),
        Err(error) => json!({"error": error.to_string()}),
    }
}

/// The form that `use_index` accepts.
fn full_name(index: &Index) -> String {
    format!("{}/{}", index.design, index.name)
}
