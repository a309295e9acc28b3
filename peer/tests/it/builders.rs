//! The external builder protocol, with builders that are shell scripts.

use std::{fs, os::unix::fs::PermissionsExt, path::Path, sync::Arc};

use carecord_comm::{
    ClientTls, Endpoint, TlsIdentity, dial,
    protos::chaincode_support_client::ChaincodeSupportClient,
};
use carecord_peer::{Builder, ChaincodeStatus};
use carecord_proto::protos::{ChaincodeId, ChaincodeMessage, Response, chaincode_message::Type};
use futures::{StreamExt, stream};
use prost::Message;
use serde_json::{Value, json};
use tempfile::TempDir;
use tonic::{Status, Streaming};

use crate::packages::{approve, commit, install, package, uninstall, with_package};
use crate::puppet::Puppet;
use crate::services::{ONE, asking, get};
use crate::world::{World, definition};

const DETECT: &str = r#"grep -q '"type":"script"' "$2/metadata.json""#;
const COPY: &str = r#"cp -R "$1/." "$3""#;
/// Starts a child, and reports to the test under the name that is in the package.
const REPORT: &str = r#"to=$REPORTS/$(cat "$1/file"); sleep 600 & echo $! >"$to.pid"; env >"$to.env"
cp "$2/chaincode.json" "$to.json"; wait"#;

struct Host {
    world: World,
    builder: TempDir,
}

impl Host {
    async fn with(steps: &[(&str, &str)]) -> Self {
        let builder = tempfile::tempdir().expect("a directory");
        fs::create_dir(builder.path().join("bin")).expect("created");
        for (step, script) in [("detect", DETECT), ("build", COPY)].iter().chain(steps) {
            let path = builder.path().join("bin").join(step);
            fs::write(&path, format!("#!/bin/sh\n{script}\n")).expect("written");
            fs::set_permissions(path, fs::Permissions::from_mode(0o755)).expect("executable");
        }
        let enabled = Builder {
            name: "script".to_owned(),
            path: Some(builder.path().to_owned()),
            environment: [("REPORTS".to_owned(), builder.path().display().to_string())].into(),
            ..Builder::default()
        };
        let mut world = World::without_peers(&["AMSP"]).await;
        world
            .add_peer(0, |it| {
                it.builders = Arc::new(move || Ok(vec![enabled.clone()]));
                it.timeouts = carecord_peer::Timeouts::default();
            })
            .await;
        Self { world, builder }
    }

    async fn deploy(&self, name: &str, sequence: i64, content: &str) -> String {
        let admin = self.world.admin(0, 0);
        let id = install(&admin, &package("script", name, "file", content)).await.expect("built");
        let args = definition(name, ONE, sequence, false);
        approve(&admin, &with_package(&args, &id), "AMSP").await;
        commit(&self.world, &args, &["AMSP"]).await;
        id
    }

    async fn call(&self, name: &str) -> Response {
        let client = self.world.client(0, 0);
        let (signed, _) = client.propose(name, &asking(&[get("k")]));
        client.process(signed).await.expect("answered").response.expect("a response")
    }

    fn states(&self) -> Vec<String> {
        let all = ChaincodeStatus::read_all(&self.world.peer(0).config().data_dir);
        all.into_iter().map(|it| it.state).collect()
    }

    fn report(&self, file: &str) -> String {
        fs::read_to_string(self.builder.path().join(file)).unwrap_or_default()
    }

    /// The `chaincode.json` of the next start.
    async fn started(&self, name: &str) -> Value {
        let file = format!("{name}.json");
        let found = eventually(|| serde_json::from_str(&self.report(&file)).ok()).await;
        fs::remove_file(self.builder.path().join(file)).expect("removed");
        found
    }

    async fn child_ended(&self, name: &str) {
        let process = Path::new("/proc").join(self.report(&format!("{name}.pid")).trim());
        let has_ended = || fs::read(process.join("cmdline")).unwrap_or_default().is_empty();
        eventually(|| has_ended().then_some(())).await;
    }
}

async fn eventually<T>(find: impl Fn() -> Option<T>) -> T {
    carecord_wait::eventually(|| async { find() }).await
}

