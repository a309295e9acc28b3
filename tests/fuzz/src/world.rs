//! The small network in which inputs are read. Its certificates never change, so a corpus stays good.

pub(crate) mod channel;
pub(crate) mod identities;
pub(crate) mod transactions;

use bytes::Bytes;
use prost::Message;

/// A second at which all certificates are valid.
pub(crate) const NOW: i64 = 1_800_000_000;

pub(crate) fn encoded(message: &impl Message) -> Bytes {
    message.encode_to_vec().into()
}

pub(crate) fn decoded<M: Message + Default>(bytes: &Bytes) -> Option<M> {
    M::decode(bytes.clone()).ok()
}

pub(crate) fn texts(texts: &[&'static str]) -> Vec<Bytes> {
    texts.iter().copied().map(Bytes::from).collect()
}

/// Like `ok`, but the refusal is put into words first: that reads the input, too.
pub(crate) fn taken<T>(result: Result<T, impl std::fmt::Display>) -> Option<T> {
    result.map_err(|why| assert!(!why.to_string().is_empty(), "a refusal says why")).ok()
}
