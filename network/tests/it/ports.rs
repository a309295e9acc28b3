//! Ports that other programs have taken while a network was down.

use std::net::TcpListener;

use carecord::state::NetworkDir;

use crate::support::Running;

/// Listens wherever these nodes would.
fn take(network: &Running, nodes: &[&str]) -> Vec<TcpListener> {
    let file = NetworkDir::new(network.dir().as_ref()).unwrap().read().unwrap();
    let nodes = nodes.iter().map(|name| file.node(name).unwrap());
    let addresses = nodes.flat_map(|it| {
        [&it.address, &it.operations_address].into_iter().chain(&it.cluster_address)
    });
    addresses.map(|address| TcpListener::bind(address).unwrap()).collect()
}

#[test]
fn the_remedy_for_a_taken_port_helps_and_the_others_find_the_node_that_moved() {
    let network = Running::with_people(&["alice"]);
    network.run("network down");
    let _taken = take(&network, &["orderer1", "hospital-b", "insurer", "research"]);

    let majority = take(&network, &["orderer2"]);
    let said = network.attempt("network up --detach --move-ports").unwrap_err();
    assert!(said.contains("only while most"), "{said}");
    drop(majority);

    let said = network.attempt("network up --detach").unwrap_err();
    assert!(said.contains("`carecord network up --move-ports`"), "{said}");
    // Broken off before the channel has heard of it, a move counts against the majority all the same.
    network.attempt("network up --detach --move-ports --timeout 0").unwrap_err();
    network.run("network down");
    let majority = take(&network, &["orderer2"]);
    assert!(
        network
            .attempt("network up --detach --move-ports")
            .unwrap_err()
            .contains("only while most")
    );
    drop(majority);
    network.run("network up --detach");
    // Nothing is endorsed without peers that moved.
    network.write("note.txt", &"a note");
    let add = || network.attempt("record add note.txt --as alice");
    add().unwrap();
    // Now nothing is ordered without the orderer that moved.
    network.run("network down --node orderer2");
    add().unwrap();
}
