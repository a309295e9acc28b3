//! `carecord guardian`: who acts for a patient who cannot, or does not want to, act alone.

use carecord_health::approval::{ApprovalKind, NOTICE, Notice};
use carecord_health::closure::ClosureProgress;
use carecord_health::consent::{Grantee, NewGrant};
use carecord_health::error::{ABSENT, FOREIGN, STATE};
use carecord_health::identity::{Basis, Guardian as Entry, NewGuardian, Power, PublicSubject};
use carecord_health::ids::{Commitment, Id};
use carecord_health::vocabulary::{Purpose, Role, Verb};
use carecord_sdk::health::{Person, approve_guardian, calls, end_guardian, random_id};
use clap::{Args, Subcommand};
use serde_json::json;
use sha2::{Digest, Sha256};

use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::commands::acting::{Acting, By, Nothing, Sought, meant, spelt};
use crate::commands::approval::proposing::{Act, Approver, Urgency};
use crate::commands::consent::{ending, left_out};
use crate::commands::key::reclaim;
use crate::commands::target::Purposeful;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::from_sdk;

const DAY_S: i64 = 86_400;
const DEFAULT_GRANT_DAYS: i64 = 30;

/// A command of the group `guardian`.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct Guardian {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Propose a guardian for a patient (registrar of the patient's hospital).
    Propose(By<Proposed>),
    /// Approve a proposed guardian (registrar of another organisation, or the patient for a power of attorney).
    Approve(By<Pair>),
    /// Accept a guardianship, and fetch the keys of earlier records (guardian).
    Accept(By<Ward>),
    /// Give a guardian the keys to records created before the guardianship, if you forbid emergency access (patient).
    Admit(By<Admitted>),
    /// List the patients for whom you can act as a guardian.
    Wards(By<Nothing>),
    /// Grant read access to your ward's records (guardian).
    Grant(By<Granted>),
    /// Revoke one of a ward's grants, or with --from end all of a person's access (guardian).
    Revoke(By<Revoked>),
    /// End a guardianship, and revoke the permits that the guardian gave (registrar of either organisation, the guardian, or the patient for a power of attorney).
    End(By<Pair>),
    /// Ask the organisations that appointed your guardian to end the guardianship (patient).
    Contest(By<Admitted>),
    /// Lift a patient's block on their guardian (registrar of the patient's hospital, and after 72 hours one of another organisation).
    LiftBlock(By<Lifted>),
}

#[derive(Debug, Args)]
pub(super) struct Ward {
    /// The patient: a user name or an id.
    patient: String,
}

#[derive(Debug, Args)]
pub(super) struct Admitted {
    /// The guardian: a user name or an id.
    guardian: String,
}

#[derive(Debug, Args)]
pub(super) struct Pair {
    #[command(flatten)]
    ward: Ward,
    /// The guardian, who must be registered as a patient: a user name or an id.
    #[arg(long = "by", value_name = "GUARDIAN")]
    guardian: String,
}

#[derive(Debug, Args)]
pub(super) struct Proposed {
    #[command(flatten)]
    pair: Pair,
    /// Legal basis of the guardianship: parent, court or poa (power of attorney).
    #[arg(long, value_parser = spelt::<Basis>)]
    basis: Basis,
    /// Document that proves the legal basis. The ledger stores only a salted hash of it.
    #[arg(long, value_name = "FILE")]
    evidence: std::path::PathBuf,
    /// Duration in days. For a minor it must not extend past their 18th birthday.
    #[arg(long)]
    days: u32,
    #[command(flatten)]
    approver: Approver,
    #[command(flatten)]
    urgency: Urgency,
}

#[derive(Debug, Args)]
pub(super) struct Lifted {
    #[command(flatten)]
    pair: Pair,
    /// Document that allows it, such as a court's order.
    #[arg(long, value_name = "FILE")]
    evidence: std::path::PathBuf,
    /// The organisation that is asked to approve.
    #[arg(long, value_name = "ORGANISATION")]
    approver: String,
    /// Do not give the patient time to object.
    #[arg(long)]
    urgent: bool,
}

