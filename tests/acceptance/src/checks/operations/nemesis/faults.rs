//! The faults. Ending one only removes its cause and starts what is down: nobody repairs anything.

use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use carecord::error::{Failure, Outcome};
use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;

use super::cluster::{Cluster, HOMES, HOSTS, ROOMY, mount, organisation};
use crate::lab::{Line, NETWORK_DIR};

#[derive(Clone, Copy, Debug)]
pub(super) enum Kind {
    Kill,
    Partition,
    Pause,
    Restore,
    Damage,
    FullDisk,
    ReplaceWitness,
    StalledDisk,
    WrongClock,
    Silence,
}

pub(super) const KINDS: [Kind; 10] = [
    Kind::Kill,
    Kind::Partition,
    Kind::Pause,
    Kind::Restore,
    Kind::Damage,
    Kind::FullDisk,
    Kind::ReplaceWitness,
    Kind::StalledDisk,
    Kind::WrongClock,
    Kind::Silence,
];
/// How long verdict and patient may differ after a fault has begun. An election takes some of it, and so does a client's timeout.
const GRACE: Duration = Duration::from_secs(20);
/// A node gives its disk 20 seconds, and tries it every five.
const STALL_GRACE: Duration = Duration::from_secs(30);
/// Seconds before the verdicts are compared. Some stalls end before the nodes restart, and some after.
const STALL_S: std::ops::Range<u64> = 5..45;
/// Seconds without a client. That is longer than idle streams and quiet ledgers wait.
const SILENCE_S: std::ops::Range<u64> = 25..75;
/// Nodes accept a smaller difference between clocks.
const ACCEPTED_OFFSET_S: i64 = 15 * 60;
/// Seconds by which a clock is ahead.
const CLOCK_OFFSETS_S: [i64; 7] = [120, -120, 1_200, -1_200, 86_400, -86_400, 30 * 86_400];
/// Seconds for which the load meets a wrong clock before the verdicts are compared.
const WRONG_CLOCK_S: std::ops::Range<u64> = 5..20;
const FILL_ATTEMPTS: usize = 30;
/// What a byte can be changed in, below a host's `nodes`.
const DAMAGEABLE: [&str; 3] =
    ["peer/data/ledgers/*/blocks/*.log", "orderer/data/*/*.log", CIPHERTEXTS];
const CIPHERTEXTS: &str = "peer/data/vault/contents/*/baf*";

/// A fault that lasts, with the step that brings its host back.
#[derive(Debug)]
pub(super) struct Fault {
    kind: Kind,
    host: &'static str,
    comeback: String,
    /// By how many seconds the host's clock is ahead.
    offset_s: i64,
}

impl Fault {
    pub(super) fn grace(&self) -> Duration {
        if matches!(self.kind, Kind::StalledDisk) { STALL_GRACE } else { GRACE }
    }
}

