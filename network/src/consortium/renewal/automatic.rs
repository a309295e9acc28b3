//! Runs renewal passes unasked: in every node, and in the commands of a directory that has no nodes.

use std::path::{Path, PathBuf};
use std::time::Duration;

use super::settings::Settings;
use super::{Holder, pass};
use crate::admin::configuring;
use crate::base::background::{directory_of, in_session};
use crate::base::process::Process;
use crate::clock::{moment, now_unix_s};
use crate::codes::Code;
use crate::error::Failure;
use crate::output::Output;
use crate::session::Session;
use crate::state::NodeEntry;

/// Seconds between two passes.
const PASS_INTERVAL_S: u64 = 3_600;
/// Seconds before the first pass, and before the first retry. Each further retry waits twice as long.
const FIRST_DELAY_S: u64 = 10;
/// Seconds between two updates of the channel configurations on a host that has no running peer to bring them.
const FOLLOW_INTERVAL_S: u64 = 60;
/// Intervals are measured on the wall clock, because the monotonic clock stops while a machine is suspended.
const CLOCK_POLL: Duration = Duration::from_secs(1);
const ADVICE: &str = "`carecord cert renew --due` shows the cause";

/// Starts renewal for the network directory that contains a node's `nodes/NAME/node.toml`.
pub(crate) fn start_in_node(config_file: &Path) {
    match directory_of(config_file) {
        Some(dir) => {
            // A node does not start with a certificate that is not valid yet, so this cannot wait for the first pass.
            if let Ok(session) = Session::open(dir.root())
                && Settings::load(&session).is_ok_and(|settings| settings.automatic)
            {
                backdate(&session);
            }
            start(dir.root().to_owned(), Output::silent());
        }
        None => tracing::info!("no automatic renewal: the node is not in a network directory"),
    }
}

/// Renews before a command and while it runs, unless the directory has nodes that do so.
pub(crate) async fn start_in_command(session: &Session, output: Output) {
    if session.file().nodes.is_empty() {
        renew(session, output).await;
        let is_expired = |it: &Holder| it.expires_at().is_ok_and(|end| end < now_unix_s());
        for holder in Holder::all(session).into_iter().filter(is_expired) {
            output.warning(&format!(
                "the certificate of {} has expired. Ask your registrar for a new invitation under the same name",
                holder.name
            ));
        }
        start(session.dir().root().to_owned(), output);
    }
}

/// Uses a thread, because calls to a CA block.
fn start(root: PathBuf, output: Output) {
    let thread = std::thread::Builder::new().name("renewal".to_owned());
    if let Err(error) = thread.spawn(move || repeat(&root, output)) {
        warn("any node or user", &Failure::new(Code::Renew, error), output);
    }
}

fn repeat(root: &Path, output: Output) {
    let (mut passed_at, mut followed_at) = (now_unix_s(), now_unix_s());
    let (mut wait_s, mut retry_s) = (FIRST_DELAY_S, FIRST_DELAY_S);
    loop {
        std::thread::sleep(CLOCK_POLL);
        let now = now_unix_s();
        if now.abs_diff(followed_at) >= FOLLOW_INTERVAL_S {
            followed_at = now;
            // The next pass reports a directory that cannot be read.
            let _ = in_session(root, follow);
        }
        if now.abs_diff(passed_at) >= wait_s {
            passed_at = now;
            let outcome = in_session(root, async |session| renew(session, output).await);
            (wait_s, retry_s) = match outcome.map_err(|it| warn("any node or user", &it, output)) {
                Ok(true) => (PASS_INTERVAL_S, FIRST_DELAY_S),
                _ => (retry_s, (2 * retry_s).min(PASS_INTERVAL_S)),
            };
        }
    }
}

async fn follow(session: &Session) {
    let runs = |peer: &NodeEntry| Process::of_file(&peer.pid_file).is_some();
    if session.file().is_host() && !session.file().nodes_of("peer").any(runs) {
        configuring::follow(session).await;
    }
}

/// Runs a pass unless renewal is switched off. Returns whether nothing failed.
async fn renew(session: &Session, output: Output) -> bool {
    let results = match Settings::load(session) {
        Ok(settings) if settings.automatic => {
            backdate(session);
            let results = pass::run(session, &settings).await;
            if let Err(failure) = super::refresh_crls(session).await {
                tracing::warn!(code = failure.code(), "cannot refresh a CRL; {ADVICE}");
            }
            results
        }
        other => other.map(|_| Vec::new()),
    };
    let Ok(results) = results.map_err(|it| warn("any node or user", &it, output)) else {
        return false;
    };
    for (holder, result) in &results {
        let holder = if holder.is_user { "a user" } else { holder.name.as_str() };
        match result {
            Ok(new) => tracing::info!(holder, until = %moment(new.unix_s), "certificates renewed"),
            Err(failure) => warn(holder, failure, output),
        }
    }
    results.iter().all(|(_, result)| result.is_ok())
}

/// Undoes what a pass did while the clock was ahead.
fn backdate(session: &Session) {
    match crate::consortium::roots::backdate_early(session) {
        Ok(0) => {}
        Ok(certificates) => {
            tracing::warn!(certificates, "certificates that were not valid yet were backdated");
        }
        Err(failure) => tracing::warn!(
            code = failure.code(),
            "cannot backdate certificates that are not valid yet; check the clock, and run `carecord cert recover`"
        ),
    }
}

/// Gives only the error code, because a cause or a path can contain a patient's name.
fn warn(holder: &str, failure: &Failure, output: Output) {
    let code = failure.code();
    tracing::warn!(code, holder, "automatic renewal failed; {ADVICE}");
    output.note(&format!("warning: cannot renew the certificates of {holder} ({code}); {ADVICE}"));
}
