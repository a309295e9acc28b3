//! Starts a peer and an orderer on a ledger, and on one that is ten times as long.

mod history;
mod raft_log;

use std::time::{Duration, Instant};

use carecord::chain;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::session::{Session, takes_connections};
use carecord::state::NodeEntry;

use super::consortium::{USER, node, organisation};
use super::spent::counter;
use crate::checks::speed::median;
use crate::trial::{CHANNEL, Trial, process};
use crate::{Context, Finding};

const SHORT_TRANSACTIONS: usize = 200_000;
const ROUNDS: usize = 5;
const RATIO_MAX: f64 = 1.5;
/// What a start may read. Unlike its duration, this can be judged on a busy machine. The longer log is always larger.
const READ_MIB_MAX: f64 = 10.0;
const MIB: f64 = (1 << 20) as f64;
const PEER: &str = "peer";
const ORDERER: &str = "orderer";
/// The orderer's first start reads and verifies its whole log.
const TIMEOUT: Duration = Duration::from_secs(1_800);
const POLL: Duration = Duration::from_millis(1);

/// From the start of a node's process until it has delivered its newest block.
struct Start {
    ms: f64,
    peak_mib: f64,
    read_mib: f64,
}

/// A stopped network with a long ledger.
struct Aged {
    trial: Trial,
    height: u64,
}

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let short = context.scaled(SHORT_TRANSACTIONS, 4_000);
    let networks = [Aged::new(context, short).await?, Aged::new(context, 10 * short).await?];
    let finding = compare(context, &networks, PEER).await?;
    let finding = finding.and(compare(context, &networks, ORDERER).await?);
    Ok(context.scale_remark(finding, &format!("{} transactions against {short}", 10 * short)))
}

async fn compare(context: &Context, networks: &[Aged; 2], name: &str) -> Outcome<Finding> {
    let mut starts = [Vec::new(), Vec::new()];
    for round in 0..ROUNDS {
        for side in [round % 2, 1 - round % 2] {
            starts[side].push(networks[side].start(name).await?);
        }
    }
    let medians = |of: fn(&Start) -> f64| starts.each_ref().map(|it| median(it.iter().map(of)));
    let (ms, peak, read) =
        (medians(|it| it.ms), medians(|it| it.peak_mib), medians(|it| it.read_mib));
    let (time, memory) = (ms[1] / ms[0], peak[1] / peak[0]);
    let figure = format!(
        "{name}: {time:.2} times the time ({:.0} ms), {memory:.2} times the memory ({:.0} MiB), {:.1} MiB read",
        ms[1], peak[1], read[1]
    );
    let ok = context.in_time(time, RATIO_MAX) && memory <= RATIO_MAX && read[1] <= READ_MIB_MAX;
    Ok(Finding::new(figure, ok))
}

impl Aged {
    async fn new(context: &Context, transactions: usize) -> Outcome<Self> {
        let name = format!("old-ledger-{transactions}");
        let trial = Trial::without_homes(context, &name, &topology()).await?;
        trial.run(&["network", "down"], TIMEOUT).await?;
        history::append(trial.session(), transactions).map_err(|error| {
            Failure::new(Code::Short, format!("cannot lengthen the ledger: {error}"))
        })?;
        // The orderer verifies the new blocks in this start. Then both nodes must continue the chain.
        let seconds = TIMEOUT.as_secs().to_string();
        trial.run(&["network", "up", "--detach", "--timeout", &seconds], TIMEOUT).await?;
        trial
            .run(&["tx", "submit", "--as", USER, "bench", "put", "last", "value"], TIMEOUT)
            .await?;
        let height = trial.agreed().await?.height;
        trial.run(&["network", "down"], TIMEOUT).await?;
        Ok(Self { trial, height })
    }

    async fn start(&self, name: &str) -> Outcome<Start> {
        let session = Session::open(self.trial.dir())?;
        let (node, begun) = (session.file().node(name)?, Instant::now());
        self.trial.spawn(node)?;
        while !self.serves(&session, node).await {
            if process(node).is_err() || begun.elapsed() > TIMEOUT {
                return Err(Failure::new(Code::Short, "it does not serve its ledger").at(name));
            }
            tokio::time::sleep(POLL).await;
        }
        let start = Start {
            ms: begun.elapsed().as_secs_f64() * 1e3,
            peak_mib: counter(node, "status", "VmHWM:")? / 1024.0,
            read_mib: counter(node, "io", "rchar:")? / MIB,
        };
        process(node)?.stop(name, TIMEOUT).map(|()| start)
    }

    async fn serves(&self, session: &Session, node: &NodeEntry) -> bool {
        takes_connections(node)
            && chain::tip(session, node, CHANNEL).await.is_ok_and(|it| it.height == self.height)
    }
}

fn topology() -> String {
    let members = [organisation("Orderer", "orderer"), organisation("Hospital", "peer")].concat();
    let nodes = [node(ORDERER, "Orderer"), node(PEER, "Hospital")].concat();
    format!(
        "name = 'old-ledger'\n{members}{nodes}\
         [[channels]]\nname = '{CHANNEL}'\norganisations = ['Hospital']\norderers = ['{ORDERER}']\n\
         [[channels.chaincodes]]\nname = 'bench'\nversion = '1.0'\n\
         [[users]]\nname = '{USER}'\norganisation = 'Hospital'\nrole = 'practitioner'\n"
    )
}
