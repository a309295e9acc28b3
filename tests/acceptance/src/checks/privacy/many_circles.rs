//! One insurer with fifty hospitals: what its peer takes before and after it has a circle with each.

use std::time::{Duration, Instant};

use carecord::chain;
use carecord::error::Outcome;
use carecord::session::from_sdk;
use carecord_health::claims::terms::{Schedule, Terms};
use carecord_health::token::Currency;
use carecord_health::vocabulary::Unscheduled;
use carecord_sdk::health::{Person, random_id};
use futures::future::try_join_all;

use super::town::Town;
use crate::registered::register_on;
use crate::trial::{CHANNEL, Trial, process};
use crate::{Context, Finding};

const CIRCLES: usize = 50;
const PEER: &str = "i";
const REST: Duration = Duration::from_secs(10);
const LOAD: Duration = Duration::from_secs(10);
const IN_FLIGHT: usize = 200;
const MIB_EACH_MAX: f64 = 2.0;
const CORE_SHARE_MAX: f64 = 0.05;
const START_MAX_S: f64 = 10.0;
/// Blocks are a fiftieth as full, and fifty hospitals' peers share this machine.
const RATE_RATIO_MIN: f64 = 0.1;

/// What the insurer's peer takes at rest.
struct Idle {
    start_s: f64,
    mib: f64,
    core_share: f64,
    /// The same of one orderer.
    orderer_share: f64,
}

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let count = context.scaled(CIRCLES, 3);
    let names = Vec::from_iter((0..count).map(|number| format!("H{number:02}")));
    let hospitals = Vec::from_iter(names.iter().map(String::as_str));
    let mut town = Town::up(context, "many-circles", &hospitals, &["I"]).await?;
    let alone = Idle::of(&town.trial).await?;
    for hospital in &hospitals {
        town.run(&format!("circle create {hospital}")).await?;
    }
    town.trial.reopen()?;
    let (session, mut clerks) = (town.trial.session(), Vec::new());
    for circle in session.file().circles(CHANNEL, "I") {
        clerks
            .extend(register_on(session, &circle.name, &[session.file().user("clerk-I")?]).await?);
    }
    let many = Idle::of(&town.trial).await?;
    let (one, all) = (rate(&clerks[..1]).await?, rate(&clerks).await?);
    let loaded = town.trial.node_pss_bytes(session.file().node(PEER)?)? >> 20;
    let ok = (many.mib - alone.mib) / count as f64 <= MIB_EACH_MAX
        && many.core_share <= CORE_SHARE_MAX
        && many.start_s <= START_MAX_S
        && all >= one * RATE_RATIO_MIN;
    let figure = format!(
        "without circles {alone}; with {count}: {many}; {all:.0} tx/s over all, {one:.0} in one ({:.2}), and {loaded} MiB after that",
        all / one
    );
    Ok(context.scale_remark(Finding::new(figure, ok), &format!("{count} circles")))
}

/// Plans that are registered each second, in these circles in turn.
async fn rate(clerks: &[Person]) -> Outcome<f64> {
    let terms = Terms {
        currency: Currency::Euro,
        deductible: 0,
        coinsurance_bps: 0,
        outside_bps: None,
        out_of_pocket_max: None,
        unscheduled: Unscheduled::Charge,
        filing_days: 1,
    };
    let schedule = Schedule {
        salt: random_id().map_err(|error| from_sdk(&error))?,
        services: vec![],
        excluded: vec![],
    };
    let begun = Instant::now();
    let workers = clerks.iter().cycle().take(IN_FLIGHT).map(async |clerk| {
        let mut done = 0_u32;
        while begun.elapsed() < LOAD {
            clerk.register_plan(terms.clone(), &schedule, vec![], [0; 32]).await?;
            done += 1;
        }
        Ok(done)
    });
    let done: u32 = try_join_all(workers).await.map_err(|error| from_sdk(&error))?.iter().sum();
    Ok(f64::from(done) / begun.elapsed().as_secs_f64())
}

impl Idle {
    /// Kills the peer, starts it until it serves all its channels, and lets it rest.
    async fn of(trial: &Trial) -> Outcome<Self> {
        let (session, file) = (trial.session(), trial.session().file());
        let (peer, orderer) = (file.node(PEER)?, file.node("orderer1")?);
        trial.kill(&[PEER]).await?;
        let begun = Instant::now();
        trial.spawn(peer)?;
        for channel in &file.channels {
            while chain::height(session, peer, &channel.name).await.is_err()
                && begun.elapsed() < REST * 6
            {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        }
        let start_s = begun.elapsed().as_secs_f64();
        tokio::time::sleep(REST).await;
        let spent = |node| {
            process(node).map(|it| it.cpu().unwrap_or_default().as_secs_f64() / REST.as_secs_f64())
        };
        let before = (spent(peer)?, spent(orderer)?);
        tokio::time::sleep(REST).await;
        let mib = (trial.node_pss_bytes(peer)? >> 20) as f64;
        Ok(Self {
            start_s,
            mib,
            core_share: spent(peer)? - before.0,
            orderer_share: spent(orderer)? - before.1,
        })
    }
}

impl std::fmt::Display for Idle {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { start_s, mib, .. } = self;
        let [peer, orderer] = [self.core_share, self.orderer_share].map(|share| share * 100.0);
        write!(
            f,
            "started in {start_s:.1} s, idle at {mib} MiB and {peer:.1} % of a core (an orderer {orderer:.1} %)"
        )
    }
}