pub(super) struct Nemesis<'a> {
    cluster: &'a Cluster,
    /// The two witnesses of each home channel that take turns. The first is in office.
    turns: [[&'static str; 2]; HOMES.len()],
    /// When the true time will have passed every time that the other hosts have accepted from a wrong clock.
    latest_time: Instant,
}

impl<'a> Nemesis<'a> {
    /// Every host has a backup from before the load's first operations.
    pub(super) async fn new(cluster: &'a Cluster) -> Outcome<Self> {
        cluster.together(HOSTS.map(|(host, ..)| (host, format!("soon back_up {host}")))).await?;
        Ok(Self { cluster, turns: HOMES.map(|it| it.2), latest_time: Instant::now() })
    }

    pub(super) async fn begin(&mut self, kind: Kind, rng: &mut StdRng) -> Outcome<Fault> {
        let (cluster, (host, ..), choice) =
            (self.cluster, HOSTS[rng.random_range(0..HOSTS.len())], rng.random::<u32>() as usize);
        if rng.random_bool(0.3) {
            cluster.attempt(host, &format!("back_up {host}")).await?;
        }
        cluster.note(format!("FAULT {kind:?} {host}"));
        let mut offset_s = 0;
        let comeback = match kind {
            Kind::Kill => cluster.run(host, "signal KILL").await.map(|_| "start".to_owned())?,
            Kind::Pause => {
                cluster.run(host, "signal STOP").await.map(|_| "signal CONT".to_owned())?
            }
            Kind::Partition => {
                cluster.lab().await.set(
                    host,
                    *[Line::Cut, Line::Deaf, Line::Mute].choose(rng).unwrap_or(&Line::Cut),
                );
                "true".to_owned()
            }
            Kind::Restore => {
                let backup = self.pick(host, &format!("{host}.backups/*"), choice).await?;
                cluster.lose(host).await?;
                format!("restore {}", backup.unwrap_or_default())
            }
            Kind::Damage => self.damage(host, DAMAGEABLE[choice % DAMAGEABLE.len()], rng).await?,
            Kind::FullDisk => {
                self.fill(host).await?;
                "start".to_owned()
            }
            Kind::ReplaceWitness => {
                self.replace_witness(choice % HOMES.len()).await.map(|()| "true".to_owned())?
            }
            Kind::StalledDisk => {
                cluster.run(host, "stall_disk").await?;
                last(rng.random_range(STALL_S)).await;
                "end_stall".to_owned()
            }
            Kind::WrongClock => {
                offset_s = CLOCK_OFFSETS_S[choice % CLOCK_OFFSETS_S.len()];
                cluster.set_clock(host, offset_s)?;
                last(rng.random_range(WRONG_CLOCK_S)).await;
                "true".to_owned()
            }
            Kind::Silence => {
                cluster.is_silent.set(true);
                last(rng.random_range(SILENCE_S)).await;
                "true".to_owned()
            }
        };
        Ok(Fault { kind, host, comeback, offset_s })
    }

    /// A grant begins at the time that its patient's clock showed, so it cannot be expected to work before then.
    pub(super) async fn await_latest_time(&self) {
        tokio::time::sleep_until(self.latest_time.into()).await;
    }

    pub(super) async fn end(
        &mut self,
        Fault { kind, host, comeback, offset_s }: &Fault,
    ) -> Outcome<()> {
        match kind {
            Kind::Partition => self.cluster.lab().await.set(host, Line::Whole),
            Kind::FullDisk => self.resize(host, ROOMY).await?,
            Kind::WrongClock => {
                self.cluster.set_clock(host, 0)?;
                if (1..ACCEPTED_OFFSET_S).contains(offset_s) {
                    let ahead = Duration::from_secs(offset_s.unsigned_abs());
                    self.latest_time = Instant::now() + ahead;
                }
            }
            Kind::Silence => self.cluster.is_silent.set(false),
            _ => {}
        }
        self.cluster.run(host, comeback).await?;
        self.cluster.note(format!("BACK {host}"));
        Ok(())
    }

    /// A host with a damaged file is back when it has repaired that by itself.
    async fn damage(&self, host: &str, pattern: &str, rng: &mut StdRng) -> Outcome<String> {
        let (choice, place, repairs) =
            (rng.random::<u32>() as usize, rng.random(), self.cluster.run(host, "repairs").await?);
        let Some(file) =
            self.pick(host, &format!("/srv/{NETWORK_DIR}/nodes/{pattern}"), choice).await?
        else {
            return Ok("true".to_owned());
        };
        let path = self.disk(host).await.join(file.trim_start_matches("/srv/"));
        let Ok(hash) = self.cluster.run(host, &format!("sha256sum <{file} | cut -c 1-64")).await
        else {
            return Ok("true".to_owned());
        };
        let offset = flip(&path, place).map_err(|error| Failure::file(&path, &error))?;
        self.cluster.note(format!("changed byte {offset} of {file}"));
        Ok(if pattern == CIPHERTEXTS {
            format!("await_content {file} {hash}")
        } else {
            format!("await_repair {repairs}")
        })
    }

    async fn replace_witness(&mut self, home: usize) -> Outcome<()> {
        let ((hospital, stays, _), [old, new]) = (HOMES[home], self.turns[home]);
        self.turns[home].reverse();
        let replace = |name: &str, _: &str| {
            format!(
                "soon carecord home replace-witness {name} {} --with {}",
                organisation(old),
                organisation(new)
            )
        };
        self.cluster.agree_on_home(hospital, [stays, new], replace).await
    }

    /// One of the files on a host that match a pattern.
    async fn pick(&self, host: &str, pattern: &str, choice: usize) -> Outcome<Option<String>> {
        let files = self.cluster.run(host, &format!("ls -d {pattern} 2>/dev/null || true")).await?;
        Ok(choice
            .checked_rem(files.lines().count())
            .and_then(|at| files.lines().nth(at))
            .map(str::to_owned))
    }

    /// A disk cannot shrink below what it holds, and the host writes meanwhile.
    async fn fill(&self, host: &str) -> Outcome<()> {
        let mut attempts = 1..FILL_ATTEMPTS;
        loop {
            let used = self.cluster.run(host, "df --output=used -k /srv | tail -n 1").await?;
            match self.resize(host, &format!("size={used}k")).await {
                Err(_) if attempts.next().is_some() => {}
                filled => return filled,
            }
        }
    }

    async fn resize(&self, host: &str, size: &str) -> Outcome<()> {
        mount(&["-o", &format!("remount,{size}")], &self.disk(host).await).await
    }

    async fn disk(&self, host: &str) -> PathBuf {
        self.cluster.lab().await.disk(host)
    }
}

async fn last(seconds: u64) {
    tokio::time::sleep(Duration::from_secs(seconds)).await;
}

/// Changes the byte at this fraction of a file, and returns its offset.
fn flip(path: &Path, place: f64) -> std::io::Result<u64> {
    let file = std::fs::File::options().read(true).write(true).open(path)?;
    let (offset, mut byte) = ((file.metadata()?.len() as f64 * place) as u64, [0]);
    file.read_exact_at(&mut byte, offset)?;
    file.write_all_at(&[!byte[0]], offset).map(|()| offset)
}
