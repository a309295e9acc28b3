//! Starts a burst of calls a few at a time (decision 79).
//!
//! The runtime runs tasks in the order in which they became ready. Left alone, it would work through a whole burst before any
//! connection sends a result, and the client and the other nodes would be idle until then.

use std::{pin::Pin, sync::Arc};

use tokio::sync::Semaphore;

/// Calls of one connection that start before the results so far are sent. Fewer would need more packets.
const CALLS_PER_TURN: usize = 16;

/// The calls of one connection that are about to start. They already count towards the server's concurrency limits.
pub(crate) struct Turns(Arc<Semaphore>);

/// Ready when a call may start. No call waits for an earlier one to finish.
pub(crate) type Turn = Pin<Box<dyn Future<Output = ()> + Send>>;

impl Turns {
    pub(crate) fn new() -> Self {
        Self(Arc::new(Semaphore::new(CALLS_PER_TURN)))
    }

    /// The call joins the queue when this is first polled.
    pub(crate) fn next(&self) -> Turn {
        let turns = Arc::clone(&self.0);
        Box::pin(async move {
            let permit = turns.acquire_owned().await;
            // If the calls themselves yielded, the runtime would resume them in reverse order.
            tokio::spawn(async move {
                tokio::task::yield_now().await;
                drop(permit);
            });
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn results_leave_in_order_during_a_burst_although_no_call_finishes() {
        const BURST: usize = 256;
        let (turns, (results, mut sent)) = (Turns::new(), tokio::sync::mpsc::channel(BURST));
        for call in 0..BURST {
            let (turn, results) = (turns.next(), results.clone());
            tokio::spawn(async move {
                turn.await;
                results.try_send(call).unwrap();
                std::future::pending::<()>().await;
            });
        }
        let connection = tokio::spawn(async move {
            let (mut all, mut largest) = (Vec::new(), 0);
            while all.len() < BURST {
                largest = sent.recv_many(&mut all, BURST).await.max(largest);
            }
            (all, largest)
        });
        assert_eq!(connection.await.unwrap(), (Vec::from_iter(0..BURST), CALLS_PER_TURN));
    }
}
