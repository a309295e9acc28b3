//! `network run`: one service for all processes of a host, and the commands that meet it.

use std::fs::File;
use std::os::unix::net::UnixDatagram;
use std::process::Child;

use carecord::process::{End, Process};
use carecord_wait::eventually_blocking;

use super::Hosts;

const NODES: [&str; 3] = ["ca", "peer", "orderer"];

/// It is killed when dropped, so a failed test leaves nothing behind.
struct Service(Child);

impl Drop for Service {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

impl Hosts {
    fn process(&self, name: &str) -> Option<Process> {
        Process::of_file(&self.path(&format!("A/{name}/pid")))
    }

    fn node(&self, name: &str) -> Option<Process> {
        self.process(&format!("nodes/{name}"))
    }

    /// Returns when the service has replaced every node that was running.
    fn serve(&self, variables: &[(&str, &str)]) -> Service {
        let before = NODES.map(|name| self.node(name));
        let log = File::create(self.path("service.log")).unwrap();
        let mut command = self.command("A", "network run");
        command.envs(variables.iter().copied()).stdout(log.try_clone().unwrap()).stderr(log);
        let service = Service(command.spawn().unwrap());
        for (name, before) in NODES.iter().zip(before) {
            self.until(|| self.node(name).is_some_and(|now| Some(now) != before));
        }
        self.until(|| self.is_healthy());
        service
    }

    fn is_healthy(&self) -> bool {
        self.command("A", "network status").output().unwrap().status.success()
    }
}

fn parent_of(process: Process) -> u32 {
    let status = std::fs::read_to_string(format!("/proc/{}/status", process.pid())).unwrap();
    status.lines().find_map(|line| line.strip_prefix("PPid:")).unwrap().trim().parse().unwrap()
}

#[test]
fn the_service_takes_a_host_over_restarts_what_is_killed_and_ends_with_all_its_processes() {
    let hosts = Hosts::founded(&["A"]);
    let mut service = hosts.serve(&[]);
    hosts.refuses("A", "network run", &["already runs"]);
    hosts.run("A", "portal add A");

    for name in ["nodes/peer", "portals/A"] {
        let killed = hosts.process(name).unwrap();
        assert_eq!(parent_of(killed), service.0.id());
        killed.end(End::AtOnce);
        hosts.until(|| hosts.process(name).is_some_and(|now| now != killed));
    }
    hosts.until(|| hosts.is_healthy());
    hosts.run("A", "identity register nora --role patient");
    assert!(hosts.read("service.log").lines().any(|line| line.starts_with("peer: ")));

    Process::running(service.0.id()).unwrap().end(End::Gracefully);
    assert!(service.0.wait().unwrap().success());
    assert!(NODES.iter().all(|name| hosts.node(name).is_none()));
    assert!(hosts.process("portals/A").is_none());

    drop(hosts.serve(&[]));
    hosts.until(|| NODES.iter().all(|name| hosts.node(name).is_none()));
}

#[test]
fn commands_stop_and_start_nodes_through_the_service_and_hear_why_one_fails() {
    let hosts = Hosts::founded(&["A"]);
    let service = hosts.serve(&[]);
    hosts.run("A", "network down --node ca");
    // The service has then had every occasion to start the CA too.
    let killed = hosts.node("peer").unwrap();
    killed.end(End::AtOnce);
    hosts.until(|| hosts.node("peer").is_some_and(|now| now != killed));
    assert!(hosts.node("ca").is_none());

    let pointer = hosts.path("A/nodes/ca/data/CURRENT");
    let intact = std::fs::read(&pointer).unwrap();
    std::fs::write(&pointer, "damaged").unwrap();
    hosts.refuses("A", "network up", &["CR-CA-002"]);
    std::fs::write(&pointer, intact).unwrap();
    hosts.until(|| hosts.is_healthy());

    let before = NODES.map(|name| hosts.node(name).unwrap());
    hosts.run("A", "node restart --all --force");
    for (name, before) in NODES.iter().zip(before) {
        let now = hosts.node(name).unwrap();
        assert!(now != before && parent_of(now) == service.0.id(), "{name}");
    }
}

#[test]
fn a_variable_for_one_role_reaches_no_other() {
    let hosts = Hosts::founded(&["A"]);
    let _service = hosts.serve(&[("PEER__SECRET", "of the peer")]);
    let environment =
        |name| std::fs::read(format!("/proc/{}/environ", hosts.node(name).unwrap().pid()));
    if !rustix::process::geteuid().is_root() {
        assert!(NODES.iter().all(|name| environment(name).is_err()));
        return;
    }
    for name in NODES {
        let text = String::from_utf8(environment(name).unwrap()).unwrap();
        let named =
            Vec::from_iter(text.split('\0').filter(|variable| variable.contains("SECRET=of")));
        assert_eq!(named, Vec::from_iter((name == "peer").then_some("SECRET=of the peer")));
    }
}

#[test]
fn a_portal_pings_the_watchdog_of_its_supervisor() {
    let hosts = Hosts::founded(&["A"]);
    hosts.run("A", "portal add A");
    hosts.run("A", "portal stop A");
    let path = hosts.path("notify");
    let reports = UnixDatagram::bind(&path).unwrap();
    reports.set_nonblocking(true).unwrap();

    let mut command = hosts.command("A", "portal run A");
    command.env("NOTIFY_SOCKET", &path).env("WATCHDOG_USEC", "2000000");
    let _portal = Service(command.spawn().unwrap());
    let mut report = [0; 64];
    for _ in 0..2 {
        eventually_blocking(|| {
            reports.recv(&mut report).is_ok_and(|length| report[..length] == *b"WATCHDOG=1")
        });
    }
}
