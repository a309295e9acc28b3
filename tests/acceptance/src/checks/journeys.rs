//! Group `health`: each role's journey by the commands of its guide, run as they are written.

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::topology::DEMO_WITH_HOMES;

use crate::document::Document;
use crate::homes::Homes;
use crate::trial::{DEMO, Trial};
use crate::{Check, Context, Finding};

/// Pages of `docs/guides`; each starts from a new demo network.
const GUIDES: [&str; 7] =
    ["patient", "clinician", "visits", "insurer", "researcher", "auditor", "records-office"];
/// On a network that already runs, this adds what the guides assume.
const REGISTER_PEOPLE: &str = "carecord network demo --timeout 300";
/// How a block begins that must be refused.
const REFUSED: &str = "# refused: ";
/// How a command of ours begins in the document.
const COMMAND: &str = "carecord ";

pub(super) const CHECKS: &[Check] = &[Check {
    name: "journeys",
    group: "health",
    goal: "patient, doctor, insurer, researcher, auditor and records officer do their work by the document's commands, as written",
    work: |context| Box::pin(journeys(context)),
}];

async fn journeys(context: &Context) -> Outcome<Finding> {
    let (mut commands, mut blocks, mut refused, mut agreed) = (0, 0, 0, true);
    // For the mixed variant, the trial itself gives one hospital a home channel.
    let topology = if context.homes == Some(Homes::Mixed) { DEMO } else { DEMO_WITH_HOMES };
    for guide in GUIDES {
        let path = format!("docs/guides/{guide}.md");
        let document = Document::read(&path)?;
        let trial = Trial::up(context, &format!("journeys-{guide}"), topology).await?;
        let folder = context.work.join(guide);
        std::fs::create_dir_all(&folder).map_err(|error| Failure::file(&folder, &error))?;
        document.run(REGISTER_PEOPLE, &context.binary, &folder, trial.dir()).await?;
        for block in document.blocks() {
            let done = document.run(block, &context.binary, &folder, trial.dir()).await;
            refused += usize::from(was_refused(&path, block, done.map(drop))?);
            commands += block.matches(COMMAND).count();
        }
        blocks += document.blocks().len();
        agreed &= trial.agreed().await.is_ok();
    }
    let figure =
        format!("{commands} commands in {blocks} blocks ran as written, {refused} refused");
    Ok(Finding::new(figure, agreed))
}

/// Whether a block was refused as it announces; any other ending than the announced one is a failure.
fn was_refused(path: &str, block: &str, done: Outcome<()>) -> Outcome<bool> {
    let Some(code) = refusal(block) else { return done.map(|()| false) };
    match done {
        Err(failure) if failure.cause().contains(&format!("error {code}: ")) => Ok(true),
        Err(failure) => Err(failure),
        Ok(()) => {
            let cause = format!("{path}: this was not refused with {code}:\n{block}");
            Err(Failure::new(Code::Short, cause))
        }
    }
}

/// The code with which a block has to be refused, if it says so.
fn refusal(block: &str) -> Option<&str> {
    block.lines().next()?.strip_prefix(REFUSED)
}
