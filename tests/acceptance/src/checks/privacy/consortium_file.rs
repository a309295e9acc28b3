//! The manual's page on the consortium file, on test hosts. What follows the set-up is in `consortium_file.txt`.

use std::time::{Duration, Instant};

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::read_text;
use futures::future::try_join_all;
use rand::seq::SliceRandom;

use super::bystander_care::defaults;
use crate::document::Document;
use crate::lab::{HOSTS, Lab};
use crate::suite::sources;
use crate::{Context, Finding};

const PAGE: &str = "docs/operate/consortium.md";
const STEPS: &str = "tests/acceptance/src/checks/privacy/consortium_file.txt";
const TIMEOUT: Duration = Duration::from_secs(900);
const COMMANDS_MAX: usize = 25;
const ORDERS: usize = 3;
/// Between the starts of two hosts.
const GAP_SECONDS: usize = 2;

struct Scene<'a> {
    lab: Lab,
    functions: &'a str,
}

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let text = read_text(&sources().join(STEPS))?;
    let (functions, changes) = text.split_once("\n## ").unwrap_or_default();
    let mut scene = Scene { lab: Lab::up(context).await?, functions };
    let write = Document::section(PAGE, "Write the file")?.blocks().concat();
    let apply = Document::section(PAGE, "Apply it")?.blocks().concat();
    let (orders, mut states, mut took) = (context.scaled(ORDERS, 1), Vec::new(), Duration::ZERO);
    for run in 0..=orders {
        let begun = Instant::now();
        states.push(scene.set_up(&write, &apply, (run == orders).then_some(took)).await?);
        took = begun.elapsed();
    }
    let private = Box::pin(defaults::on_hosts(context, &scene.lab)).await?;
    for change in changes.split("\n## ") {
        let (title, block) = change.split_once('\n').unwrap_or_default();
        scene.together(by_host(block)).await.map_err(|it| it.at(title))?;
    }
    let hosts = by_host(&apply).len();
    let commands = count(&write) + count(&apply);
    let equal = states.iter().filter(|it| **it == states[0]).count();
    let figure = format!(
        "{commands} commands for {hosts} hosts; {equal} of {} runs in random order end in the same state, the last with each command killed; {}; {} further steps as expected",
        states.len(),
        private.figure,
        changes.split("\n## ").count()
    );
    let finding =
        Finding::new(figure, commands <= COMMANDS_MAX && equal == states.len() && private.ok);
    Ok(context.scale_remark(finding, &format!("{} runs", states.len())))
}

impl Scene<'_> {
    /// Sets the network up on empty hosts, and returns what each then has. With `kill_within`, each command is first killed once.
    async fn set_up(
        &mut self,
        write: &str,
        apply: &str,
        kill_within: Option<Duration>,
    ) -> Outcome<Vec<String>> {
        for host in HOSTS {
            self.lab.lose(host).await?;
        }
        self.lab.run("hospital-a", "rm -f /mnt/*; mkdir /srv/ehr-export").await?;
        self.together(by_host(write)).await?;
        let mut hosts = by_host(apply);
        hosts.shuffle(&mut rand::rng());
        for (turn, (_, command)) in hosts.iter_mut().enumerate() {
            let killed = kill_within.map(|it| {
                format!("killed_after {} {command}", rand::random_range(0..it.as_millis() / 2))
            });
            *command = format!(
                "sleep {}\n{}attended {command}",
                turn * GAP_SECONDS,
                killed.unwrap_or_default()
            );
        }
        self.together(hosts).await?;
        self.together(
            by_host(apply).into_iter().map(|(host, _)| (host, "state".to_owned())).collect(),
        )
        .await
    }

    async fn together(&self, scripts: Vec<(&str, String)>) -> Outcome<Vec<String>> {
        try_join_all(scripts.iter().map(async |(host, script)| {
            let said = self
                .lab
                .shell(host, &format!("HOST={host}\n{}\n{script}", self.functions))?
                .run(TIMEOUT)
                .await?;
            let failure =
                Failure::new(Code::Short, format!("at {host}:\n{script}\n{}", said.last_words()));
            if said.ok { Ok(said.out) } else { Err(failure) }
        }))
        .await
    }
}

/// The script after each `# at HOST…`, for each of those hosts.
fn by_host(block: &str) -> Vec<(&str, String)> {
    let parts = block.split("# at ").filter_map(|it| it.split_once('\n'));
    parts.flat_map(|(hosts, script)| hosts.split(' ').map(|it| (it, script.to_owned()))).collect()
}

fn count(block: &str) -> usize {
    block.lines().filter(|it| !it.is_empty() && !it.starts_with('#')).count()
}
