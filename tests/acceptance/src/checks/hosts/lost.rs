//! The page about lost hosts from top to bottom, with writes between its steps: none of them may be lost.

use std::time::{Instant, SystemTime};

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};

use super::{FOUNDERS, founded};
use crate::chains::Verdict;
use crate::lab::{Lab, Writers};
use crate::load::Acknowledged;
use crate::{Context, Finding};

const DOCUMENT: &str = "docs/operate/recovery.md";
const LEFT: [&str; 3] = ["hospital-a", "insurer", "research"];
/// An orderer is lost with its disk, and its host's peer lives on.
const LOSE_ORDERER: &str =
    "carecord network down --node orderer; rm -r $CARECORD_DIR/nodes/orderer/data";

const VOTES: &str = "until carecord network status; do sleep 1; done";
const STORE: &str = "carecord identity register alice --role patient; date > ~/r; carecord record add ~/r --as alice";
const OPEN: &str = "carecord record open --as alice | cmp ~/r";

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let mut story = Story { lab: founded(context).await?, promises: Vec::new(), told: Vec::new() };
    story.lab.run("hospital-a", STORE).await?;
    story.write(&FOUNDERS).await?;
    story.lab.follow(DOCUMENT, "Back up a host").await?;
    story.lab.follow(DOCUMENT, "Schedule backups").await?;
    story.write(&FOUNDERS).await?;

    story.lab.lose("insurer").await?;
    story.mend("Restore a host on a new machine", &FOUNDERS).await?;
    story.lab.run("insurer", VOTES).await?;
    // With two orderers left the channel orders only if the restored one votes again.
    story.lab.lose("hospital-b").await?;
    story.mend("Replace a host that is permanently lost", &LEFT).await?;
    story.lab.run("research", "carecord network status").await?;

    for host in &LEFT[1..] {
        story.lab.run(host, LOSE_ORDERER).await?;
    }
    story
        .lab
        .run(
            "hospital-a",
            "{ carecord network status 2>&1 || true; } | grep '1 of 3 orderers answers'",
        )
        .await?;
    let verdict = story.mend("Recover from the loss of most orderers", &LEFT).await?;
    Ok(Finding::new(format!("{}; {verdict}", story.told.join("; ")), verdict.ok()))
}

struct Story {
    lab: Lab,
    promises: Vec<Acknowledged>,
    told: Vec<String>,
}

impl Story {
    /// Follows the page under `heading`; after that `hosts` must write, open a record, and have all that was ever acknowledged.
    async fn mend(&mut self, heading: &str, hosts: &[&'static str]) -> Outcome<Verdict> {
        let begun = Instant::now();
        self.lab.follow(DOCUMENT, heading).await?;
        self.told.push(format!(
            "{}: {:.1} s",
            heading.to_lowercase(),
            begun.elapsed().as_secs_f64()
        ));
        self.write(hosts).await.map_err(|failure| failure.at(heading))?;
        self.lab.run("hospital-a", OPEN).await.map_err(|failure| failure.at(heading))?;
        let verdict = self.lab.judge(hosts, &self.promises).await?;
        match verdict.wrong() {
            Some(wrong) => Err(Failure::new(Code::Short, wrong).at(heading)),
            None => Ok(verdict),
        }
    }

    async fn write(&mut self, hosts: &[&'static str]) -> Outcome<()> {
        let begun = SystemTime::now();
        let calls = Writers::start(&self.lab, hosts).await?.stop(&self.lab).await?;
        self.promises.extend(calls.promises());
        match calls.during(&(begun..SystemTime::now()), "").failed.pop() {
            Some(error) => Err(Failure::new(Code::Short, error)),
            None => Ok(()),
        }
    }
}
