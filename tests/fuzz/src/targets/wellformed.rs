//! The scanner that says whether a block's transactions can be told apart in one way only.

use bytes::Bytes;
use carecord_proto::common::{BlockData, ConfigEnvelope, Envelope};
use carecord_proto::envelope;
use carecord_proto::wellformed::{
    check_data, check_envelope, check_parsed, is_config, open_envelope,
};

use crate::mutate::Shape::Protobuf;
use crate::world::{NOW, decoded, encoded, taken};
use crate::{Target, Way};

/// The scanner agrees with `prost`, and what it takes cannot be cut elsewhere under the same hash.
pub const TARGET: Target = Target {
    name: "wellformed",
    ways: &[
        Way::new("envelope", Protobuf, one, || vec![ordinary()]),
        Way::new("block's data", Protobuf, data, data_seeds),
    ],
};

/// How far the border between two transactions is moved.
const MOVED_BYTES_MAX: usize = 8;

fn one(raw: &Bytes) -> Option<()> {
    let by_prost = decoded::<Envelope>(raw);
    if let (Ok(ours), Some(theirs)) = (open_envelope(raw), &by_prost) {
        assert_eq!(&ours, theirs);
    }
    let canonical = by_prost.filter(|read| check_parsed(read).is_ok() && encoded(read) == raw);
    assert_eq!(taken(check_envelope(raw)), canonical, "only the canonical form is admitted");
    canonical?;
    assert_eq!(check_data(&BlockData { data: vec![raw.clone()] }), Ok(()));
    Some(())
}

fn data(input: &Bytes) -> Option<()> {
    let data: BlockData = decoded(input)?;
    taken(check_data(&data))?;
    for raw in &data.data {
        let Envelope { payload, signature } =
            open_envelope(raw).expect("what is well formed opens");
        assert!(is_config(&data) || raw.starts_with(&envelope::canonical(payload, signature)));
    }
    if let [first, second, ..] = &data.data[..] {
        has_one_border(first, second);
    }
    Some(())
}

fn has_one_border(first: &[u8], second: &[u8]) {
    let joined = Bytes::from([first, second].concat());
    let near = first.len().saturating_sub(MOVED_BYTES_MAX)..first.len() + MOVED_BYTES_MAX;
    for at in near.filter(|at| *at != first.len() && *at < joined.len()) {
        let data = vec![joined.slice(..at), joined.slice(at..)];
        assert!(check_data(&BlockData { data }).is_err(), "the same bytes may be cut at {at}");
    }
}

fn ordinary() -> Bytes {
    envelope::canonical("payload".into(), "signature".into())
}

fn data_seeds() -> Vec<Bytes> {
    let config = envelope::genesis("care", &ConfigEnvelope::default(), "nonce".into(), NOW);
    let with_unknown = [&ordinary()[..], b"\x18\x01\x23\x08\x01\x24"].concat().into();
    let blocks = [vec![encoded(&config)], vec![with_unknown, ordinary()]];
    blocks.map(|data| encoded(&BlockData { data })).to_vec()
}
