//! How a portal reaches its host's downtime reader (decision 109): a socket, with one request and one answer on each connection.

use std::fs::File;
use std::io;
use std::os::fd::AsRawFd;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{UnixListener, UnixStream};

use crate::signed::Signature;
use crate::state::NetworkDir;

/// The portal's route, which the browser's signature covers.
pub const PATH: &str = "/api/downtime";
const SOCKET: &str = "reader.sock";

/// A browser's request as the portal has received it.
#[derive(Serialize, Deserialize)]
pub struct Forwarded {
    /// From its headers.
    pub signature: Signature,
    /// Its body.
    pub body: String,
}

/// The reader's directory in a network directory.
pub struct ReaderDirectory(pub PathBuf);

impl ReaderDirectory {
    /// That of `dir`, whether or not it has a reader.
    pub fn of(dir: &NetworkDir) -> Self {
        Self(dir.root().join("downtime"))
    }

    /// An empty file that exists while the consortium file names a reader.
    pub fn switch(&self) -> PathBuf {
        self.0.join("enabled")
    }

    /// Replaces the socket of an earlier reader. The caller must be the only reader.
    pub fn listen(&self) -> io::Result<UnixListener> {
        let _ = std::fs::remove_file(self.0.join(SOCKET));
        UnixListener::bind(socket_in(&File::open(&self.0)?))
    }

    /// The reader's answer, which is encrypted for the browser.
    pub async fn ask(&self, request: &Forwarded) -> io::Result<Vec<u8>> {
        let directory = File::open(&self.0)?;
        let mut stream = UnixStream::connect(socket_in(&directory)).await?;
        stream.write_all(&serde_json::to_vec(request)?).await?;
        stream.shutdown().await?;
        let mut answer = Vec::new();
        stream.read_to_end(&mut answer).await?;
        if answer.is_empty() { Err(io::ErrorKind::UnexpectedEof.into()) } else { Ok(answer) }
    }
}

/// A socket's path can have only 107 bytes, and that of the directory may be longer.
fn socket_in(directory: &File) -> String {
    format!("/proc/self/fd/{}/{SOCKET}", directory.as_raw_fd())
}
