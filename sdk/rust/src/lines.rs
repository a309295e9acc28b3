//! The lines to an organisation's peers: a call takes the one that answered last, and the next if that is gone or silent.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use carecord_comm::{InTurn, Presence};
use tonic::transport::Channel;
use tonic::{Code, Status};

use crate::error::is_cut_off;

/// One line at least.
pub(crate) struct Lines {
    all: Vec<(Channel, Arc<Presence>)>,
    /// A peer that is back is behind, so nobody returns to it without need.
    current: AtomicUsize,
}

impl Lines {
    pub(crate) fn to(channel: Channel) -> Self {
        Self { all: Vec::new(), current: AtomicUsize::new(0) }.and(channel)
    }

    pub(crate) fn and(&self, channel: Channel) -> Self {
        let mut all = self.all.clone();
        all.push((channel.clone(), Arc::new(Presence::new(channel))));
        Self { all, current: AtomicUsize::new(0) }
    }

    pub(crate) fn are_several(&self) -> bool {
        self.all.len() > 1
    }

    /// The number of the line that is taken first.
    pub(crate) fn current(&self) -> usize {
        self.current.load(Ordering::Relaxed)
    }

    /// Of the peer that is asked first.
    pub(crate) fn presence(&self) -> &Presence {
        &self.all[self.current()].1
    }

    /// The first thing that a peer says to `call`, which may reach several.
    pub(crate) async fn ask<T, F: Future<Output = Result<T, Status>>>(
        &self,
        call: impl Fn(Channel) -> F,
    ) -> Result<T, Status> {
        match self.all.as_slice() {
            [(only, _)] => Box::pin(call(only.clone())).await,
            _ => Box::pin(self.in_turn(call)).await,
        }
    }

    async fn in_turn<T, F: Future<Output = Result<T, Status>>>(
        &self,
        call: impl Fn(Channel) -> F,
    ) -> Result<T, Status> {
        let first = self.current();
        let mut asking = InTurn::new((first..self.all.len()).chain(0..first).map(|at| {
            let (channel, presence) = &self.all[at];
            let answer = call(channel.clone());
            (async move { (at, answer.await) }, presence.silence())
        }));
        let mut failure = None;
        while let Some((at, answer)) = asking.next().await {
            match answer {
                Err(status) if is_cut_off(&status) => drop(failure.get_or_insert(status)),
                Err(status) if at != first && is_elsewhere(&status) => failure = Some(status),
                answer => {
                    if at != first && answer.is_ok() {
                        self.current.store(at, Ordering::Relaxed);
                    }
                    return answer;
                }
            }
        }
        Err(failure.expect("somebody was asked"))
    }
}

/// Whether it is what a peer says that is not on the channel.
fn is_elsewhere(status: &Status) -> bool {
    [Code::Unavailable, Code::FailedPrecondition, Code::PermissionDenied].contains(&status.code())
}
