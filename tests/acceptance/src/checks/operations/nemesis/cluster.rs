//! Five hosts with two home channels, a circle and their users. Each host has a small disk of its own that can be filled.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::replace_file;
use carecord_harness::clock;
use carecord_wait::{NotYet, until};
use futures::future::{join_all, try_join_all};
use serde_json::Value;
use tokio::sync::{RwLock, RwLockReadGuard};

use crate::Context;
use crate::lab::{Lab, NETWORK_DIR};
use crate::program::{Program, Said};
use crate::suite::sources;

pub(super) const A: &str = "hospital-a";
pub(super) const B: &str = "hospital-b";
pub(super) const INSURER: &str = "insurer";
/// Each host, with its organisation and what else `org new` is told.
pub(super) const HOSTS: [(&str, &str, &str); 5] = [
    (A, "HospitalA", "--orderer"),
    (B, "HospitalB", "--orderer"),
    (INSURER, "Insurer", "--kind insurer --orderer"),
    ("research", "Research", "--kind research"),
    ("clinic", "Clinic", ""),
];
/// Each hospital, the witness that stays, and the two that take turns.
pub(super) const HOMES: [(&str, &str, [&str; 2]); 2] =
    [(A, "research", [INSURER, "clinic"]), (B, "clinic", ["research", INSURER])];
pub(super) const ROOMY: &str = "size=4096G";
const STEPS: &str = "tests/acceptance/src/checks/operations/nemesis/steps.sh";
const STALL_SOURCE: &str = "tests/acceptance/checks/stall.c";
/// The preloaded libraries and each host's clock, in the directory that all hosts share.
const INSTRUMENTS: &str = ".instruments";
const PATIENCE: Duration = Duration::from_secs(180);

pub(super) struct Cluster {
    lab: RwLock<Lab>,
    begun: Instant,
    instruments: PathBuf,
    /// Whether the load rests.
    pub(super) is_silent: Cell<bool>,
    /// The planted fault that is switched on, if the program has any.
    planted: &'static str,
    /// Every step with its outcome, for whoever examines a violation.
    journal: RefCell<Vec<String>>,
}

pub(super) fn organisation(host: &str) -> &'static str {
    HOSTS.iter().find(|it| it.0 == host).map_or("", |it| it.1)
}

pub(super) async fn mount(options: &[&str], folder: &Path) -> Outcome<()> {
    Program::new("mount").args(options).args([folder]).succeed(PATIENCE).await.map(drop)
}

impl Cluster {
    pub(super) async fn up(context: &Context) -> Outcome<Self> {
        for (host, ..) in HOSTS {
            mount(
                &["--mkdir", "-t", "tmpfs", "-o", ROOMY, "disk"],
                &context.work.join("lab/disks").join(host),
            )
            .await?;
        }
        let lab = Lab::up(context).await?;
        let instruments = lab.post().join(INSTRUMENTS);
        std::fs::create_dir_all(&instruments)
            .and_then(|()| clock::install(&instruments, 0))
            .map_err(|error| Failure::file(&instruments, &error))?;
        let files = [instruments.join("stall.so"), sources().join(STALL_SOURCE)];
        Program::new("cc")
            .args(["-shared", "-fPIC", "-O2", "-o"])
            .args(files)
            .succeed(PATIENCE)
            .await?;
        let cluster = Self {
            lab: RwLock::new(lab),
            begun: Instant::now(),
            instruments,
            is_silent: Cell::new(false),
            planted: "",
            journal: RefCell::default(),
        };
        for (host, ..) in HOSTS {
            cluster.set_clock(host, 0)?;
        }
        Ok(cluster)
    }

    /// Puts the clock of all processes of a host `offset_s` ahead.
    pub(super) fn set_clock(&self, host: &str, offset_s: i64) -> Outcome<()> {
        self.note(format!("the clock of {host} is {offset_s} s ahead"));
        let file = self.instruments.join(format!("{host}.clock"));
        clock::set(&file, offset_s).map_err(|error| Failure::file(&file, &error))
    }

    /// From the next start on, the hosts run this program, with this planted fault switched on.
    pub(super) fn install(&mut self, binary: PathBuf, planted: &'static str) {
        self.lab.get_mut().install(binary);
        self.planted = planted;
    }

    /// Starts over with empty hosts.
    pub(super) async fn found(&self) -> Outcome<()> {
        for (host, ..) in HOSTS {
            self.lose(host).await?;
        }
        self.run(A, "rm -rf ./*").await?;
        self.together(
            HOSTS
                .map(|(host, name, more)| (host, format!("new_organisation {name} {host} {more}"))),
        )
        .await?;
        self.run(A, "draft").await?;
        self.together(HOSTS.map(|(host, ..)| (host, "join".to_owned()))).await?;
        // An organisation holds key shares once it has a user. Patients who are older than a home channel start on the main channel.
        for (host, step) in [
            (A, "register practitioner doctor-a; register patient alice early-a"),
            (B, "register practitioner doctor-b; register patient early-b"),
            (INSURER, "register insurer clerk"),
            ("research", "register researcher researcher"),
            ("clinic", "register practitioner doctor-c"),
        ] {
            self.run(host, step).await?;
        }
        for (hospital, stays, [first, _]) in HOMES {
            let create =
                |name: &str, pair: &str| format!("carecord home create {name} --witness {pair}");
            self.agree_on_home(hospital, [stays, first], create).await?;
        }
        self.together([
            (INSURER, "carecord circle create HospitalA --out HospitalA.circle".to_owned()),
            (A, "join_circle".to_owned()),
        ])
        .await?;
        for (host, step) in [
            (A, "register patient probe-a late-a; allow_payment"),
            (B, "register patient probe-b late-b"),
            (INSURER, "insure"),
        ] {
            self.run(host, step).await?;
        }
        Ok(())
    }

