//! MLLP's frames: a start byte, the message, an end byte and a carriage return.

use std::io;
use std::time::Duration;

use tokio::io::{AsyncBufRead, AsyncBufReadExt, AsyncReadExt};

const START: u8 = 0x0b;
const END: u8 = 0x1c;
/// How long a sender may take for one message, once it has begun.
const FRAME_TIMEOUT: Duration = Duration::from_secs(300);

pub(super) enum Frame {
    Whole(Vec<u8>),
    /// The beginning of a message that is too large. The rest is still to come.
    TooLarge(Vec<u8>),
}

/// The next frame, or none if the sender has closed the connection between two.
pub(super) async fn read(
    stream: &mut (impl AsyncBufRead + Unpin),
    bytes_max: usize,
) -> io::Result<Option<Frame>> {
    loop {
        match stream.read_u8().await {
            Ok(START) => break,
            // What ends the last frame, and what engines send to keep a connection open.
            Ok(b'\r' | b'\n' | b' ' | 0) => {}
            Ok(_) => return Err(io::Error::other("it sent data outside an MLLP frame")),
            Err(_) => return Ok(None),
        }
    }
    let mut message = Vec::new();
    let mut limited = stream.take(bytes_max as u64 + 1);
    tokio::time::timeout(FRAME_TIMEOUT, limited.read_until(END, &mut message)).await??;
    match message.pop() {
        Some(END) if message.contains(&START) => {
            Err(io::Error::other("it began a frame within another"))
        }
        Some(END) => Ok(Some(Frame::Whole(message))),
        _ if message.len() == bytes_max => Ok(Some(Frame::TooLarge(message))),
        _ => Err(io::Error::other("it closed the connection within a message")),
    }
}

pub(super) fn framed(message: &str) -> Vec<u8> {
    [&[START], message.as_bytes(), &[END, b'\r']].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each frame of a stream, and then how the stream ends.
    async fn frames(mut stream: &[u8]) -> Vec<String> {
        let mut all = Vec::new();
        loop {
            match read(&mut stream, 4).await {
                Ok(Some(Frame::Whole(message))) => all.push(String::from_utf8(message).unwrap()),
                Ok(Some(Frame::TooLarge(_))) => {
                    return [all, vec!["too large".to_owned()]].concat();
                }
                Ok(None) => return all,
                Err(_) => return [all, vec!["error".to_owned()]].concat(),
            }
        }
    }

    #[tokio::test]
    async fn only_a_whole_frame_within_the_limit_is_a_message() {
        assert_eq!(frames(b"\x0babcd\x1c\r\n\x0bb\x1c\r").await, ["abcd", "b"]);
        assert_eq!(frames(b"\x0ba\x1c\r\x0bab").await, ["a", "error"]);
        assert_eq!(frames(b"\x0babcde\x1c\r").await, ["too large"]);
        assert_eq!(frames(b"\x0ba\x0bb\x1c\r").await, ["error"]);
        assert_eq!(frames(b"MSH|").await, ["error"]);
    }
}
