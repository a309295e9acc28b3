//! Finds the modules that must be loaded before a module can run.

use reqwest::Url;

use super::ALL;

/// The paths of these modules, and of all that they import directly or indirectly. Nearer modules come first.
pub(super) fn with_all_imports(modules: &[&'static str]) -> Vec<&'static str> {
    let mut found = modules.to_vec();
    let mut next = 0;
    while let Some(path) = found.get(next).copied() {
        next += 1;
        let Some((_, text)) = file_at(path) else { continue };
        for imported in text.lines().filter_map(|line| imported_by(path, line)) {
            if !found.contains(&imported) {
                found.push(imported);
            }
        }
    }
    found
}

fn file_at(path: &str) -> Option<(&'static str, &'static str)> {
    ALL.iter().copied().find(|(known, _)| *known == path)
}

/// The module that a line of the module at `path` imports. It reads imports as the formatter writes them. One that it misses
/// is only fetched later.
fn imported_by(path: &str, line: &str) -> Option<&'static str> {
    if !["import ", "export ", "} from "].iter().any(|start| line.starts_with(start)) {
        return None;
    }
    let (_, relative) = line.strip_suffix("\";")?.rsplit_once(" from \"")?;
    let address = Url::parse("http://portal").ok()?.join(path).ok()?.join(relative).ok()?;
    file_at(address.path()).map(|(imported, _)| imported)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_static_imports_of_code_count() {
        let lines = [
            (r#"import { h } from "./dom.js";"#, Some("/app/dom.js")),
            (
                r#"} from "../../../sdk/javascript/src/bytes.js";"#,
                Some("/sdk/javascript/src/bytes.js"),
            ),
            (r#"export * from "./texts.js";"#, Some("/app/texts.js")),
            (r#"/** @import { Child } from "./dom.js" */"#, None),
            (r#"export const load = () => import("./dom.js");"#, None),
            (r#"import { readFile } from "node:fs";"#, None),
        ];
        for (line, expected) in lines {
            assert_eq!(imported_by("/app/main.js", line), expected, "{line}");
        }
    }
}
