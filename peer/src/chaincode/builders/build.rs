//! One build: `detect`, `build` and `release` in a scratch directory, and what they leave.

use std::{
    fs::{self, File},
    io::{self, Read},
    path::{Path, PathBuf},
    process::ExitStatus,
};

use bytes::Bytes;
use carecord_comm::Endpoint;

use super::{BUILD, Builder, Builders, Output, Process, Step, create_private, shipped};
use crate::chaincode::packages::{self, Code, Files, Installed, MAX_STATEDB_BYTES, STATEDB};

const BUILDER_NAME: &str = "builder";
const OUTPUT: &str = "bld";
const RELEASE: &str = "release";
/// In the release output of chaincode that runs as a service.
const CONNECTION: &str = "chaincode/server/connection.json";

/// A finished build.
pub(in crate::chaincode) struct Build {
    pub(super) builder: String,
    pub(super) statedb_files: Files,
    /// What `build` wrote.
    pub(in crate::chaincode) directory: PathBuf,
    /// The service that `release` named. The peer then dials it, and does not call `run`.
    pub(in crate::chaincode) service: Option<Endpoint>,
}

/// Where the steps of one build run.
struct Workspace<'a> {
    scratch: &'a Path,
    home: PathBuf,
    output: &'a Output,
}

/// Builds `package` with the first builder that accepts it.
pub(super) async fn make(
    builders: &Builders,
    enabled: &[Builder],
    package: &Installed,
    bytes: Bytes,
    output: &Output,
) -> Result<(Builder, Build), String> {
    let Code::Source(kind) = &package.code else { return Err("it has no source".to_owned()) };
    if enabled.is_empty() {
        return Err(no_builder(kind));
    }
    let scratch = builders.scratch().map_err(not_stored)?;
    let workspace = Workspace { scratch: scratch.path(), home: builders.home(), output };
    let [source, metadata] = workspace.inputs();
    blocking(move || packages::unpack(&bytes, &source, &metadata)).await?;
    let builder = workspace.detect(enabled, kind).await?;
    tracing::info!(package = package.id, builder = builder.name, "building chaincode");
    output.note(&format!("building with builder '{}'", builder.name));
    let draft = workspace.build(builder).await?;
    let target = builders.directory(package).join(BUILD);
    let build = blocking(move || {
        Build::read(&draft)?;
        publish(&draft, &target, scratch.path()).map_err(not_stored)?;
        Build::read(&target)
    });
    Ok((builder.clone(), build.await?))
}

impl Workspace<'_> {
    fn inputs(&self) -> [PathBuf; 2] {
        ["src", "metadata"].map(|name| self.scratch.join(name))
    }

    async fn detect<'b>(&self, enabled: &'b [Builder], kind: &str) -> Result<&'b Builder, String> {
        let [source, metadata] = self.inputs();
        for builder in enabled {
            builder.check()?;
            let accepts = match builder.path {
                Some(_) => self.run(builder, "detect", &[&source, &metadata]).await?.success(),
                None => shipped::package_type(&builder.name) == Some(kind),
            };
            if accepts {
                return Ok(builder);
            }
        }
        Err(no_builder(kind))
    }

    async fn build(&self, builder: &Builder) -> Result<PathBuf, String> {
        let ([source, metadata], draft) = (self.inputs(), self.scratch.join(BUILD));
        let (built, release) = (draft.join(OUTPUT), draft.join(RELEASE));
        create_private(&built)
            .and_then(|()| create_private(&release))
            .and_then(|()| fs::write(draft.join(BUILDER_NAME), &builder.name))
            .map_err(not_stored)?;
        let succeeded = |step: &str, status: ExitStatus| match status.success() {
            true => Ok(()),
            false => Err(format!("builder '{}' failed to {step} ({status})", builder.name)),
        };
        succeeded("build", self.run(builder, "build", &[&source, &metadata, &built]).await?)?;
        if builder.has_program("release") {
            succeeded("release", self.run(builder, "release", &[&built, &release]).await?)?;
        }
        Ok(draft)
    }

    async fn run(
        &self,
        builder: &Builder,
        name: &str,
        directories: &[&Path],
    ) -> Result<ExitStatus, String> {
        let failed = |error: io::Error| format!("builder '{}': {error}", builder.name);
        let step = Step { builder, name, directories, scratch: self.scratch, home: &self.home };
        let started = step.command().and_then(|command| Process::start(command, self.output));
        let mut process = started.map_err(failed)?;
        let status = process.wait().await;
        process.stop().await;
        status.map_err(failed)
    }
}

impl Build {
    pub(super) fn read(directory: &Path) -> Result<Self, String> {
        let failed = |error: io::Error| format!("cannot read the builder's output: {error}");
        let builder = fs::read_to_string(directory.join(BUILDER_NAME)).map_err(failed)?;
        let mut released = released_files(&directory.join(RELEASE)).map_err(failed)?;
        let service = released.remove(CONNECTION).map(|json| packages::released_service(&json));
        let in_package = released.into_iter().map(|(name, it)| (format!("META-INF/{name}"), it));
        Ok(Self {
            builder,
            statedb_files: in_package.collect(),
            directory: directory.join(OUTPUT),
            service: service.transpose()?,
        })
    }
}

/// The files of the release output that the peer uses. Links are not followed: they could lead out of a sandbox.
fn released_files(release: &Path) -> io::Result<Files> {
    let (mut files, mut left) = (Files::new(), MAX_STATEDB_BYTES);
    let mut directories = vec![PathBuf::new()];
    while let Some(directory) = directories.pop() {
        for entry in fs::read_dir(release.join(&directory))? {
            let entry = entry?;
            let (name, kind) = (directory.join(entry.file_name()), entry.file_type()?);
            let is_used = name == Path::new(CONNECTION)
                || Path::new("META-INF").join(&name).starts_with(STATEDB);
            if kind.is_dir() {
                directories.push(name);
            } else if kind.is_file() && is_used {
                let mut bytes = Vec::new();
                File::open(entry.path())?.take(left + 1).read_to_end(&mut bytes)?;
                left = left.checked_sub(bytes.len() as u64).ok_or_else(|| {
                    io::Error::other(format!("it released more than {MAX_STATEDB_BYTES} bytes"))
                })?;
                files.insert(name.to_string_lossy().into_owned(), bytes);
            }
        }
    }
    Ok(files)
}

/// Moves a build into place once it is on disk. An older build goes to `scratch`.
fn publish(draft: &Path, target: &Path, scratch: &Path) -> io::Result<()> {
    // One call, because a build can have tens of thousands of files.
    #[cfg(target_os = "linux")]
    rustix::fs::syncfs(File::open(draft)?)?;
    #[cfg(not(target_os = "linux"))]
    rustix::fs::sync();
    if target.exists() {
        fs::rename(target, scratch.join("replaced"))?;
    }
    target.parent().map_or(Ok(()), create_private)?;
    carecord_files::rename(draft, target)
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, String> + Send + 'static,
) -> Result<T, String> {
    tokio::task::spawn_blocking(work).await.map_err(|error| error.to_string())?
}

fn no_builder(kind: &str) -> String {
    let builder = shipped::builder_of(kind).unwrap_or("NAME --path DIR");
    format!(
        "this peer builds no chaincode of type '{kind}', because no enabled builder accepts it. \
         Its operator can run `carecord chaincode builders enable {builder}`"
    )
}

fn not_stored(error: io::Error) -> String {
    format!("cannot store the build: {error}")
}
