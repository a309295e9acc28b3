//! The index of the design decisions, from their titles.

use crate::Repository;

const INTRODUCTION: &str = "# Design decisions

Each record explains one decision: the problem, the choice, its costs and the alternatives.
[The architecture](../../ARCHITECTURE.md) gives the overview.
";

pub(super) fn page(repository: &Repository) -> String {
    let mut text = format!("{INTRODUCTION}\n");
    for page in repository.pages() {
        let Some(name) = page.path.strip_prefix("docs/decisions/") else { continue };
        let heading =
            page.blocks.first().and_then(|it| it.text.strip_prefix("# ")?.split_once(". "));
        if let Some((number, title)) = heading {
            text += &format!("* {number}: [{title}]({name})\n");
        }
    }
    text
}