/// Registers at the address in `at`, with the certificate in `keys`.
async fn register(at: &Value, keys: Option<&Value>) -> Result<Streaming<ChaincodeMessage>, Status> {
    let text = |from: &Value, key: &str| from[key].as_str().expect(key).to_owned();
    let identity = keys.map(|it| {
        TlsIdentity::from_pem(text(it, "client_cert").as_bytes(), text(it, "client_key").as_bytes())
            .expect("a pair")
    });
    let tls = Some(ClientTls::new(&[text(at, "root_cert")], identity).expect("a root"));
    let channel = dial(&Endpoint { address: text(at, "peer_address"), tls, server_name: None });
    let id = ChaincodeId { name: text(at, "chaincode_id"), ..Default::default() };
    let payload = id.encode_to_vec().into();
    let first = ChaincodeMessage { r#type: Type::Register.into(), payload, ..Default::default() };
    let mut client = ChaincodeSupportClient::new(channel.expect("an address"));
    Ok(client.register(stream::iter([first]).chain(stream::pending())).await?.into_inner())
}

#[tokio::test]
async fn only_the_started_process_can_register_and_only_once() {
    let host = Host::with(&[("run", REPORT)]).await;
    let id = host.deploy("a", 1, "a").await;
    host.deploy("b", 1, "b").await;
    let (own, other) = (host.started("a").await, host.started("b").await);
    assert_eq!((&own["chaincode_id"], &own["mspid"]), (&json!(id), &json!("AMSP")));
    assert!(own["peer_address"].as_str().unwrap().starts_with("localhost:"));
    assert!(register(&own, None).await.is_err());
    assert!(register(&own, Some(&other)).await.is_err());
    let mut stream = register(&own, Some(&own)).await.unwrap();
    assert_eq!(stream.message().await.unwrap().unwrap().r#type(), Type::Registered);
    assert_eq!(register(&own, Some(&own)).await.unwrap_err().code(), tonic::Code::AlreadyExists);

    let environment = host.report("a.env");
    assert!(environment.contains("CORE_PEER_LOCALMSPID=AMSP\n"));
    assert!(environment.lines().any(|line| line == "TZ=UTC"));
    assert!(std::env::var_os("CARGO_MANIFEST_DIR").is_some() && !environment.contains("CARGO_"));
}

#[tokio::test]
async fn children_end_with_their_definition_and_peer_and_a_lost_build_is_made_again() {
    let mut host = Host::with(&[("run", REPORT)]).await;
    host.deploy("a", 1, "old").await;
    host.started("old").await;
    host.deploy("a", 2, "new").await;
    let before = host.started("new").await;
    host.child_ended("old").await;
    let builds = host.world.peer(0).config().data_dir.join("chaincode-builds");
    host.world.peers[0].stop().await;
    host.child_ended("new").await;
    fs::remove_dir_all(builds).unwrap();
    host.world.peers[0].start().await;
    assert_ne!(host.started("new").await["client_key"], before["client_key"]);
}

#[tokio::test]
async fn a_failed_build_shows_its_output_and_installs_nothing() {
    let once = r#"mkdir "$REPORTS/tried" || exit 0; echo 'no compiler' >&2; exit 3"#;
    let host = Host::with(&[("build", once)]).await;
    let (admin, bytes) = (host.world.admin(0, 0), package("script", "a", "file", ""));
    let (_, text) = install(&admin, &package("other", "a", "file", "")).await.unwrap_err();
    assert!(text.contains("no enabled builder accepts it"), "{text}");
    let (_, text) = install(&admin, &bytes).await.unwrap_err();
    assert!(text.contains("exit status: 3") && text.ends_with("no compiler"), "{text}");
    install(&admin, &bytes).await.unwrap();
}

#[tokio::test]
async fn a_failed_start_is_retried_and_callers_do_not_see_its_output() {
    let host = Host::with(&[("run", "echo confidential; exit 7")]).await;
    let id = host.deploy("a", 1, "").await;
    let text = host.call("a").await.message;
    assert!(text.contains("exit status: 7") && !text.contains("confidential"), "{text}");
    assert!(text.contains("output.log"), "{text}");
    assert_eq!(host.states(), ["failing"]);
    let log = carecord_peer::chaincode_log(&host.world.peer(0).config().data_dir, &id);
    eventually(|| fs::read_to_string(&log).ok()?.matches("confidential").nth(1).map(drop)).await;
}

#[tokio::test]
async fn a_released_connection_is_dialled() {
    let release =
        r#"mkdir -p "$2/chaincode/server"; cp "$1/file" "$2/chaincode/server/connection.json""#;
    let (host, puppet) = (Host::with(&[("release", release)]).await, Puppet::default());
    let served = puppet.serve("127.0.0.1:0", None).await;
    let id = host.deploy("a", 1, &json!({"address": served.address()}).to_string()).await;
    *puppet.id.lock().unwrap() = id;
    assert_eq!(host.call("a").await.status, 200);
}

#[tokio::test]
async fn callers_and_operators_see_that_a_lost_build_is_being_made() {
    let slow_again = r#"mkdir "$REPORTS/built" || sleep 600"#;
    let mut host = Host::with(&[("build", slow_again), ("run", "sleep 600")]).await;
    host.deploy("a", 1, "").await;
    eventually(|| (host.states() == ["starting"]).then_some(())).await;
    let builds = host.world.peer(0).config().data_dir.join("chaincode-builds");
    host.world.peers[0].stop().await;
    fs::remove_dir_all(builds.join("packages")).unwrap();
    host.world.peers[0].start().await;
    let text = host.call("a").await.message;
    assert!(text.contains("still building") && text.contains("output.log"), "{text}");
    assert_eq!(host.states(), ["building"]);
}

#[tokio::test]
async fn a_build_stops_when_its_client_has_gone() {
    let slow_once =
        r#"mkdir "$REPORTS/tried" || exit 0; sleep 600 & echo $! >"$REPORTS/a.pid"; wait"#;
    let host = Host::with(&[("build", slow_once)]).await;
    let (admin, bytes) = (host.world.admin(0, 0), package("script", "a", "file", ""));
    tokio::select! {
        ended = install(&admin, &bytes) => panic!("{ended:?}"),
        () = eventually(|| host.report("a.pid").ends_with('\n').then_some(())) => {}
    }
    host.child_ended("a").await;
    install(&admin, &bytes).await.unwrap();
}

#[tokio::test]
async fn only_an_administrator_uninstalls_and_only_an_unused_package() {
    let mut host = Host::with(&[("run", REPORT)]).await;
    let (old, new) = (host.deploy("a", 1, "old").await, host.deploy("a", 2, "new").await);
    host.started("new").await;
    let admin = host.world.admin(0, 0);
    assert!(uninstall(&admin, &new).await.unwrap_err().1.contains("in use on care"));
    assert!(uninstall(&host.world.client(0, 0), &old).await.unwrap_err().1.contains("[Admins]"));
    uninstall(&admin, &old).await.unwrap();
    let log = carecord_peer::chaincode_log(&host.world.peer(0).config().data_dir, &old);
    assert!(!log.with_file_name("build").exists());
    host.world.peers[0].stop().await;
    host.world.peers[0].start().await;
    assert_eq!(uninstall(&host.world.admin(0, 0), &old).await.unwrap_err().0, 404);
}
