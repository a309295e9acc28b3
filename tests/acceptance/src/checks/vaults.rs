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
        goal: "A vault stores its contents in S3, as served by MinIO, with versioning off, on and suspended",
        work: |_| Box::pin(s3(&["--lib", "--test=s3"], 5, VAULT_IN_S3)),
    },
    Check {
        name: "archive-s3",
        group: "health",
        goal: "A block log is read from an archive in S3, as served by MinIO, with versioning off, on and suspended",
        work: |_| Box::pin(s3(&["--test=it"], 1, ARCHIVE_IN_S3)),
    },
];

const VAULT_IN_S3: &str =
    "contents stored, read over bad lines and erased; no version is left after a receipt";
const ARCHIVE_IN_S3: &str = "segments archived, verified, read, backed up and brought back";

const BUCKETS: usize = 3;
const INSTALL_MINIO: &str =
    r#". scripts/env.sh && { [ -x "$0/bin/minio" ] || conda_install "$0" minio-server; }"#;

/// Runs the S3 tests of some test programs. Both checks name both packages, so that they share one build of the dependencies.
async fn s3(targets: &[&str], tests: usize, result: &str) -> Outcome<Finding> {
    let python = outside::python("boto3", "boto3").await?;
    let (script, minio) =
        (outside::folder().join("beside_s3.py"), crate::run::cache().join("minio"));
    let install = Program::new("bash").args(["-c", INSTALL_MINIO]).args([&minio]);
    install.within(&sources()).succeed(BUILD_PATIENCE).await?;
    let cargo =
        ["cargo", "test", "--locked", "--features=s3", "-pcarecord-vault", "-pcarecord-blocks"];
    let program = Program::new(python).args([script, "run".into(), minio.join("bin/minio")]);
    let program = program.args(cargo).args(targets).args(["--", "_s3", "::s3::"]);
    let said = program.within(&sources()).run(BUILD_PATIENCE).await?;
    let passed = said.ok && said.out.matches(" ... ok").count() == BUCKETS * tests;
    let finding = match passed {
        true => result,
        false => "it did not work",
    };
    let finding = Finding::new(finding.to_owned(), passed);
    Ok(if passed { finding } else { finding.remark(said.last_words()) })
}
