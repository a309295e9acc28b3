//! Alerts on several hosts, where each organisation's Prometheus scrapes only its own nodes and services.

use std::collections::BTreeSet;
use std::time::{Duration, Instant, SystemTime};

use carecord::error::Outcome;
use futures::future::try_join_all;
use tokio::time::sleep;

use super::prometheus::{Prometheus, minutes};
use crate::Context;
use crate::checks::hosts::{FOUNDERS, founded};
use crate::lab::{Lab, Line};

/// The scrape targets of each founder. The first has a portal and a synchronisation, and the last has no orderer.
const TARGETS: [usize; 4] = [5, 3, 3, 2];
/// Includes the 80 s in which an orderer notices that an idle connection is dead. Nothing shortens those.
const TIMEOUT: Duration = Duration::from_secs(150);
/// Minutes for which a state is held, so that a wrong alert has time to fire.
const HOLD: u32 = 6;
const FIRING: &str = r#"ALERTS{alertstate="firing"}"#;

const ADD_SERVICES: &str = "carecord identity register ehr --role practitioner
carecord identity register alice --role patient
mkdir ~/ehr; echo alice,Patient/1 > ~/patients.csv
echo '{\"resourceType\": \"Patient\", \"id\": \"1\"}' > ~/ehr/all.ndjson
carecord portal add HospitalA
head -c 24 /dev/urandom | base64 > ~/passphrase
carecord backup create --to ~/backups --passphrase-file ~/passphrase";
const START_SERVICES: &str = "carecord network up --detach
carecord sync ~/ehr --patients ~/patients.csv --as ehr &>> ~/sync.log &
until grep -qsx $! $CARECORD_DIR/services/HospitalA/sync-EHR.pid; do sleep 1; done";
const KILL_SERVICES: &str =
    "cd $CARECORD_DIR; kill $(cat portals/HospitalA/pid services/HospitalA/sync-EHR.pid)";
const ORDERER: (&str, &str) =
    ("carecord network down --node orderer", "carecord network up --detach");
const PEER: (&str, &str) = ("carecord network down --node peer", "carecord network up --detach");
const BACKUPS: (&str, &str) = (
    "carecord backup schedule --to ~/backups --passphrase-file ~/passphrase --every 10s; mv ~/backups ~/unmounted",
    "carecord backup schedule --off; carecord backup create --to ~/other-backups --passphrase-file ~/passphrase",
);
/// With so many records, every pair of the other members holds two shares of one.
const STORE: &str = "for _ in {1..30}; do carecord record add ~/patients.csv --as alice; done";
/// Changes one byte of the first block.
const DAMAGE: &str = "printf X | dd of=$(ls $CARECORD_DIR/nodes/peer/data/ledgers/care/blocks/*.log) bs=1 seek=34 conv=notrunc";

const WITNESSES: [&str; 2] = ["insurer", "research"];
const CREATE_HOME: &str = "carecord home create HospitalA --witness Insurer,Research";
const ACCEPT_HOME: &str =
    "until carecord home accept HospitalA --witness Insurer,Research; do sleep 1; done";
const CREATE_CIRCLE: &str = "carecord circle create HospitalA --out HospitalA.circle";
const JOIN_CIRCLE: &str =
    "until test -s HospitalA.circle; do sleep 1; done; carecord circle join HospitalA.circle";
/// Has a result when the first hospital's three channels work, and have their descriptions.
const ALL_AVAILABLE: &str = r#"count(carecord_records_available == 1 and on (channel) carecord_channel_info{description=~"the main channel care|the home channel of HospitalA|the circle of (HospitalA and Insurer|Insurer and HospitalA)"}) == 3"#;
const CLAIMS_ALERT: &str = r#"ALERTS{alertstate="firing",alertname="CarecordClaimsUnavailable"}"#;
const PAGES: &str = r#"ALERTS{alertstate="firing",severity="critical"}"#;

/// Faults with a home channel and a circle, and whether each pages the first hospital. All of them stop the circle.
const FAULTS_OF_SEVERAL_CHANNELS: [(&str, Cause, bool); 3] = [
    ("the insurer's outage", Cause::Partition("insurer"), false),
    ("both witnesses of a home channel", Cause::Commands(&WITNESSES, PEER), true),
    ("a partition of the hospital", Cause::Partition("hospital-a"), true),
];

