//! What to do about a path that names the wrong thing, or nothing.

use std::io::ErrorKind;
use std::path::Path;

/// `None` where the path shows no mistake of the user. The error's page then lists the other causes.
pub(super) fn of(path: &Path, kind: ErrorKind) -> Option<String> {
    match kind {
        ErrorKind::IsADirectory => Some("name a single file instead of a directory".to_owned()),
        ErrorKind::NotADirectory => {
            let file = path.ancestors().find(|ancestor| ancestor.is_file())?;
            Some(format!("{} is a file, so name a directory instead", file.display()))
        }
        ErrorKind::NotFound => for_missing(path),
        _ => None,
    }
}

fn for_missing(path: &Path) -> Option<String> {
    let text = path.to_string_lossy();
    if path.iter().any(|part| part == "~") {
        return Some("the shell did not expand ~, so write $HOME in its place".to_owned());
    }
    if text.contains("://") {
        return Some("download the file first, and then give its path".to_owned());
    }
    if text.contains('*') {
        return Some("the shell did not expand *, so name a single file".to_owned());
    }
    let parent = path.parent().filter(|parent| !parent.as_os_str().is_empty());
    if let Some(parent) = parent.filter(|parent| !parent.exists()) {
        return Some(format!(
            "the directory {} does not exist. Check its spelling, or create or mount it",
            parent.display()
        ));
    }
    let current = std::env::current_dir().ok().filter(|_| path.is_relative())?;
    Some(format!("check the spelling. The path is relative to {}", current.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_mistake_in_a_path_has_its_own_remedy() {
        for (path, remedy) in [
            ("~/lab.txt", "$HOME"),
            ("https://example.org/lab.txt", "download"),
            ("*.txt", "did not expand *"),
            ("no-such-directory/lab.txt", "directory no-such-directory does not exist"),
            ("lab.txt", "relative to /"),
            ("src", "a single file"),
            ("Cargo.toml/network.json", "Cargo.toml is a file"),
        ] {
            let kind = std::fs::read(path).unwrap_err().kind();
            let hint = of(Path::new(path), kind).unwrap();
            assert!(hint.contains(remedy), "{path}: {hint}");
        }
    }
}
