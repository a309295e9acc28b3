//! `carecord consent`.

mod asking;
pub(super) mod ending;
mod fhir;
mod passing;

use carecord_chaincode::codes::ROLE;
use carecord_health::consent::{FOREVER, Grant as Entry, Grantee, NewGrant, NewScope};
use carecord_health::error as refusal;
use carecord_health::ids::{Id, MspId};
use carecord_health::vocabulary::{Effect, Purpose, Role, Verb};
use carecord_sdk::health::{Person, calls, random_id};
use clap::{Args, Subcommand};
use serde_json::json;
use tokio::sync::OnceCell;

use crate::circles::known_here;
use crate::clock::moment;
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::commands::Found;
use crate::commands::acting::{Acting, By, Nothing, Sought, Thing, meant, whole_id};
use crate::commands::target::Purposeful;
use crate::error::{Exit, Failure, Outcome};
use crate::output::{Output, table};
use crate::session::{Session, from_sdk};
use crate::wallet::Names;

const DAY_S: i64 = 86_400;
const DAYS_MAX: u32 = 3_650;

/// A command of the group `consent`.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct Consent {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Grant read access to all or selected records. A payment grant covers only claims, and a research grant only the
    /// selected records.
    Grant(By<What>),
    /// Allow a hospital's practitioners and its EHR to add records for you. `consent revoke` withdraws this.
    AllowWriting(By<Hospital>),
    /// Deliver the keys that a grantee is missing after an interrupted `consent grant` or `consent approve`.
    Complete(By<Thing>),
    /// Revoke one grant, or with --from end all of a person's access: grants, writing and messages (patient).
    Revoke(By<ending::Revoked>),
    /// End all of a person's access for a suspended patient (registrar of the patient's hospital).
    RevokeFor(By<ending::RevokedFor>),
    /// Keep a grant that your guardian gave, even if the guardianship ends early (patient).
    Keep(By<Thing>),
    /// List the grants that you have given.
    List(By<Nothing>),
    /// Create grants and denials from FHIR Consent resources.
    Import(By<fhir::Import>),
    /// Export your grants as FHIR Consent resources.
    Export(By<fhir::Export>),
    /// Request read access from a patient.
    Request(By<asking::Ask>),
    /// List the access requests that you have received (patient).
    Requests(By<Nothing>),
    /// Approve an access request (patient).
    Approve(By<Thing>),
    /// Reject an access request (patient).
    Reject(By<Thing>),
    /// List the access that patients currently grant you.
    Permissions(By<Nothing>),
    /// Show whether a user could open one of your records, and why (patient).
    Explain(By<asking::About>),
    /// Refer a patient: pass the access that you were granted, with its keys, to another practitioner.
    Refer(By<passing::Passed>),
    /// List the referrals that you have received.
    Referrals(By<Nothing>),
    /// Accept a referral.
    Accept(By<Thing>),
}

// === impl Consent ===

impl Consent {
    /// Runs it.
    pub async fn run(self, output: Output, found: Found) -> Outcome<()> {
        match self.command {
            Command::Grant(by) => {
                let granted = by.act(output, async |me, what| grant(me, &what, found).await).await;
                granted.map_err(suggest_request)
            }
            Command::AllowWriting(by) => by.act(output, allow_writing).await,
            Command::Revoke(by) => {
                by.act_or(
                    output,
                    async |me, what| ending::revoke(me, None, what).await,
                    async |me, what| ending::revoke_without_home(me, None, what).await,
                )
                .await
            }
            Command::RevokeFor(by) => by.administer(output, ending::revoke_for).await,
            Command::Keep(by) => by.act(output, ending::keep).await,
            Command::Complete(by) => by.act(output, complete).await,
            Command::List(by) => by.act_or(output, list, list_main_channel).await,
            Command::Import(by) => by.act(output, fhir::import).await,
            Command::Export(by) => by.act(output, fhir::export).await,
            Command::Request(by) => {
                by.act(output, async |me, step| asking::request(me, step, found).await).await
            }
            Command::Requests(by) => by.act(output, asking::requests).await,
            Command::Approve(by) => by.act(output, asking::approve).await,
            Command::Reject(by) => by.act(output, asking::reject).await,
            Command::Permissions(by) => by.act(output, asking::permissions).await,
            Command::Explain(by) => by.act(output, asking::explain).await,
            Command::Refer(by) => by.act(output, passing::refer).await,
            Command::Referrals(by) => by.act(output, passing::referrals).await,
            Command::Accept(by) => by.act(output, passing::accept).await,
        }
    }
}

