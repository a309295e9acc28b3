//! A target is a family of parsers; the first byte of an input chooses the way into it.

use bytes::Bytes;

use crate::engine::Blind;
use crate::mutate::{Mutation, Shape};

/// A family of parsers.
#[derive(Debug)]
pub struct Target {
    /// Also the name of its program and of its corpus.
    pub name: &'static str,
    /// New ways go to the end: the corpus knows them by their place.
    pub ways: &'static [Way],
}

/// One way to hand bytes to a parser.
#[derive(Debug)]
pub struct Way {
    /// What the bytes are taken for.
    pub name: &'static str,
    shape: Shape,
    read: Read,
    seeds: Seeds,
}

/// `None` if the parser refuses; panics if something does not hold.
type Read = fn(&Bytes) -> Option<()>;
/// Ordinary inputs to begin with.
type Seeds = fn() -> Vec<Bytes>;

impl Way {
    pub(crate) const fn new(name: &'static str, shape: Shape, read: Read, seeds: Seeds) -> Self {
        Self { name, shape, read, seeds }
    }
}

impl Target {
    /// The name of the way by which the input was taken; `None` if it was refused. Panics on a finding.
    pub fn run(&self, input: &[u8]) -> Option<&'static str> {
        let (way, body) = self.way(input)?;
        (way.read)(&Bytes::copy_from_slice(body)).map(|()| way.name)
    }

    /// Ordinary inputs for all its ways.
    pub fn seeds(&self) -> Vec<Vec<u8>> {
        let of_way = |(place, way): (u8, &Way)| {
            (way.seeds)().into_iter().map(move |seed| [&[place], &seed[..]].concat())
        };
        (0..).zip(self.ways).flat_map(of_way).collect()
    }

    /// The input with one part changed and what is around that part still in order; `None` leaves it to the fuzzer.
    pub(crate) fn mutate(&self, input: &[u8], seed: u32, blind: Blind) -> Option<Vec<u8>> {
        let (way, body) = self.way(input)?;
        let changed = Mutation::new(seed, blind).of(way.shape, body)?;
        Some([&input[..1], &changed].concat())
    }

    fn way<'a>(&self, input: &'a [u8]) -> Option<(&Way, &'a [u8])> {
        let (place, body) = input.split_first()?;
        Some((self.ways.get(usize::from(*place))?, body))
    }
}
