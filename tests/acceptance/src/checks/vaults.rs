//! Group `health`: contents and keys as others see them; copies of contents; large ones.

use std::time::Duration;

use carecord::error::Outcome;

use crate::program::Program;
use crate::suite::{self, Suite, sources};
use crate::{Check, Context, Finding};

use super::outside;

/// The client of S3 is built first, which takes minutes on a machine that never did.
const BUILD_PATIENCE: Duration = Duration::from_secs(3_600);
/// The large content, in MiB.
const LARGE_MIB: usize = 2_048;

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "mnemonics",
        group: "health",
        goal: "Recovery phrases and their seeds match the published BIP-39 vectors",
        work: |context| Box::pin(suite::run(context, MNEMONICS, &[])),
    },
    Check {
        name: "vault-repair",
        group: "health",
        goal: "With one of three vaults stopped and wiped, contents stay readable and are replicated to three copies again",
        work: |context| Box::pin(suite::run(context, REPAIR, &[])),
    },
    Check {
        name: "large-file",
        group: "health",
        goal: "A 2 GiB file is encrypted, stored at three organisations and read back in under 64 MiB of memory",
        work: |context| Box::pin(large(context)),
    },
    Check {
        name: "vault-places",
        group: "health",
        goal: "Copies are stored where the storage contract placed them, and copies of erased records are deleted from every vault",
        work: |context| Box::pin(suite::run(context, PLACES, &[])),
    },
    Check {
        name: "vault-s3",
        group: "health",
        goal: "A vault stores its contents in S3, as served by the PyPI package moto",
        work: |_| Box::pin(s3(["carecord-vault", "s3"], VAULT_IN_S3)),
    },
    Check {
        name: "archive-s3",
        group: "health",
        goal: "A block log is read from an archive in S3, as served by the PyPI package moto",
        work: |_| Box::pin(s3(["carecord-blocks", "it"], ARCHIVE_IN_S3)),
    },
];

const MNEMONICS: &[Suite<'static>] = &[Suite {
    package: "carecord-sdk",
    target: "mnemonics",
    names: &["words_and_seeds"],
    tests_min: 1,
}];

const REPAIR: &[Suite<'static>] = &[Suite {
    package: "carecord-vault",
    target: "it",
    names: &[
        "copies::a_wiped_vault",
        "copies::a_copy_that_was_damaged",
        "copies::a_named_content",
        "copies::new_contents",
        "copies::a_vault_takes_no_copy",
    ],
    tests_min: 5,
}];

const PLACES: &[Suite<'static>] = &[Suite {
    package: "carecord-vault",
    target: "it",
    names: &["places::", "erasures::"],
    tests_min: 3,
}];

const LARGE: &[Suite<'static>] = &[Suite {
    package: "carecord-vault",
    target: "large",
    names: &["a_large_content"],
    tests_min: 1,
}];

async fn large(context: &Context) -> Outcome<Finding> {
    let mib = context.scaled(LARGE_MIB, 32);
    let finding = suite::run(context, LARGE, &[("CARECORD_LARGE_MIB", mib.to_string())]).await?;
    Ok(context.scale_remark(finding, &format!("{mib} MiB")))
}

const VAULT_IN_S3: &str =
    "a content of 6 MiB stored, read in parts, proven, and read by another process";
const ARCHIVE_IN_S3: &str = "segments archived, verified, read, backed up and brought back";

/// Runs the S3 test of a package's test program.
async fn s3([package, test]: [&str; 2], result: &str) -> Outcome<Finding> {
    let python = outside::python("moto", "moto[s3,server]==5.2.7").await?;
    let script = outside::folder().join("beside_s3.py");
    let cargo = ["cargo", "test", "--locked", "--package", package, "--features", "s3"];
    let test = ["--test", test, "--", "out_of_s3"];
    let program = Program::new(python).args([&script]).args(cargo).args(test);
    let said = program.within(&sources()).run(BUILD_PATIENCE).await?;
    let passed = said.ok && said.out.contains("1 passed");
    let finding = match passed {
        true => result,
        false => "it did not work",
    };
    let finding = Finding::new(finding.to_owned(), passed).of_debug_build();
    Ok(if passed { finding } else { finding.remark(said.last_words()) })
}
