//! The builders that are part of the program. Their scripts are in `peer/builders`.
//!
//! They have only `build` and `run`: the package's type selects them, and the peer reads `META-INF` itself.

use std::{fs, io, path::Path};

/// Each builder's name, and the package type that it builds.
const BUILDERS: [(&str, &str); 3] = [("node", "node"), ("go", "golang"), ("java", "java")];

macro_rules! files {
    ($($name:literal),* $(,)?) => {
        &[$(($name, include_str!(concat!("../../../builders/", $name)))),*]
    };
}

const FILES: &[(&str, &str)] = files![
    "common.sh",
    "go/build.sh",
    "go/run.sh",
    "java/build.sh",
    "java/run.sh",
    "node/build.sh",
    "node/grpc/index.js",
    "node/grpc/package.json",
    "node/run.sh",
    "node/x509/index.js",
    "node/x509/package.json",
];

pub(super) fn package_type(builder: &str) -> Option<&'static str> {
    BUILDERS.iter().find(|(name, _)| *name == builder).map(|(_, kind)| *kind)
}

pub(super) fn builder_of(package_type: &str) -> Option<&'static str> {
    BUILDERS.iter().find(|(_, kind)| *kind == package_type).map(|(name, _)| *name)
}

/// Writes the scripts into `directory`.
pub(super) fn write(directory: &Path) -> io::Result<()> {
    for (name, text) in FILES {
        let path = directory.join(name);
        fs::create_dir_all(path.parent().unwrap_or(directory))?;
        fs::write(path, text)?;
    }
    Ok(())
}
