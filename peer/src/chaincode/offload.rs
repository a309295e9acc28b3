//! A simulation that starts as a task, and moves to a thread before its first slow request (decision 78).

use std::{
    future::poll_fn,
    sync::atomic::{AtomicBool, Ordering::Relaxed},
    task::Poll,
};

use futures::future::BoxFuture;
use tokio::task::{JoinError, spawn_blocking};

/// What a simulation and its task share. Only one thread uses it at a time.
#[derive(Debug, Default)]
pub(crate) struct Offload {
    is_wanted: AtomicBool,
    is_done: AtomicBool,
}

impl Offload {
    /// Polls `simulation` here until it calls [`Self::leave_runtime`], and from then on in a thread that may block.
    pub(crate) async fn drive<T: Send + 'static>(
        &self,
        mut simulation: BoxFuture<'static, T>,
    ) -> Result<T, JoinError> {
        let on_runtime = poll_fn(|context| match simulation.as_mut().poll(context) {
            Poll::Pending if self.is_wanted.load(Relaxed) => Poll::Ready(None),
            polled => polled.map(Some),
        });
        if let Some(result) = on_runtime.await {
            return Ok(result);
        }
        self.is_done.store(true, Relaxed);
        spawn_blocking(|| pollster::block_on(simulation)).await
    }

    /// Returns in a thread that may block. It needs no waker, because that thread begins by polling.
    pub(super) async fn leave_runtime(&self) {
        self.is_wanted.store(true, Relaxed);
        poll_fn(|_| if self.is_done.load(Relaxed) { Poll::Ready(()) } else { Poll::Pending }).await;
    }
}

#[cfg(test)]
mod tests {
    use std::{sync::Arc, thread::current};

    use super::*;

    #[tokio::test]
    async fn a_simulation_changes_threads_once_and_only_when_it_asks() {
        let offload = Arc::new(Offload::default());
        let inside = Arc::clone(&offload);
        let simulation = async move {
            let mut threads = Vec::new();
            for _ in 0..3 {
                tokio::time::sleep(std::time::Duration::from_millis(2)).await;
                threads.push(current().id());
                inside.leave_runtime().await;
            }
            threads
        };
        let threads = offload.drive(Box::pin(simulation)).await.unwrap();
        assert_eq!(threads[0], current().id());
        assert_ne!(threads[0], threads[1]);
        assert_eq!(threads[1], threads[2]);
    }
}
