//! Writes what each recipe printed below it on its page.

use std::collections::BTreeMap;

use crate::markdown::FENCE;
use crate::{Repository, Result};

/// The language of a block that belongs to the recipe above it. Viewers use only its first word.
const LANGUAGE: &str = "text output";
const LINES_MAX: usize = 30;
const LINE_CHARACTERS_MAX: usize = 240;

/// What the recipes of one page printed, by the line on which each starts.
pub type Outputs = BTreeMap<usize, String>;

/// Replaces the output blocks of the recipes in `outputs`. A recipe that printed nothing gets no block.
pub fn write(repository: &Repository, page: &str, outputs: &Outputs) -> Result<()> {
    repository.write(page, &with_outputs(&repository.read(page)?, outputs))
}

fn with_outputs(text: &str, outputs: &Outputs) -> String {
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    // From the last to the first, so that the earlier line numbers still hold.
    for (start, output) in outputs.iter().rev() {
        let opening = &lines[start - 1];
        let indent = opening[..opening.len() - opening.trim_start().len()].to_owned();
        let recipe_end = end_of_block(&lines, start - 1);
        let next = (recipe_end..lines.len()).find(|index| !lines[*index].trim().is_empty());
        let old_block = next.filter(|index| lines[*index].trim() == format!("{FENCE}{LANGUAGE}"));
        let old_end = old_block.map_or(recipe_end, |index| end_of_block(&lines, index));
        lines.splice(recipe_end..old_end, block(output, &indent));
    }
    lines.join("\n") + "\n"
}

/// The index after the fence that closes the block which opens at the index `opening`.
fn end_of_block(lines: &[String], opening: usize) -> usize {
    let closing = (opening + 1..lines.len()).find(|index| lines[*index].trim() == FENCE);
    closing.map_or(lines.len(), |index| index + 1)
}

/// An empty line and the fenced output. It says how many lines it leaves out.
fn block(output: &str, indent: &str) -> Vec<String> {
    let printed: Vec<&str> = output.trim_end().lines().collect();
    if printed.is_empty() {
        return Vec::new();
    }
    // A fence in the output would end the block.
    let fitting = printed.iter().take_while(|line| !line.trim_start().starts_with(FENCE));
    let mut shown: Vec<String> = fitting.take(LINES_MAX).map(|line| shortened(line)).collect();
    if shown.len() < printed.len() {
        shown.push(format!("… ({} lines in all)", printed.len()));
    }
    let mut block = vec![String::new(), format!("{indent}{FENCE}{LANGUAGE}")];
    block.extend(shown.iter().map(|line| format!("{indent}{line}").trim_end().to_owned()));
    block.push(format!("{indent}{FENCE}"));
    block
}

fn shortened(line: &str) -> String {
    match line.char_indices().nth(LINE_CHARACTERS_MAX) {
        Some((end, _)) => format!("{} …", &line[..end]),
        None => line.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written(text: &str, outputs: &[(usize, &str)]) -> String {
        let outputs = outputs.iter().map(|(line, output)| (*line, (*output).to_owned()));
        with_outputs(text, &outputs.collect())
    }

    #[test]
    fn an_output_is_added_replaced_or_removed_and_other_blocks_stay() {
        let before = "```sh\na\n```\n\n```text\nmine\n```\n\
                      ```sh\nb\n```\n\n```text output\nold\n```\n\
                      ```sh\nc\n```\n\n```text output\nold\n```\n\nThe end.\n";
        let after = "```sh\na\n```\n\n```text output\nA\n```\n\n```text\nmine\n```\n\
                     ```sh\nb\n```\n\n```text output\nB\n```\n\
                     ```sh\nc\n```\n\nThe end.\n";
        assert_eq!(written(before, &[(1, "A\n"), (8, "B\n"), (15, "\n")]), after);
    }

    #[test]
    fn an_output_in_a_list_is_indented_like_its_recipe() {
        let after = "1. Run:\n   ```sh\n   a\n   ```\n\n   ```text output\n   A\n   ```\n";
        assert_eq!(written("1. Run:\n   ```sh\n   a\n   ```\n", &[(2, "A")]), after);
    }

    #[test]
    fn an_output_that_is_cut_says_so() {
        assert_eq!(block(&"line\n".repeat(50), "")[LINES_MAX + 2], "… (50 lines in all)");
        assert_eq!(block("a\n```\nb", "")[2..4], ["a", "… (3 lines in all)"]);
        assert!(block(&"é".repeat(300), "")[2].ends_with("é …"));
    }
}
