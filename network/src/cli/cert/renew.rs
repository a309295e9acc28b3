//! `carecord cert renew`.

use clap::Args;
use serde_json::json;

use crate::cli::channel::proposed;
use crate::cli::host;
use crate::cli::target::Folder;
use crate::codes::Code;
use crate::consortium::renewal::{self, Renewed};
use crate::error::{Failure, Outcome};
use crate::output::{Output, Step, table};
use crate::session::Session;

#[derive(Debug, Args)]
pub(in crate::cli) struct Renew {
    #[command(flatten)]
    folder: Folder,
    /// Renew the certificates of every node, one node at a time.
    #[arg(long, conflicts_with = "node")]
    all: bool,
    /// Renew every certificate that is due and keep the keys, as automatic renewal does.
    #[arg(long, conflicts_with_all = ["all", "node", "user", "days", "out"])]
    due: bool,
    /// Node whose certificates are renewed. Repeatable.
    #[arg(long, value_name = "NODE")]
    node: Vec<String>,
    /// User whose certificates are renewed. The signing key is kept, so the registration stays valid. Repeatable.
    #[arg(long, value_name = "USER")]
    user: Vec<String>,
    /// Validity of the new certificates in days, at most that of the CA. Default: 365. A running CA sets the validity
    /// itself.
    #[arg(long)]
    days: Option<u32>,
    /// For an orderer in a multi-host network: file for the configuration update that announces its next certificate.
    #[arg(long, value_name = "FILE", requires = "node", conflicts_with = "user")]
    out: Option<std::path::PathBuf>,
}

// === impl Renew ===

impl Renew {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let session = Session::open(&self.folder.dir)?;
        if self.due {
            return renew_due(&session, output).await;
        }
        let file = session.file();
        let nodes: Vec<_> = match self.all {
            true => file.nodes.iter().collect(),
            false => self.node.iter().map(|name| file.own_node(name)).collect::<Outcome<_>>()?,
        };
        let users: Vec<_> = self.user.iter().map(|name| file.user(name)).collect::<Outcome<_>>()?;
        if nodes.is_empty() && users.is_empty() {
            return Err(Failure::new(Code::Argument, "no node or user is named").hint(
                "give --all for every node, --node NAME for one node, or --user NAME for a user",
            ));
        }
        let _lock = renewal::lock(session.dir())?;
        if let Some(out) = &self.out {
            host::required(file, "omit --out: all required signers are in this network directory")?;
            let ([node], true) = (&nodes[..], nodes.iter().all(|it| it.role == "orderer")) else {
                return Err(Failure::new(Code::Argument, "--out works with a single orderer only"));
            };
            let (current, proposal) = renewal::propose(&session, node, self.days).await?;
            return proposed(&current, &proposal, out, output);
        }
        let mut tally = Tally::default();
        for node in nodes {
            let step = output.step(&node.name);
            let result = renewal::node(&session, node, self.days).await;
            tally.add(format!("--node {}", node.name), &node.name, result, step);
        }
        for user in users {
            let name = file.full_name(user);
            let step = output.step(&name);
            let result = renewal::user(&session, user, self.days).await;
            tally.add(format!("--user {name}"), &name, result, step);
        }
        tally.show(output);
        tally.verdict()
    }
}

async fn renew_due(session: &Session, output: Output) -> Outcome<()> {
    let mut tally = Tally::default();
    for (name, result) in renewal::due(session).await? {
        tally.add("--due".to_owned(), &name, result, output.step(&name));
    }
    tally.show(output);
    tally.verdict().and(renewal::refresh_crls(session).await)
}

/// What has come of each who was named: one who fails keeps nobody from new certificates.
#[derive(Default)]
struct Tally {
    renewed: Vec<(String, i64)>,
    failed: Vec<Refusal>,
}

/// Who was not renewed, how the command names them, and why.
struct Refusal {
    name: String,
    argument: String,
    failure: Failure,
}

// === impl Tally ===

impl Tally {
    fn add(&mut self, argument: String, name: &str, result: Outcome<Renewed>, step: Step) {
        let name = name.to_owned();
        match result {
            Ok(until) => {
                step.done(until.from.said());
                self.renewed.push((name, until.unix_s));
            }
            Err(failure) => {
                step.end(false, "not renewed");
                self.failed.push(Refusal { name, argument, failure });
            }
        }
    }

    fn show(&self, output: Output) {
        let now = crate::host::bringup::now_unix_s();
        let renewed = self.renewed.iter();
        let rows: Vec<_> = renewed
            .clone()
            .map(|(name, until)| json!({"name": name, "not_after_unix_s": until}))
            .collect();
        let failed: Vec<_> = self
            .failed
            .iter()
            .map(|one| json!({"name": one.name, "code": one.failure.code(), "cause": one.failure.cause()}))
            .collect();
        let value = json!({"schema": "carecord.renewed/v1", "renewed": rows, "failed": failed});
        if self.renewed.is_empty() {
            if self.failed.is_empty() {
                output.result(&value, || "no certificate is due for renewal".to_owned());
            }
            return;
        }
        output.result(&value, || {
            let rows =
                renewed.map(|(name, until)| [name.clone(), super::shown(*until, until - now)]);
            table(["RENEWED", "UNTIL"], rows)
        });
    }

    /// The failure of the only one who was named, or a list of all.
    fn verdict(mut self) -> Outcome<()> {
        let all = self.failed.len() + self.renewed.len();
        if self.failed.len() == 1 && all == 1 {
            return Err(self.failed.remove(0).failure);
        }
        if self.failed.is_empty() {
            return Ok(());
        }
        let mut cause = format!("{} of {all} are not renewed", self.failed.len());
        for one in &self.failed {
            let (code, why) = (one.failure.code(), one.failure.cause());
            cause.push_str(&format!("\n  {}: {code}: {why}", one.name));
        }
        let mut again: Vec<&str> = self.failed.iter().map(|one| one.argument.as_str()).collect();
        again.dedup();
        Err(Failure::new(Code::Renew, cause).hint(format!(
            "fix that, then renew the rest: `carecord cert renew {}`",
            again.join(" ")
        )))
    }
}