    /// The hospital runs the command that `proposal` makes of its name and its witnesses' names, and they accept.
    pub(super) async fn agree_on_home(
        &self,
        hospital: &str,
        witnesses: [&str; 2],
        proposal: impl Fn(&str, &str) -> String,
    ) -> Outcome<()> {
        let (name, pair) = (organisation(hospital), witnesses.map(organisation).join(","));
        let accept = format!("accept_home {name} {pair}");
        self.together([
            (hospital, proposal(name, &pair)),
            (witnesses[0], accept.clone()),
            (witnesses[1], accept),
        ])
        .await
    }

    pub(super) async fn together<'a>(
        &self,
        steps: impl IntoIterator<Item = (&'a str, String)>,
    ) -> Outcome<()> {
        try_join_all(steps.into_iter().map(async |(host, step)| self.run(host, &step).await))
            .await
            .map(drop)
    }

    /// The output of a step that must succeed.
    pub(super) async fn run(&self, host: &str, step: &str) -> Outcome<String> {
        match self.attempt(host, step).await? {
            said if said.ok => Ok(said.out.trim().to_owned()),
            said => {
                Err(Failure::new(Code::Short, format!("at {host}, {step}: {}", said.last_words())))
            }
        }
    }

    pub(super) async fn attempt(&self, host: &str, step: &str) -> Outcome<Said> {
        let (script, begun) = (
            format!(
                "export PLANTED={}; . '{}'; instrument /mnt/{INSTRUMENTS} {host}; {step}",
                self.planted,
                sources().join(STEPS).display()
            ),
            self.begun.elapsed(),
        );
        let started = self.lab().await.shell(host, &script)?.start()?;
        let said = started.end(PATIENCE).await;
        let outcome = said.as_ref().map_or_else(Failure::placed_cause, |it| {
            format!("{}{}", if it.ok { "ok " } else { "" }, it.err.replace('\n', " "))
        });
        self.note(format!("{host}, since {:.1}: {step}: {outcome}", begun.as_secs_f64()));
        said
    }

    pub(super) fn note(&self, text: String) {
        let clock = carecord::clock::moment(carecord::clock::now_unix_s());
        self.journal
            .borrow_mut()
            .push(format!("{clock} {:.1} {text}\n", self.begun.elapsed().as_secs_f64()));
    }

    /// `network status`, whether or not it finds a problem.
    pub(super) async fn status(&self, host: &str) -> Value {
        let said = self.attempt(host, "carecord network status -o json").await;
        said.ok().and_then(|it| serde_json::from_str(&it.out).ok()).unwrap_or_default()
    }

    /// Waits until every host is healthy, no record is short, and all nodes of each channel have the same chain.
    pub(super) async fn await_agreement(&self) -> Outcome<()> {
        until(PATIENCE / 2, || async {
            let statuses = join_all(HOSTS.map(|(host, ..)| self.status(host))).await;
            let is_whole =
                |it: &Value| it["healthy"] == true && it["verdict"]["short_records"] == 0;
            let ailing = HOSTS.iter().zip(&statuses).find(|(_, it)| !is_whole(it));
            let problem = ailing
                .map(|((host, ..), it)| format!("{host} is not healthy: {}", it["verdict"]))
                .or_else(|| fork(&statuses));
            problem.map_or(Ok(()), |problem| {
                Err(NotYet(Failure::new(Code::Short, problem).at("at the end")))
            })
        })
        .await
    }

    pub(super) async fn lab(&self) -> RwLockReadGuard<'_, Lab> {
        self.lab.read().await
    }

    pub(super) async fn lose(&self, host: &'static str) -> Outcome<()> {
        self.lab.write().await.lose(host).await
    }

    pub(super) async fn keep_logs(&self, kept: &Path) -> Outcome<()> {
        replace_file(&kept.join("journal.txt"), self.journal.borrow().concat().as_bytes())?;
        for (host, ..) in HOSTS {
            let logs = self.lab().await.disk(host).join(NETWORK_DIR).join("logs");
            Program::new("cp").args(["-rT"]).args([logs, kept.join(host)]).run(PATIENCE).await?;
        }
        Ok(())
    }
}

/// A channel whose nodes differ. The newest header's hash covers the whole chain, and its commit hash the peers' states.
fn fork(statuses: &[Value]) -> Option<String> {
    let mut hashes = BTreeMap::<_, BTreeSet<_>>::new();
    let nodes = statuses.iter().filter_map(|it| it["nodes"].as_array()).flatten();
    for (channel, tip) in nodes.filter_map(|it| it["channels"].as_object()).flatten() {
        for field in ["header_hash", "commit_hash"] {
            hashes.entry((channel, field)).or_default().extend(tip[field].as_str());
        }
    }
    hashes.into_iter().find(|(_, it)| it.len() > 1).map(|((channel, field), it)| {
        format!("the nodes of {channel} differ in their {field}: {it:?}")
    })
}
