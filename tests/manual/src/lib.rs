//! Generates the manual's reference pages, and checks all Markdown pages of the repository.
//!
//! `make reference` writes the generated pages. `make test` runs the checks that need no network. The acceptance check
//! `manual-recipes` runs the shell recipes that [`recipes`] finds.

pub mod links;
pub mod markdown;
pub mod outputs;
pub mod recipes;
pub mod reference;
mod repository;
mod shell;
pub mod usage;

pub use repository::Repository;

/// A value, or the reason why it could not be produced.
pub type Result<T> = std::result::Result<T, String>;

/// The result of one check.
#[derive(Debug, Default)]
pub struct Report {
    /// How many items were checked.
    pub checked: usize,
    /// One line for each item that is wrong, starting with its location.
    pub problems: Vec<String>,
}

impl Report {
    /// Counts one item at a line of a page, and records its problem if it has one.
    fn add(&mut self, page: &str, line: usize, problem: Option<String>) {
        self.checked += 1;
        self.problems.extend(problem.map(|problem| format!("{page}:{line}: {problem}")));
    }
}

/// Runs every check that needs no network. Each report comes with the name of the items that it counts.
pub fn check_all(repository: &Repository) -> Result<Vec<(&'static str, Report)>> {
    Ok(vec![
        ("links", links::check_links(repository)),
        ("cited files", links::check_citations(repository)),
        ("command lines", usage::check(repository)),
        ("recipe blocks", recipes::check(repository)),
        ("generated pages", reference::check_current(repository)?),
    ])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_repositorys_pages_pass_every_check() {
        let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let mut problems = Vec::new();
        for (items, report) in check_all(&Repository::open(&root).unwrap()).unwrap() {
            assert!(report.checked > 0, "no {items} were found");
            problems.extend(report.problems);
        }
        assert!(problems.is_empty(), "{}", problems.join("\n"));
    }
}
