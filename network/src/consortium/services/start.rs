//! Starts a portal or a synchronisation.

use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;

use carecord_wait::{holds, until_blocking};

use super::{PORTAL, Service};
use crate::base::launch::Launch;
use crate::codes::Code;
use crate::error::{Failure, Outcome};

const TIMEOUT: Duration = Duration::from_secs(10);

impl Service {
    /// This program with `words`, on the service's network directory.
    pub(crate) fn launch(&self, words: &[&str], pid_file: PathBuf) -> Launch {
        let mut arguments = Vec::from_iter(words.iter().map(OsString::from));
        arguments.extend(["--dir".into(), self.dir.root().into()]);
        // A portal certifies its users. Without a CA node, a synchronisation renews its user's certificate itself.
        let lacks_ca_node = self.dir.read().is_ok_and(|file| file.nodes_of("ca").next().is_none());
        Launch {
            name: self.name.clone(),
            role: self.role.to_owned(),
            arguments,
            pid_file,
            log: self.dir.log(&self.name),
            signs_with_ca_keys: self.role == PORTAL || lacks_ca_node,
        }
    }
}

/// Waits until the process listens. After the timeout it keeps running: a restored portal may still be catching up.
pub(crate) fn start(launch: &Launch) -> Outcome<()> {
    let mut started = launch.start()?;
    let silent = || {
        Failure::new(Code::NodeStopped, format!("the {} is not listening", launch.role))
            .at(launch.log.display())
    };
    until_blocking(TIMEOUT, || holds(started.is_ready()?, silent))
}
