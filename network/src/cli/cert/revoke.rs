//! `carecord cert revoke`.

use std::path::PathBuf;

use bytes::Bytes;
use carecord_ca::NodeRole;
use carecord_proto::common::ConfigGroup;
use clap::Args;
use serde_json::json;

use crate::base::certificates::Certificate;
use crate::cli::target::Folder;
use crate::codes::Code;
use crate::consortium::renewal;
use crate::error::{Exit, Failure, Outcome};
use crate::output::{Output, table};
use crate::session::Session;
use crate::state::{UserEntry, read_credential};

const INVITED: &str = "for an invited user, find the enrolment id with `carecord identity list --ca ORG`. Then run \
    `carecord identity revoke ID --ca ORG --crl FILE` and `carecord cert revoke --crl FILE --org ORG`";

#[derive(Debug, Args)]
pub(in crate::cli) struct Revoke {
    #[command(flatten)]
    folder: Folder,
    /// User whose certificates are all revoked, at the CA (if it runs) and in the channels' CRL. Repeatable, for users
    /// of one organisation.
    #[arg(long, value_name = "USER", required_unless_present = "crl")]
    user: Vec<String>,
    /// Administrator who signs the configuration update. Default: the organisation's first administrator.
    #[arg(long = "as", value_name = "ADMIN")]
    signer: Option<String>,
    /// CRL of an organisation's CA (PEM), from `carecord identity revoke` or a Fabric CA.
    #[arg(long, value_name = "FILE", requires = "org", conflicts_with = "user")]
    crl: Option<PathBuf>,
    /// Organisation whose CA issued the CRL.
    #[arg(long, aliases = ["organisation", "organization"], value_name = "ORGANISATION")]
    org: Option<String>,
    /// Channel to update. Default: every channel of the organisation.
    #[arg(short = 'C', long)]
    channel: Vec<String>,
}

// === impl Revoke ===

impl Revoke {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let opened = Session::open(&self.folder.dir)?;
        let session = &opened;
        let users = self.user.iter().map(|name| session.file().user(name));
        let users = users.collect::<Outcome<Vec<_>>>().map_err(|it| match it.kind() {
            Exit::NotFound if session.file().is_host() => it.hint(INVITED),
            _ => it,
        })?;
        let admin = self.admin(session, &users)?;
        // A renewal between here and the update would issue a certificate that the list lacks.
        let _lock = renewal::lock(session.dir())?;
        let source = self.source(session, &users).await?;
        // From here on nothing may be asked as somebody who is revoked.
        hand_over(session, &users, admin)?;
        let session = Session::open(&self.folder.dir)?;
        let list = |root: &ConfigGroup| source.list(&session, root);
        let mut done = renewal::put_in_force(&session, admin, &self.channel, list).await?;
        if let Source::File(crl) = &source
            && let Some(tls) = renewal::unlisted_tls(&session, &admin.organisation, crl)
        {
            let list = |root: &ConfigGroup| tls.list(&session, root);
            done = Box::pin(renewal::put_in_force(&session, admin, &self.channel, list)).await?;
        }
        renewal::mark_revoked(&session, &admin.organisation).await?;
        let rows: Vec<_> = done
            .channels
            .iter()
            .map(|(channel, block)| json!({"channel": channel, "block": block}))
            .collect();
        let value = json!({"schema": "carecord.revoked/v1", "channels": rows, "stopped_nodes": done.stopped_nodes});
        output.result(&value, || {
            let rows =
                done.channels.iter().map(|(channel, block)| [channel.clone(), block.to_string()]);
            table(["CHANNEL", "IN FORCE FROM BLOCK"], rows)
        });
        done.warn_of_stopped_nodes(output);
        if !users.is_empty() {
            crate::host::catch_up::warn_of_unknown_certificates(&self.folder.dir, output);
        }
        Ok(())
    }

    /// Who signs. Asked before anything is done: the update would be refused for it after the CA has revoked them.
    fn admin<'a>(&self, session: &'a Session, users: &[&UserEntry]) -> Outcome<&'a UserEntry> {
        let file = session.file();
        let of = users.first().map(|user| &user.organisation).or(self.org.as_ref());
        let organisation = of.map_or("", String::as_str);
        let admin = match &self.signer {
            Some(name) => file.user(name)?,
            None => file.admin(organisation)?,
        };
        if admin.organisation != organisation || !(admin.admin || is_admin(admin)?) {
            let cause = format!("this user is not an administrator of {organisation}");
            return Err(Failure::new(Code::Argument, cause)
                .at(&admin.name)
                .hint("nothing was revoked. Name an administrator with --as"));
        }
        match users.iter().find(|user| user.certificate_file == admin.certificate_file) {
            None => Ok(admin),
            Some(user) => {
                let cause =
                    "this administrator would revoke their own certificate by signing the update";
                Err(Failure::new(Code::ConfigDangerous, cause).at(&user.name).hint(format!(
                    "nothing was revoked; let another administrator of {organisation} sign with --as NAME (the CA makes one: \
                     `carecord identity register NAME --ca {organisation} --type admin`, then `enroll --user NAME`)"
                )))
            }
        }
    }

    async fn source(&self, session: &Session, users: &[&UserEntry]) -> Outcome<Source> {
        let Some(path) = &self.crl else {
            return renewal::revoke(session, users).await.map(Source::People);
        };
        let text = crate::state::read_file(path)?;
        Ok(Source::File(text.into()))
    }
}

/// Keeps in the network's file that commands act as `admin` and as none of `users` for the organisation.
fn hand_over(session: &Session, users: &[&UserEntry], admin: &UserEntry) -> Outcome<()> {
    if !users.iter().any(|user| user.admin) {
        return Ok(());
    }
    let mut file = session.dir().read()?;
    for entry in &mut file.users {
        let is = |user: &UserEntry| user.certificate_file == entry.certificate_file;
        entry.admin = is(admin) || (entry.admin && !users.iter().any(|user| is(user)));
    }
    session.dir().write(&file)
}

/// Whether a person's certificate has an administrator's unit.
fn is_admin(user: &UserEntry) -> Outcome<bool> {
    let own = Certificate::of_pem(&read_credential(&user.certificate_file)?).into_iter().next();
    Ok(own.is_some_and(|own| own.units.iter().any(|unit| unit == NodeRole::Admin.ou())))
}

/// Where the list comes from.
enum Source {
    /// From a file.
    File(Bytes),
    /// From the CA or its keys.
    People(renewal::Revoked),
}

// === impl Source ===

impl Source {
    fn list(&self, session: &Session, root: &ConfigGroup) -> Outcome<Bytes> {
        match self {
            Self::File(list) => Ok(list.clone()),
            Self::People(people) => people.list(session, root),
        }
    }
}
