//! The lines to an organisation's peers: a call takes the one that answered last, and the next if that is gone or silent.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use carecord_comm::{InTurn, Presence};
use tonic::transport::Channel;
use tonic::{Code, Status};

use crate::error::is_cut_off;

/// One line at least.
pub(crate) struct Lines {
    all: Vec<(Channel, Arc<Presence>)>,
    /// A peer that is back is behind, so nobody returns to it without need.
    current: AtomicUsize,
    is_used: AtomicBool,
}

impl Lines {
    pub(crate) fn to(channel: Channel) -> Self {
        Self::of(Vec::new()).and(channel)
    }

    pub(crate) fn and(&self, channel: Channel) -> Self {
        let mut all = self.all.clone();
        all.push((channel.clone(), Arc::new(Presence::new(channel))));
        Self::of(all)
    }

    fn of(all: Vec<(Channel, Arc<Presence>)>) -> Self {
        Self { all, current: AtomicUsize::new(0), is_used: AtomicBool::new(false) }
    }

    /// Opens the connection that the first call will take.
    pub(crate) fn connect_early(&self) {
        if !self.is_used.swap(true, Ordering::Relaxed) {
            carecord_comm::connect_early(self.all[self.current()].0.clone());
        }
    }

    pub(crate) fn are_several(&self) -> bool {
        self.all.len() > 1
    }

    /// The number of the line that is taken first.
    pub(crate) fn current(&self) -> usize {
        self.current.load(Ordering::Relaxed)
    }

    /// All lines of several sets, if there are any.
    pub(crate) fn joined<'a>(sets: impl Iterator<Item = &'a Self>) -> Option<Self> {
        let all = Vec::from_iter(sets.flat_map(|set| set.all.iter().cloned()));
        (!all.is_empty()).then(|| Self::of(all))
    }

    /// Each line's connection, and whether its peer responds.
    pub(crate) fn all(&self) -> &[(Channel, Arc<Presence>)] {
        &self.all
    }

    /// Whether every peer is unresponsive.
    pub(crate) fn is_silent(&self) -> bool {
        self.all.iter().all(|(_, presence)| presence.is_silent())
    }

    /// Ends once every peer was found unresponsive.
    pub(crate) async fn silence(&self) {
        for (_, presence) in &self.all {
            presence.silence().await;
        }
    }

    /// What `call` answers, unless every peer stays unresponsive; see [`Presence::unless_silent`].
    pub(crate) async fn unless_silent<T>(&self, call: impl Future<Output = T>) -> Option<T> {
        let mut call = Box::pin(call);
        for (_, presence) in &self.all {
            if let Some(answer) = presence.unless_silent(&mut call).await {
                return Some(answer);
            }
        }
        None
    }

    /// The first thing that a peer says to `call`, which may reach several.
    pub(crate) async fn ask<T, F: Future<Output = Result<T, Status>>>(
        &self,
        call: impl Fn(Channel) -> F,
    ) -> Result<T, Status> {
        self.is_used.store(true, Ordering::Relaxed);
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
        let mut order = Vec::from_iter((first..self.all.len()).chain(0..first));
        order.sort_by_cached_key(|at| self.all[*at].1.is_silent());
        let mut asking = InTurn::new(order.into_iter().map(|at| {
            let (channel, presence) = &self.all[at];
            let answer = call(channel.clone());
            (async move { (at, answer.await) }, presence.silence())
        }));
        let mut failure = None;
        while let Some((at, answer)) = asking.next().await {
            match answer {
                Err(status) if is_out_of_service(&status) => drop(failure.get_or_insert(status)),
                Err(status) if at != first && is_elsewhere(&status) => failure = Some(status),
                answer => {
                    if at != first {
                        self.current.store(at, Ordering::Relaxed);
                    }
                    return answer;
                }
            }
        }
        Err(failure.expect("somebody was asked"))
    }
}

/// Whether the peer is unreachable, or says that its own data keeps it from serving the call.
pub(crate) fn is_out_of_service(status: &Status) -> bool {
    const REASONS: [&str; 3] = ["CR-GW-001", "CR-LED-002", "CR-VLT-020"];
    let has_reason = REASONS.iter().any(|it| status.message().starts_with(it));
    is_cut_off(status) || (status.code() == Code::Unavailable && has_reason)
}

/// Whether it is what a peer says that is not on the channel.
fn is_elsewhere(status: &Status) -> bool {
    [Code::Unavailable, Code::FailedPrecondition, Code::PermissionDenied].contains(&status.code())
}
