//! `carecord monitor`: devices that measure a patient, rules, alerts.

use std::path::PathBuf;

use carecord_health::consent::{Grantee, NewGrant};
use carecord_health::ids::Id;
use carecord_health::telemetry::LONG_BATCH_MS_MAX;
use carecord_health::telemetry::model::{NewRule, Rule};
use carecord_health::telemetry::words::{LinkStatus, Severity};
use carecord_health::vocabulary::{Purpose, Role, Verb};
use carecord_sdk::health::{Person, calls, random_id};
use clap::{Args, Subcommand};

use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::commands::acting::{Acting, By, Nothing, Sought, spelt, whole_id};
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::from_sdk;

const DAY_S: i64 = 86_400;
const MINUTE_MS: i64 = 60_000;

/// A command of the group `monitor`.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct Monitor {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Link a device of your hospital, so that it may record your measurements (patient).
    Link(By<Link>),
    /// List your device links (patient).
    List(By<Nothing>),
    /// Accept a link to a patient (device).
    Accept(By<Accept>),
    /// Remove the link between a patient and a device.
    Unlink(By<Of>),
    /// Permanently erase an unlinked device's batches, except those stored as records (patient).
    Erase(By<Of>),
    /// List a device link's measurement batches. The samples are stored encrypted in the vault.
    Batches(By<Of>),
    /// Let a clinician set alert rules, add records and acknowledge alerts (patient). `consent revoke` ends it.
    Allow(By<Allow>),
    /// Set an alert rule, as an encrypted file that the patient's software evaluates (practitioner).
    Rule(By<Watch>),
    /// List the alerts raised by a patient's devices.
    Alerts(By<Of>),
    /// Acknowledge an alert (practitioner).
    Acknowledge(By<Alert>),
}

#[derive(Debug, Args)]
pub(super) struct Link {
    /// The device: a user name or an id.
    device: String,
    /// Number of days until the link expires.
    #[arg(long, default_value_t = 30)]
    days: u32,
}

#[derive(Debug, Args)]
pub(super) struct Accept {
    #[command(flatten)]
    of: Of,
    /// Most minutes that one batch of samples may cover. Samples are tamper-evident only once their batch has ended. Default: 1.
    #[arg(long, value_parser = clap::value_parser!(i64).range(1..=LONG_BATCH_MS_MAX / MINUTE_MS))]
    batch_minutes: Option<i64>,
}

#[derive(Debug, Args)]
pub(super) struct Allow {
    /// The clinician: a user name or an id.
    clinician: String,
    /// Number of days until the grant expires.
    #[arg(long, default_value_t = 30)]
    days: u32,
}

#[derive(Debug, Args)]
pub(super) struct Of {
    /// Id of the link, as `monitor link` printed it. The patient may give a unique prefix.
    link: String,
}

impl Of {
    async fn id(&self, me: &Acting) -> Outcome<Id> {
        let own_links = async || {
            if me.role_of(me.own_id()).await? != Role::Patient {
                return Err(Failure::new(Code::Argument, "this is not the whole id of a device link")
                    .hint("only the patient can list links, with `carecord monitor list`. Ask them for the whole id"));
            }
            let links = me.ask(async |person| person.device_links().await).await?;
            Ok(links.into_iter().map(|link| link.id).collect())
        };
        whole_id(Sought::new("device link", "monitor list"), &self.link, own_links).await
    }
}

#[derive(Debug, Args)]
pub(super) struct Watch {
    #[command(flatten)]
    of: Of,
    /// The patient: a user name or an id.
    #[arg(long)]
    patient: String,
    /// File with the rule, in the format of the patient's software.
    #[arg(long)]
    file: PathBuf,
    /// Severity of the alerts that the rule raises.
    #[arg(long, value_parser = spelt::<Severity>)]
    severity: Severity,
}

#[derive(Debug, Args)]
pub(super) struct Alert {
    /// Id of the alert, as `monitor alerts` shows it, or a unique prefix of it.
    alert: String,
}

// === impl Monitor ===

impl Monitor {
    /// Runs it.
    pub async fn run(self, output: Output) -> Outcome<()> {
        match self.command {
            Command::Link(by) => by.act(output, link).await,
            Command::List(by) => by.act(output, list).await,
            Command::Accept(by) => by.act(output, accept).await,
            Command::Unlink(by) => by.act(output, unlink).await,
            Command::Erase(by) => by.act(output, erase).await,
            Command::Batches(by) => by.act(output, batches).await,
            Command::Allow(by) => by.act(output, allow).await,
            Command::Rule(by) => by.act(output, rule).await,
            Command::Alerts(by) => by.act(output, alerts).await,
            Command::Acknowledge(by) => by.act(output, acknowledge).await,
        }
    }
}

async fn link(me: &Acting, step: Link) -> Outcome<()> {
    let device = me.id_of(&step.device)?;
    let until = now_unix_s() + i64::from(step.days) * DAY_S;
    me.show("link", &me.change(async |person| person.link_device(&device, until).await).await?);
    Ok(())
}

