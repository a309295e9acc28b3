//! Runs the recipes of the payments guide from a script that moves the clock and verifies balances between them.

use carecord::error::Outcome;
use carecord::state::{read_text, replace_file};
use carecord_harness::clock;
use carecord_manual::recipes::{Mode, Recipes};

use super::shell::Shell;
use super::{repository, short};
use crate::suite::sources;
use crate::{Context, Finding};

const GUIDE: &str = "docs/guides/payments.md";
const SCRIPTS: &str = "tests/acceptance/checks/payments";
/// A failed provider is replaced by one of a fourth organisation, and the demo's home channels have only three.
const NETWORK_WITHOUT_HOMES: &str = "export CARECORD_DIR=$__home/network
carecord network up --demo --detach --timeout 300
for person in alice doctor-a insurer-clerk; do carecord identity register $person; done";

pub(super) async fn run(context: &Context, check: &str) -> Outcome<Finding> {
    let mut shell = Shell::new(context, &sources(), check, true)?;
    let blocks = write_recipes(&shell, check)?;
    let result = run_script(&mut shell, check).await;
    let transcript = shell.close().await?;
    replace_file(
        &context.reports.join("manual").join(format!("{check}.txt")),
        transcript.as_bytes(),
    )?;
    result?;
    let balances = transcript.lines().filter(|it| it.starts_with("balance verified")).count();
    let figure =
        format!("{blocks} blocks of the guide ran as written, and {balances} balances are right");
    Ok(Finding::new(figure, blocks > 0 && balances > 0))
}

/// Saves the blocks that the guide assigns to this check, and returns their number.
fn write_recipes(shell: &Shell, check: &str) -> Outcome<usize> {
    let repository = repository()?;
    let page = repository.page(GUIDE).ok_or_else(|| short(format!("{GUIDE} is missing")))?;
    let mut steps = Recipes::of(page).map_err(short)?.steps;
    steps.retain(
        |step| matches!(&step.mode, Mode::Checks(names) if names.iter().any(|it| it == check)),
    );
    for step in &steps {
        let path = shell.directory().join(format!("recipes/{:04}", step.line));
        replace_file(&path, step.script.as_bytes())?;
    }
    Ok(steps.len())
}

async fn run_script(shell: &mut Shell, check: &str) -> Outcome<()> {
    for (name, path) in clock::install(&shell.directory(), 0).map_err(short)? {
        shell.succeed(&format!("export {name}='{}'", path.display())).await?;
    }
    if check == "storage-rent" {
        shell.succeed(NETWORK_WITHOUT_HOMES).await?;
    } else {
        shell.start_network().await?;
    }
    for name in ["common", check] {
        let script = read_text(&sources().join(SCRIPTS).join(format!("{name}.sh")))?;
        for section in script.split("\n##") {
            let title = section.lines().next().unwrap_or_default().trim();
            shell.succeed(&format!("#{section}")).await.map_err(|failure| failure.at(title))?;
        }
    }
    // This fails if the script has left out a block.
    shell.succeed("rmdir recipes").await?;
    Ok(())
}
