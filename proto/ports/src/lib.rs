//! Ports for a server that a test starts later, or restarts.
//!
//! A port that `bind` chose is not safe for this. Once it is released, the kernel may give it to any other socket.

use std::collections::VecDeque;
use std::net::{Ipv4Addr, SocketAddr, TcpListener, UdpSocket};
use std::ops::RangeInclusive;
use std::sync::{Mutex, PoisonError};

/// Above Linux's ephemeral ports, and above the ports that `carecord` chooses. `sdk/javascript/test/ports.js` has the same range.
const PORTS: RangeInclusive<u16> = 61_000..=65_535;
/// A process keeps its newest reservations only, so that a long run does not use up its file descriptors.
const RESERVATIONS_MAX: usize = 256;

/// A loopback address that nothing listens on, and that no other test is given.
///
/// The reservation is a UDP socket with the same port number. It excludes other processes, leaves the TCP port free, and ends
/// with this process.
///
/// # Panics
///
/// If every port of the range is taken.
pub fn free_address() -> SocketAddr {
    static RESERVATIONS: Mutex<VecDeque<UdpSocket>> = Mutex::new(VecDeque::new());
    let (address, reservation) = PORTS
        .map(|port| SocketAddr::from((Ipv4Addr::LOCALHOST, port)))
        .filter_map(|address| Some((address, UdpSocket::bind(address).ok()?)))
        .find(|(address, _)| TcpListener::bind(address).is_ok())
        .expect("a port is free");
    let mut reservations = RESERVATIONS.lock().unwrap_or_else(PoisonError::into_inner);
    reservations.truncate(RESERVATIONS_MAX - 1);
    reservations.push_front(reservation);
    address
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_not_given_again_while_its_server_is_stopped() {
        let address = free_address();
        drop(TcpListener::bind(address).unwrap());
        assert_ne!(free_address(), address);
    }
}
