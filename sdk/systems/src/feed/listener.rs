//! Accepts senders, stores each message, and only then acknowledges it.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_hl7::v2::{MESSAGE_BYTES_MAX, Message, Verdict, acknowledgement};
use tokio::io::{AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::sync::Semaphore;
use tokio::time::timeout;
use tokio_rustls::server::TlsStream;

use super::Inbox;
use super::framing::{self, Frame};
use super::tls::Tls;

/// Most senders' connections at once. Each has one message in progress, which limits the rate to that of the disk.
const CONNECTIONS_MAX: usize = 32;
/// Most connections that have not authenticated yet. They are counted apart, so that they cannot displace a sender.
const HANDSHAKES_MAX: usize = 64;
/// How long a handshake may take, and how long a sender may take to accept an acknowledgement.
const PEER_TIMEOUT: Duration = Duration::from_secs(10);
const AFTER_FAILED_ACCEPT: Duration = Duration::from_millis(100);

pub(super) fn start(address: SocketAddr, tls: Tls, inbox: Arc<Inbox>) -> Outcome<SocketAddr> {
    let taken = |error: io::Error| {
        Failure::new(Code::PortTaken, error)
            .at(address)
            .hint("give the source another address or port")
    };
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(taken)?;
    let bound = {
        let _entered = runtime.enter();
        bind(address).and_then(|listener| Ok((listener.local_addr()?, listener)))
    };
    match bound {
        Ok((address, listener)) => {
            std::thread::spawn(move || runtime.block_on(accept(listener, tls, inbox)));
            Ok(address)
        }
        Err(error) => {
            runtime.shutdown_background();
            Err(taken(error))
        }
    }
}

/// A sender keeps its connection through a quiet night. So there is no idle timeout, and TCP finds the dead ones.
fn bind(address: SocketAddr) -> io::Result<TcpListener> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
    socket.set_reuseaddr(true)?;
    socket.set_keepalive(true)?;
    socket.set_nodelay(true)?;
    socket.bind(address)?;
    socket.listen(HANDSHAKES_MAX as u32)
}

async fn accept(listener: TcpListener, mut tls: Tls, inbox: Arc<Inbox>) {
    let handshakes = Arc::new(Semaphore::new(HANDSHAKES_MAX));
    let connections = Arc::new(Semaphore::new(CONNECTIONS_MAX));
    loop {
        let Ok((stream, peer)) = listener.accept().await else {
            tokio::time::sleep(AFTER_FAILED_ACCEPT).await;
            continue;
        };
        let Ok(pending) = Arc::clone(&handshakes).try_acquire_owned() else { continue };
        let handshake = timeout(PEER_TIMEOUT, tls.current().accept(stream));
        let inbox = Arc::clone(&inbox);
        let connections = Arc::clone(&connections);
        tokio::spawn(async move {
            let served = async {
                let stream = match handshake.await? {
                    // A load balancer's probe connects, and leaves.
                    Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Ok(()),
                    stream => stream?,
                };
                drop(pending);
                let full = |_| {
                    io::Error::other(format!("there are {CONNECTIONS_MAX} connections already"))
                };
                let _slot = connections.try_acquire().map_err(full)?;
                serve(stream, &inbox).await
            };
            if let Err(error) = served.await {
                inbox.note_problem(&format!("a connection from {}", peer.ip()), error);
            }
        });
    }
}

/// After an error the connection is closed without an answer, so the sender keeps its message and sends it again.
async fn serve(stream: TlsStream<TcpStream>, inbox: &Arc<Inbox>) -> io::Result<()> {
    let mut stream = BufReader::new(stream);
    while let Some(frame) = framing::read(&mut stream, MESSAGE_BYTES_MAX).await? {
        let is_last = matches!(frame, Frame::TooLarge(_));
        let inbox = Arc::clone(inbox);
        if let Some(answer) = tokio::task::spawn_blocking(move || receive(&frame, &inbox)).await?? {
            timeout(PEER_TIMEOUT, async {
                stream.write_all(&framing::framed(&answer)).await?;
                stream.flush().await
            })
            .await??;
        }
        if is_last {
            // Closing with unread data would reset the connection, and the refusal would be lost.
            timeout(PEER_TIMEOUT, tokio::io::copy(&mut stream, &mut tokio::io::sink())).await.ok();
            break;
        }
    }
    Ok(())
}

/// Returns the acknowledgement, if the sender wants one.
fn receive(frame: &Frame, inbox: &Inbox) -> io::Result<Option<String>> {
    let now = jiff::Timestamp::now().strftime("%Y%m%d%H%M%S+0000").to_string();
    let (bytes, message) = match frame {
        Frame::Whole(bytes) => {
            (bytes, Message::read(bytes, &inbox.settings).map_err(|fault| fault.to_string()))
        }
        Frame::TooLarge(head) => {
            (head, Err(format!("is larger than {} MiB", MESSAGE_BYTES_MAX >> 20)))
        }
    };
    let message = match message {
        Ok(message) => message,
        Err(reason) => {
            inbox.news().figures.refused += 1;
            inbox.note_problem("a refused message", &reason);
            return Ok(acknowledgement(
                bytes,
                Verdict::Refused(&format!("the message {reason}")),
                &now,
            ));
        }
    };
    let subjects = message.subjects();
    let is_unassigned = message.lacks_patient();
    // From the first such message on, every chart says that data may be missing.
    let concerns_everybody = is_unassigned && inbox.store.unassigned().is_none();
    let is_new = inbox.store.add(bytes, &message).map_err(|error| {
        inbox.news().figures.refused += 1;
        io::Error::other(format!("its message cannot be stored: {error}"))
    })?;
    if is_unassigned {
        inbox.note_problem(
            &format!("the stored message {}", message.control_id()),
            "has no patient identifier in PID-3, so it reaches no chart",
        );
    }
    let identifiers =
        subjects.iter().flat_map(|subject| subject.identifiers.iter().chain(&subject.prior));
    let named =
        identifiers.flat_map(|identifier| [identifier.value.clone(), identifier.patient_id()]);
    let named = named.filter(|_| is_new).collect();
    inbox.note_message((!concerns_everybody).then_some(named), |figures| {
        match (is_new, is_unassigned) {
            (false, _) => figures.repeated += 1,
            (true, true) => figures.unassigned += 1,
            (true, false) => figures.stored += 1,
        }
    });
    Ok(acknowledgement(bytes, Verdict::Stored, &now))
}