/// What a grant is about.
#[derive(Debug, Args)]
pub(super) struct What {
    #[command(flatten)]
    purpose: Purposeful,
    /// The grantee: a user name or an id. With --purpose HPAYMT it can be an insurer's organisation, which covers all
    /// its clerks.
    #[arg(long)]
    to: String,
    /// Number of days until the grant expires.
    #[arg(long, default_value_t = 30, value_name = "DAYS")]
    days: u32,
    /// Limit the grant to this record: its id, or a unique prefix. Repeatable.
    #[arg(long = "record", value_name = "ID")]
    records: Vec<String>,
    /// Allow the grantee to refer you to one more practitioner.
    #[arg(long)]
    may_refer: bool,
    /// Keep a payment grant on this channel, visible to all its members. Use it for a plan without a circle.
    #[arg(long)]
    no_circle: bool,
}

/// Whom `--to` names, with their role and organisation. An organisation stands for all its present and future clerks.
async fn reader(me: &Acting, what: &What) -> Outcome<(Grantee, Role, MspId)> {
    let to = &what.to;
    let subject = match (me.id_of(to), me.msp_of(to)) {
        (Err(_), Ok(org)) if what.purpose.purpose(None)? == Purpose::Payment => {
            let role = Role::Insurer;
            return Ok((Grantee::Role { role, org: org.clone() }, role, org));
        }
        (Err(unknown), Ok(_)) => {
            return Err(unknown.hint("name a person, or an insurer together with --purpose HPAYMT"));
        }
        (subject, _) => subject?,
    };
    let reader = known_here(&me.person, &me.user, &subject).await?.ok_or_else(|| {
        Failure::foreign(refusal::ABSENT.id, Exit::NotFound, "NOT_FOUND: no such person")
            .at(to)
            .hint(format!("register them first: `carecord identity register {to}`"))
    })?;
    Ok((Grantee::Subject { subject }, reader.role, reader.msp))
}

/// Somebody who may not give consent most likely wants to receive it.
fn suggest_request(failure: Failure) -> Failure {
    if !failure.is(ROLE) {
        return failure;
    }
    failure.hint(
        "to ask a patient for access, run `carecord consent request --patient PATIENT`. To give access, act as the patient: --as USER",
    )
}

async fn grant(me: &Acting, what: &What, found: Found) -> Outcome<()> {
    let (to, output) = (&what.to, me.output);
    let (grantee, role, msp) = reader(me, what).await?;
    let new = what.granted(grantee, role, whole_ids(me, &what.records).await?)?;
    check_records(me, &new).await?;
    // Records that are named lie on this channel; what is claimed lies with the claims.
    let there = match new.purposes == [Purpose::Payment]
        && role == Role::Insurer
        && new.scope.is_none()
        && !what.no_circle
    {
        true => {
            me.between([me.session.file().name_of(msp.as_str())?, &me.user.organisation], found)
                .await?
        }
        false => me.clone(),
    };
    if let Grantee::Subject { subject } = &new.grantee {
        there.enter(subject).await?;
    }
    let person = &there.person;
    let written = there.ask(async |person| person.permit_once(&new).await);
    let (grant, keyless) = match new.grantee {
        Grantee::Subject { .. } => person.hand_on_after(&new, written).await?,
        _ => (written.await?, person.deliver_keys(Purpose::PatientRequest).await),
    };
    let keyless = keyless.map_err(|error| {
        from_sdk(&error)
            .hint("the grant is in force. Run the same command, or `carecord consent complete`, to deliver the missing keys")
    })?;
    output.result(&json!({"schema": "carecord.grant/v1", "grant": grant}), || {
        let purposes: Vec<&str> = grant.purposes.iter().map(|purpose| purpose.as_str()).collect();
        let (id, days) = (&grant.id, what.days);
        format!("grant {id} lets {to} read for {days} days, for {}", purposes.join(", "))
    });
    keyless.iter().for_each(|record| output.note(&left_out(record)));
    ending::note_if_lifted(me, &there, None, &grant).await;
    Ok(())
}

