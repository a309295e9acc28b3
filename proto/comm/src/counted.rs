//! Counts the open HTTP/2 streams of a connection, for the metrics.
//!
//! The count comes from the frame headers, and not from the calls that this process knows of. A leaked stream is one that its
//! owner has forgotten, but it counts against the connection's limit until both ends have finished it or one has reset it.

use std::collections::HashMap;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::task::{Context, Poll, ready};

use carecord_monitoring::resources::{self, Limited, Resource};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

// From RFC 9113, sections 3.4, 4.1 and 6.
const PREFACE_BYTES: usize = 24;
const FRAME_HEADER_BYTES: usize = 9;
const DATA: u8 = 0;
const HEADERS: u8 = 1;
const RST_STREAM: u8 = 3;
const END_STREAM: u8 = 1;

/// One end of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Side {
    Client,
    Server,
}

/// A connection whose bytes pass unchanged.
pub(crate) struct Counted<S> {
    stream: S,
    written: Frames,
    read: Frames,
    streams: Streams,
}

/// Finds the frame headers in what one side sends.
struct Frames {
    sender: Side,
    /// Bytes until the next header.
    skip: usize,
    header: [u8; FRAME_HEADER_BYTES],
    filled: usize,
}

struct Streams {
    /// Each open stream, with the side that has finished sending, if one has.
    open: HashMap<u32, Option<Side>>,
    newest: u32,
    usage: Arc<Usage>,
}

struct Usage {
    open: AtomicUsize,
    limit: usize,
}

// === impl Counted ===

