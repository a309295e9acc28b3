//! `carecord network check`.

use std::path::PathBuf;

use clap::Args;
use futures::future::join_all;
use serde::Serialize;
use serde_json::json;

use crate::admin::member_status::{self, Line, Seen};
use crate::cli::host;
use crate::cli::target::Folder;
use crate::codes::Code;
use crate::consortium::founding::{self, Charter, Member};
use crate::error::{Failure, Outcome};
use crate::output::{Output, table};
use crate::session::Session;
use crate::state::host::newest_kept;

#[derive(Debug, Args)]
pub(in crate::cli) struct Check {
    #[command(flatten)]
    folder: Folder,
    /// Network file that this host has not joined yet. Only DNS names and ports are then checked.
    file: Option<PathBuf>,
    /// Name of the channel. Default: the network's first channel.
    #[arg(short = 'C', long, env = "CARECORD_CHANNEL")]
    channel: Option<String>,
}

#[derive(Serialize)]
struct Row {
    member: String,
    address: String,
    ok: bool,
    found: String,
}

impl Check {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let (all, seen) = self.members().await?;
        let asked = all.iter().flat_map(|member| {
            member.addresses().map(|address| row(member, address, seen.as_deref()))
        });
        let rows = join_all(asked).await;
        let remarks = founding::remarks(&all);
        output.result(
            &json!({"schema": "carecord.check/v1", "addresses": rows, "remarks": remarks}),
            || {
                let verdict = |ok| if ok { "ok" } else { "!!" }.to_owned();
                let lines = rows.iter().map(|it| {
                    [verdict(it.ok), it.member.clone(), it.address.clone(), it.found.clone()]
                });
                format!(
                    "{}\n{}",
                    table(["", "MEMBER", "ADDRESS", "FOUND"], lines),
                    remarks.join("\n")
                )
            },
        );
        match rows.iter().filter(|row| !row.ok).count() {
            0 => Ok(()),
            wrong => Err(Failure::new(
                Code::Unhealthy,
                format!("{wrong} of {} addresses failed the check", rows.len()),
            )
            .hint("docs/operate/hosts.md says which ports must be open to whom")),
        }
    }

    /// The members, and what their nodes show if this host has joined them.
    async fn members(&self) -> Outcome<(Vec<Member>, Option<Vec<Seen>>)> {
        if let Some(path) = &self.file {
            return Ok((Charter::read(path)?.members(), None));
        }
        let session = Session::open(&self.folder.dir)?;
        host::required(session.file(), "`carecord network status` shows the details")?;
        let channel = session.file().channel(self.channel.as_deref());
        let channel = channel.map_err(|it| {
            it.hint("before joining, name the network file: `carecord network check FILE`")
        })?;
        Ok((
            Member::all_of(&newest_kept(&channel.genesis_file)?.1),
            Some(member_status::seen(&session, channel).await),
        ))
    }
}

async fn row(member: &Member, address: &str, seen: Option<&[Seen]>) -> Row {
    let node = seen.into_iter().flatten().find(|it| it.address == address);
    let (ok, found) = match (member_status::line(address).await, node) {
        (Line::Broken(why), _) => (false, why),
        (Line::Refused, _) if seen.is_none() => {
            (true, "the host answers; nothing listens yet".to_owned())
        }
        (Line::Refused, _) => (false, "the host answers, and nothing listens".to_owned()),
        (Line::Open, Some(Seen { problem: Some(problem), .. })) => (false, problem.clone()),
        (Line::Open, Some(_)) => (true, "certificate, clock and first block are right".to_owned()),
        (Line::Open, None) => (true, "open".to_owned()),
    };
    Row { member: member.name.clone(), address: address.to_owned(), ok, found }
}
