//! Source chaincode and a Rust service survive a kill of their process and of the peer.

use std::path::Path;
use std::time::Duration;

use carecord::chaincodes::{Content, Package};
use carecord::codes::Code;
use carecord::configuring;
use carecord::error::{Failure, Outcome};
use carecord::process::{End, Process};
use carecord::state::replace_file;
use carecord_wait::{NotYet, until};
use serde_json::{Value, json};

use crate::program::{Program, Started};
use crate::trial::{BENCH, CHANNEL, Trial};
use crate::{Context, Finding};

const CONTRACT: &str = include_str!("../../../../compat/node/source/index.js");
/// Each Node chaincode, and its version of `fabric-shim`.
const SHIMS: [(&str, &str); 2] = [("node25", "2.5.8"), ("node14", "1.4.6")];
const RUST: &str = "rust";
const PEERS: [&str; 2] = ["hospital-a", "hospital-b"];
const USER: &str = "client-a";
const BUILD_TIMEOUT: Duration = Duration::from_secs(900);
const TIMEOUT: Duration = Duration::from_secs(120);

pub(super) async fn run(context: &Context) -> Outcome<Finding> {
    let trial = Trial::up(context, "source-chaincode", BENCH).await?;
    Box::pin(deploy_sources(context, &trial)).await?;
    let service = Box::pin(deploy_service(context, &trial)).await?;
    let running = start(service()).await?;
    write_all(&trial, &["deployed"]).await?;

    let killed = processes(&trial).await?;
    killed.iter().for_each(|process| process.end(End::AtOnce));
    running.kill().await?;
    wait_for_end(&killed, "a process outlived SIGKILL").await?;
    let _running = start(service()).await?;
    write_all(&trial, &["deployed", "process-killed"]).await?;

    let orphans = processes(&trial).await?;
    trial.kill(&PEERS).await?;
    wait_for_end(&orphans, "chaincode outlived its peer").await?;
    trial.restart().await?;
    write_all(&trial, &["deployed", "process-killed", "peer-killed"]).await?;

    Box::pin(reload(context, &trial)).await?;
    Box::pin(slow_typescript(context, &trial)).await?;
    let last = processes(&trial).await?;
    trial.run(&["chaincode", "builders", "disable", "node"], TIMEOUT).await?;
    wait_for_end(&last, "chaincode outlived its builder").await?;
    Ok(Finding::new("3 of 3 chaincodes survive both kills on 2 peers; no process is left", true))
}

async fn deploy_sources(context: &Context, trial: &Trial) -> Outcome<()> {
    let deploy = |name: &str| {
        trial
            .carecord(&["chaincode", "deploy", name])
            .args(["--source"])
            .args([context.work.join(name)])
    };
    for (name, shim) in SHIMS {
        write_project(&context.work.join(name), shim, "1.0.0")?;
    }
    let refused = deploy(SHIMS[0].0).run(TIMEOUT).await?;
    require(refused.err.contains("builders enable node"), "builders are not off by default")?;
    trial.run(&["chaincode", "builders", "enable", "node"], TIMEOUT).await?;
    for (name, _) in SHIMS {
        deploy(name).succeed(BUILD_TIMEOUT).await?;
    }
    Ok(())
}

fn write_project(directory: &Path, shim: &str, version: &str) -> Outcome<()> {
    let manifest = json!({
        "name": "assets", "version": version, "main": "index.js",
        "scripts": {"start": "fabric-chaincode-node start"},
        "dependencies": {"fabric-contract-api": shim, "fabric-shim": shim},
    });
    replace_file(&directory.join("package.json"), manifest.to_string().as_bytes())?;
    replace_file(&directory.join("index.js"), CONTRACT.as_bytes())
}

/// Returns the command that starts the service.
async fn deploy_service(context: &Context, trial: &Trial) -> Outcome<impl Fn() -> Program + use<>> {
    let address = carecord_ports::free_address().to_string();
    let package = Package::new(RUST, &Content::Service { address: address.clone(), root: None })?;
    let file = context.work.join("rust.tar.gz");
    replace_file(&file, &package.bytes)?;
    trial
        .run(&["chaincode", "deploy", RUST, "--package", &file.to_string_lossy()], TIMEOUT)
        .await?;
    let program = context.binary.with_file_name("carecord-chaincode-template");
    Ok(move || {
        Program::new(&program)
            .env("CHAINCODE_SERVER_ADDRESS", &address)
            .env("CHAINCODE_ID", package.id(RUST))
            .env("CHAINCODE_TLS_DISABLED", "true")
    })
}

async fn start(service: Program) -> Outcome<Started> {
    let mut started = service.start()?;
    let listens = started.says("listening on").await;
    require(listens, &format!("the Rust service did not start: {}", started.err()))?;
    Ok(started)
}

/// Each chaincode writes the last of `keys`, endorsed by both peers. Both then read all of them.
async fn write_all(trial: &Trial, keys: &[&str]) -> Outcome<()> {
    // These calls wait for the processes, for longer than a gateway does.
    processes(trial).await?;
    let new = keys.last().copied().unwrap_or_default();
    for name in SHIMS.map(|(name, _)| name).into_iter().chain([RUST]) {
        trial
            .run(&["chaincode", "invoke", "--as", USER, name, "Create", new, name], TIMEOUT)
            .await?;
        trial.agreed().await?;
        for (peer, key) in PEERS.iter().flat_map(|peer| keys.iter().map(move |key| (peer, key))) {
            let read = ask(trial, peer, name, &["Read", key]).await?;
            let expected = json!({"id": key, "description": name, "owner": "HospitalAMSP"});
            require(read == expected, &format!("{name} on {peer} read {read}"))?;
        }
    }
    Ok(())
}

