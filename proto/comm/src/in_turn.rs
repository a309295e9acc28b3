//! Asking nodes one after the other, without waiting for one that has fallen silent.

use std::{future::poll_fn, pin::Pin, task::Poll};

/// Calls that are begun in turn. Each comes with a future that ends if its node falls silent.
pub struct InTurn<Left, Call> {
    left: Left,
    begun: Vec<Pin<Box<Call>>>,
}

impl<Left, Call, Silence> InTurn<Left, Call>
where
    Left: Iterator<Item = (Call, Silence)>,
    Call: Future,
    Silence: Future<Output = ()>,
{
    /// Nobody is asked yet.
    pub fn new(left: Left) -> Self {
        Self { left, begun: Vec::new() }
    }

    /// Begins the next call and gives the first answer of any that was begun; none once all are asked, but for silent ones.
    pub async fn next_prompt(&mut self) -> Option<Call::Output> {
        for (call, silence) in &mut self.left {
            self.begun.push(Box::pin(call));
            tokio::select! {
                biased;
                answer = first_of(&mut self.begun) => return answer,
                () = silence => {}
            }
        }
        None
    }

    /// The same, and at last the silent ones are waited for: they may only be slow.
    pub async fn next(&mut self) -> Option<Call::Output> {
        match self.next_prompt().await {
            None => first_of(&mut self.begun).await,
            answer => answer,
        }
    }
}

async fn first_of<Call: Future>(begun: &mut Vec<Pin<Box<Call>>>) -> Option<Call::Output> {
    poll_fn(|cx| {
        for at in 0..begun.len() {
            if let Poll::Ready(answer) = begun[at].as_mut().poll(cx) {
                begun.remove(at);
                return Poll::Ready(Some(answer));
            }
        }
        if begun.is_empty() { Poll::Ready(None) } else { Poll::Pending }
    })
    .await
}
