//! Finds the shell recipes of a page, and reads the HTML comments that say how they are run.
//!
//! `tests/manual/README.md` describes the comments.

use crate::markdown::{Kind, Page};
use crate::{Report, Repository, Result};

/// The first line of a block that must fail, followed by the error code.
const REFUSED: &str = "# refused: ";

/// The recipes of one page.
#[derive(Debug)]
pub struct Recipes {
    /// Path of the page.
    pub page: String,
    /// What the first block finds.
    pub start: Start,
    /// The blocks, in order.
    pub steps: Vec<Step>,
}

/// What a page's recipes start from.
#[derive(Debug, PartialEq, Eq)]
pub enum Start {
    /// A new demo network, named by `CARECORD_DIR`.
    Demo,
    /// No network. The page starts its own.
    OwnNetwork,
    /// The network, directory and variables that the page at this path leaves behind.
    After(String),
}

/// One shell block.
#[derive(Debug)]
pub struct Step {
    /// The line of the page on which it starts.
    pub line: usize,
    /// Its text.
    pub script: String,
    /// How it is run.
    pub mode: Mode,
    /// Texts that its output must contain.
    pub prints: Vec<String>,
}

/// How a block is run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Mode {
    /// It must succeed.
    Run,
    /// It must succeed, and is hidden from the reader.
    Setup,
    /// It must fail with this error code.
    Refused(String),
    /// It keeps running. The next block starts when it has printed this text.
    Background(String),
    /// These other acceptance checks run it.
    Checks(Vec<String>),
    /// It cannot be run, for this reason.
    NotRun(String),
}

impl Recipes {
    /// Reads the recipes of `page`. Fails on a comment that is misspelt or not followed by a recipe.
    pub fn of(page: &Page) -> Result<Self> {
        let mut recipes = Self { page: page.path.clone(), start: Start::Demo, steps: Vec::new() };
        let (mut default, mut marked) = (None, None);
        let mut prints = Vec::new();
        for block in &page.blocks {
            let wrong = |problem: &str| format!("{}:{}: {problem}", page.path, block.line);
            let (line, text) = (block.line, &block.text);
            match (&block.kind, text.split_once(':').map(|(key, value)| (key, value.trim()))) {
                (Kind::Code(language), _) if language == "sh" => {
                    let mode = marked.take().or_else(|| default.clone());
                    let mode = mode.unwrap_or_else(|| unmarked(text));
                    let prints = std::mem::take(&mut prints);
                    if !prints.is_empty() && !matches!(mode, Mode::Run | Mode::Refused(_)) {
                        return Err(wrong("what this block prints is never compared"));
                    }
                    recipes.steps.push(Step { line, script: text.clone(), mode, prints });
                }
                (Kind::Comment, _) if text.starts_with("setup\n") => {
                    let script = format!("{}\n", &text["setup\n".len()..]);
                    recipes.steps.push(Step {
                        line,
                        script,
                        mode: Mode::Setup,
                        prints: Vec::new(),
                    });
                }
                (Kind::Comment, Some(("prints", expected))) => prints.push(expected.to_owned()),
                _ if marked.is_some() || !prints.is_empty() => {
                    return Err(wrong("a sh block must follow the comment above"));
                }
                (Kind::Comment, Some(("recipes", value))) => match value.split_once(' ') {
                    Some(("own", "network")) => recipes.start = Start::OwnNetwork,
                    Some(("after", other)) => {
                        recipes.start = Start::After(page.resolve(other).unwrap_or_default());
                    }
                    Some(("check", names)) => default = Some(checks(names)),
                    _ => return Err(wrong("expected own network, after PAGE or check NAME")),
                },
                (Kind::Comment, Some((key, value))) => marked = mark(key, value),
                _ => {}
            }
        }
        Ok(recipes)
    }

    /// Whether `manual-recipes` has anything to run on this page.
    pub fn has_work(&self) -> bool {
        self.steps.iter().any(|step| !matches!(step.mode, Mode::Checks(_) | Mode::NotRun(_)))
    }
}

/// The mode that the comment `<!-- key: value -->` gives to the next block.
fn mark(key: &str, value: &str) -> Option<Mode> {
    match key {
        _ if value.is_empty() => None,
        "not run" => Some(Mode::NotRun(value.to_owned())),
        "background" => Some(Mode::Background(value.to_owned())),
        "check" => Some(checks(value)),
        _ => None,
    }
}

fn checks(names: &str) -> Mode {
    Mode::Checks(names.split(',').map(|name| name.trim().to_owned()).collect())
}

fn unmarked(script: &str) -> Mode {
    let code = script.lines().next().and_then(|line| line.strip_prefix(REFUSED));
    code.map_or(Mode::Run, |code| Mode::Refused(code.trim().to_owned()))
}

/// Checks that the comments are well formed, and that no recipe is in a block that would never be run.
pub fn check(repository: &Repository) -> Report {
    let mut report = Report::default();
    for page in repository.pages() {
        match Recipes::of(page) {
            Ok(recipes) => report.checked += recipes.steps.len(),
            Err(problem) => report.problems.push(problem),
        }
        for block in &page.blocks {
            let is_recipe = |start: &str| block.text.lines().any(|line| line.starts_with(start));
            let is_hidden = match &block.kind {
                Kind::Code(language) => match language.as_str() {
                    "bash" | "shell" | "console" => true,
                    "" => is_recipe("carecord ") || is_recipe("make "),
                    _ => false,
                },
                Kind::Prose => is_recipe("    carecord "),
                Kind::Comment => false,
            };
            if is_hidden {
                report.add(&page.path, block.line, Some("a recipe must be a sh block".to_owned()));
            }
        }
    }
    report
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_say_how_blocks_are_run() {
        let text = "<!-- recipes: after ../b.md -->\n<!-- setup\ntouch a\n-->\n```sh\nls\n```\n\
                    <!-- not run: needs root -->\n\n```sh\nsudo ls\n```\n```sh\n# refused: X\nno\n```\n";
        let recipes = Recipes::of(&Page::parse("docs/x/a.md", text)).unwrap();
        assert_eq!(recipes.start, Start::After("docs/b.md".to_owned()));
        let modes = Vec::from_iter(recipes.steps.into_iter().map(|step| step.mode));
        let (not_run, refused) = (Mode::NotRun("needs root".into()), Mode::Refused("X".into()));
        assert_eq!(modes, [Mode::Setup, Mode::Run, not_run, refused]);
    }

    #[test]
    fn expected_texts_belong_to_the_next_block() {
        let text =
            "<!-- prints: due: 56.00 -->\n<!-- prints: paid -->\n```sh\na\n```\n```sh\nb\n```\n";
        let steps = Recipes::of(&Page::parse("a.md", text)).unwrap().steps;
        assert_eq!(steps[0].prints, ["due: 56.00", "paid"]);
        assert!(steps[1].prints.is_empty());
    }

    #[test]
    fn a_recipe_that_would_be_missed_is_a_problem() {
        for text in [
            "```\ncarecord demo\n```",
            "```bash\nls\n```",
            "    carecord demo",
            "<!-- recipes: own -->",
            "<!-- not run: root -->\ntext\n```sh\nls\n```",
            "<!-- prints: a -->\ntext\n```sh\nls\n```",
            "<!-- prints: a -->\n<!-- not run: root -->\n```sh\nls\n```",
        ] {
            assert_eq!(check(&Repository::of(&[("a.md", text)])).problems.len(), 1, "{text}");
        }
    }
}
