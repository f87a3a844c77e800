//! Free loopback ports for test servers.

use std::net::{TcpListener, UdpSocket};
use std::ops::Range;
use std::sync::Mutex;

use tokio::net::TcpSocket;

/// Below the ephemeral range, so that a port stays free while its server restarts and a retrying client cannot connect
/// to itself.
const PORTS: Range<u16> = 20_000..32_000;
const BLOCK_SIZE: u16 = 100;

/// The blocks of ports that this process has reserved.
///
/// Suites run at the same time, and a server binds its port only some time after the port was chosen. So a process
/// holds the UDP port at the start of each of its blocks, which keeps the other processes out of the block.
struct Reservations {
    held: Vec<UdpSocket>,
    unused: Range<u16>,
}

impl Reservations {
    fn next_port(&mut self) -> u16 {
        loop {
            if let Some(port) = self.unused.next() {
                return port;
            }
            let reserve = |first| Some((first, UdpSocket::bind(("127.0.0.1", first)).ok()?));
            let reserved = PORTS.step_by(BLOCK_SIZE.into()).find_map(reserve);
            let (first, socket) = reserved.unwrap_or_else(|| panic!("no port of {PORTS:?} is free on 127.0.0.1"));
            self.held.push(socket);
            self.unused = first..first + BLOCK_SIZE;
        }
    }
}

/// A loopback port that nothing listens on, and that no other test gets.
pub fn free_port() -> u16 {
    loop {
        let port = reserve();
        // Binds without listening: a child process that starts meanwhile holds the socket for a moment, and a listening
        // one would block the port for that long.
        let socket = TcpSocket::new_v4().and_then(|socket| socket.set_reuseaddr(true).map(|()| socket));
        if socket.expect("a socket can be made").bind(([127, 0, 0, 1], port).into()).is_ok() {
            return port;
        }
    }
}

/// A listener on such a port, for a server in this process.
pub fn free_listener() -> tokio::net::TcpListener {
    let listener = TcpListener::bind(("127.0.0.1", free_port())).expect("the port is free");
    listener.set_nonblocking(true).and_then(|()| tokio::net::TcpListener::from_std(listener)).expect("a listener")
}

fn reserve() -> u16 {
    static RESERVATIONS: Mutex<Reservations> = Mutex::new(Reservations { held: Vec::new(), unused: 0..0 });
    RESERVATIONS.lock().expect("no panic while the ports were locked").next_port()
}
