//! As much of Markdown as the checks need: paragraphs, fenced blocks, comments, code spans, links and anchors.

use std::collections::BTreeSet;

pub(crate) const FENCE: &str = "```";

/// A Markdown page.
pub struct Page {
    /// Its path in the repository.
    pub path: String,
    /// Its blocks, in order.
    pub blocks: Vec<Block>,
}

/// A block of a page.
pub struct Block {
    /// The line on which it starts, counted from 1.
    pub line: usize,
    /// What it is.
    pub kind: Kind,
    /// Its text, without fences or comment markers.
    pub text: String,
}

/// The kinds of blocks.
#[derive(Debug, PartialEq, Eq)]
pub enum Kind {
    /// A paragraph, a heading, or one row of a table.
    Prose,
    /// A fenced block with its language, which may be empty.
    Code(String),
    /// An HTML comment that starts on a line of its own.
    Comment,
}

impl Page {
    /// Splits `text` into blocks.
    pub fn parse(path: &str, text: &str) -> Self {
        let (mut lines, mut blocks) = ((1..).zip(text.lines()).peekable(), Vec::new());
        while let Some((line, first)) = lines.next() {
            let start = first.trim_start();
            let (kind, text) = if let Some(language) = start.strip_prefix(FENCE) {
                let indent = &first[..first.len() - start.len()];
                let body = lines.by_ref().map(|(_, it)| it).take_while(|it| it.trim() != FENCE);
                let body = body.flat_map(|it| [it.strip_prefix(indent).unwrap_or(it), "\n"]);
                (Kind::Code(language.trim().to_owned()), body.collect::<String>())
            } else if let Some(rest) = start.strip_prefix("<!--") {
                let mut text = rest.to_owned();
                while let Some((_, next)) = lines.next_if(|_| !text.contains("-->")) {
                    text.extend(["\n", next]);
                }
                (Kind::Comment, text.split("-->").next().unwrap_or_default().trim().to_owned())
            } else if start.is_empty() {
                continue;
            } else {
                let (mut text, is_paragraph) = (first.to_owned(), !start.starts_with(['#', '|']));
                while let Some((_, next)) = lines.next_if(|(_, it)| is_paragraph && continues(it)) {
                    text.extend(["\n", next]);
                }
                (Kind::Prose, text)
            };
            blocks.push(Block { line, kind, text });
        }
        Self { path: path.to_owned(), blocks }
    }

    pub(crate) fn prose(&self) -> impl Iterator<Item = &Block> {
        self.blocks.iter().filter(|block| block.kind == Kind::Prose)
    }

    /// The anchors that GitHub gives the page's headings. A repeated heading gets `-1`, `-2` and so on.
    pub fn anchors(&self) -> BTreeSet<String> {
        let mut anchors = BTreeSet::new();
        for heading in self.prose().filter(|block| block.text.starts_with('#')) {
            let base = anchor(heading.text.trim_start_matches('#'));
            let (mut unique, mut repeats) = (base.clone(), 0);
            while !anchors.insert(unique) {
                repeats += 1;
                unique = format!("{base}-{repeats}");
            }
        }
        anchors
    }

    /// The repository path that a relative link on this page leads to, or `None` if it leaves the repository.
    pub(crate) fn resolve(&self, target: &str) -> Option<String> {
        let mut parts: Vec<&str> = self.path.split('/').collect();
        parts.pop();
        for part in target.split('/').filter(|part| !matches!(*part, "" | ".")) {
            if part == ".." {
                parts.pop()?;
            } else {
                parts.push(part);
            }
        }
        Some(parts.join("/"))
    }
}

impl Block {
    /// The text between backticks, each span on one line.
    pub(crate) fn code_spans(&self) -> Vec<String> {
        let spans = self.text.split('`').skip(1).step_by(2);
        spans
            .map(|it| Vec::from_iter(it.split_whitespace()).join(" ").replace("\\|", "|"))
            .collect()
    }

    /// The targets of links and images outside code spans, in Markdown or HTML.
    pub(crate) fn link_targets(&self) -> Vec<String> {
        let text: String = self.text.split('`').step_by(2).collect();
        let mut targets = Vec::new();
        for (open, close) in [("](", ')'), (" src=\"", '"'), (" href=\"", '"')] {
            let found = text.split(open).skip(1).filter_map(|rest| rest.split_once(close));
            targets
                .extend(found.flat_map(|(it, _)| it.split_whitespace().next()).map(str::to_owned));
        }
        targets
    }
}

/// Whether a line continues the paragraph above it.
fn continues(line: &str) -> bool {
    let line = line.trim_start();
    !line.is_empty() && ![FENCE, "<!--", "#", "|"].iter().any(|start| line.starts_with(start))
}

/// The anchor that GitHub derives from the text of a heading.
pub fn anchor(heading: &str) -> String {
    let kept = |c: &char| c.is_alphanumeric() || matches!(c, ' ' | '-' | '_');
    heading.trim().to_lowercase().chars().filter(kept).collect::<String>().replace(' ', "-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn blocks_are_found_with_their_lines() {
        let text =
            "# T\none\ntwo\n<!-- setup\nls\n-->\n  ```sh\n  # a\n\n  b\n  ```\n| x |\n| y |\n";
        let page = Page::parse("a.md", text);
        let blocks = Vec::from_iter(page.blocks.iter().map(|it| (it.line, it.text.as_str())));
        let expected = [
            (1, "# T"),
            (2, "one\ntwo"),
            (4, "setup\nls"),
            (7, "# a\n\nb\n"),
            (12, "| x |"),
            (13, "| y |"),
        ];
        assert_eq!(blocks, expected);
        assert_eq!(page.blocks[3].kind, Kind::Code("sh".to_owned()));
    }

    #[test]
    fn anchors_are_githubs() {
        let page = Page::parse("a.md", "# `GROUP=a_b`: It's so\n## Two\n## Two\n```\n# no\n```\n");
        assert_eq!(Vec::from_iter(page.anchors()), ["groupa_b-its-so", "two", "two-1"]);
    }
}