#[derive(Debug, Args)]
pub(super) struct Granted {
    #[command(flatten)]
    ward: Ward,
    /// The grantee: a user name or an id.
    #[arg(long)]
    to: String,
    #[command(flatten)]
    purpose: Purposeful,
    /// Number of days until the grant expires. By default it expires after 30 days, or with the guardianship if that is sooner.
    #[arg(long)]
    days: Option<u32>,
    /// Co-sign a joint grant: the value that the first guardian's command printed.
    #[arg(long, value_name = "ID@UNTIL", conflicts_with = "days", value_parser = jointly)]
    joining: Option<(Id, i64)>,
}

#[derive(Debug, Args)]
#[group(id = "ward-revoked")]
pub(super) struct Revoked {
    #[command(flatten)]
    ward: Ward,
    #[command(flatten)]
    what: ending::Revoked,
}

// === impl Guardian ===

impl Guardian {
    /// Runs it.
    pub async fn run(self, output: Output) -> Outcome<()> {
        match self.command {
            Command::Propose(by) => by.administer(output, propose).await,
            Command::Approve(by) => by.administer(output, approve).await,
            Command::Accept(by) => by.act(output, accept).await,
            Command::Admit(by) => by.act(output, admit).await,
            Command::Wards(by) => by.act(output, wards).await,
            Command::Grant(by) => by.act(output, grant).await,
            Command::Revoke(by) => by.act_or(output, revoke, revoke_without_home).await,
            Command::End(by) => by.administer(output, end).await,
            Command::Contest(by) => by.act(output, contest).await,
            Command::LiftBlock(by) => by.administer(output, lift_block).await,
        }
    }
}

async fn propose(me: &Acting, step: Proposed) -> Outcome<()> {
    let evidence = crate::state::read_file(&step.evidence)?;
    let salt = fresh()?;
    let hash = Sha256::new().chain_update(salt.as_str()).chain_update(evidence).finalize();
    let until_day = now_unix_s() / DAY_S + i64::from(step.days);
    let new = NewGuardian {
        id: fresh()?,
        patient: me.id_of(&step.pair.ward.patient)?,
        guardian: me.id_of(&step.pair.guardian)?,
        basis: step.basis,
        evidence: Commitment::new(hex::encode(hash)).expect("32 bytes are 64 hexadecimal digits"),
        powers: vec![Power::Records, Power::Consent, Power::Appointments, Power::Trail],
        except_tags: None,
        until_day: u32::try_from(until_day)
            .map_err(|_| Failure::new(Code::Argument, "--days is too large"))?,
        jointly: None,
    };
    let act = Act::new(ApprovalKind::Guardian, &new.patient, Some(&new.guardian));
    let act = Act { salt: Some(&salt), ..act.proved_by(&step.evidence) };
    let notice = step.urgency.apply(act.notice_for(me, &step.approver).await?);
    let add = calls::identity::add_guardian(&new).transient_json(NOTICE, &notice);
    me.show("guardian", &act.sign(me, me.administer(async |admin| add.send(admin).await)).await?);
    me.note(&format!("keep the document with its salt, {salt}: they prove what was claimed"));
    Ok(())
}

async fn approve(me: &Acting, step: Pair) -> Outcome<()> {
    let (patient, guardian) = step.ids(me)?;
    let approving = me.administer(async |it| approve_guardian(it, &patient, &guardian).await);
    let approved =
        Act::new(ApprovalKind::Guardian, &patient, Some(&guardian)).sign(me, approving).await;
    let hint = "the patient approves a power of attorney. Any other guardianship needs an administrator of an organisation that did not propose it";
    let approved = approved.map_err(|it| if it.is(FOREIGN) { it.hint(hint) } else { it })?;
    me.show("guardian", &approved);
    Ok(())
}

async fn accept(me: &Acting, step: Ward) -> Outcome<()> {
    let patient = me.id_of(&step.patient)?;
    let accepted = match me.change(async |it| it.accept_guardian(&patient).await).await {
        Err(failure) if failure.is(STATE) => {
            let all = me.ask(async |it| it.guardians(&patient).await).await?;
            let is_own = |it: &Entry| it.guardian == *me.own_id() && it.holds(now_unix_s());
            all.into_iter().find(is_own).ok_or(failure)?
        }
        accepted => accepted?,
    };
    reclaim(
        me,
        &patient,
        "the guardianship is accepted. Run the same command to fetch the keys of earlier records",
    )
    .await?;
    me.show("guardian", &accepted);
    // The guardian is not told of a block, only of its effect. The acceptance stands also if this cannot be asked.
    let usable = me.ask(async |person| person.wards().await).await;
    if usable.is_ok_and(|usable| usable.iter().all(|guardianship| guardianship.id != accepted.id)) {
        me.output.warning("the guardianship is recorded, but you cannot act under it now. Ask a registrar of the patient's hospital");
    }
    Ok(())
}

