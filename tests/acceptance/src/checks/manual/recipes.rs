//! Runs the shell recipes of all pages, each page on a network of its own unless it continues another page.

use std::path::Path;

use carecord::error::Outcome;
use carecord::state::replace_file;
use carecord_manual::Repository;
use carecord_manual::outputs::{self, Outputs};
use carecord_manual::recipes::{self, Mode, Recipes, Start, Step};

use super::shell::Shell;
use super::{repository, short};
use crate::suite::sources;
use crate::{Context, Finding, checkout};

/// Parts of paths, separated by commas. Only the pages that match one are run.
const PAGE: &str = "PAGE";
/// If this is 1, each page whose recipes succeed gets their output.
const WRITE: &str = "WRITE";

#[derive(Default)]
struct Tally {
    pages: usize,
    blocks: usize,
    problems: Vec<String>,
    /// Of the pages whose recipes have all succeeded.
    outputs: Vec<(String, Outputs)>,
}

pub(super) async fn run(context: &Context) -> Outcome<Finding> {
    let repository = repository()?;
    let all = recipes_in(&repository)?;
    let mut tally = Tally { problems: recipes::check(&repository).problems, ..Tally::default() };
    tally.problems.extend(unknown_checks(&all));
    let chains = chains(&all);
    let is_reached = |page: &Recipes| chains.iter().flatten().any(|it| it.page == page.page);
    let lost = all.iter().filter(|page| page.has_work() && !is_reached(page));
    tally.problems.extend(lost.map(|it| format!("{}: it continues no page that is run", it.page)));

    let only = std::env::var(PAGE).unwrap_or_default();
    let is_chosen =
        |it: &&Recipes| it.has_work() && only.split(',').any(|part| it.page.contains(part));
    for chain in chains.iter().filter(|chain| chain.iter().any(is_chosen)) {
        run_chain(context, &sources(), chain, &mut tally).await?;
    }
    if std::env::var(WRITE).is_ok_and(|value| value == "1") {
        for (page, printed) in &tally.outputs {
            outputs::write(&repository, page, printed).map_err(short)?;
        }
    }

    let modes = || all.iter().flat_map(|page| &page.steps).map(|step| &step.mode);
    let elsewhere = modes().filter(|mode| matches!(mode, Mode::Checks(_))).count();
    let not_run = modes().filter(|mode| matches!(mode, Mode::NotRun(_))).count();
    let Tally { pages, blocks, problems, .. } = tally;
    let figure = format!(
        "{blocks} blocks on {pages} pages ran as written, {} problems. Other checks run {elsewhere} blocks, and {not_run} are marked as not run",
        problems.len()
    );
    let mut finding = Finding::new(figure, problems.is_empty() && blocks > 0);
    finding.shortened_to = (!only.is_empty()).then(|| format!("{PAGE}={only}"));
    Ok(problems.into_iter().fold(finding, Finding::remark))
}

/// One officer should never have been able to undo a link. The changelog tells users to make this change.
const UNDO_LINK_ALONE: &str = "carecord office reopen carol-2 --as officer-1";
const UNDO_LINK_TOGETHER: &str = "carecord office reopen carol-2 --as officer-1 || true
carecord office reopen carol-2 --as registrar-b";

/// Runs the manual of a release. A shortened run skips the pages whose recipes `manual-recipes` runs in the same form.
pub(super) async fn run_released(context: &Context, commits: &[&str]) -> Outcome<Finding> {
    let current = recipes_in(&repository()?)?;
    let current = Vec::from_iter(chains(&current).iter().map(|chain| commands(chain)));
    let (mut tally, mut unchanged) = (Tally::default(), 0);
    for commit in commits {
        let checkout = checkout::clone(context, commit).await?;
        let mut released = recipes_in(&Repository::open(&checkout).map_err(short)?)?;
        for step in released.iter_mut().flat_map(|page| &mut page.steps) {
            step.script = step.script.replace(UNDO_LINK_ALONE, UNDO_LINK_TOGETHER);
        }
        // Two releases have pages of the same name.
        let work = context.work.join(commit);
        let context = Context { work, reports: context.reports.join(commit), ..context.clone() };
        for chain in chains(&released) {
            let pages = chain.iter().filter(|page| page.has_work()).count();
            if context.scale < 1.0 && current.contains(&commands(&chain)) {
                unchanged += pages;
            } else if pages > 0 {
                run_chain(&context, &checkout, &chain, &mut tally).await?;
            }
        }
    }
    let Tally { pages, blocks, problems, .. } = tally;
    let figure = format!(
        "{blocks} blocks on {pages} pages ran as written, {} problems. `manual-recipes` runs {unchanged} unchanged pages",
        problems.len()
    );
    let finding = Finding::new(figure, problems.is_empty() && pages + unchanged > 0);
    Ok(problems.into_iter().fold(finding, Finding::remark))
}

