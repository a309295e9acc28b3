//! What runs on top of a network: the demo, benchmarks, the leak scan and support bundles.

pub mod bench;
pub mod demo;
pub mod scan;
pub mod support;
