//! Whether a restart would help this node (decision 94).
//!
//! | What is stuck | Who notices | What follows |
//! |---|---|---|
//! | The runtime | Nobody answers `/healthz`, or pings systemd's watchdog | The supervisor restarts the node |
//! | A channel, while its orderers are fine | [`progress`] | The liveness check fails, and the supervisor restarts the node |
//! | The disk | [`disk`] | The node restarts itself, and is down until the disk answers |

pub(super) mod disk;
pub(super) mod progress;

use std::sync::Arc;

use carecord_monitoring::HealthCheck;
use parking_lot::Mutex;

/// Why the node is stuck, if it is.
#[derive(Clone, Default)]
pub(super) struct Liveness(Arc<Mutex<Option<String>>>);

impl Liveness {
    fn set(&self, stuck: Option<String>) {
        let before = std::mem::replace(&mut *self.0.lock(), stuck.clone());
        match (before, stuck) {
            (None, Some(reason)) => tracing::error!(reason, "the node is stuck"),
            (Some(_), None) => tracing::info!("the node is no longer stuck"),
            _ => {}
        }
    }

    /// Fails if the node is stuck, unless one of `causes` fails too.
    ///
    /// Those know what is wrong, such as a halted channel or an HSM that does not answer. A restart repairs none of that, and the
    /// node might not start again.
    pub(super) fn check(&self, causes: Vec<HealthCheck>) -> HealthCheck {
        let liveness = self.clone();
        Arc::new(move || {
            let stuck = liveness.0.lock().clone();
            match stuck {
                Some(reason) if causes.iter().all(|cause| cause().is_ok()) => Err(reason),
                _ => Ok(()),
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_that_knows_why_it_is_stuck_is_not_restarted() {
        let liveness = Liveness::default();
        let unexplained = liveness.check(vec![Arc::new(|| Ok(()))]);
        let explained = liveness.check(vec![Arc::new(|| Err("the HSM is down".to_owned()))]);
        assert_eq!(unexplained(), Ok(()));

        liveness.set(Some("no blocks".to_owned()));
        assert_eq!(unexplained(), Err("no blocks".to_owned()));
        assert_eq!(explained(), Ok(()));
    }
}
