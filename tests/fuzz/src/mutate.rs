//! Changes that know an input's shape. A byte put in blindly breaks every length around it, and the outermost layer
//! refuses what was meant for the innermost.

pub(crate) mod der;
mod json;
mod protobuf;

use crate::engine::Blind;

/// By how much one blind change may lengthen a part.
const GROWTH_BYTES_MAX: usize = 64;
/// One change in so many is blind.
const BLIND_ONE_IN: usize = 5;
/// Numbers at which sums overflow and signs change.
const EDGES: [u64; 9] =
    [0, 1, 2, i32::MAX as u64, u32::MAX as u64, i64::MAX as u64, 1 << 63, u64::MAX - 1, u64::MAX];

/// How an input is built.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Shape {
    Flat,
    Protobuf,
    Der,
    Json,
}

/// One change to one input.
pub(crate) struct Mutation {
    state: u64,
    blind: Blind,
}

impl Mutation {
    pub(crate) fn new(seed: u32, blind: Blind) -> Self {
        Self { state: seed.into(), blind }
    }

    /// `None` if the bytes have not this shape, or it is the turn of a blind change.
    pub(crate) fn of(&mut self, shape: Shape, bytes: &[u8]) -> Option<Vec<u8>> {
        match shape {
            _ if self.below(BLIND_ONE_IN) == 0 => None,
            Shape::Flat => None,
            Shape::Protobuf => protobuf::change(self, bytes),
            Shape::Der => der::change(self, bytes),
            Shape::Json => json::change(self, bytes),
        }
    }

    /// Joins the parts, of which one is left out, doubled, moved, or changed by `inside`.
    fn one_of(
        &mut self,
        mut parts: Vec<Vec<u8>>,
        inside: fn(&mut Self, &[u8]) -> Option<Vec<u8>>,
    ) -> Option<Vec<u8>> {
        let (at, other) = (self.below(parts.len()), self.below(parts.len()));
        let part = parts.get(at)?.clone();
        match self.below(24) {
            0 => drop(parts.remove(at)),
            1 => parts.insert(other, part),
            2 => parts.swap(at, other),
            3 => parts[at] = self.blindly(&part),
            _ => parts[at] = inside(self, &part)?,
        }
        Some(parts.concat())
    }

    fn blindly(&self, part: &[u8]) -> Vec<u8> {
        let mut buffer = [part, &[0; GROWTH_BYTES_MAX]].concat();
        let size = (self.blind)(&mut buffer, part.len(), part.len() + GROWTH_BYTES_MAX);
        buffer.truncate(size);
        buffer
    }

    fn edge(&mut self) -> u64 {
        EDGES[self.below(EDGES.len())]
    }

    /// A linear congruential generator: the same seed must give the same change.
    fn below(&mut self, end: usize) -> usize {
        self.state = self.state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.state >> 33) as usize % end.max(1)
    }
}
