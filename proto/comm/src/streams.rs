//! Opens a stream that has one request and any number of responses, such as Fabric's `Deliver`.
//!
//! The request side of such a stream stays open, as Fabric's SDKs keep it. A task of the connection owns that side, and HTTP/2
//! cancels a stream only when both sides are gone. Dropping the responses alone would therefore hold one of the connection's
//! streams for as long as the connection lives. [`open`] ties the two sides together.

use std::pin::Pin;
use std::task::{Context, Poll};

use tokio::sync::mpsc;
use tokio_stream::{Stream, wrappers::ReceiverStream};
use tonic::{Response, Status, Streaming};

/// The responses of an open stream. Dropping them cancels the stream at the server.
#[derive(Debug)]
pub struct Responses<Q, R> {
    responses: Streaming<R>,
    /// The request side ends when this is dropped.
    _request_side: mpsc::Sender<Q>,
}

/// Sends `request` through `call`, a method of a generated client. Dropping the future cancels the stream too.
pub async fn open<Q, R, F>(
    request: Q,
    call: impl FnOnce(ReceiverStream<Q>) -> F,
) -> Result<Responses<Q, R>, Status>
where
    F: Future<Output = Result<Response<Streaming<R>>, Status>>,
{
    let (request_side, requests) = mpsc::channel(1);
    let is_queued = request_side.try_send(request).is_ok();
    assert!(is_queued, "a new channel has room for one message");
    let responses = call(ReceiverStream::new(requests)).await?.into_inner();
    Ok(Responses { responses, _request_side: request_side })
}

impl<Q, R> Stream for Responses<Q, R> {
    type Item = Result<R, Status>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        Pin::new(&mut self.responses).poll_next(context)
    }
}
