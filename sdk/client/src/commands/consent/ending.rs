//! `consent revoke`, `consent revoke-for`, `guardian revoke` and `consent keep`.
//!
//! A circle cannot endorse while its insurer's peer is down. Access that lies there is then ended on the main channel (decision 39).

use std::sync::Arc;

use carecord_health::consent::{EndedAccess, Grant, Grantee};
use carecord_health::error as refusal;
use carecord_health::identity::PublicSubject;
use carecord_health::ids::{Id, MspId};
use carecord_health::vocabulary::{Effect, Purpose, Role};
use carecord_sdk::health::Call;
use carecord_sdk::health::Person;
use carecord_sdk::health::calls;
use clap::Args;
use serde::de::DeserializeOwned;
use serde_json::json;

use super::permits;
use crate::circles::{Partial, known_here};
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::commands::acting::{Acting, Sought, Thing, meant};
use crate::error::{Failure, Missing, Outcome};

const LIFTED: &str = "this person's access had been ended, and this grant lifts that. Grants to their organisation or group \
    apply to them again. A practitioner of the patient's hospital can add and retract records again. \
    This outlasts the grant: to undo it, revoke with `--from PERSON`";
const LIFTED_FOR_CLAIMS: &str = "this person is blocked, and this grant lifts the block for claims. \
    This outlasts the grant: to undo it, revoke with `--from PERSON`";
const SECOND_GUARDIAN: &str =
    "nothing has ended yet: a second guardian has to run the same command within a week";

#[derive(Debug, Args)]
pub(in crate::commands) struct Revoked {
    /// Id of the one grant to revoke. It may be left out if only one permit is in force.
    grant: Option<String>,
    /// End all access of this person (a user name or a ledger id): every grant, the right to add records, and messages.
    /// With an insurer's organisation, revoke all consent to payment for it and its clerks.
    #[arg(long, value_name = "PERSON", conflicts_with = "grant")]
    from: Option<String>,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct RevokedFor {
    /// The suspended patient: a user name or a ledger id.
    patient: String,
    /// The person whose access ends: a user name or a ledger id.
    #[arg(long, value_name = "PERSON")]
    from: String,
}

/// Whose grants are ended: the caller's own, or a ward's.
struct Patient<'a> {
    me: &'a Acting,
    ward: Option<&'a Id>,
    /// Whether `me` is at another member's gateway, because the own organisation's peers are down.
    is_home_down: bool,
}

/// A grant, with the caller on the channel that has it.
type Placed = (Arc<Acting>, Grant);

pub(in crate::commands) async fn revoke(
    me: &Acting,
    ward: Option<&Id>,
    what: Revoked,
) -> Outcome<()> {
    let patient = Patient { me, ward, is_home_down: false };
    if ward.is_none() {
        me.person.connect_for(me.own_id()).await;
    }
    match what.from {
        Some(name) => match (me.id_of(&name), me.msp_of(&name)) {
            (Err(_), Ok(insurer)) => patient.revoke_payment(&name, &insurer).await,
            _ => patient.end_access(&name).await,
        },
        None => patient.revoke_one(what.grant.as_deref()).await,
    }
}

/// A person may hold several grants, and the right to write, so their name alone does not say what is to end.
fn refuse_name(me: &Acting, given: Option<&str>) -> Outcome<()> {
    let is_name = |name: &&str| {
        Id::new(*name).is_none() && (me.id_of(name).is_ok() || me.msp_of(name).is_ok())
    };
    let Some(name) = given.filter(is_name) else { return Ok(()) };
    Err(Failure::missing(Missing::Candidate, format!("{name} is a name, and not the id of a grant")).hint(format!(
        "to end all their access, give `--from {name}` instead. To end one grant, give its id from `carecord consent list`"
    )))
}

