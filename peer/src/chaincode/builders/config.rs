//! A builder as the operator configures it.

use std::{collections::BTreeMap, os::unix::fs::PermissionsExt, path::PathBuf, sync::Arc};

use serde::{Deserialize, Serialize};

use super::shipped;

/// Returns the enabled builders, in the order in which they are tried. The peer calls it at each use.
pub type BuilderSource = Arc<dyn Fn() -> Result<Vec<Builder>, String> + Send + Sync>;

/// A builder of source chaincode.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Builder {
    /// Name of the builder. Without `path`, one of the shipped builders: `node`, `go` or `java`.
    pub name: String,
    /// Absolute path of an external builder: a directory with `bin/detect` and `bin/build`, and optionally
    /// `bin/release` and `bin/run`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub path: Option<PathBuf>,
    /// Environment variables of the peer that the builder and its chaincode also get.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub propagate_environment: Vec<String>,
    /// Environment variables to set for the builder and its chaincode.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub environment: BTreeMap<String, String>,
    /// Run the builder and its chaincode under bubblewrap, without access to the peer's files and processes. Default:
    /// `false`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub sandbox: bool,
    /// Absolute paths that are also readable in the sandbox, such as a toolchain outside `/usr`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sandbox_paths: Vec<PathBuf>,
}

impl Builder {
    /// Fails if this is neither a shipped builder nor a directory with the required programs.
    pub fn check(&self) -> Result<(), String> {
        let name = &self.name;
        if let Some(path) = self.path.iter().chain(&self.sandbox_paths).find(|it| it.is_relative())
        {
            return Err(format!("builder '{name}': {} is not an absolute path", path.display()));
        }
        let Some(path) = &self.path else {
            return shipped::package_type(name).map(drop).ok_or_else(|| {
                format!("builder '{name}' needs a path; the shipped builders are node, go and java")
            });
        };
        match ["detect", "build"].into_iter().find(|step| !self.has_program(step)) {
            Some(step) => Err(format!(
                "builder '{name}': {}/bin/{step} is missing or not executable",
                path.display()
            )),
            None => Ok(()),
        }
    }

    /// Whether an external builder has the program for `step`.
    pub(super) fn has_program(&self, step: &str) -> bool {
        let found = self.path.as_ref().and_then(|path| path.join("bin").join(step).metadata().ok());
        found.is_some_and(|it| it.is_file() && it.permissions().mode() & 0o111 != 0)
    }
}