/// A prefix is looked up among the patient's records.
async fn whole_ids(me: &Acting, given: &[String]) -> Outcome<Vec<Id>> {
    let sought = Sought::new("record of yours", "record list");
    let chart = OnceCell::new();
    let own_ids = async || {
        let read = || me.ask(async |person| person.own_chart().await);
        let records = chart.get_or_try_init(read).await?;
        Ok(records.iter().map(|record| record.id.clone()).collect())
    };
    let mut ids = Vec::new();
    for text in given {
        ids.push(whole_id(sought, text, own_ids).await?);
    }
    Ok(ids)
}

/// With a mistyped id, a grant would seem to succeed and share nothing.
async fn check_records(me: &Acting, grant: &NewGrant) -> Outcome<()> {
    for id in grant.scope.iter().flat_map(|it| &it.records).flatten() {
        let call = calls::records::get(id, &Purpose::PatientRequest);
        match me.ask(async |person| person.preview(call.clone()).await).await {
            Ok(record) if record.owner == *me.person.id() => {}
            Err(failure) if !failure.is(refusal::ABSENT) => return Err(failure),
            _ => {
                return Err(Failure::foreign(
                    refusal::ABSENT.id,
                    Exit::NotFound,
                    "NOT_FOUND: you have no such record",
                )
                .at(id)
                .hint("nothing was granted. `carecord record list` shows your records' ids"));
            }
        }
    }
    Ok(())
}

/// Delivers the keys of the existing records that a grant covers. Returns the records to which the patient has no key.
async fn deliver_keys(patient: &Person, grant: &Entry) -> Result<Vec<Id>, carecord_sdk::Error> {
    match grant.grantee {
        Grantee::Subject { .. } => patient.hand_on_covered(grant, Purpose::PatientRequest).await,
        _ => patient.deliver_keys(Purpose::PatientRequest).await,
    }
}

#[derive(Debug, Args)]
pub(super) struct Hospital {
    /// Name of the hospital's organisation.
    hospital: String,
}

/// Given twice it stays one grant, so that one revocation ends it.
async fn allow_writing(me: &Acting, step: Hospital) -> Outcome<()> {
    let org = me.msp_of(&step.hospital)?;
    let grantee = Grantee::Role { role: Role::Practitioner, org: org.clone() };
    let mut grants = me.ask(async |person| person.my_grants().await).await?.into_iter();
    let grant = match grants
        .find(|it| permits(it) && it.grantee == grantee && it.verbs == [Verb::Submit])
    {
        Some(given) => given,
        None => me.change(async |person| person.grant_write(&org).await).await?,
    };
    me.output.result(&json!({"schema": "carecord.grant/v1", "grant": grant}), || {
        format!(
            "grant {} lets {} add records until {}, and read none",
            grant.id,
            step.hospital,
            moment(grant.until)
        )
    });
    Ok(())
}

async fn complete(me: &Acting, thing: Thing) -> Outcome<()> {
    let mut grants =
        me.candidates(thing.id.as_deref(), async |person| person.my_grants().await).await?;
    grants.retain(|(_, it)| {
        permits(it)
            && matches!(
                it.grantee,
                Grantee::Subject { .. } | Grantee::Role { role: Role::Insurer, .. }
            )
    });
    let (me, grant) = meant(
        Sought::new("grant in force to a person or an insurer", "consent list"),
        grants,
        |(_, grant)| grant.id.to_string(),
        thing.id.as_deref(),
    )?;
    let keyless = me.ask(async |person| deliver_keys(person, &grant).await).await?;
    keyless.iter().for_each(|record| me.note(&left_out(record)));
    me.show("grant", &grant);
    Ok(())
}

fn permits(grant: &Entry) -> bool {
    grant.effect == Effect::Permit && grant.revoked.is_none() && grant.until > now_unix_s()
}

