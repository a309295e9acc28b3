//! Which files of a crate import each other in a circle.
//!
//! A file imports the file whose module a path names last. What it takes from a module that it lies in is followed to where
//! that module has it from: a folder's `mod.rs` hands names on between its files without being part of their work.

use std::collections::{BTreeMap, BTreeSet};

type Path<'a> = Vec<&'a str>;

/// A crate's files by their modules.
struct Crate<'a>(BTreeMap<Path<'a>, File<'a>>);

#[derive(Default)]
struct File<'a> {
    /// Every path that stands in it.
    paths: Vec<Path<'a>>,
    /// What its `use` declarations call by a name.
    names: BTreeMap<&'a str, Path<'a>>,
}

/// The modules of the largest circle; `files` are names below `src/` with their code.
pub(crate) fn largest(files: &[(&str, String)]) -> Vec<String> {
    largest_at_depth(files, usize::MAX)
}

/// The largest cycle among top-level modules. Each has the imports of all its files.
pub(crate) fn largest_of_modules(files: &[(&str, String)]) -> Vec<String> {
    largest_at_depth(files, 1)
}

/// What each module imports. Files whose module paths share their first `depth` names count as one.
pub(crate) fn imports<'a>(
    files: &'a [(&'a str, String)],
    depth: usize,
) -> BTreeMap<Path<'a>, BTreeSet<Path<'a>>> {
    let all = Crate(files.iter().map(|(name, code)| (module(name), File::read(code))).collect());
    let group = |path| Vec::into_iter(path).take(depth).collect();
    let mut imports = BTreeMap::<Path<'_>, BTreeSet<Path<'_>>>::new();
    for (own, file) in &all.0 {
        // Among top-level modules, a path that ends at a module counts too. It may name a function that is called like the module.
        let any_item: &[&str] = if depth == 1 { &[""] } else { &[] };
        let imported =
            file.paths.iter().filter_map(|path| all.find(own, own, &[path, any_item].concat()));
        imports.entry(group(own.clone())).or_default().extend(imported.map(group));
    }
    imports
}

fn largest_at_depth(files: &[(&str, String)], depth: usize) -> Vec<String> {
    let imports = imports(files, depth);
    let reach = |from| {
        let (mut seen, mut open) = (BTreeSet::from([from]), vec![from]);
        while let Some(next) = open.pop() {
            open.extend(imports[next].iter().filter(|it| seen.insert(*it)));
        }
        (from, seen)
    };
    let reached: BTreeMap<_, _> = imports.keys().map(reach).collect();
    let circles = reached.iter().map(|(own, others)| {
        others.iter().filter(|it| reached[*it].contains(own)).map(|it| it.join("::")).collect()
    });
    circles.max_by_key(Vec::len).unwrap_or_default()
}

fn module(file: &str) -> Path<'_> {
    file.trim_end_matches(".rs").split('/').filter(|it| !["mod", "lib"].contains(it)).collect()
}

impl<'a> Crate<'a> {
    /// Whom `asker` imports by a path that begins at the module `from`.
    fn find(&self, asker: &[&str], from: &[&'a str], path: &[&'a str]) -> Option<Path<'a>> {
        let (step, rest) = path.split_first()?;
        let below = [from, &[*step]].concat();
        let handed_on = self.0.get(from)?.names.get(step).filter(|it| it[0] != *step);
        match (*step, handed_on) {
            ("crate", _) => self.find(asker, &[], rest),
            ("super", _) => self.find(asker, from.split_last()?.1, rest),
            _ if self.0.contains_key(&below) => self.find(asker, &below, rest),
            (_, Some(origin)) if asker.starts_with(from) => {
                self.find(asker, from, &[origin, rest].concat())
            }
            _ => Some(from.to_vec()),
        }
    }
}

impl<'a> File<'a> {
    fn read(code: &'a str) -> Self {
        let (words, mut file, mut at) = (words(code), Self::default(), 0);
        while at < words.len() {
            let is_use = at > 0 && words[at - 1] == "use";
            at += match words[at + 1..].starts_with(&[":", ":"]) {
                true => file.tree(&words[at..], Vec::new(), is_use),
                false => 1,
            };
        }
        file
    }

    /// Notes the paths of `a::{b, c::d as e}`; answers how many words that is.
    fn tree(&mut self, words: &[&'a str], mut path: Path<'a>, is_use: bool) -> usize {
        if words[0] == "{" {
            let mut at = 1;
            while words[at] != "}" {
                at += if words[at] == "," {
                    1
                } else {
                    self.tree(&words[at..], path.clone(), is_use)
                };
            }
            return at + 1;
        }
        path.extend(Some(words[0]).filter(|word| *word != "self"));
        let (name, length) = match words[1..] {
            [":", ":", _, ..] => return 3 + self.tree(&words[3..], path, is_use),
            ["as", name, ..] if is_use => (Some(name), 3),
            _ => (path.last().copied(), 1),
        };
        self.names.extend(name.filter(|_| is_use).map(|name| (name, path.clone())));
        self.paths.push(path);
        length
    }
}

/// Names, and each sign by itself.
fn words(code: &str) -> Vec<&str> {
    let is_letter = |byte: &u8| byte.is_ascii_alphanumeric() || *byte == b'_';
    let pieces = code.as_bytes().chunk_by(|one, next| is_letter(one) && is_letter(next));
    pieces.filter_map(|it| str::from_utf8(it).ok()).filter(|it| !it.trim().is_empty()).collect()
}

#[test]
fn a_circle_is_found_through_groups_other_names_and_what_a_folder_hands_on() {
    let files = |last: &str| {
        let files = [
            ("lib.rs", ""),
            ("a.rs", "use crate::{b::{self as other}}; fn f() { other::g() }"),
            ("b/mod.rs", "pub use c::g; pub use d::D;"),
            ("b/c.rs", "use super::D;"),
            ("b/d.rs", last),
        ];
        largest(&files.map(|(name, code)| (name, code.to_owned())))
    };
    assert_eq!(files("fn h() { crate::a::f() }"), ["a", "b", "b::c", "b::d"]);
    assert_eq!(files("use std::a::f;").len(), 1);
}

#[test]
fn modules_can_form_a_cycle_although_their_files_do_not() {
    let files = [
        ("lib.rs", ""),
        ("a/mod.rs", "use crate::b::keys::f;"),
        ("a/keys.rs", ""),
        ("b/mod.rs", "fn h() { super::a::keys::g() }"),
        ("b/keys.rs", ""),
        ("c.rs", "use crate::a::A;"),
    ];
    let files = files.map(|(name, code)| (name, code.to_owned()));
    assert_eq!(largest(&files).len(), 1);
    assert_eq!(largest_of_modules(&files), ["a", "b"]);
}
