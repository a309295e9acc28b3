//! Check `fabric-import`: the import command on ledgers that Fabric wrote, and its LevelDB reader.

use crate::suite::{LIB, Suite};

pub(super) const SUITES: &[Suite<'static>] = &[
    Suite { package: "carecord", target: "it", names: &["import::"], tests_min: 12 },
    Suite { package: "carecord", target: LIB, names: &["import::"], tests_min: 2 },
];
