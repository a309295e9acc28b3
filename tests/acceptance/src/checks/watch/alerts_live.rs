//! One trouble after the other on a network under load, and what Prometheus makes of each.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::{Duration, Instant, SystemTime};

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use tokio::time::sleep;

use super::pairs::Pair;
use super::prometheus::{FACTOR, Prometheus, Series, minutes, unix_s};
use crate::load::Load;
use crate::program::Program;
use crate::trial::{Trial, end_all, process};
use crate::{Context, Finding};

/// Transactions a second, all the time.
const RATE: u64 = 20;
/// Minutes for which a trouble lasts: as long as any alert but those of trends needs.
const TROUBLE: u32 = 9;
/// Minutes after its end in which all must be quiet again.
const CALMING: u32 = 10;
/// The peer with a disk of its own.
const CRAMPED: &str = "insurer";
/// Disks lie in memory, and have a size that nothing fills.
const ROOMY: &str = "size=4096G";
const PATIENCE: Duration = Duration::from_secs(300);

/// An alert without its prefix, the node or certificate that it must name, and the minutes in which it must fire.
type Expected<'a> = (&'a str, &'a str, u32);

struct Watch<'a> {
    trial: &'a Trial,
    prometheus: Prometheus,
    /// What was seen of each trouble, and whether that was right.
    seen: Vec<(String, bool)>,
}

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    mount(&["-t", "tmpfs", "-o", ROOMY, "disk"], &context.work).await?;
    let dir = context.work.join("alerts");
    let on_hosts = Box::pin(super::alerts_hosts::watch(context)).await;
    // This part times each alert under load, with all timeouts shortened. That needs the whole machine.
    let on_one_machine =
        if context.judges_speed() { Box::pin(watch(context, &dir)).await } else { Ok(Vec::new()) };
    end_all(&dir);
    Program::new("umount").args(["--lazy"]).args([&context.work]).succeed(PATIENCE).await?;
    let or_failure = |part: Outcome<Vec<(String, bool)>>| {
        part.unwrap_or_else(|it| vec![(it.placed_cause(), false)])
    };
    let seen = [on_hosts, on_one_machine].map(or_failure).concat();
    let right = seen.iter().filter(|(_, is_right)| *is_right).count();
    let figure = format!(
        "{right} of {} as they should be, with all times shortened {FACTOR} times",
        seen.len()
    );
    let texts = Vec::from_iter(seen.iter().map(|(text, _)| text.as_str()));
    Ok(Finding::new(figure, right == seen.len()).remark(texts.join("; ")))
}

async fn watch(context: &Context, dir: &Path) -> Outcome<Vec<(String, bool)>> {
    Program::new(&context.binary)
        .args(["network", "init", "--dir"])
        .args([dir])
        .succeed(PATIENCE)
        .await?;
    let trial = Trial::adopt(context, dir)?;
    let cramped = &trial.session().file().node(CRAMPED)?.data_dir;
    mount(&["--mkdir", "-t", "tmpfs", "-o", ROOMY, "disk"], cramped).await?;
    trial.restart().await?;
    let _load = Load::steady(&trial, RATE)?;
    let prometheus = Prometheus::over(dir, trial.nodes().len()).await?;
    let mut watch = Watch { trial: &trial, prometheus, seen: Vec::new() };
    watch.ordinary_hour().await?;
    watch.stopped_nodes().await?;
    watch.disks(cramped).await?;
    watch.certificates().await?;
    watch.overload().await?;
    Ok(watch.seen)
}