/// What lets a guardian read is a grant that the patient did not write, and nobody wrapped keys for it.
async fn admit(me: &Acting, step: Admitted) -> Outcome<()> {
    let guardian = me.id_of(&step.guardian)?;
    let guardians = me.ask(async |person| person.guardians(person.id()).await).await?;
    let now = now_unix_s();
    let active = guardians.into_iter().filter(|it| it.guardian == guardian && it.holds(now));
    let active: Vec<Id> = active.map(|guardian| guardian.id).collect();
    let grants = me.ask(async |person| person.my_grants().await).await?;
    let theirs = grants.into_iter().filter(|grant| active.contains(&grant.id));
    let grant = meant(
        Sought::new("guardianship of this person in force", "consent list"),
        theirs,
        |grant| grant.id.to_string(),
        None,
    )?;
    let hand_on = async |it: &Person| it.hand_on_covered(&grant, Purpose::PatientRequest).await;
    let keyless = me.change(hand_on).await?;
    me.show("grant", &grant);
    keyless.iter().for_each(|record| me.note(&left_out(record)));
    Ok(())
}

async fn wards(me: &Acting, _: Nothing) -> Outcome<()> {
    let wards: Vec<Entry> = me.ask(async |person| person.wards().await).await?;
    let columns = [("PATIENT", "/patient"), ("BASIS", "/basis"), ("MAY", "/powers")];
    me.list(
        "wards",
        &wards,
        columns,
        "you can act for nobody. A registrar proposes a guardian with `carecord guardian propose`. A guardian whom the ward has blocked cannot act",
    );
    Ok(())
}

async fn grant(me: &Acting, step: Granted) -> Outcome<()> {
    let ward = me.id_of(&step.ward.patient)?;
    let is_first = step.joining.is_none();
    let (id, until) = match (step.joining, step.days) {
        (Some(first), _) => first,
        (None, Some(days)) => (fresh()?, now_unix_s() + i64::from(days) * DAY_S),
        (None, None) => (fresh()?, default_expiry(me, &ward).await?),
    };
    let reader = me.at_home(&me.id_of(&step.to)?).await?;
    let purpose = step.purpose.granted_to(reader.role)?;
    let (outside, me) = (me, &place_of_grant(me, &ward, &reader).await?);
    let new = NewGrant {
        id,
        effect: None,
        grantee: Grantee::Subject { subject: reader.id },
        verbs: vec![Verb::Read],
        purposes: vec![purpose],
        scope: None,
        from: None,
        until,
        delegate: None,
    };
    let new = match is_first {
        true => me.ask(async |person| person.as_given_for(&ward, &new).await).await?,
        false => new,
    };
    let NewGrant { id, until, .. } = &new;
    match me.change(async |person| person.grant_for(&ward, &new).await).await? {
        Some(grant) => {
            me.show("grant", &grant);
            ending::note_if_lifted(outside, me, Some(&ward), &grant).await;
        }
        None => {
            me.show("agreement", &new);
            me.note(&format!(
                "a second guardian has to give the same grant within a week, with `--joining {id}@{until}` instead of --days"
            ));
        }
    }
    Ok(())
}

/// The end of a grant without `--days`, which must not outlast the caller's guardianship.
async fn default_expiry(me: &Acting, ward: &Id) -> Outcome<i64> {
    let guardians = match me.ask(async |it| it.guardians(ward).await).await {
        // The contract decides whether the caller may grant at all.
        Err(failure) if !failure.is_of_network() => Vec::new(),
        guardians => guardians?,
    };
    let now = now_unix_s();
    let own = guardians.iter().filter(|it| it.guardian == *me.own_id() && it.holds(now));
    Ok(own.map(|it| it.until).fold(now + DEFAULT_GRANT_DAYS * DAY_S, i64::min))
}

