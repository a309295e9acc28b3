//! Group `access`: every role against every read path.

#[path = "../../../../network/tests/it/read_matrix/mod.rs"]
mod matrix;

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};

use crate::homes::Homes;
use crate::program::Program;
use crate::trial::Trial;
use crate::{Check, Context, Finding};

const PATIENCE: Duration = Duration::from_secs(300);
/// The roles that the matrix does not try by itself.
const MORE_STAFF: [&str; 5] = ["auditor", "regulator", "device", "storage-provider", "issuer"];

pub(super) const CHECKS: &[Check] = &[Check {
    name: "read-matrix",
    group: "access",
    goal: "every role against every read path, on the main channel and in a circle: 0 breaches, and nobody lacks what they need",
    work: |context| Box::pin(read_matrix(context)),
}];

async fn read_matrix(context: &Context) -> Outcome<Finding> {
    let dir = context.work.join("read-matrix");
    let up = Program::new(&context.binary).args(["network", "up", "--demo", "--detach", "--dir"]);
    up.args([&dir]).succeed(PATIENCE).await?;
    let _trial = Trial::adopt(context, &dir)?;
    // The main channel keeps one patient in both cases, whose data the readers try to get there.
    let before_home = context.homes.map(|homes| match homes {
        Homes::All => [].as_slice(),
        Homes::Mixed => ["alice", "suspended-patient"].as_slice(),
    });
    let report = Box::pin(matrix::run(&context.binary, &dir, &MORE_STAFF, before_home)).await;
    let matrix::Report { readers, permitted, refused, breaches, faults } =
        report.map_err(|error| Failure::new(Code::Short, error))?;
    let said = format!(
        "{readers} readers, {permitted} reads that must succeed and {refused} that must not: {} breaches, {} other differences",
        breaches.len(),
        faults.len()
    );
    let wrong = [breaches, faults].concat();
    let finding = Finding::new(said, wrong.is_empty());
    Ok(if wrong.is_empty() { finding } else { finding.remark(wrong.join("; ")) })
}
