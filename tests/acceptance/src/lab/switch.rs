//! The lines between hosts. Their frames come here in UDP (VXLAN), and are dropped, held back or sent on: not every kernel can delay.

use std::io;
use std::net::{Ipv4Addr, UdpSocket};
use std::sync::{Arc, Mutex, PoisonError, mpsc};
use std::time::{Duration, Instant};

use super::HOSTS;

const UDP_PORT: u16 = 4789;
/// Where a datagram has the last bytes of its frame's two addresses, which are the hosts' ports.
const TO_AT: usize = 13;
const FROM_AT: usize = 19;
const DATAGRAM_MAX: usize = 2_048;
/// Frames that a late line holds; it drops more.
const HELD_MAX: usize = 16_384;

/// What a host's line does.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) enum Line {
    #[default]
    Whole,
    /// Packets vanish.
    Cut,
    /// Those to the host do.
    Deaf,
    /// Those from it do.
    Mute,
    /// This share does, in each direction.
    Lossy(f64),
    /// Each takes so long, in each direction.
    Late(Duration),
}

type Lines = Arc<Mutex<[Line; HOSTS.len()]>>;
type Held = (Instant, usize, Vec<u8>);

/// Works for as long as this process.
pub(super) struct Switch(Lines);

impl Switch {
    pub(super) fn start() -> io::Result<Self> {
        let socket = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, UDP_PORT))?;
        let (late, lines) = (socket.try_clone()?, Lines::default());
        let ((hold, held), switch) = (mpsc::sync_channel::<Held>(HELD_MAX), Self(lines.clone()));
        std::thread::spawn(move || forward(&socket, &lines, &hold));
        std::thread::spawn(move || {
            for (due, to, datagram) in held {
                std::thread::sleep(due.saturating_duration_since(Instant::now()));
                let _ = late.send_to(&datagram, (service_address(to), UDP_PORT));
            }
        });
        Ok(switch)
    }

    pub(super) fn set(&self, port: usize, line: Line) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)[port] = line;
    }
}

fn forward(socket: &UdpSocket, lines: &Lines, hold: &mpsc::SyncSender<Held>) {
    let mut buffer = [0; DATAGRAM_MAX];
    while let Ok(length) = socket.recv(&mut buffer) {
        let (from, to) = (usize::from(buffer[FROM_AT]), usize::from(buffer[TO_AT]));
        let lines = *lines.lock().unwrap_or_else(PoisonError::into_inner);
        match lines.get(from).zip(lines.get(to)).and_then(|(from, to)| delay(*from, *to)) {
            Some(Duration::ZERO) => {
                drop(socket.send_to(&buffer[..length], (service_address(to), UDP_PORT)))
            }
            Some(delay) => {
                drop(hold.try_send((Instant::now() + delay, to, buffer[..length].to_vec())))
            }
            None => {}
        }
    }
}

/// How long a frame takes; never, if it is lost.
fn delay(from: Line, to: Line) -> Option<Duration> {
    let on = |line, one_way| match line {
        _ if line == Line::Cut || line == one_way => None,
        Line::Lossy(share) if rand::random_bool(share) => None,
        Line::Late(delay) => Some(delay),
        _ => Some(Duration::ZERO),
    };
    Some(on(from, Line::Mute)? + on(to, Line::Deaf)?)
}

pub(super) fn port_of(name: &str) -> usize {
    HOSTS.iter().position(|host| *host == name).expect("a host of the lab")
}

/// Where other hosts call a host.
pub(super) fn address(port: usize) -> Ipv4Addr {
    Ipv4Addr::new(10, 77, 0, 1 + port as u8)
}

/// Where the switch and the check do.
pub(super) fn service_address(port: usize) -> Ipv4Addr {
    Ipv4Addr::new(10, 78, port as u8, 2)
}

/// Where a host calls the switch and the check.
pub(super) fn own_address(port: usize) -> Ipv4Addr {
    Ipv4Addr::new(10, 78, port as u8, 1)
}

/// The text of `/etc/hosts`.
pub(super) fn names(address: impl Fn(usize) -> Ipv4Addr) -> String {
    let line = |(port, name)| format!("{} ledger.{name}.example\n", address(port));
    HOSTS.iter().enumerate().map(line).chain(["127.0.0.1 localhost\n".to_owned()]).collect()
}

pub(super) fn device(port: usize) -> String {
    format!("port{port}")
}

/// Commands that plug the host of the process `pid` in: those at the switch, and those at the host.
///
/// Hosts know each other's hardware addresses, so that a broken line is silent, as one across the country is.
pub(super) fn cable(port: usize, pid: u32) -> (String, String) {
    let (device, switch) = (device(port), own_address(port));
    let hardware = |port| format!("02:00:00:00:00:{port:02x}");
    let at_switch = format!(
        "ip link add {device} mtu 9000 type veth peer name service mtu 9000 netns {pid}
         ip address add {switch}/30 dev {device}; ip link set {device} up"
    );
    let mut at_host = format!(
        "ip address add {}/30 dev service; ip link set service up
         ip link add line address {} mtu 1500 type vxlan id 1 remote {switch} dstport {UDP_PORT} nolearning
         ethtool --offload line tx off
         ip address add {}/24 dev line; ip link set line up\n",
        service_address(port),
        hardware(port),
        address(port)
    );
    let known = |other| {
        format!("ip neighbour replace {} lladdr {} dev line\n", address(other), hardware(other))
    };
    at_host.extend((0..HOSTS.len()).map(known));
    (at_switch, at_host)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_that_loses_one_way_carries_the_other() {
        assert_eq!(delay(Line::Mute, Line::Whole), None);
        assert_eq!(delay(Line::Whole, Line::Mute), Some(Duration::ZERO));
        assert_eq!(delay(Line::Whole, Line::Deaf), None);
        assert_eq!(delay(Line::Deaf, Line::Late(Duration::MAX)), Some(Duration::MAX));
    }
}