impl<S> Counted<S> {
    /// `side` is this process's end, and `limit` the streams that the server allows at once.
    pub(crate) fn new(stream: S, side: Side, limit: u32) -> Self {
        let usage = Arc::new(Usage { open: AtomicUsize::new(0), limit: limit as usize });
        resources::watch(Resource::Streams, &usage);
        let other = if side == Side::Client { Side::Server } else { Side::Client };
        let streams = Streams { open: HashMap::new(), newest: 0, usage };
        Self { stream, written: Frames::new(side), read: Frames::new(other), streams }
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for Counted<S> {
    fn poll_write(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let this = self.get_mut();
        let written = ready!(Pin::new(&mut this.stream).poll_write(cx, bytes))?;
        this.written.scan(&bytes[..written], &mut this.streams);
        Poll::Ready(Ok(written))
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for Counted<S> {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        let before = buffer.filled().len();
        ready!(Pin::new(&mut this.stream).poll_read(cx, buffer))?;
        this.read.scan(&buffer.filled()[before..], &mut this.streams);
        Poll::Ready(Ok(()))
    }
}

// === impl Frames ===

impl Frames {
    fn new(sender: Side) -> Self {
        let skip = if sender == Side::Client { PREFACE_BYTES } else { 0 };
        Self { sender, skip, header: [0; FRAME_HEADER_BYTES], filled: 0 }
    }

    fn scan(&mut self, mut bytes: &[u8], streams: &mut Streams) {
        while !bytes.is_empty() {
            let skipped = self.skip.min(bytes.len());
            self.skip -= skipped;
            bytes = &bytes[skipped..];

            let (part, rest) = bytes.split_at(bytes.len().min(FRAME_HEADER_BYTES - self.filled));
            self.header[self.filled..][..part.len()].copy_from_slice(part);
            self.filled += part.len();
            bytes = rest;

            if self.filled == FRAME_HEADER_BYTES {
                let [high, middle, low, kind, flags, id @ ..] = self.header;
                self.skip = u32::from_be_bytes([0, high, middle, low]) as usize;
                self.filled = 0;
                streams.on_frame(self.sender, kind, flags, u32::from_be_bytes(id) & !(1 << 31));
            }
        }
    }
}

// === impl Streams ===

impl Streams {
    fn on_frame(&mut self, sender: Side, kind: u8, flags: u8, id: u32) {
        if kind == HEADERS && sender == Side::Client && id > self.newest {
            self.newest = id;
            // The server refuses streams above its limit, so a client cannot make this map grow. The margin is for streams that
            // the server has ended, but whose last frames it has not written yet.
            if self.open.len() < 2 * self.usage.limit {
                self.open.insert(id, None);
            }
        }
        if kind == RST_STREAM {
            self.open.remove(&id);
        } else if matches!(kind, DATA | HEADERS)
            && flags & END_STREAM != 0
            && let Some(finished) = self.open.get_mut(&id)
            && *finished.get_or_insert(sender) != sender
        {
            self.open.remove(&id);
        }
        self.usage.open.store(self.open.len(), Ordering::Relaxed);
    }
}

impl Limited for Usage {
    fn usage_ratio(&self) -> f64 {
        resources::ratio(self.open_streams(), self.limit)
    }

    fn open_streams(&self) -> usize {
        self.open.load(Ordering::Relaxed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn frame(kind: u8, flags: u8, id: u32) -> Vec<u8> {
        // The payload looks like the header of a new stream.
        let payload = [0, 0, 0, HEADERS, 0, 0, 0, 1, 1];
        [&[0, 0, 9, kind, flags][..], &id.to_be_bytes(), &payload].concat()
    }

    #[test]
    fn a_stream_is_open_until_both_sides_have_finished_it_or_one_has_reset_it() {
        const PING: u8 = 6;
        let steps = [
            (Side::Client, frame(HEADERS, 0, 1), 1),
            (Side::Client, frame(HEADERS, END_STREAM, 3), 2),
            (Side::Client, frame(HEADERS, 0, 5), 3),
            (Side::Server, frame(HEADERS, 0, 3), 3),
            (Side::Server, frame(PING, END_STREAM, 3), 3),
            (Side::Server, frame(HEADERS, END_STREAM, 3), 2),
            (Side::Server, frame(HEADERS, END_STREAM, 1), 2),
            (Side::Client, frame(DATA, END_STREAM, 1), 1),
            (Side::Server, frame(RST_STREAM, 0, 5), 0),
            (Side::Client, frame(HEADERS, END_STREAM, 5), 0),
        ];
        for piece_bytes in [1, 4, 100] {
            let Counted { mut written, mut read, mut streams, .. } =
                Counted::new((), Side::Client, 4);
            written.scan(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", &mut streams);
            for (step, (sender, bytes, open)) in steps.iter().enumerate() {
                let frames = if *sender == Side::Client { &mut written } else { &mut read };
                for piece in bytes.chunks(piece_bytes) {
                    frames.scan(piece, &mut streams);
                }
                assert_eq!(streams.usage.open_streams(), *open, "step {step}");
            }
        }
    }

    #[tokio::test]
    async fn both_ends_of_a_real_connection_count_only_the_calls_that_have_not_ended() {
        use hyper_util::rt::{TokioExecutor, TokioIo};
        use tonic::{body::Body, codegen::http};

        let (near, far) = tokio::io::duplex(64);
        let client = Counted::new(near, Side::Client, 8);
        let server = Counted::new(far, Side::Server, 8);
        let usages = [Arc::clone(&client.streams.usage), Arc::clone(&server.streams.usage)];
        let answer = hyper::service::service_fn(async |request: http::Request<_>| {
            if request.uri().path() == "/wait" {
                std::future::pending::<()>().await;
            }
            Ok::<_, io::Error>(http::Response::new(Body::empty()))
        });
        let serving = hyper::server::conn::http2::Builder::new(TokioExecutor::new());
        tokio::spawn(serving.serve_connection(TokioIo::new(server), answer));
        let handshake =
            hyper::client::conn::http2::handshake(TokioExecutor::new(), TokioIo::new(client));
        let (mut sender, connection) = handshake.await.unwrap();
        tokio::spawn(connection);
        let mut call = |path| {
            let request = http::Request::get(format!("http://node{path}")).body(Body::empty());
            sender.send_request(request.unwrap())
        };

        let _waiting = [call("/wait"), call("/wait")];
        for _ in 0..20 {
            call("/now").await.unwrap();
        }
        assert_eq!(usages.map(|usage| usage.usage_ratio()), [0.25, 0.25]);
    }

    #[test]
    fn a_client_that_ignores_the_limit_cannot_grow_the_count() {
        let mut streams = Counted::new((), Side::Server, 4).streams;
        for id in 1..1000 {
            streams.on_frame(Side::Client, HEADERS, 0, id);
        }
        assert_eq!((streams.open.len(), streams.usage.usage_ratio()), (8, 1.0));
    }
}