/// [`revoke`] through another member, which can revoke permits but cannot write a denial (decision 60).
pub(in crate::commands) async fn revoke_without_home(
    me: &Acting,
    ward: Option<&Id>,
    what: Revoked,
) -> Outcome<()> {
    // Members that do not hold the patient's home channel must not see whose grant is revoked.
    let me = &me.for_patient(ward.unwrap_or_else(|| me.own_id())).await?;
    let patient = Patient { me, ward, is_home_down: true };
    let Some(name) = what.from else { return patient.revoke_one(what.grant.as_deref()).await };
    let theirs = match (me.id_of(&name), me.msp_of(&name)) {
        (Err(_), Ok(_)) => None,
        (subject, _) => Some(Grantee::Subject { subject: subject? }),
    };
    let mut revoked = 0;
    for (there, grant) in patient.grants().await?.items {
        if Some(&grant.grantee) == theirs.as_ref() && permits(&grant) {
            revoked += usize::from(patient.end_grant(&there, &grant).await?.is_some());
        }
    }
    let cause = format!(
        "ending all access of {name} needs a peer of your organisation; permits to them by name that were revoked now: {revoked}"
    );
    Err(Failure::new(Code::GatewayUnreachable, cause).hint(
        "a permit to their organisation or group still applies: revoke it by its id from `carecord consent list`. Repeat this command when a peer is back",
    ))
}

pub(super) async fn revoke_for(me: &Acting, step: RevokedFor) -> Outcome<()> {
    let (patient, reader) = (me.id_of(&step.patient)?, me.id_of(&step.from)?);
    let end = calls::consent::end_access_for(&patient, &reader);
    let EndedAccess { revoked, .. } = me.administer(async |admin| end.send(admin).await).await?;
    let value = json!({"schema": "carecord.access-end/v1", "subject": reader, "revoked": revoked});
    me.output.result(&value, || {
        format!("{} can no longer read, add records or send messages", step.from)
    });
    me.note("only the patient can let them in again; a new emergency can be declared after the suspension, and a regulator's mandate stays");
    Ok(())
}

/// Says what comes back, if a new permit has lifted the ending of its grantee's access, and which denials stay.
///
/// `there` is the caller on the permit's channel.
pub(in crate::commands) async fn note_if_lifted(
    me: &Acting,
    there: &Acting,
    ward: Option<&Id>,
    permit: &Grant,
) {
    // The permit is in force, so a list that cannot be read does not fail the command.
    if there.is_in_circle() {
        let outside = grants_on(me, ward).await.unwrap_or_default();
        let mut lasting =
            outside.iter().filter(|it| it.revoked.is_none() && permit.created < it.until);
        if lasting.any(|it| super::is_lifted_in_a_circle(it, std::slice::from_ref(permit))) {
            me.output.warning(LIFTED_FOR_CLAIMS);
        }
    }
    for other in grants_on(there, ward).await.unwrap_or_default() {
        let holds = other.revoked.is_none() && permit.created < other.until;
        if other.was_lifted_by(permit) {
            me.output.warning(LIFTED);
        } else if holds
            && (other.effect, permit.effect) == (Effect::Deny, Effect::Permit)
            && other.grantee == permit.grantee
        {
            me.output.warning(&format!(
                "denial {} overrides this grant where both apply, until it is revoked",
                other.id
            ));
        } else if holds && outlasts(&other, permit) {
            me.output.warning(&format!(
                "grant {0} to the same reader lasts longer, and still holds. `carecord consent revoke {0}` ends it",
                other.id
            ));
        }
    }
}

/// Whether `other` keeps permitting the same after `permit` has ended.
fn outlasts(other: &Grant, permit: &Grant) -> bool {
    (other.effect, permit.effect) == (Effect::Permit, Effect::Permit)
        && (&other.grantee, &other.scope, &other.verbs)
            == (&permit.grantee, &permit.scope, &permit.verbs)
        && other.purposes.iter().any(|it| permit.purposes.contains(it))
        && other.until > permit.until
}

pub(super) async fn keep(me: &Acting, thing: Thing) -> Outcome<()> {
    let mut grants =
        me.candidates(thing.id.as_deref(), async |person| person.my_grants().await).await?;
    grants.retain(|(_, grant)| permits(grant));
    let (there, grant) = meant(
        Sought::new("grant in force", "consent list"),
        grants,
        |(_, it)| it.id.to_string(),
        thing.id.as_deref(),
    )?;
    me.show("grant", &there.change(async |person| person.keep_grant(&grant.id).await).await?);
    Ok(())
}

