//! Ranges, histories and rich queries, fetched batch by batch.

use bytes::Bytes;
use carecord_chaincode::{KeyModification, KeyValue, QueryPage, StubError, Timestamp};
use carecord_proto::{
    protos::{
        GetHistoryForKey, GetQueryResult, GetStateByRange, QueryResponse, QueryResponseMetadata,
        QueryStateClose, QueryStateNext, chaincode_message::Type,
    },
    queryresult,
};

use crate::call::{Call, decode};

pub(crate) fn range(
    call: &Call,
    collection: &str,
    (start, end): (&str, &str),
    limit: usize,
) -> Result<Vec<KeyValue>, StubError> {
    let request = GetStateByRange {
        start_key: start.to_owned(),
        end_key: end.to_owned(),
        collection: collection.to_owned(),
        metadata: Bytes::new(),
    };
    collect(call, decode(call.ask(Type::GetStateByRange, &request)?)?, limit, key_value)
}

pub(crate) fn history(
    call: &Call,
    key: &str,
    limit: usize,
) -> Result<Vec<KeyModification>, StubError> {
    let request = GetHistoryForKey { key: key.to_owned() };
    collect(call, decode(call.ask(Type::GetHistoryForKey, &request)?)?, limit, modification)
}

pub(crate) fn rich(call: &Call, request: &GetQueryResult) -> Result<QueryPage, StubError> {
    let first: QueryResponse = decode(call.ask(Type::GetQueryResult, request)?)?;
    let QueryResponseMetadata { bookmark, .. } = decode(first.metadata.clone())?;
    Ok(QueryPage { rows: collect(call, first, usize::MAX, key_value)?, bookmark })
}

/// Up to `limit` rows of the query that began with `batch`.
fn collect<T>(
    call: &Call,
    mut batch: QueryResponse,
    limit: usize,
    parse: fn(Bytes) -> Result<T, StubError>,
) -> Result<Vec<T>, StubError> {
    let mut rows = Vec::new();
    loop {
        let QueryResponse { results, has_more, id, .. } = batch;
        for result in results.into_iter().take(limit - rows.len()) {
            rows.push(parse(result.result_bytes)?);
        }
        if !has_more {
            return Ok(rows);
        }
        if rows.len() == limit {
            call.ask(Type::QueryStateClose, &QueryStateClose { id })?;
            return Ok(rows);
        }
        batch = decode(call.ask(Type::QueryStateNext, &QueryStateNext { id })?)?;
    }
}

fn key_value(bytes: Bytes) -> Result<KeyValue, StubError> {
    let queryresult::Kv { key, value, .. } = decode(bytes)?;
    Ok(KeyValue { key, value })
}

fn modification(bytes: Bytes) -> Result<KeyModification, StubError> {
    let queryresult::KeyModification { tx_id, value, timestamp, is_delete } = decode(bytes)?;
    let timestamp = timestamp.unwrap_or_default();
    let timestamp = Timestamp { seconds: timestamp.seconds, nanos: timestamp.nanos };
    Ok(KeyModification { tx_id, value, timestamp, is_delete })
}
