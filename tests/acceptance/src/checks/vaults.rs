//! Group `health`: contents and archived blocks in S3.

use std::time::Duration;

use carecord::error::Outcome;

use crate::program::Program;
use crate::suite::sources;
use crate::{Check, Finding};

use super::outside;

/// The client of S3 is built first, which takes minutes on a machine that never did.
const BUILD_PATIENCE: Duration = Duration::from_secs(3_600);

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "vault-s3",
        group: "health",
        goal: "A vault stores its contents in S3, as served by the PyPI package moto",
        work: |_| Box::pin(s3("s3", VAULT_IN_S3)),
    },
    Check {
        name: "archive-s3",
        group: "health",
        goal: "A block log is read from an archive in S3, as served by the PyPI package moto",
        work: |_| Box::pin(s3("it", ARCHIVE_IN_S3)),
    },
];

const VAULT_IN_S3: &str =
    "a content of 6 MiB stored, read in parts, proven, and read by another process";
const ARCHIVE_IN_S3: &str = "segments archived, verified, read, backed up and brought back";

/// Runs the S3 test of a test program. Both checks name both packages, so that they share one build of the dependencies.
async fn s3(test: &str, result: &str) -> Outcome<Finding> {
    let python = outside::python("moto", "moto[s3,server]==5.2.7").await?;
    let script = outside::folder().join("beside_s3.py");
    let cargo =
        ["cargo", "test", "--locked", "--features=s3", "-pcarecord-vault", "-pcarecord-blocks"];
    let test = ["--test", test, "--", "out_of_s3"];
    let program = Program::new(python).args([&script]).args(cargo).args(test);
    let said = program.within(&sources()).run(BUILD_PATIENCE).await?;
    let passed = said.ok && said.out.contains("1 passed");
    let finding = match passed {
        true => result,
        false => "it did not work",
    };
    let finding = Finding::new(finding.to_owned(), passed);
    Ok(if passed { finding } else { finding.remark(said.last_words()) })
}