fn recipes_in(repository: &Repository) -> Outcome<Vec<Recipes>> {
    repository.pages().iter().map(|page| Recipes::of(page).map_err(short)).collect()
}

/// Everything that decides what running a chain does.
fn commands<'a>(chain: &[&'a Recipes]) -> Vec<(&'a Start, &'a Mode, &'a String)> {
    chain
        .iter()
        .flat_map(|page| page.steps.iter().map(|it| (&page.start, &it.mode, &it.script)))
        .collect()
}

/// Each page that starts afresh, followed by the pages that continue it.
fn chains(all: &[Recipes]) -> Vec<Vec<&Recipes>> {
    let firsts = all.iter().filter(|page| !matches!(page.start, Start::After(_)));
    firsts.map(|first| with_continuations(first, all)).collect()
}

fn with_continuations<'a>(page: &'a Recipes, all: &'a [Recipes]) -> Vec<&'a Recipes> {
    let continues = |it: &&Recipes| matches!(&it.start, Start::After(path) if *path == page.page);
    let later = all.iter().filter(continues).flat_map(|next| with_continuations(next, all));
    std::iter::once(page).chain(later).collect()
}

/// The blocks that name an acceptance check which does not exist.
fn unknown_checks(all: &[Recipes]) -> Vec<String> {
    let (known, mut problems) = (crate::checks::all(), Vec::new());
    for page in all {
        for step in &page.steps {
            let Mode::Checks(names) = &step.mode else { continue };
            let unknown = names.iter().filter(|name| known.iter().all(|it| it.name != *name));
            let problem = |name| format!("{}:{}: there is no check {name}", page.page, step.line);
            problems.extend(unknown.map(problem));
        }
    }
    problems
}

/// Runs pages in one shell. After a block has failed, the rest of the chain is skipped.
async fn run_chain(
    context: &Context,
    checkout: &Path,
    chain: &[&Recipes],
    tally: &mut Tally,
) -> Outcome<()> {
    let Some(first) = chain.first() else { return Ok(()) };
    let name = first.page.trim_end_matches(".md").replace('/', "-");
    context.output.note(&format!("recipes of {}", first.page));
    let mut shell = Shell::new(context, checkout, &name, first.start == Start::Demo)?;
    let result = run_pages(&mut shell, chain, tally).await;
    tally.problems.extend(result.err().map(|failure| failure.placed_cause()));
    let transcript = shell.close().await?;
    replace_file(&context.reports.join("manual").join(format!("{name}.txt")), transcript.as_bytes())
}

async fn run_pages(shell: &mut Shell, chain: &[&Recipes], tally: &mut Tally) -> Outcome<()> {
    shell.start_network().await?;
    for page in chain.iter().filter(|page| page.has_work()) {
        let mut outputs = Outputs::new();
        for step in &page.steps {
            let place = format!("{}:{}", page.page, step.line);
            let result = run_step(shell, step).await.map_err(|failure| failure.at(place))?;
            if let Some(output) = result.filter(|_| step.mode != Mode::Setup) {
                outputs.insert(step.line, shell.as_a_reader_sees(&output));
                tally.blocks += 1;
            }
        }
        tally.outputs.push((page.page.clone(), outputs));
        tally.pages += 1;
    }
    Ok(())
}

/// Returns what the block printed, or nothing if this check does not run it.
async fn run_step(shell: &mut Shell, step: &Step) -> Outcome<Option<String>> {
    let output = match &step.mode {
        Mode::Checks(_) | Mode::NotRun(_) => return Ok(None),
        Mode::Run | Mode::Setup => shell.succeed(&step.script).await?,
        Mode::Refused(code) => shell.fail_with(&step.script, code).await?,
        Mode::Background(text) => shell.serve(&step.script, text).await?,
    };
    match step.prints.iter().find(|text| !output.contains(*text)) {
        Some(text) => Err(short(format!("the block did not print {text:?}:\n{output}"))),
        None => Ok(Some(output)),
    }
}
