//! Checks that links resolve, and that the files which a page cites exist.

use crate::markdown::Page;
use crate::{Report, Repository};

/// A code span with one of these endings cites a file of the repository, wherever it starts.
const SOURCE_ENDINGS: [&str; 2] = [".md", ".rs"];
/// Paths that look like the repository's, but name parts of Fabric's MSP directory layout.
const MSP_LAYOUT: [&str; 5] =
    ["msp/signcerts", "msp/keystore", "msp/cacerts", "msp/tlscacerts", "msp/crls"];

/// Checks every relative link and image, including the anchor.
pub fn check_links(repository: &Repository) -> Report {
    let mut report = Report::default();
    for page in repository.pages() {
        for block in page.prose() {
            for target in block.link_targets().iter().filter(|target| !target.contains(':')) {
                report.add(&page.path, block.line, broken(repository, page, target));
            }
        }
    }
    report
}

fn broken(repository: &Repository, page: &Page, target: &str) -> Option<String> {
    let (file, anchor) = target.split_once('#').unwrap_or((target, ""));
    let path = if file.is_empty() { Some(page.path.clone()) } else { page.resolve(file) };
    let Some(path) = path.filter(|path| repository.has(path)) else {
        return Some(format!("the link {target} leads to no file"));
    };
    let linked = repository.page(&path).filter(|_| !anchor.is_empty())?;
    (!linked.anchors().contains(anchor)).then(|| format!("the link {target} leads to no heading"))
}

/// Checks every code span that names a file of the repository. The path may omit leading directories.
pub fn check_citations(repository: &Repository) -> Report {
    let mut report = Report::default();
    for page in repository.pages() {
        for block in page.prose() {
            for path in block.code_spans().iter().flat_map(|span| cited(repository, span)) {
                let is_relative = page.resolve(&path).is_some_and(|path| repository.has(&path));
                let problem = (!is_relative && !repository.has_suffix(&path))
                    .then(|| format!("{path} is not in the repository"));
                report.add(&page.path, block.line, problem);
            }
        }
    }
    report
}

/// The repository paths that a code span names: none, one, or one for each alternative in `a/{b,c}.rs`.
fn cited(repository: &Repository, span: &str) -> Vec<String> {
    let path = span.split([':', '#']).next().unwrap_or_default();
    let top = path.split_once('/').map(|(top, _)| top).filter(|top| !top.is_empty());
    let is_ours = top.is_some_and(|top| repository.has(top))
        || SOURCE_ENDINGS.iter().any(|ending| path.len() > ending.len() && path.ends_with(ending));
    let is_foreign = MSP_LAYOUT.iter().any(|start| path.starts_with(start));
    if !is_ours || is_foreign || path.contains([' ', '*', '<', '…']) || has_placeholder(path) {
        return Vec::new();
    }
    let path = path.trim_end_matches('/');
    match path.split_once('{').and_then(|(before, rest)| Some((before, rest.split_once('}')?))) {
        Some((before, (names, after))) => {
            names.split(',').map(|name| format!("{before}{name}{after}")).collect()
        }
        None => vec![path.to_owned()],
    }
}

/// Whether a path in a directory has a word in capitals, such as `NAME`, for the reader to replace.
fn has_placeholder(path: &str) -> bool {
    let is_capitals = |word: &str| word.len() > 1 && word.bytes().all(|c| c.is_ascii_uppercase());
    path.contains('/') && path.split(['/', '.']).any(|word| word != "README" && is_capitals(word))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn repository(text: &str) -> Repository {
        Repository::of(&[("docs/a.md", text), ("docs/b/c.md", "# The end"), ("peer/src/x.rs", "")])
    }

    #[test]
    fn a_link_needs_its_file_and_its_heading() {
        let good =
            "# Top\n[a](b/c.md#the-end) [`b`](#top) [c](../peer) [d](https://x.example) `[e](f)`";
        let report = check_links(&repository(good));
        assert_eq!((report.checked, report.problems), (3, vec![]));
        for bad in
            ["[a](c.md)", "[a](b/c.md#top)", "[a](#x)", "[a](../../docs)", "<img src=\"x.png\">"]
        {
            assert_eq!(check_links(&repository(bad)).problems.len(), 1, "{bad}");
        }
    }

    #[test]
    fn a_cited_file_must_exist() {
        let good = "`peer/src/x.rs:7` `src/x.rs` `peer/src/` `../peer/src/x.rs` `peer/NAME.rs` `data/vault`";
        let report = check_citations(&repository(good));
        assert_eq!((report.checked, report.problems), (4, vec![]));
        for bad in
            ["`design/health.md`", "`peer/src/{x,y}.rs`", "`peer/y`", "`rc/x.rs`", "`NEWS.md`"]
        {
            assert_eq!(check_citations(&repository(bad)).problems.len(), 1, "{bad}");
        }
    }
}