/// The Node processes, in the order of [`SHIMS`]. Each must have its own peer's MSP id.
async fn processes(trial: &Trial) -> Outcome<Vec<Process>> {
    let mut all = Vec::new();
    for (name, shim) in SHIMS {
        for peer in PEERS {
            let found = ask(trial, peer, name, &["Describe"]).await?;
            let msp_id = &trial.session().file().node(peer)?.msp_id;
            let pid = found["pid"].as_u64().and_then(|pid| pid.try_into().ok());
            let process = pid.filter(|_| found["mspId"] == *msp_id && found["shim"] == shim);
            let process = process.and_then(Process::running);
            all.push(process.ok_or_else(|| short(format!("{name} on {peer} is {found}")))?);
        }
    }
    Ok(all)
}

/// `chaincode dev` deploys a change, and the processes of the older definition end.
async fn reload(context: &Context, trial: &Trial) -> Outcome<()> {
    let ((name, shim), before) = (SHIMS[0], processes(trial).await?);
    let directory = context.work.join(name);
    let mut dev = trial.carecord(&["chaincode", "dev", &directory.to_string_lossy()]).start()?;
    require(dev.says("watching").await, &dev.err())?;
    write_project(&directory, shim, "2.0.0")?;
    let is_done = || dev.err().matches("watching").count() > 1;
    wait_until(BUILD_TIMEOUT, is_done, "`chaincode dev` did not deploy a change").await?;
    for peer in PEERS {
        require(ask(trial, peer, name, &["Describe"]).await?["version"] == "2.0.0", &dev.err())?;
    }
    let (superseded, others) = before.split_at(PEERS.len());
    wait_for_end(superseded, "superseded chaincode still runs").await?;
    require(others.iter().all(|it| it.is_alive()), "an upgrade stopped another chaincode")
}

/// A TypeScript project with stale output is compiled, may start slowly, and can then require an init call.
async fn slow_typescript(context: &Context, trial: &Trial) -> Outcome<()> {
    let directory = context.work.join("slow");
    // Longer than a call waits for a start.
    let manifest = json!({
        "main": "dist/index.js", "scripts": {"start": "sleep 35 && node dist/index.js"},
        "dependencies": {"fabric-shim": SHIMS[0].1}, "devDependencies": {"typescript": "5.4.5"},
    });
    let source = "declare const require: (name: string) => any;
        const shim = require('fabric-shim');
        const answer = (text: string) => () => shim.success(require('buffer').Buffer.from(text));
        shim.start({ Init: answer('initialised'), Invoke: answer('invoked') });";
    for (name, text) in [
        ("package.json", &*manifest.to_string()),
        ("tsconfig.json", r#"{"extends": "./base.json"}"#),
        ("base.json", r#"{"compilerOptions": {"outDir": "dist", "lib": ["es5"], "types": []}}"#),
        ("index.ts", source),
        ("dist/index.js", "throw new Error('stale');"),
    ] {
        replace_file(&directory.join(name), text.as_bytes())?;
    }
    let deploy = || trial.carecord(&["chaincode", "deploy", "slow"]);
    deploy().args(["--source"]).args([directory]).succeed(BUILD_TIMEOUT).await?;
    let said = deploy().args(["--init-required"]).succeed(TIMEOUT).await?;
    require(said.err.contains("invoke --init"), "the deployment did not ask for the init call")?;
    let init = trial.carecord(&["chaincode", "invoke", "--init", "--as", USER, "slow", "first"]);
    require(init.succeed(TIMEOUT).await?.out.contains("initialised"), "Init was not called")
}

/// Calls one peer directly, because a gateway could choose another.
async fn ask(trial: &Trial, peer: &str, name: &str, args: &[&str]) -> Outcome<Value> {
    let (session, file) = (trial.session(), trial.session().file());
    let args = args.iter().map(|it| (*it).to_owned().into()).collect();
    let answer =
        configuring::call(session, file.node(peer)?, file.user(USER)?, CHANNEL, name, args);
    let response = answer.await?.response.unwrap_or_default();
    serde_json::from_slice(&response.payload)
        .map_err(|_| short(format!("{name} on {peer}: {}", response.message)))
}

async fn wait_for_end(processes: &[Process], otherwise: &str) -> Outcome<()> {
    wait_until(TIMEOUT, || processes.iter().all(|it| !it.is_alive()), otherwise).await
}

async fn wait_until(timeout: Duration, holds: impl Fn() -> bool, otherwise: &str) -> Outcome<()> {
    until(timeout, || async { require(holds(), otherwise).map_err(NotYet) }).await?;
    Ok(())
}

fn require(holds: bool, otherwise: &str) -> Outcome<()> {
    if holds { Ok(()) } else { Err(short(otherwise)) }
}

fn short(cause: impl std::fmt::Display) -> Failure {
    Failure::new(Code::Short, cause)
}
