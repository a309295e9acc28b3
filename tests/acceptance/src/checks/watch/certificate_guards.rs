//! Bad TLS pairs in the files of each kind of node, while it runs and before it starts.

use std::time::Duration;

use carecord::bringup::http_get;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::{NodeEntry, read_text};
use carecord_wait::{holds, until};

use super::pairs::{self, Pair};
use crate::trial::{DEMO, Trial, process};
use crate::{Context, Finding};

const NODES: [&str; 3] = ["hospital-b", "orderer2", "ca-insurer"];
/// With words of the cause that has to be told.
const BAD: [(Pair, &str); 4] = [
    (Pair::Foreign, "tlsca.research"),
    (Pair::Nameless, "names no host"),
    (Pair::Mismatched, "key"),
    (Pair::Lasting(-60), "has expired"),
];
const PATIENCE: Duration = Duration::from_secs(120);

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let mut trial = Trial::up(context, "certificate-guards", DEMO).await?;
    trial.run(&["network", "up", "--ca", "--detach"], PATIENCE).await?;
    trial.reopen()?;
    let (mut at_reload, mut at_start, mut mended) = (0, 0, 0);
    for name in NODES {
        let node = trial.session().file().node(name)?;
        let good = pairs::of(node)?;
        for (pair, cause) in BAD {
            let before = read_text(&node.log_file)?.len();
            pair.put(&trial, node)?;
            refuses(node, true).await?;
            let told = |line: &str| line.contains(Code::Reload.text()) && line.contains(cause);
            at_reload += usize::from(read_text(&node.log_file)?[before..].lines().any(told));
            at_start += usize::from(does_not_start(&trial, node, cause).await?);
            pairs::put(node, &good)?;
            trial.restart().await?;
        }
        Pair::Foreign.put(&trial, node)?;
        refuses(node, true).await?;
        trial.run(&["cert", "renew", "--node", name], PATIENCE).await?;
        refuses(node, false).await?;
        trial.kill(&[name]).await?;
        trial.restart().await?;
        mended += usize::from(pairs::of(node)?.certificate_pem != good.certificate_pem);
    }
    trial.agreed().await?;
    let all = NODES.len() * BAD.len();
    let figure = format!(
        "of {all}: {at_reload} refused at reload with the old one in force, {at_start} at start, each with its cause; {mended} of {} renewed over a foreign one",
        NODES.len()
    );
    Ok(Finding::new(figure, [at_reload, at_start, mended] == [all, all, NODES.len()]))
}

/// Waits until the node says so, on a new connection: to that it has shown a good certificate.
async fn refuses(node: &NodeEntry, wanted: bool) -> Outcome<()> {
    let line = format!("carecord_certificate_refused{{kind=\"tls\"}} {}", u8::from(wanted));
    until(PATIENCE, || async {
        let has_line = http_get(node, "/metrics").is_ok_and(|(_, metrics)| metrics.contains(&line));
        holds(has_line, || Failure::new(Code::Short, format!("no {line}")).at(&node.name))
    })
    .await?;
    Ok(())
}

/// Neither by itself nor by `network up`, which starts a healthy node beside it and leaves that running.
async fn does_not_start(trial: &Trial, node: &NodeEntry, cause: &str) -> Outcome<bool> {
    let healthy = trial.session().file().node("research")?;
    trial.kill(&[&node.name, &healthy.name]).await?;
    let alone = trial.program(&["node", "run", &node.role, "--config"]).args([&node.config_file]);
    let up = trial.carecord(&["network", "up", "--detach"]);
    let said = [alone.run(PATIENCE).await?, up.run(PATIENCE).await?];
    let are_refused = said.iter().all(|said| !said.ok && said.err.contains(cause));
    Ok(are_refused && process(node).is_err() && process(healthy).is_ok())
}
