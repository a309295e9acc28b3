//! A directory of chaincode source, packaged in Fabric's layout: `META-INF` at the top, everything else below `src`.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use serde_json::{Value, json};

use super::package::{Package, check_label, packed, packed_with_modes};
use super::{index_files, typescript};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::NetworkDir;

const META_INF: &str = "META-INF";
const JAVA_BUILD_FILES: [&str; 3] = ["pom.xml", "build.gradle", "build.gradle.kts"];

/// The files of a chaincode project at one moment. Two values differ if a file was changed in between.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Source {
    root: PathBuf,
    language: Language,
    files: BTreeMap<String, Stamp>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Language {
    Node,
    /// With the module's path.
    Go(String),
    Java,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Stamp {
    bytes: u64,
    modified: Option<SystemTime>,
    is_executable: bool,
}

impl Source {
    /// Finds the language and the files of the project in `directory`.
    pub fn scan(directory: &Path) -> Outcome<Self> {
        let root = directory.canonicalize().map_err(|error| Failure::file(directory, &error))?;
        let mut source = Self { language: Language::of(&root)?, root, files: BTreeMap::new() };
        source.add(Path::new(""))?;
        source.drop_compiled();
        Ok(source)
    }

    fn is_typescript(&self) -> bool {
        self.language == Language::Node && typescript::is_project(self.files.keys())
    }

    /// Leaves out TypeScript's `outDir`, unless it holds source, so that a local build does not change the package.
    fn drop_compiled(&mut self) {
        let tsconfig = fs::read_to_string(self.root.join("tsconfig.json")).unwrap_or_default();
        let Some(out_dir) = typescript::out_dir(&tsconfig) else { return };
        let is_inside = |name: &str| Path::new(name).starts_with(&out_dir);
        if self.is_typescript()
            && !self.files.keys().any(|name| is_inside(name) && typescript::is_source(name))
        {
            self.files.retain(|name, _| !is_inside(name));
        }
    }

    /// Leaves out a file that the command itself writes.
    #[must_use]
    pub fn without(mut self, file: &Path) -> Self {
        if let Ok(file) = file.canonicalize() {
            self.files.retain(|name, _| self.root.join(name) != file);
        }
        self
    }

    /// The name of the project's directory.
    pub fn name(&self) -> String {
        self.root.file_name().unwrap_or_default().to_string_lossy().into_owned()
    }

    /// Packages the files. Equal files give equal bytes.
    pub fn package(&self, label: &str) -> Outcome<Package> {
        check_label(label)?;
        let (mut files, mut indexes) = (Vec::new(), index_files::Files::new());
        for (name, stamp) in &self.files {
            let path = self.root.join(name);
            let bytes = crate::state::read_file(&path)?;
            if name.starts_with("META-INF/statedb/") && name.ends_with(".json") {
                indexes.insert(name.clone(), bytes.clone());
            }
            let prefix = if Path::new(name).starts_with(META_INF) { "" } else { "src/" };
            let mode = if stamp.is_executable { 0o755 } else { 0o644 };
            files.push((format!("{prefix}{name}"), mode, bytes));
        }
        index_files::check(&indexes)?;
        let code = packed_with_modes(files.iter().map(|(name, mode, it)| (&**name, *mode, &**it)))?;
        let (kind, path) = match &self.language {
            Language::Node => ("node", ""),
            Language::Go(module) => ("golang", module.as_str()),
            Language::Java => ("java", ""),
        };
        let mut metadata = json!({"type": kind, "label": label, "path": path});
        if self.is_typescript() {
            // The builder then compiles, whatever output the package still holds.
            metadata["typescript"] = true.into();
        }
        let metadata = metadata.to_string();
        let bytes = packed(&[("metadata.json", metadata.as_bytes()), ("code.tar.gz", &code)])?;
        Ok(Package { bytes })
    }

    fn add(&mut self, directory: &Path) -> Outcome<()> {
        for entry in entries(&self.root.join(directory))? {
            let (name, path) = (directory.join(entry.file_name()), entry.path());
            if self.is_left_out(&name) {
                continue;
            }
            let found = entry.metadata().map_err(|error| Failure::file(&path, &error))?;
            if found.is_dir() {
                // A network directory holds private keys.
                if !NetworkDir::new(&path)?.has_network() {
                    self.add(&name)?;
                }
                continue;
            }
            let name = name.to_str().filter(|_| found.is_file()).ok_or_else(|| {
                refused(&path, "a package can hold only regular files with UTF-8 names")
                    .hint("replace a symbolic link with a copy of its target")
            })?;
            let is_executable = found.permissions().mode() & 0o100 != 0;
            let stamp =
                Stamp { bytes: found.len(), modified: found.modified().ok(), is_executable };
            self.files.insert(name.to_owned(), stamp);
        }
        Ok(())
    }

    /// Whether a path belongs to version control or an editor, or is made again by the builder.
    fn is_left_out(&self, path: &Path) -> bool {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let is_built = match &self.language {
            Language::Node => name == "node_modules" || name.ends_with(".tsbuildinfo"),
            Language::Go(_) => false,
            Language::Java => {
                let is_beside = |file| self.root.join(path).with_file_name(file).exists();
                ["build", "out", "target", ".gradle"].contains(&&*name)
                    && JAVA_BUILD_FILES.into_iter().any(is_beside)
            }
        };
        let is_editors = name.ends_with('~') || name.ends_with(".swp") || name.starts_with(".#");
        let is_hidden_metadata = path.starts_with(META_INF) && name.starts_with('.');
        is_built || is_editors || is_hidden_metadata || [".git", ".idea"].contains(&&*name)
    }
}

impl Language {
    fn of(root: &Path) -> Outcome<Self> {
        if NetworkDir::new(root)?.has_network() {
            return Err(refused(root, "this is a network directory, which holds private keys"));
        }
        let read = |name: &str| fs::read_to_string(root.join(name)).ok();
        if let Some(text) = read("go.mod") {
            let module = text.lines().find_map(|line| line.trim().strip_prefix("module"));
            let module = module.and_then(|rest| rest.split_whitespace().next());
            let module = module.ok_or_else(|| refused(root, "go.mod names no module"))?;
            return Ok(Self::Go(module.trim_matches('"').to_owned()));
        }
        if let Some(text) = read("package.json") {
            serde_json::from_str::<Value>(text.trim_start_matches('\u{feff}'))
                .map_err(|error| refused(&root.join("package.json"), error))?;
            return Ok(Self::Node);
        }
        let is_java = |name: &str| JAVA_BUILD_FILES.contains(&name) || name.ends_with(".jar");
        match entries(root)?.iter().any(|entry| is_java(&entry.file_name().to_string_lossy())) {
            true => Ok(Self::Java),
            false => Err(refused(root, "this directory is not a chaincode project")
                .hint("it needs a package.json, go.mod, pom.xml, build.gradle or JAR file")),
        }
    }
}

fn entries(directory: &Path) -> Outcome<Vec<fs::DirEntry>> {
    let entries = fs::read_dir(directory).and_then(Iterator::collect);
    entries.map_err(|error| Failure::file(directory, &error))
}

fn refused(path: &Path, cause: impl std::fmt::Display) -> Failure {
    Failure::new(Code::ChaincodePackage, cause).at(path.display())
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use super::*;

    fn package(files: &[(&str, &str)]) -> Outcome<Package> {
        let root = tempfile::tempdir().unwrap();
        for (name, text) in files {
            let path = root.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        }
        Source::scan(root.path())?.package("a")
    }

    fn unpacked(bytes: &[u8]) -> BTreeMap<String, Vec<u8>> {
        let mut archive = tar::Archive::new(flate2::read::GzDecoder::new(bytes));
        let files = archive.entries().unwrap().map(|entry| {
            let (mut entry, mut bytes) = (entry.unwrap(), Vec::new());
            entry.read_to_end(&mut bytes).unwrap();
            (entry.path().unwrap().display().to_string(), bytes)
        });
        files.collect()
    }

    #[test]
    fn a_package_has_fabrics_layout_and_neither_keys_nor_build_output() {
        let index = "META-INF/statedb/couchdb/indexes/a.json";
        let files = [
            ("package.json", r#"{"main": "dist/index.js"}"#),
            ("tsconfig.json", r#"{"compilerOptions": {"outDir": "./dist/"}}"#),
            ("src/index.ts", ""),
            (index, r#"{"index": {"fields": ["a"]}}"#),
            ("dist/index.js", ""),
            ("node_modules/a/index.js", ""),
            ("net/network.json", "{}"),
            ("net/key.pem", ""),
        ];
        let made = package(&files).unwrap();
        let names = Vec::from_iter(unpacked(&unpacked(&made.bytes)["code.tar.gz"]).into_keys());
        assert_eq!(names, [index, "src/package.json", "src/src/index.ts", "src/tsconfig.json"]);
        assert_eq!(made, package(&files[..4]).unwrap());
    }

    #[test]
    fn typescript_is_marked_for_compiling_and_only_output_with_a_source_is_dropped() {
        for (tsconfig, file, is_marked) in [
            (r#"{"extends": "./base.json"}"#, "src/a.ts", true),
            (r#"{"compilerOptions": {"outDir": "."}}"#, "a.ts", true),
            (r#"{"compilerOptions": {"outDir": "dist"}}"#, "dist/a.d.ts", false),
        ] {
            let files = [
                ("package.json", "{}"),
                ("tsconfig.json", tsconfig),
                (file, ""),
                ("dist/a.js", ""),
            ];
            let made = unpacked(&package(&files).unwrap().bytes);
            let metadata: Value = serde_json::from_slice(&made["metadata.json"]).unwrap();
            assert_eq!(metadata["typescript"] == true, is_marked, "{tsconfig}");
            assert_eq!(unpacked(&made["code.tar.gz"]).len(), files.len(), "{tsconfig}");
        }
    }

    #[test]
    fn a_go_package_names_its_module() {
        let made = package(&[("go.mod", "// a\nmodule example.com/a // b\n")]).unwrap();
        let found: Value = serde_json::from_slice(&unpacked(&made.bytes)["metadata.json"]).unwrap();
        assert_eq!(found, json!({"type": "golang", "label": "a", "path": "example.com/a"}));
    }

    #[test]
    fn mistakes_are_refused_before_any_peer_builds() {
        let bad_index = [("pom.xml", ""), ("META-INF/statedb/couchdb/indexes/a.json", "{")];
        for files in [&[("README", "")][..], &[("package.json", "{")], &bad_index] {
            assert_eq!(package(files).unwrap_err().code(), "CR-LC-001", "{files:?}");
        }
    }
}
