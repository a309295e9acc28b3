//! What commands on a host of several have in common.

use std::io::Write;
use std::path::PathBuf;

use clap::ArgMatches;
use futures::FutureExt;

use super::in_runtime;
use crate::admin::configuring::joined;
use crate::admin::{configuring, member_status};
use crate::codes::Code;
use crate::consortium::founding::{self, Member};
use crate::error::{Failure, Outcome};
use crate::host::verdict::maintained_channels;
use crate::output::{Output, table};
use crate::session::Session;
use crate::state::{NetworkFile, UserEntry};

/// Commands that work on this machine's files and processes alone.
const LOCAL: [&[&str]; 7] = [
    &["backup"],
    &["debug"],
    &["network", "down"],
    &["network", "downtime-reader"],
    &["network", "remove"],
    &["network", "run"],
    &["org", "new"],
];

/// A gateway reports another member's absence under several of its codes.
const GATEWAY_CODES: &str = "CR-GW-";

/// The folder of a command that speaks to a network.
pub(super) struct Host(PathBuf);

impl Host {
    pub(super) fn of(mut matches: &ArgMatches) -> Option<Self> {
        let (mut names, mut dir) = (Vec::new(), None);
        while let Some((name, below)) = matches.subcommand() {
            names.push(name);
            dir = below.try_get_one::<PathBuf>("dir").ok().flatten().or(dir);
            matches = below;
        }
        dir.filter(|_| !LOCAL.iter().any(|local| names.starts_with(local))).cloned().map(Self)
    }

    fn open(&self) -> Option<Session> {
        Session::open(&self.0).ok()
    }
}

/// Runs a command. Before it, a host learns who the members are; if it fails for want of orderers, it says who is missing.
pub(super) fn around(
    host: Option<Host>,
    output: Output,
    command: impl FnOnce() -> Outcome<()>,
) -> Outcome<()> {
    let Some(session) = host.as_ref().and_then(Host::open) else { return command() };
    if !session.file().is_host() {
        // A whole network learns the channels that other tools have joined its peers to. A host joins by `network join`.
        if !joined::unrecorded(session.file()).is_empty() {
            in_runtime(joined::record_all(&session).map(Ok))?;
        }
        drop(session);
        return command();
    }
    in_runtime(async {
        configuring::follow(&session).await;
        crate::consortium::renewal::automatic::start_in_command(&session, output).await;
        Ok(())
    })?;
    command().map_err(|failure| {
        let session = host
            .filter(|_| {
                failure.is_of_outage()
                    || failure.is_of_record()
                    || failure.code().starts_with(GATEWAY_CODES)
            })
            .and_then(|host| host.open());
        let Some(session) = session else { return failure };
        match in_runtime(async { Ok(cause_in_network(&session, &failure).await) }) {
            Ok(Some(hint)) => failure.hint(hint),
            _ => failure,
        }
    })
}

/// A hint for a failure that is due to the other members, or to the line to them.
async fn cause_in_network(session: &Session, failure: &Failure) -> Option<String> {
    let is_of_ordering =
        [Code::Submit, Code::Deadline].iter().any(|code| failure.code() == code.text());
    let mut causes = Vec::new();
    if session.is_cut_off().await {
        causes.push("this host is cut off: it reaches no peer of another member".to_owned());
    }
    if is_of_ordering {
        causes.extend(lack_of_orderers(session).await);
    }
    if !causes.is_empty() && crate::consortium::downtime::is_enabled(session.dir()) {
        causes.push("clinicians can read the downtime copy in the portal".to_owned());
    }
    let next = match is_of_ordering {
        true => "The transaction may still be ordered, so check before you repeat it",
        false => "`carecord network check` tests the line to each of them",
    };
    (!causes.is_empty()).then(|| format!("{}. {next}", causes.join("; ")))
}

/// That of the first channel that lacks any.
pub(super) async fn lack_of_orderers(session: &Session) -> Option<String> {
    for channel in maintained_channels(session).await {
        if let Some(lack) = member_status::lack_of_orderers(session, channel).await {
            return Some(lack);
        }
    }
    None
}

/// Fails unless the folder is a host's; `instead` is what serves in one that holds a whole network.
pub(super) fn required(file: &NetworkFile, instead: &str) -> Outcome<()> {
    match file.is_host() {
        true => Ok(()),
        false => Err(Failure::new(
            Code::OtherForm,
            "this directory holds a whole network, not one host of a multi-host network",
        )
        .hint(instead)),
    }
}

/// Fails if it is; `instead` is what serves there.
pub(super) fn refused(file: &NetworkFile, instead: &str) -> Outcome<()> {
    match file.is_host() {
        true => Err(Failure::new(
            Code::OtherForm,
            "this directory holds one organisation, and no keys of the others",
        )
        .hint(instead)),
        false => Ok(()),
    }
}

/// The administrator who is `named`; a host has one who need not be.
pub(super) fn signer<'a>(file: &'a NetworkFile, named: Option<&str>) -> Outcome<&'a UserEntry> {
    match (named, file.organisations.first()) {
        (Some(name), _) => file.user(name),
        (None, Some(own)) if file.is_host() => file.admin(&own.name),
        _ => Err(Failure::new(Code::Argument, "no signer is named")
            .hint("name an administrator with --as")),
    }
}

/// The words that were `given`, or else one line of standard input after `question`.
pub(super) fn heard(given: Option<String>, question: &str) -> Outcome<String> {
    if let Some(words) = given {
        return Ok(words);
    }
    let _ = write!(std::io::stderr(), "{question}: ");
    let mut line = String::new();
    std::io::stdin()
        .read_line(&mut line)
        .map_err(|error| Failure::file("standard input".as_ref(), &error))?;
    if !std::io::IsTerminal::is_terminal(&std::io::stdin()) {
        let _ = writeln!(std::io::stderr());
    }
    Ok(line)
}

/// Who is on a channel, and what follows from their number.
pub(super) fn members_table(members: &[Member]) -> String {
    let rows = members.iter().map(|member| {
        let orders = if member.orderer.is_some() { "yes" } else { "no" };
        let [msp_id, address] =
            [member.msp_id(), member.peers.join(", ")].map(|it| it.escape_debug().to_string());
        [member.name.clone(), msp_id, address, orders.to_owned(), member.ca_hash()]
    });
    let table = table(["MEMBER", "MSP", "PEER", "ORDERS", "CA (SHA-256)"], rows);
    format!("{table}\n{}", founding::remarks(members).join("\n"))
}

/// The same for programs.
pub(super) fn members_json(members: &[Member]) -> serde_json::Value {
    let entry = |it: &Member| {
        serde_json::json!({
            "name": it.name, "msp_id": it.msp_id(), "peers": it.peers, "orderer": it.orderer.as_ref().map(|it| &it.address), "ca_sha256": it.ca_hash(),
        })
    };
    members.iter().map(entry).collect()
}
