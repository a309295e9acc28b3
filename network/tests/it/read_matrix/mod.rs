//! Every kind of reader against every read path, on a running demonstration network with a bilateral channel.
//!
//! The test `readers` runs it with one reader of each kind, and the acceptance check `read-matrix` with every role.
//! The expected values in `expected.rs` do not come from the product's table.

mod expected;
mod home;
mod portal;
mod probes;
mod scene;
mod streams;

use std::path::Path;

use expected::{PATHS, Scope};
use probes::Probe;
use scene::Scene;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

/// What came of a run.
#[derive(Debug, Default)]
pub(crate) struct Report {
    pub(crate) readers: usize,
    /// Reads that had to succeed, and reads that had to be refused.
    pub(crate) permitted: usize,
    pub(crate) refused: usize,
    /// Somebody got what they must not have.
    pub(crate) breaches: Vec<String>,
    /// Somebody did not get what they need, or a read failed without being refused.
    pub(crate) faults: Vec<String>,
}

impl Report {
    fn note(&mut self, what: &str, expected: bool, got: Result<bool>) {
        *(if expected { &mut self.permitted } else { &mut self.refused }) += 1;
        match got {
            Ok(got) if got == expected => {}
            Ok(true) => self.breaches.push(what.to_owned()),
            Ok(false) => self.faults.push(format!("{what}: refused")),
            Err(error) => self.faults.push(format!("{what}: {error}")),
        }
    }
}

/// Runs the matrix on the network in `dir`; `more_staff` are further roles to try.
///
/// With `before_home`, those patients are registered on the main channel, and the hospital then creates its home channel.
pub(crate) async fn run(
    binary: &Path,
    dir: &Path,
    more_staff: &[&'static str],
    before_home: Option<&[&str]>,
) -> Result<Report> {
    let mut scene = Box::pin(Scene::set(binary, dir, more_staff, before_home)).await?;
    let mut report = Report { readers: scene.cast.len(), ..Report::default() };
    Box::pin(streams::across_suspension(&scene, &mut report)).await?;
    scene.record_events().await?;
    for actor in &scene.cast {
        for (at, stage) in scene.stages.iter().enumerate() {
            let probe = Probe::new(&scene, actor, stage)?;
            for (path, scope, cells) in PATHS {
                if at > 0 && *scope != Scope::EachChannel {
                    continue;
                }
                if let Some(expected) = expected::cell(*path, cells, actor, stage) {
                    let what = format!("{} on {}: {path:?}", actor.user.name, stage.label);
                    report.note(&what, expected, Box::pin(probe.gets(*path)).await);
                }
            }
        }
    }
    Ok(report)
}

/// Whether a read was answered. An error that is no refusal stays an error, so that it cannot pass for one.
fn answered<T>(result: std::result::Result<T, impl std::fmt::Display>) -> Result<Option<T>> {
    const REFUSALS: [&str; 7] = [
        "may not read",
        "denied",
        "no access",
        "forbidden",
        "policy",
        "does not hold",
        "unauthenticated",
    ];
    match result.map_err(|error| error.to_string()) {
        Ok(answer) => Ok(Some(answer)),
        Err(text) if REFUSALS.iter().any(|it| text.to_lowercase().contains(it)) => Ok(None),
        Err(text) => Err(text.into()),
    }
}
