//! Chaincode on the Rust API, served over mutual TLS.

use std::sync::Arc;

use carecord_chaincode::{Chaincode, Response, Stub};
use carecord_chaincode_service::{ClientAuth, ServerHandle, ServerTls, Settings, serve};
use carecord_proto::protos::TxValidationCode;
use serde_json::json;

use super::{deploy, one_peer};
use crate::mischief::Mischief;
use crate::services::ONE;
use crate::world::World;

/// `Mischief`, with a function that adds up the sizes in a key's history.
struct Probe;

impl Chaincode for Probe {
    fn name(&self) -> &str {
        "probe"
    }

    fn invoke(&self, stub: &mut dyn Stub) -> Response {
        if stub.args()[0] != "history" {
            return Mischief("probe").invoke(stub);
        }
        let sizes = stub.history("large", 10).unwrap().into_iter().map(|it| it.value.len());
        Response::success(sizes.sum::<usize>().to_string())
    }
}

async fn start(world: &World) -> ServerHandle {
    let org = &world.orgs[0];
    // The package names the address, and the service needs the package's id.
    let address = carecord_ports::free_address().to_string();
    let (client_cert, client_key) = org.tls_pair();
    let connection = json!({"address": address, "tls_required": true, "root_cert": org.tls_root(),
        "client_auth_required": true, "client_cert": client_cert, "client_key": client_key});
    let id = deploy(world, "probe", &connection).await;
    let tls = ServerTls::new(org.tls_identity(), ClientAuth::Require, &[org.tls_root()]).unwrap();
    serve(Arc::new(Probe), Settings::new(&address, &id, Some(tls))).await.unwrap()
}

fn args(line: &str) -> Vec<&[u8]> {
    line.split(',').map(str::as_bytes).collect()
}

#[tokio::test]
async fn a_rust_service_uses_state_history_private_data_and_other_chaincode() {
    let world = one_peer().await;
    world.deploy("mischief", ONE).await;
    let _service = start(&world).await;
    let client = world.client(0, 0);
    for line in ["put,k,v", "event,e,told", "call,mischief,,put,there,x"]
        .into_iter()
        .chain(["put large,large"; 3])
    {
        let code = client.transact("probe", &args(line), &[]).await;
        assert_eq!(code.unwrap(), TxValidationCode::Valid, "{line}");
    }
    let mut draft = client.draft("probe", &args("put private,a,p"));
    draft.request.transient.insert("value".into(), "secret".into());
    let (signed, tx_id) = draft.signed(&client.signer);
    client.submit(client.sign(client.endorse(signed, &[]).await.unwrap())).await.unwrap();
    assert_eq!(client.commit_status(&tx_id).await.unwrap().result(), TxValidationCode::Valid);

    for (line, text) in [
        ("panic", "the chaincode panicked"),
        ("put private,,p", "the collection name is empty"),
        ("get private,none,p", "could not be found"),
    ] {
        let refused = client.evaluate("probe", &args(line)).await.unwrap_err();
        assert!(refused.message().contains(text), "{refused}");
    }
    let expected = [
        ("get,k", "v"),
        ("range,a,z", "e,k,large"),
        ("history", "9437184"),
        ("get private,a,p", "secret"),
        ("private range,a", "p"),
        ("call,mischief,care,get,there", "x"),
    ];
    let client = &client;
    let concurrent = expected.map(|(line, answer)| async move {
        assert_eq!(client.evaluate("probe", &args(line)).await.unwrap(), answer);
    });
    futures::future::join_all(concurrent).await;
}
