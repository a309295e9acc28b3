//! Group `health`: acting for others on a running network.

use carecord::chain;
use carecord::clock::now_unix_s;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::session::{from_sdk, retry};
use carecord_health::consent::{Grantee, NewGrant, NewReferral};
use carecord_health::identity::{Basis, NewGuardian, Power};
use carecord_health::ids::{Commitment, Id};
use carecord_health::vocabulary::{Purpose, Verb};
use carecord_sdk::Error;
use carecord_sdk::health::{Person, approve_guardian, end_guardian, propose_guardian, random_id};

use crate::registered::registered;
use crate::trial::{CHANNEL, DEMO, Trial};
use crate::{Check, Context, Finding};

pub(super) const CHECKS: &[Check] = &[Check {
    name: "guardians",
    group: "health",
    goal: "A parent opens a child's record and grants access to a doctor, who refers the child on. After the guardianship \
               ends, the parent can no longer open it",
    work: |context| Box::pin(family(context)),
}];

/// The parent, who is at home in another hospital than the child.
const PARENT: &str =
    "\n[[users]]\nname = \"parent\"\norganisation = \"HospitalB\"\nrole = \"patient\"\n";
const DAY: i64 = 86_400;
const NOTE: &[u8] = b"a child's record";
/// The ledger's refusal of what another organisation has to do.
const FOREIGN: &str = "CR-CC-023";

async fn family(context: &Context) -> Outcome<Finding> {
    let trial = Trial::up(context, "guardians", &format!("{DEMO}{PARENT}")).await?;
    let names = ["alice", "parent", "doctor-a", "doctor-b"];
    let [child, parent, doctor, specialist] = registered(trial.session(), names).await?;

    let record = trial.done(|| doctor.add_record(child.id(), NOTE)).await?.id;
    let stranger = opens(&trial, &parent, &record, Purpose::PatientRequest).await?;
    appoint(&trial, &child, &parent).await?;
    // The record was written before there was a guardian: its patient hands the data key on.
    let grants = trial.done(|| child.my_grants()).await?;
    for grant in &grants {
        trial.done(|| child.hand_on_covered(grant, Purpose::PatientRequest)).await?;
    }
    let guardian = opens(&trial, &parent, &record, Purpose::PatientRequest).await?;

    let granted = grant_to(&doctor)?;
    let granted = trial.done(|| parent.grant_for(child.id(), &granted)).await?;
    let granted = granted.ok_or_else(|| short("the grant waits for a second guardian"))?;
    let treated = opens(&trial, &doctor, &record, Purpose::Treatment).await?;
    let referral = referral(&granted.id, &specialist)?;
    trial.done(|| doctor.refer(&referral)).await?;
    trial.done(|| specialist.accept_referral(&referral.id)).await?;
    let referred = opens(&trial, &specialist, &record, Purpose::Treatment).await?;

    let registrar = trial.admin("registrar-b")?;
    trial.done(|| end_guardian(&registrar, child.id(), parent.id())).await?;
    let ended = opens(&trial, &parent, &record, Purpose::PatientRequest).await?;
    let ok = !stranger && guardian && treated && referred && !ended;
    let figure = format!(
        "the parent opens it: before {stranger}, as guardian {guardian}, afterwards {ended}; their doctor {treated}, \
         referred on {referred}"
    );
    Ok(Finding::new(figure, ok))
}

/// Proposed by one hospital, approved by the other and not by the same, accepted.
async fn appoint(trial: &Trial, child: &Person, parent: &Person) -> Outcome<()> {
    let (home, other) = (trial.admin("registrar-a")?, trial.admin("registrar-b")?);
    let day = now_unix_s() / DAY + 3_000;
    let new = NewGuardian {
        id: fresh()?,
        patient: child.id().clone(),
        guardian: parent.id().clone(),
        basis: Basis::Parent,
        evidence: Commitment::new(format!("{}{}", fresh()?, fresh()?))
            .ok_or_else(|| short("64 digits are no commitment"))?,
        powers: vec![Power::Records, Power::Consent],
        except_tags: None,
        until_day: u32::try_from(day).map_err(|_| short("the clock is wrong"))?,
        jointly: None,
    };
    trial.done(|| propose_guardian(&home, &new)).await?;
    match approve_guardian(&home, child.id(), parent.id()).await {
        Err(error) if error.to_string().contains(FOREIGN) => {}
        Err(error) => return Err(from_sdk(&error)),
        Ok(_) => return Err(short("one hospital alone made somebody a guardian")),
    }
    trial.done(|| approve_guardian(&other, child.id(), parent.id())).await?;
    trial.done(|| parent.accept_guardian(child.id())).await.map(drop)
}

fn grant_to(doctor: &Person) -> Outcome<NewGrant> {
    Ok(NewGrant {
        id: fresh()?,
        effect: None,
        grantee: Grantee::Subject { subject: doctor.id().clone() },
        verbs: vec![Verb::Read, Verb::Forward],
        purposes: vec![Purpose::Treatment],
        scope: None,
        from: None,
        until: now_unix_s() + DAY,
        delegate: Some(1),
    })
}

fn referral(grant: &Id, to: &Person) -> Outcome<NewReferral> {
    Ok(NewReferral {
        id: fresh()?,
        grant: grant.clone(),
        to: to.id().clone(),
        verbs: vec![Verb::Read],
        purposes: vec![Purpose::Treatment],
        scope: None,
        until: now_unix_s() + DAY / 2,
        delegate: None,
    })
}

/// Whether somebody gets the record's content; a denial is the ledger's.
async fn opens(trial: &Trial, who: &Person, record: &Id, purpose: Purpose) -> Outcome<bool> {
    let opened = retry(|| who.open_record(record, purpose)).await;
    chain::settle(trial.session(), CHANNEL).await?;
    match opened {
        Ok(opened) => Ok(opened.content == NOTE),
        Err(Error::Denied { .. }) => Ok(false),
        Err(error) => Err(from_sdk(&error)),
    }
}

fn fresh() -> Outcome<Id> {
    random_id().map_err(|error| from_sdk(&error))
}

fn short(why: &str) -> Failure {
    Failure::new(Code::Short, why)
}