impl Patient<'_> {
    async fn revoke_one(&self, given: Option<&str>) -> Outcome<()> {
        refuse_name(self.me, given)?;
        let (found, now) = (self.grants_including(given).await?, now_unix_s());
        found.require_id(given)?;
        let Partial { items: grants, is_incomplete } = found;
        let is_unread = |id: &Id| is_incomplete && grants.iter().all(|(_, it)| it.id != *id);
        if let Some(id) = given.and_then(Id::new).filter(is_unread) {
            return self.revoke_unread(&id).await;
        }
        // One that was revoked can be named again, to finish a command that was interrupted.
        // Revoking a denial lets somebody in, so a denial is never chosen without its id.
        // Nor is the grant that a guardian's own access rests on.
        let own = Grantee::Subject { subject: self.me.own_id().clone() };
        let may = |it: &Grant| match given {
            Some(_) => it.until > now,
            None => permits(it) && it.grantee != own,
        };
        let candidates = grants.iter().filter(|(_, it)| may(it));
        let (there, grant) = meant(
            Sought::new("grant in force", "consent list"),
            candidates,
            |(_, it)| it.id.to_string(),
            given,
        )?;
        if grant.revoked.is_none() && self.end_grant(there, grant).await?.is_none() {
            return self.waiting();
        }
        match (grant.effect, &grant.grantee) {
            (Effect::Deny, _) => {
                self.me.note("`carecord key rewrap` gives keys to those who may read again")
            }
            (_, Grantee::Subject { subject }) => self.delete_keys(there, subject).await?,
            // The vaults release nothing more to them, and delete their keys themselves.
            _ => {}
        }
        let others = grants.iter().map(|(_, it)| it).filter(|it| it.id != grant.id);
        let others = others.filter(|it| it.grantee == grant.grantee && permits(it));
        let others = Vec::from_iter(others.map(|it| &it.id));
        let value = json!({"schema": "carecord.revocation/v1", "grant": grant.id, "stillInForce": others, "incomplete": is_incomplete});
        self.me.output.result(&value, || match grant.effect {
            Effect::Permit => format!("grant {} has ended", grant.id),
            Effect::Deny => {
                format!("denial {} is lifted: it no longer keeps anybody out", grant.id)
            }
        });
        for id in others {
            self.me.note(&format!(
                "grant {id} to the same reader still holds; `--from PERSON` ends all their access"
            ));
        }
        Ok(())
    }

    /// Revokes, on the main channel, a permit that may be in a circle that cannot be read.
    async fn revoke_unread(&self, id: &Id) -> Outcome<()> {
        if self.call(self.me, calls::consent::revoke_in_circles(id)).await?.is_none() {
            return self.waiting();
        }
        let value = json!({"schema": "carecord.revocation/v1", "grant": id, "stillInForce": [], "incomplete": true});
        self.me.output.result(&value, || {
            format!("if {id} is a permit in the circle that cannot be read, it has ended. Check the id with `carecord consent list` after the repair")
        });
        Ok(())
    }

    /// Revokes every permit for payment to an insurer or to one of its clerks.
    async fn revoke_payment(&self, name: &str, insurer: &MspId) -> Outcome<()> {
        let Partial { items: mut grants, is_incomplete } = self.grants().await?;
        let (mut revoked, mut is_done) = (Vec::new(), true);
        grants.retain(|(_, it)| permits(it) && it.purposes.contains(&Purpose::Payment));
        for (there, grant) in &grants {
            if self.organisation_of(&grant.grantee).await?.as_ref() == Some(insurer) {
                is_done &= self.end_grant(there, grant).await?.is_some();
                revoked.push(&grant.id);
            }
        }
        if is_incomplete {
            let count = if is_done { revoked.len() } else { 0 };
            let cause = format!(
                "a circle cannot be read, so consent to payment for {name} may remain; permits revoked now: {count}"
            );
            return Err(Failure::new(Code::LedgerDamaged, cause).hint(
                "revoke a permit in that circle by its full id, or repeat this command after the repair",
            ));
        }
        if revoked.is_empty() {
            let cause = format!("no consent to payment is in force for {name}");
            return Err(Failure::missing(Missing::Candidate, cause)
                .hint("revoke another grant by its id, which `carecord consent list` shows"));
        }
        if !is_done {
            return self.waiting();
        }
        let value = json!({"schema": "carecord.revocations/v1", "revoked": revoked});
        self.me.output.result(&value, || {
            format!("consent to payment for {name} has ended. Submitted claims are still settled")
        });
        Ok(())
    }

    async fn organisation_of(&self, grantee: &Grantee) -> Outcome<Option<MspId>> {
        Ok(match grantee {
            Grantee::Org { org } | Grantee::Role { org, .. } => Some(org.clone()),
            Grantee::Subject { subject } => {
                known_here(&self.me.person, &self.me.user, subject).await?.map(|it| it.msp)
            }
            Grantee::Group { .. } => None,
        })
    }

    async fn end_grant(&self, there: &Acting, grant: &Grant) -> Outcome<Option<()>> {
        if self.is_home_down {
            return self.call(there, calls::consent::revoke_without_home(&grant.id)).await;
        }
        match self.call(there, calls::consent::revoke(&grant.id)).await {
            Err(failure) if is_circle_down(there, &failure) && grant.effect == Effect::Permit => {
                self.call(&there.on(there.parent())?, calls::consent::revoke_in_circles(&grant.id))
                    .await
            }
            done => done,
        }
    }

    async fn end_access(&self, name: &str) -> Outcome<()> {
        let me = self.me;
        let reader = known_here(&me.person, &me.user, &me.id_of(name)?).await?;
        let reader = reader.ok_or_else(|| {
            Failure::missing(Missing::Registration, format!("{name} is not registered"))
        })?;
        let theirs = Grantee::Subject { subject: reader.id.clone() };
        let Partial { items: grants, is_incomplete } = self.grants().await?;
        // An ending on the main channel also counts in a circle that cannot be read.
        let in_circle =
            if is_incomplete { None } else { self.end_in_circles(&reader, &grants).await };
        let is_done = match in_circle {
            Some(is_done) => is_done,
            None => self.call(me, calls::consent::end_access(&reader.id)).await?.is_some(),
        };
        if !is_done {
            return self.waiting();
        }
        let held = || grants.iter().filter(|(_, it)| it.grantee == theirs);
        if !me.person.visited_homes().is_empty() {
            self.revoke_in_circles(&theirs).await?;
        }
        let mut places = Vec::from_iter(held().map(|(there, _)| there));
        places.dedup_by_key(|there| there.channel.clone());
        for there in places {
            self.delete_keys(there, &reader.id).await?;
        }
        let revoked = Vec::from_iter(held().filter(|(_, it)| permits(it)).map(|(_, it)| &it.id));
        let value = json!({"schema": "carecord.access-end/v1", "subject": reader.id, "revoked": revoked, "incomplete": is_incomplete});
        me.output
            .result(&value, || format!("{name} can no longer read, add records or send messages"));
        if reader.role == Role::Auditor {
            me.note("the patient's mandates to this auditor have ended; a regulator's mandate for an organisation's audit log stays");
            return Ok(());
        }
        me.note("a new grant to this person lets them in again; they can still declare a new emergency if they are authorised for break-glass access");
        Ok(())
    }

    /// An ending on a home channel counts in the circles at once, but they go on listing the person's permits.
    async fn revoke_in_circles(&self, grantee: &Grantee) -> Outcome<()> {
        for (there, grant) in self.grants().await?.items {
            if there.is_in_circle() && grant.grantee == *grantee && permits(&grant) {
                let ended = self.end_grant(&there, &grant).await;
                ended.map_err(|it| {
                    it.hint("the access has ended; repeat the command to update the list of grants")
                })?;
            }
        }
        Ok(())
    }

    /// Ends an insurer's clerk's access inside the circle, if they have it nowhere else: on the main channel every member would see
    /// who the patient's insurer is. `None` if the main channel has to do it after all.
    async fn end_in_circles(&self, reader: &PublicSubject, grants: &[Placed]) -> Option<bool> {
        let may_cover = |(_, grant): &&Placed| {
            permits(grant)
                && match &grant.grantee {
                    Grantee::Subject { subject } => *subject == reader.id,
                    Grantee::Org { org } | Grantee::Role { org, .. } => *org == reader.msp,
                    Grantee::Group { .. } => true,
                }
        };
        let mut places = grants.iter().filter(may_cover).map(|(there, _)| there);
        let circle = places.next().filter(|there| there.is_in_circle())?;
        if reader.role != Role::Insurer || places.any(|there| there.channel != circle.channel) {
            return None;
        }
        let ended = self.call(circle, calls::consent::end_access(&reader.id)).await;
        ended.ok().map(|ended| ended.is_some())
    }

    /// Deletes a reader's key shares. Only the patient can, at her own organisation; otherwise the vaults do it by themselves.
    async fn delete_keys(&self, there: &Acting, reader: &Id) -> Outcome<()> {
        if self.ward.is_some() || self.is_home_down {
            return Ok(());
        }
        match there.ask(async |person| person.take_keys_back(reader).await).await {
            Err(failure) if is_circle_down(there, &failure) => {
                self.me.note("a vault of the circle is down. It releases no more keys; repeat the command later to delete them");
                Ok(())
            }
            done => done.map_err(|it| {
                it.hint("the access has ended; repeat the command to delete the reader's keys")
            }),
        }
    }

    /// The same as [`Self::grants`], but a circle that is down does not stop the revocation of a grant elsewhere.
    ///
    /// A guardian of a home channel's patient can read a circle only after a transaction there, which needs the insurer.
    async fn grants_including(&self, given: Option<&str>) -> Outcome<Partial<Placed>> {
        let failure = match self.grants().await {
            Err(failure) if self.ward.is_some() && !failure.is_refusal() => failure,
            grants => return grants,
        };
        let items = self.grants_here().await?;
        if items.iter().all(|(_, it)| Some(it.id.as_str()) != given) {
            return Err(failure);
        }
        self.me
            .output
            .warning("a circle did not answer, so its grants to the same reader are not listed");
        Ok(Partial { items, is_incomplete: true })
    }

    async fn grants_here(&self) -> Outcome<Vec<Placed>> {
        let here = Arc::new(self.me.clone());
        let grants = grants_on(self.me, self.ward).await?.into_iter();
        Ok(grants.map(|it| (Arc::clone(&here), it)).collect())
    }

    /// The patient's grants on the channel and in its circles.
    async fn grants(&self) -> Outcome<Partial<Placed>> {
        if self.is_home_down {
            return Ok(Partial { items: self.grants_here().await?, is_incomplete: false });
        }
        let Some(ward) = self.ward else {
            return self.me.gather_readable(async |person| person.my_grants().await).await;
        };
        let mut grants = Vec::new();
        for there in self.me.with_all_circles()?.into_iter().map(Arc::new) {
            match there.ask(async |person| person.ward_grants(ward).await).await {
                // The ward is not entered in this circle.
                Err(failure) if there.channel != self.me.channel && failure.is(refusal::PERSON) => {
                }
                listed => grants.push(
                    listed.map(|all| all.into_iter().map(move |it| (Arc::clone(&there), it))),
                ),
            }
        }
        Partial::of(grants, self.me.output)
    }

    /// Calls a patient's function; `None` while a second guardian has to make the same call.
    async fn call<T: DeserializeOwned>(&self, there: &Acting, call: Call<T>) -> Outcome<Option<T>> {
        let act = async |person: &Person| {
            person.act_as(self.ward, call.function(), call.arguments().to_vec()).await
        };
        there.change(act).await
    }

    fn waiting(&self) -> Outcome<()> {
        let value = json!({"schema": "carecord.agreement/v1", "done": false});
        self.me.output.result(&value, || SECOND_GUARDIAN.to_owned());
        Ok(())
    }
}

/// The caller's or a ward's grants on one channel.
async fn grants_on(me: &Acting, ward: Option<&Id>) -> Outcome<Vec<Grant>> {
    match ward {
        Some(ward) => me.ask(async |person| person.ward_grants(ward).await).await,
        None => me.ask(async |person| person.my_grants().await).await,
    }
}

/// Whether a call in a circle failed for want of its other member, and not because the contract refused it.
fn is_circle_down(there: &Acting, failure: &Failure) -> bool {
    there.is_in_circle() && (!failure.is_refusal() || failure.is(carecord_chaincode::codes::STALE))
}