enum Cause {
    /// The commands that cause and repair the fault on each of these hosts.
    Commands(&'static [&'static str], (&'static str, &'static str)),
    Partition(&'static str),
    /// Records are stored while this host's peer is down.
    MissedShares(&'static str),
}

/// Each fault, and all the alerts that it must fire: host, alert and node.
const FAULTS: [(&str, Cause, &[&str]); 9] = [
    ("no fault", Cause::Commands(&[], ("", "")), &[]),
    (
        "one orderer",
        Cause::Commands(&["insurer"], ORDERER),
        &[
            "hospital-a OrdererQuorumAtRisk",
            "hospital-b OrdererQuorumAtRisk",
            "insurer NodeDown orderer",
        ],
    ),
    (
        "two orderers",
        Cause::Commands(&["hospital-b", "insurer"], ORDERER),
        &[
            "hospital-a OrdererNoLeader",
            "hospital-b NodeDown orderer",
            "insurer NodeDown orderer",
            "hospital-a RecordsUnavailable",
            "hospital-b RecordsUnavailable",
            "insurer RecordsUnavailable",
            "research RecordsUnavailable",
        ],
    ),
    (
        "portal and sync",
        Cause::Commands(&["hospital-a"], (KILL_SERVICES, START_SERVICES)),
        &["hospital-a ServiceDown"],
    ),
    (
        "a failing sync",
        Cause::Commands(&["hospital-a"], ("mv ~/patients.csv ~/lost", "mv ~/lost ~/patients.csv")),
        &["hospital-a ServiceUnhealthy"],
    ),
    (
        "a partition",
        Cause::Partition("insurer"),
        &[
            "hospital-a OrdererQuorumAtRisk",
            "hospital-b OrdererQuorumAtRisk",
            "insurer OrdererNoLeader",
            "insurer RecordsUnavailable",
            // These take 30 minutes, which are 90 s here. The orderer's alert may come before or after them.
            "hospital-a RecordsAtRisk",
            "hospital-b RecordsAtRisk",
            "research RecordsAtRisk",
        ],
    ),
    (
        "two key-share holders",
        Cause::Commands(&["insurer", "research"], PEER),
        &[
            "insurer NodeDown peer",
            "research NodeDown peer",
            "hospital-a RecordsUnavailable",
            "hospital-b RecordsUnavailable",
            "insurer RecordsUnavailable",
            "research RecordsUnavailable",
        ],
    ),
    (
        "too few shares",
        Cause::MissedShares("research"),
        &[
            "research NodeDown peer",
            "research RecordsUnavailable",
            "hospital-a RecordsAtRisk",
            "hospital-b RecordsAtRisk",
            "insurer RecordsAtRisk",
            "hospital-a RecordsUnderReplicated peer",
            "hospital-b RecordsUnderReplicated peer",
            "insurer RecordsUnderReplicated peer",
        ],
    ),
    ("an overdue backup", Cause::Commands(&["hospital-a"], BACKUPS), &["hospital-a BackupOverdue"]),
];

struct Consortium {
    lab: Lab,
    servers: Vec<Prometheus>,
}

/// What fired for each fault, and whether that was right.
pub(super) async fn watch(context: &Context) -> Outcome<Vec<(String, bool)>> {
    let (lab, mut servers) = (founded(context).await?, Vec::new());
    lab.run(FOUNDERS[0], ADD_SERVICES).await?;
    lab.run(FOUNDERS[0], START_SERVICES).await?;
    for (host, targets) in FOUNDERS.into_iter().zip(TARGETS) {
        servers.push(Prometheus::on_host(&lab, host, targets).await?);
    }
    let (consortium, mut seen) = (Consortium { lab, servers }, Vec::new());
    for (what, cause, expected) in &FAULTS {
        let expected = BTreeSet::from_iter(expected.iter().map(|it| (*it).to_owned()));
        let begun = SystemTime::now();
        consortium.set(cause, true).await?;
        let in_time = consortium.reaches(&expected).await?;
        sleep(minutes(HOLD)).await;
        consortium.set(cause, false).await?;
        let is_resolved = consortium.reaches(&BTreeSet::new()).await?;
        let fired = consortium.fired(Some(begun)).await?;
        let pages = consortium.pages(begun).await?;
        let is_right =
            in_time && is_resolved && fired == expected && pages.iter().all(|count| *count <= 1);
        let (mark, fired) = (if is_right { "" } else { " (WRONG)" }, Vec::from_iter(fired));
        seen.push((format!("on hosts, {what}{mark}: [{}]", fired.join(", ")), is_right));
    }
    // This alert lasts an hour, so no later step compares all alerts.
    consortium.lab.run("research", DAMAGE).await?;
    let is_found =
        consortium.reaches(&BTreeSet::from(["research DamageFound peer".to_owned()])).await?;
    seen.push((
        format!("on hosts, a damaged segment: {:?}", consortium.fired(None).await?),
        is_found,
    ));
    for query in super::dashboard::queries_for_hosts() {
        if consortium.servers[0].now(&query).await?.is_empty() {
            seen.push((format!("the dashboard's {query} gives no data (WRONG)"), false));
        }
    }
    consortium.add_channels().await?;
    for (what, cause, is_paged) in &FAULTS_OF_SEVERAL_CHANNELS {
        let (pages, in_time) = consortium.pages_for(cause, *is_paged).await?;
        let is_right =
            in_time && pages[0] == usize::from(*is_paged) && pages.iter().all(|count| *count <= 1);
        let mark = if is_right { "" } else { " (WRONG)" };
        seen.push((format!("on hosts, {what}{mark}: pages at each host {pages:?}"), is_right));
    }
    Ok(seen)
}

impl Consortium {
    async fn set(&self, cause: &Cause, is_broken: bool) -> Outcome<()> {
        match cause {
            Cause::Partition(host) => {
                self.lab.set(host, if is_broken { Line::Cut } else { Line::Whole })
            }
            Cause::MissedShares(host) => {
                self.lab.run(host, if is_broken { PEER.0 } else { PEER.1 }).await?;
                self.lab.run(FOUNDERS[0], if is_broken { STORE } else { "true" }).await?;
            }
            Cause::Commands(hosts, (fault, repair)) => {
                let script: &str = if is_broken { fault } else { repair };
                try_join_all(hosts.iter().map(|host| self.lab.run(host, script))).await?;
            }
        }
        Ok(())
    }

    /// Gives the first hospital a home channel and a circle.
    async fn add_channels(&self) -> Outcome<()> {
        let accepted = WITNESSES.map(|host| self.lab.run(host, ACCEPT_HOME));
        tokio::try_join!(self.lab.run(FOUNDERS[0], CREATE_HOME), try_join_all(accepted))?;
        let joined = self.lab.run(FOUNDERS[0], JOIN_CIRCLE);
        tokio::try_join!(self.lab.run("insurer", CREATE_CIRCLE), joined).map(drop)
    }

    /// The pages of each host during a fault, and whether the first hospital's alerts came and went in time.
    async fn pages_for(&self, cause: &Cause, is_paged: bool) -> Outcome<(Vec<usize>, bool)> {
        let mut in_time = self.hospital_has(ALL_AVAILABLE, true).await?;
        let begun = SystemTime::now();
        self.set(cause, true).await?;
        in_time &= self.hospital_has(CLAIMS_ALERT, true).await?;
        in_time &= self.hospital_has(PAGES, is_paged).await?;
        sleep(minutes(HOLD)).await;
        self.set(cause, false).await?;
        for server in &self.servers {
            in_time &= Self::has(server, PAGES, false).await?;
        }
        in_time &= self.hospital_has(CLAIMS_ALERT, false).await?;
        Ok((self.pages(begun).await?, in_time))
    }

    /// How many critical alerts have fired at each host since `begun`.
    async fn pages(&self, begun: SystemTime) -> Outcome<Vec<usize>> {
        let mut counts = Vec::new();
        for server in &self.servers {
            counts.push(server.since(begun, PAGES).await?.len());
        }
        Ok(counts)
    }

    /// Waits until `query` has a result, or has none, at the first hospital.
    async fn hospital_has(&self, query: &str, has_result: bool) -> Outcome<bool> {
        Self::has(&self.servers[0], query, has_result).await
    }

    /// Returns false after the timeout.
    async fn has(server: &Prometheus, query: &str, has_result: bool) -> Outcome<bool> {
        let begun = Instant::now();
        while server.now(query).await?.is_empty() == has_result {
            if begun.elapsed() > TIMEOUT {
                return Ok(false);
            }
            sleep(minutes(1)).await;
        }
        Ok(true)
    }

    /// Whether exactly the alerts `expected` fire before the timeout.
    async fn reaches(&self, expected: &BTreeSet<String>) -> Outcome<bool> {
        let begun = Instant::now();
        while begun.elapsed() < TIMEOUT {
            if self.fired(None).await? == *expected {
                return Ok(true);
            }
            sleep(minutes(1)).await;
        }
        Ok(false)
    }

    /// The alerts that have fired since `begun`, or that fire now.
    async fn fired(&self, begun: Option<SystemTime>) -> Outcome<BTreeSet<String>> {
        let mut fired = BTreeSet::new();
        for (host, server) in FOUNDERS.iter().zip(&self.servers) {
            let alerts = match begun {
                Some(begun) => server.since(begun, FIRING).await?,
                None => server.now(FIRING).await?,
            };
            for alert in alerts {
                let name = alert.label("alertname").trim_start_matches("Carecord");
                fired
                    .insert(format!("{host} {name} {}", alert.label("node")).trim_end().to_owned());
            }
        }
        Ok(fired)
    }
}
