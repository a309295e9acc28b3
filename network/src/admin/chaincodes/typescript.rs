//! Recognises a TypeScript project, which the builder must compile, and finds its compiled files.

use std::path::{Path, PathBuf};

/// Whether these files include a compiler configuration and something to compile.
pub(super) fn is_project<'a>(mut files: impl Iterator<Item = &'a String> + Clone) -> bool {
    let is_configuration = |file: &str| file.starts_with("tsconfig") && file.ends_with(".json");
    files.clone().any(|name| is_source(name))
        && files.any(|name| name.rsplit('/').next().is_some_and(is_configuration))
}

/// Declarations such as `index.d.ts` are output, not source.
pub(super) fn is_source(name: &str) -> bool {
    name.rsplit_once('.').is_some_and(|(stem, extension)| {
        ["ts", "mts", "cts"].contains(&extension) && !stem.ends_with(".d")
    })
}

/// The `outDir` in the text of a `tsconfig.json`.
pub(super) fn out_dir(tsconfig: &str) -> Option<PathBuf> {
    let directory = strings(tsconfig).skip_while(|it| *it != "outDir").nth(1)?;
    Some(Path::new(directory).iter().filter(|part| *part != ".").collect())
}

/// The strings of JSON that can have comments and trailing commas.
fn strings(mut text: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        loop {
            text = &text[text.find(['"', '/'])?..];
            let Some(rest) = text.strip_prefix('"') else {
                text = text.split_once(if text.starts_with("/*") { "*/" } else { "\n" })?.1;
                continue;
            };
            let mut is_escaped = false;
            let end = rest.find(|character| {
                let closes = character == '"' && !is_escaped;
                is_escaped = character == '\\' && !is_escaped;
                closes
            })?;
            text = &rest[end + 1..];
            return Some(&rest[..end]);
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_and_globs_do_not_hide_the_output_directory() {
        let text = r#"{"include": ["src/**/*", "a\"//"], /* "outDir": "a" */
            // "outDir": "./",
            "compilerOptions": {"outDir": "./dist/",}}"#;
        assert_eq!(out_dir(text), Some("dist".into()));
        assert_eq!(out_dir(r#"{} // "outDir": "a""#), None);
    }
}