/// Consent to payment goes into the circle of the insurer and the ward's hospital, if they have one.
async fn place_of_grant(me: &Acting, ward: &Id, reader: &PublicSubject) -> Outcome<Acting> {
    let file = me.session.file();
    let home = file.name_of(me.at_home(ward).await?.msp.as_str())?;
    let sides = [file.name_of(reader.msp.as_str())?, home];
    let Some(circle) = file.circle(me.parent(), sides).filter(|_| reader.role == Role::Insurer)
    else {
        return Ok(me.clone());
    };
    if me.user.organisation != home {
        let cause = format!(
            "consent to payment is stored in a circle of {home}, which only its own users can reach"
        );
        let hint = format!(
            "the guardian needs a registration at {home}, and a guardianship for it; or the ward consents"
        );
        return Err(Failure::new(Code::NotInCircle, cause).hint(hint));
    }
    let there = me.on(&circle.name)?;
    for id in [me.own_id(), ward, &reader.id] {
        there.enter(id).await?;
    }
    Ok(there)
}

async fn revoke(me: &Acting, step: Revoked) -> Outcome<()> {
    ending::revoke(me, Some(&me.id_of(&step.ward.patient)?), step.what).await
}

async fn revoke_without_home(me: &Acting, step: Revoked) -> Outcome<()> {
    ending::revoke_without_home(me, Some(&me.id_of(&step.ward.patient)?), step.what).await
}

async fn end(me: &Acting, step: Pair) -> Outcome<()> {
    let (patient, guardian) = step.ids(me)?;
    let ended = me.administer(async |it| end_guardian(it, &patient, &guardian).await).await;
    let ended = match ended {
        Err(failure) if failure.is(ABSENT) => {
            let all = me.ask(async |person| person.guardians(&patient).await).await?;
            let earlier = all.into_iter().find(|it| it.guardian == guardian && it.ended.is_some());
            let hint = "until it expires, a guardianship can be ended by the guardian or an organisation that appointed them, and a power of attorney also by the patient";
            me.show("guardian", &earlier.ok_or_else(|| failure.hint(hint))?);
            me.note("this guardianship had already been ended");
            return Ok(());
        }
        ended => ended?,
    };
    me.show("guardian", &ended);
    me.note(
        "the permits that this guardian gave are revoked, except those that the patient has kept",
    );
    Ok(())
}

async fn contest(me: &Acting, step: Admitted) -> Outcome<()> {
    let guardian = me.id_of(&step.guardian)?;
    me.change(async |person| person.call(calls::approvals::contest_guardian(&guardian)).await)
        .await?;
    me.show("contested", &json!({"guardian": guardian}));
    me.note("a registrar decides. Until then the guardianship stays in force, but a guardian cannot open what you hide with `carecord record hide`");
    Ok(())
}

async fn lift_block(me: &Acting, step: Lifted) -> Outcome<()> {
    let (patient, guardian) = step.pair.ids(me)?;
    let act =
        Act::new(ApprovalKind::LiftBlock, &patient, Some(&guardian)).proved_by(&step.evidence);
    let notice = Notice { waits: Some(!step.urgent), ..act.notice_to(me, &step.approver).await? };
    let lift = calls::approvals::lift_block(&patient, &guardian).transient_json(NOTICE, &notice);
    let progress = act.sign(me, me.administer(async |admin| lift.send(admin).await)).await?;
    if progress != ClosureProgress::Done {
        return Err(super::office::awaiting(&format!("a registrar of {}", step.approver)));
    }
    me.show("lifted", &json!({"patient": patient, "guardian": guardian}));
    Ok(())
}

// === impl Pair ===

impl Pair {
    fn ids(&self, me: &Acting) -> Outcome<(Id, Id)> {
        Ok((me.id_of(&self.ward.patient)?, me.id_of(&self.guardian)?))
    }
}

/// A grant's id and its end, seconds since 1970.
fn jointly(text: &str) -> Result<(Id, i64), String> {
    let parts =
        text.split_once('@').and_then(|(id, until)| Some((Id::new(id)?, until.parse().ok()?)));
    parts.ok_or_else(|| "expected an id, `@` and a number".to_owned())
}

fn fresh() -> Outcome<Id> {
    random_id().map_err(|error| from_sdk(&error))
}