async fn allow(me: &Acting, step: Allow) -> Outcome<()> {
    let grant = NewGrant {
        id: random_id().map_err(|error| from_sdk(&error))?,
        effect: None,
        grantee: Grantee::Subject { subject: me.id_of(&step.clinician)? },
        verbs: vec![Verb::Submit, Verb::Notify],
        purposes: vec![Purpose::Treatment],
        scope: None,
        from: None,
        until: now_unix_s() + i64::from(step.days) * DAY_S,
        delegate: None,
    };
    me.show("grant", &me.change(async |person| person.give_once(&grant).await).await?);
    Ok(())
}

async fn list(me: &Acting, _: Nothing) -> Outcome<()> {
    let links = me.ask(async |person| person.device_links().await).await?;
    let columns =
        [("LINK", "/id"), ("DEVICE", "/device"), ("STATE", "/status"), ("UNTIL", "/until")];
    me.list(
        "devices",
        &links,
        columns,
        "you have no linked devices. A patient links one with `carecord monitor link DEVICE`",
    );
    Ok(())
}

async fn accept(me: &Acting, step: Accept) -> Outcome<()> {
    let id = step.of.id(me).await?;
    // For an active link, the command only sets the limit. That also finishes an interrupted command.
    let active = match step.batch_minutes {
        Some(_) => Some(me.ask(async |person| person.chain(&id).await).await?.link),
        None => None,
    };
    let link = match active.filter(|link| link.status == LinkStatus::Active) {
        Some(link) => link,
        None => me.change(async |person| person.accept_link(&id).await).await?,
    };
    if let Some(minutes) = step.batch_minutes {
        let limit = || calls::telemetry::limit_batches(&id, minutes * MINUTE_MS);
        me.change(async |person| person.call(limit()).await).await?;
        me.note(&format!("a batch of this link can now cover up to {minutes} minutes"));
    }
    me.show("link", &link);
    Ok(())
}

async fn unlink(me: &Acting, of: Of) -> Outcome<()> {
    let link = of.id(me).await?;
    me.change(async |person| person.unlink_device(&link).await).await?;
    me.show("ended", &link);
    Ok(())
}

async fn erase(me: &Acting, of: Of) -> Outcome<()> {
    use calls::telemetry::{erase_batches, erase_former_batches};
    let link = of.id(me).await?;
    // The main channel learns of the link only if its patient has moved, and may erase it.
    if me.ask(async |person| person.preview(erase_former_batches(&link)).await).await? {
        me.ask(async |person| person.preview(erase_batches(&link)).await).await?;
        me.change(async |person| person.call(erase_former_batches(&link)).await).await?;
    }
    // This comes last, because it cannot be repeated.
    me.change(async |person| person.call(erase_batches(&link)).await).await?;
    me.show("erased", &link);
    Ok(())
}

async fn batches(me: &Acting, of: Of) -> Outcome<()> {
    let link = of.id(me).await?;
    let batches = me.ask(async |person| person.batches(&link).await).await?;
    let columns = [
        ("BATCH", "/batch/seq"),
        ("SAMPLES", "/batch/samples"),
        ("ANCHORED", "/at"),
        ("LATE", "/late"),
        ("GAP", "/batch/gap"),
        ("CONTENT", "/batch/cid"),
    ];
    me.list("batches", &batches, columns, "the device has recorded no measurements");
    Ok(())
}

async fn rule(me: &Acting, step: Watch) -> Outcome<()> {
    let content = crate::state::read_file(&step.file)?;
    let patient = me.id_of(&step.patient)?;
    let link = step.of.id(me).await?;
    // The rule is a record of the patient's, so their side can open it and nobody else learns what is watched.
    let record = me.change(async |person| person.add_record(&patient, &content).await).await?;
    let new = NewRule {
        id: random_id().map_err(|error| from_sdk(&error))?,
        link,
        cid: record.cid,
        commitment: record.commitment,
        severity: step.severity,
    };
    let rule: Outcome<Rule> = me.change(async |person: &Person| person.set_rule(&new).await).await;
    me.show("rule", &me.unless_refused(&record.id, rule).await?);
    Ok(())
}

async fn alerts(me: &Acting, of: Of) -> Outcome<()> {
    let link = of.id(me).await?;
    let alerts = me.ask(async |person| person.alerts(&link).await).await?;
    let columns = [
        ("ALERT", "/id"),
        ("SEVERITY", "/severity"),
        ("WHEN", "/at"),
        ("LEVEL", "/level"),
        ("TAKEN ON BY", "/by"),
    ];
    me.list("alerts", &alerts, columns, "the device has raised no alerts");
    Ok(())
}

async fn acknowledge(me: &Acting, step: Alert) -> Outcome<()> {
    let sought = Sought::new("alert that you may acknowledge", "monitor alerts LINK");
    let open = async |person: &Person| person.open_alerts().await;
    let ids = async || me.ids_across_homes(open, |open| open.alert.id).await;
    let alert = whole_id(sought, &step.alert, ids).await?;
    me.show("alert", &me.change(async |person| person.acknowledge(&alert).await).await?);
    Ok(())
}