/// Says that a reader cannot open a record although they may.
pub(super) fn left_out(record: &Id) -> String {
    format!(
        "record {record} was left out: you have no key to it; its author runs `carecord key rewrap`, or the records office runs `carecord office restore`"
    )
}

// === impl What ===

impl What {
    fn granted(&self, grantee: Grantee, reader: Role, records: Vec<Id>) -> Outcome<NewGrant> {
        let days = self.days;
        if !(1..=DAYS_MAX).contains(&days) {
            let cause = format!("--days is {days}, but must be 1 to {DAYS_MAX}");
            return Err(Failure::new(Code::Argument, cause));
        }
        let only = |records| NewScope {
            records: Some(records),
            except_records: None,
            tags: None,
            except_tags: None,
            created_from: None,
            created_until: None,
        };
        Ok(NewGrant {
            id: random_id().map_err(|error| from_sdk(&error))?,
            effect: None,
            grantee,
            verbs: if self.may_refer { vec![Verb::Read, Verb::Forward] } else { vec![Verb::Read] },
            purposes: vec![self.purpose.granted_to(reader)?],
            scope: (!records.is_empty()).then(|| only(records)),
            from: None,
            until: now_unix_s() + i64::from(days) * DAY_S,
            delegate: self.may_refer.then_some(1),
        })
    }
}

async fn list(me: &Acting, _: Nothing) -> Outcome<()> {
    let (grants, is_incomplete) =
        me.joined_readable(async |person| person.my_grants().await).await?;
    show(&me.session, &grants, is_incomplete, me.output);
    if !is_incomplete {
        me.note_if_empty(
            &grants,
            "you have given no grants. `carecord consent grant --to USER` gives one",
        );
    }
    Ok(())
}

async fn list_main_channel(me: &Acting, _: Nothing) -> Outcome<()> {
    show(&me.session, &me.ask(async |person| person.my_grants().await).await?, true, me.output);
    Ok(())
}

fn show(session: &Session, grants: &[Entry], is_incomplete: bool, output: Output) {
    let value =
        json!({"schema": "carecord.grants/v1", "grants": grants, "incomplete": is_incomplete});
    output.result(&value, || {
        let (now, names) = (now_unix_s(), session.names());
        let row = |grant: &Entry| {
            let purposes: Vec<&str> =
                grant.purposes.iter().map(|purpose| purpose.as_str()).collect();
            let state = match grant.revoked {
                Some(_) => "revoked",
                None if grant.until <= now => "ended",
                None if grant.from > now.max(grant.created) => "starts later",
                None if is_lifted_in_a_circle(grant, grants) => {
                    "denies, except in a circle with a later grant"
                }
                None if grant.effect == Effect::Deny => "denies",
                None if grant.verbs == [Verb::Submit] => "holds, to write only",
                None => "holds",
            };
            [
                grant.id.to_string(),
                grantee(&names, &grant.grantee),
                if purposes.is_empty() { "all".to_owned() } else { purposes.join(",") },
                if grant.until < FOREVER { moment(grant.until) } else { "-".to_owned() },
                state.to_owned(),
            ]
        };
        table(["GRANT", "TO", "PURPOSES", "UNTIL", "STATE"], grants.iter().map(row))
    });
}

/// Whether a denial ended a person's access, and a permit to them holds all the same: only a later one in a circle can.
fn is_lifted_in_a_circle(grant: &Entry, grants: &[Entry]) -> bool {
    let is_later_permit = |it: &Entry| {
        permits(it)
            && it.grantee == grant.grantee
            && it.purposes == [Purpose::Payment]
            && it.created >= grant.created
    };
    grant.effect == Effect::Deny && grant.from == 0 && grants.iter().any(is_later_permit)
}

fn grantee(names: &Names, grantee: &Grantee) -> String {
    match grantee {
        Grantee::Subject { subject } => names.of(subject),
        Grantee::Org { org } => org.to_string(),
        Grantee::Role { role, org } => format!("{}@{org}", role.as_str()),
        Grantee::Group { group } => format!("group:{group}"),
    }
}