impl Watch<'_> {
    async fn ordinary_hour(&mut self) -> Outcome<()> {
        let (begun, seconds) = (SystemTime::now(), minutes(60).as_secs().to_string());
        let health =
            ["bench", "health", "--patients", "50", "--in-flight", "2", "--seconds", &seconds];
        self.trial.run(&health, PATIENCE).await?;
        self.judge("an ordinary hour", begun, &[]).await
    }

    async fn stopped_nodes(&mut self) -> Outcome<()> {
        let (at_risk, no_leader) = (("OrdererQuorumAtRisk", "", 5), ("OrdererNoLeader", "", 3));
        for (what, names, beside) in [
            ("one orderer", &["orderer1"][..], Some(at_risk)),
            ("two orderers", &["orderer2", "orderer3"], Some(no_leader)),
            ("all orderers", &["orderer1", "orderer2", "orderer3"], Some(no_leader)),
            ("a peer", &["hospital-b"], None),
        ] {
            let begun = SystemTime::now();
            self.trial.kill(names).await?;
            sleep(minutes(TROUBLE)).await;
            self.trial.restart().await?;
            // The peers look every 10 s, which no factor shortens.
            let unavailable = (what != "one orderer").then_some(("RecordsUnavailable", "", 8));
            let expected =
                names.iter().map(|name| ("NodeDown", *name, 3)).chain(beside).chain(unavailable);
            self.judge(what, begun, &Vec::from_iter(expected)).await?;
        }
        Ok(())
    }

    async fn disks(&mut self, cramped: &Path) -> Outcome<()> {
        let leader = self.trial.leader().await?;
        let slow = self.trial.session().file().node(if leader == "orderer1" {
            "orderer2"
        } else {
            "orderer1"
        })?;
        let (begun, seconds) = (SystemTime::now(), minutes(TROUBLE).as_secs().to_string());
        let strace = Program::new("timeout")
            .args([&seconds, "strace", "-f", "-o", "/dev/null", "-e", "trace=fsync,fdatasync"])
            .args([
                "-e",
                "inject=fsync,fdatasync:delay_exit=550000",
                "-p",
                &process(slow)?.pid().to_string(),
            ]);
        strace.run(PATIENCE).await?;
        self.judge("a slow disk", begun, &[("RaftPersistSlow", &slow.name, 7)]).await?;

        let used =
            format!(r#"carecord_disk_size_bytes{{node="{CRAMPED}"}} - carecord_disk_free_bytes"#);
        let used: f64 =
            self.prometheus.now(&used).await?.iter().flat_map(Series::points).map(|it| it.1).sum();
        let begun = SystemTime::now();
        mount(&["-o", &format!("remount,size={:.0}", used / 0.88)], cramped).await?;
        sleep(minutes(TROUBLE)).await;
        mount(&["-o", &format!("remount,{ROOMY}")], cramped).await?;
        self.judge("a nearly full disk", begun, &[("DiskLow", CRAMPED, 3)]).await
    }

    async fn certificates(&mut self) -> Outcome<()> {
        let node = self.trial.session().file().node("hospital-b")?;
        let ends = ("CertificateExpires7d", node.tls_server_name.as_str(), 7);
        // A node tries to reach itself every 10 s, which no factor shortens.
        let (refused, unreachable) =
            (("CertificateRefused", "hospital-b", 4), ("NodeUnreachable", "hospital-b", 8));
        for (what, pair, expected) in [
            ("a refused certificate", Pair::Foreign, &[refused][..]),
            ("one that ends soon", Pair::Lasting(5 * 86_400), &[ends]),
            ("one that ends", Pair::Lasting(3), &[ends, unreachable]),
        ] {
            let begun = SystemTime::now();
            pair.put(self.trial, node)?;
            sleep(minutes(TROUBLE)).await;
            self.trial.run(&["cert", "renew", "--node", &node.name], PATIENCE).await?;
            self.judge(what, begun, expected).await?;
        }
        Ok(())
    }

    async fn overload(&mut self) -> Outcome<()> {
        let (begun, seconds) = (SystemTime::now(), minutes(TROUBLE).as_secs().to_string());
        let crowd = [
            "bench",
            "submit",
            "--node",
            "hospital-a",
            "--in-flight",
            "4096",
            "--seconds",
            &seconds,
        ];
        self.trial.run(&crowd, PATIENCE).await?;
        self.judge("overload", begun, &[("CallsRefused", "hospital-a", 5)]).await
    }

    /// Waits until all is quiet, and holds what has fired since `begun` against what should have.
    async fn judge(
        &mut self,
        what: &str,
        begun: SystemTime,
        expected: &[Expected<'_>],
    ) -> Outcome<()> {
        self.quiet().await.map_err(|failure| failure.at(what))?;
        let (mut fired, mut told, mut in_time) = (BTreeSet::new(), BTreeSet::new(), true);
        let series = self.prometheus.since(begun, r#"ALERTS{alertstate="firing"}"#).await?;
        for alert in &series {
            let name = alert.label("alertname").trim_start_matches("Carecord");
            let whom = alert.label("node").max(alert.label("subject"));
            let after_s = alert.points().first().map_or(0.0, |(at, _)| at - unix_s(begun));
            let limit = expected.iter().find(|it| (it.0, it.1) == (name, whom));
            in_time &= limit.is_some_and(|it| after_s <= minutes(it.2).as_secs_f64());
            fired.insert((name, whom));
            let after = after_s / minutes(1).as_secs_f64();
            told.insert(format!("{} after {after:.1} min", format!("{name} {whom}").trim_end()));
        }
        let is_right = in_time && fired.len() == expected.len();
        let told =
            if told.is_empty() { "none".to_owned() } else { Vec::from_iter(told).join(", ") };
        self.seen
            .push((format!("{what}{}: {told}", if is_right { "" } else { " (WRONG)" }), is_right));
        Ok(())
    }

    /// Nothing fires, and nothing is about to.
    async fn quiet(&self) -> Outcome<()> {
        let begun = Instant::now();
        loop {
            sleep(minutes(1) / 2).await;
            let alerts = self.prometheus.now("ALERTS").await?;
            match alerts.first() {
                None => return Ok(()),
                Some(alert) if begun.elapsed() > minutes(CALMING) => {
                    return Err(Failure::new(
                        Code::Short,
                        format!("{:?} does not resolve", alert.labels),
                    ));
                }
                Some(_) => {}
            }
        }
    }
}

async fn mount(how: &[&str], folder: &Path) -> Outcome<()> {
    Program::new("mount").args(how).args([folder]).succeed(PATIENCE).await.map(drop)
}
