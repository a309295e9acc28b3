//! Hosts that run a release, and upgrade to this commit in turn while all write.
//!
//! 0.1.0 has no commands for hosts. For it, today's commands bootstrap the network, and its nodes write every block and store.

use std::path::Path;
use std::time::{Duration, SystemTime};

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::node::config::NodeConfig;
use carecord::state::{NetworkDir, replace_file};

use super::{DOCUMENT, FOUNDERS};
use crate::checkout::RELEASED;
use crate::checks::released::any_build_of;
use crate::document::Document;
use crate::lab::{self, Lab, NETWORK_DIR, Writers};
use crate::{Context, Finding};

const UPGRADING: (&str, &str) = ("docs/operate/upgrades.md", "Upgrade one host");
/// How long both versions work together after each host's turn.
const MIXED: Duration = Duration::from_secs(5);
/// What a hospital's installed commands must do at every stage.
const CARE: &str = r#"patient=patient$RANDOM doctor=doctor$RANDOM
carecord identity register $patient --role patient
carecord identity register $doctor --role practitioner
date > ~/r; carecord record add ~/r --as $patient
record=$(carecord record list --as $patient | awk 'END { print $1 }')
carecord consent grant --to $doctor --as $patient
carecord record open --as $doctor | cmp ~/r
carecord consent revoke --as $patient
{ carecord record open $record --as $doctor 2>&1 || true; } | grep CR-VLT-031
carecord key rotate --as $patient
carecord record open --as $patient | cmp ~/r
carecord record erase $record --as $patient"#;

pub(super) async fn check(context: &Context, name: &str, commit: &str) -> Outcome<Finding> {
    let released = any_build_of(commit).await?;
    lab::apart(context, name, Box::pin(inside(context, commit, &released))).await
}

async fn inside(context: &Context, commit: &str, released: &Path) -> Outcome<Finding> {
    let lab = match commit {
        RELEASED => Box::pin(founded_by(context, released)).await?,
        _ => Box::pin(bootstrapped_by(context, released)).await?,
    };
    let upgrade = Document::section(UPGRADING.0, UPGRADING.1)?.blocks().concat();
    let writers = Writers::start(&lab, &FOUNDERS).await?;
    let (mut turns, mut old) = (Vec::new(), vec![released_nodes(&lab, released).await?]);
    for host in FOUNDERS {
        let begun = SystemTime::now();
        install(&lab, host, &context.binary).await?;
        lab.run(host, &upgrade).await?;
        for hospital in &FOUNDERS[..2] {
            lab.run(hospital, CARE)
                .await
                .map_err(|it| it.hint(format!("after {host}'s upgrade")))?;
        }
        tokio::time::sleep(MIXED).await;
        turns.push((host, begun..SystemTime::now()));
        old.push(released_nodes(&lab, released).await?);
    }
    let calls = writers.stop(&lab).await?;
    let verdict = lab.judge(&FOUNDERS, &calls.promises()).await?;
    let fared = Vec::from_iter(turns.iter().map(|(host, time)| calls.during(time, host)));
    let failed = Vec::from_iter(fared.iter().flat_map(|it| it.failed.iter().cloned()));
    let longest = fared.iter().map(|it| it.longest).max().unwrap_or_default().as_secs_f64();
    let figure = format!(
        "nodes of {commit}: {old:?}; {} calls of the other hosts failed, the longest took {longest:.1} s; {verdict}",
        failed.len()
    );
    let finding = Finding::new(figure, old == [7, 5, 3, 1, 0] && failed.is_empty() && verdict.ok());
    Ok(failed.into_iter().take(3).chain(verdict.wrong()).fold(finding, Finding::remark))
}

/// Replaces the host's program, as a package does.
async fn install(lab: &Lab, host: &str, program: &Path) -> Outcome<()> {
    lab.run(host, &format!("ln -sf '{}' ~/bin/carecord", program.display())).await.map(drop)
}

async fn bootstrapped_by(context: &Context, released: &Path) -> Outcome<Lab> {
    let mut lab = Lab::up(context).await?;
    for host in FOUNDERS {
        install(&lab, host, released).await?;
    }
    lab.follow(DOCUMENT, "Bootstrap the network").await?;
    lab.follow(DOCUMENT, "Deploy chaincode").await?;
    Ok(lab)
}

async fn founded_by(context: &Context, released: &Path) -> Outcome<Lab> {
    let (mut lab, founding) =
        (Lab::up(context).await?, Document::section(DOCUMENT, "Bootstrap the network")?);
    let [cards, draft, join] = founding.blocks() else {
        return Err(Failure::new(Code::Short, "founding has other steps now").at(DOCUMENT));
    };
    lab.block(cards).await?;
    lab.block(draft).await?;
    // Alone, a host puts the first block in place and orders nothing.
    let alone = "carecord network join care.network --timeout 0 || true; carecord network down";
    for host in FOUNDERS {
        lab.run(host, &format!("{alone}; rm -rf $CARECORD_DIR/nodes/{{peer,orderer}}/data"))
            .await?;
    }
    for host in FOUNDERS {
        start_released(&lab, host, released).await?;
    }
    lab.block(join).await?;
    lab.follow(DOCUMENT, "Deploy chaincode").await?;
    Ok(lab)
}

/// With configurations as that commit reads them: whole paths, and listening where the address says.
async fn start_released(lab: &Lab, host: &str, released: &Path) -> Outcome<()> {
    let dir = NetworkDir::new(&lab.disk(host).join(NETWORK_DIR))?;
    let mut file = dir.read()?;
    for node in file.nodes.iter_mut().filter(|node| node.role != "ca") {
        node.local_address = None;
        let mut config = NodeConfig::load(&node.config_file)?;
        (config.role, config.root, config.listen, config.cluster_listen) = (None, None, None, None);
        config.refresh_key_shares = false;
        let text = config
            .to_toml()
            .replace(&*dir.root().to_string_lossy(), &format!("/srv/{NETWORK_DIR}"));
        replace_file(&node.config_file.with_file_name("released.toml"), text.as_bytes())?;
        let start = format!(
            "cd $CARECORD_DIR/nodes/{0}; '{1}' node run {0} --config released.toml &> ../../logs/{0}.log & echo $! > pid; cut -d ' ' -f 22 /proc/$!/stat > pid.start",
            node.role,
            released.display()
        );
        lab.run(host, &start).await?;
    }
    dir.write(&file)
}

/// How many peers and orderers run the program `released`.
async fn released_nodes(lab: &Lab, released: &Path) -> Outcome<usize> {
    let list = format!(
        "for pid in $(cat $CARECORD_DIR/nodes/[po]*/pid); do [ ! /proc/$pid/exe -ef '{}' ] || echo $pid; done",
        released.display()
    );
    let mut count = 0;
    for host in FOUNDERS {
        count += lab.run(host, &list).await?.out.lines().count();
    }
    Ok(count)
}
