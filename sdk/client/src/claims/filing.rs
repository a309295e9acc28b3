//! Filing, replacing and voiding claims, as a practitioner.
//!
//! The contract checks a claim before its record is stored, so a refusal leaves nothing in the chart. Record ids follow
//! from the content, so a repeated filing finds and retracts what an interrupted one has left.

use carecord_health::claims::Claim;
use carecord_health::claims::member_keys::{member_key, member_secret, number_tag};
use carecord_health::claims::terms::tag;
use carecord_health::claims::trial::Sample;
use carecord_health::error::{ABSENT, STATE, TAKEN};
use carecord_health::ids::{Commitment, Id};
use carecord_sdk::Effect;
use carecord_sdk::fhir::claim::{Action, AsSent, Invoice, Payee, Submission};
use carecord_sdk::health::Call;
use carecord_sdk::health::calls::claims as calls;
use carecord_sdk::health::claims::{Asked, ClaimRecord, Membership, RecordDetails};

use super::adoption::with_adoption_hint;
pub use super::api::FilingResult as Filed;
use super::api::{
    Filing, FilingAction, FilingAnnex, FilingEffect, FilingWarning, MemberKeys, NewFiling,
};
use super::keys::WithKeys;
use super::members::not_a_member;
use super::{Client, Part, is_refused, random_id};
use crate::acting::Acting;
use crate::error::{Failure, Outcome};
use crate::session::from_sdk;

/// What a filing needs besides the claim.
#[derive(Clone, Debug, Default)]
pub struct FilingOptions {
    /// The ledger id of the claim to replace or void, if its number does not identify it.
    pub replaces: Option<Id>,
    /// The practitioner who is to be paid.
    pub payee: Option<Id>,
    /// Prior authorisations that an earlier version requested. Others are found automatically.
    pub authorised: Vec<Asked>,
    /// The commitment to the grounds, if the replacement is an appeal.
    pub appeal: Option<Commitment>,
}

/// A claim, its further facts and its own text.
type Content<'a> = (&'a Submission, &'a FilingAnnex, Option<&'a AsSent>);

/// A filing that is ready to be sent.
struct Draft<'a> {
    there: &'a Acting,
    part: &'a Part,
    keys: MemberKeys,
    new: NewFiling,
    filing: Filing,
    annex: &'a FilingAnnex,
    /// What tells this claim's own text from a corrected one.
    original: Option<Id>,
    /// Absent for a void.
    record: Option<ClaimRecord>,
}

impl Client {
    /// Files a claim, a replacement or a void under the first plan. Repeating it changes nothing.
    pub async fn file(
        &self,
        patient: &Id,
        claim: &Submission,
        options: &FilingOptions,
    ) -> Outcome<Filed> {
        let annex = claim.blinded(&self.plan()?.first.tag_key).annex;
        self.file_annexed(patient, claim, &annex, options).await
    }

    /// The same with the further facts of a claim, such as its places of service.
    pub async fn file_annexed(
        &self,
        patient: &Id,
        claim: &Submission,
        annex: &FilingAnnex,
        options: &FilingOptions,
    ) -> Outcome<Filed> {
        self.file_whole(patient, (claim, annex, None), options).await
    }

    /// The same with the claim's own text, which the insurer gets too.
    pub(crate) async fn file_whole(
        &self,
        patient: &Id,
        content: Content<'_>,
        options: &FilingOptions,
    ) -> Outcome<Filed> {
        let (claim, ..) = content;
        let (part, there) = self.at_hospital(&self.me.own_msp()?).await?;
        if let Some(payee) = &options.payee {
            Box::pin(there.enter(payee)).await?;
        }
        let keys = self.keys_under(&there, patient, &[part])?;
        let draft = Box::new(Draft::new(&there, part, keys, content, options)?);
        let failure = match Box::pin(self.send_filing(&draft)).await {
            Ok(filed) => {
                there.save_member_key(part, patient);
                if let Some(text) = why_ignored(draft.filing.action, filed.effect) {
                    self.warn(format!("claim {:?} {text}", claim.number));
                }
                return Ok(filed);
            }
            Err(failure) => failure,
        };
        if is_refused(&failure, TAKEN, "/claim/lines")
            && let Some(claim) = Box::pin(draft.filed_by_earlier_version(claim, options)).await
        {
            return Ok(Filed { effect: FilingEffect::Unchanged, claim: Some(claim) });
        }
        Err(draft.with_hint(failure))
    }

    async fn send_filing(&self, draft: &Draft<'_>) -> Outcome<Filed> {
        let (mut new, there) = (draft.new.clone(), draft.there);
        let sent = async {
            let check = there.query(draft.with_inputs(calls::check_filing(&new))).await?;
            if !check.needs_submit {
                return Ok(Filed { effect: check.effect, claim: check.claim });
            }
            if let Some(record) = draft.record.as_ref().filter(|_| check.needs_record) {
                let store = there
                    .change(async |it| it.store_claim_record(&draft.new.patient, record).await);
                new.record = Some(Box::pin(store).await?.id);
            }
            let sides = [&draft.part.plan.insurer, &there.own_msp()?];
            let filed =
                there.send(self.between(sides, draft.with_inputs(calls::file(&new)))).await?;
            check.warnings.iter().for_each(|it| self.warn(warning(*it, &draft.filing.number)));
            Ok(filed)
        };
        let sent: Outcome<Filed> = sent.await;
        if draft.may_have_left_records(&sent, new.record.as_ref())
            && Box::pin(draft.retract_unused()).await.is_err()
            && new.record.is_some()
        {
            self.warn("an unused record may be left in the patient's chart. Submitting the claim again removes it");
        }
        sent
    }
}

impl<'a> Draft<'a> {
    fn new(
        there: &'a Acting,
        part: &'a Part,
        keys: MemberKeys,
        (claim, annex, as_sent): Content<'a>,
        options: &FilingOptions,
    ) -> Outcome<Self> {
        let (patient, FilingOptions { replaces, payee, authorised, appeal }) =
            (keys.patient.clone(), options.clone());
        let filing = filing(there, part, &patient, claim, options)?;
        let details = RecordDetails {
            key: Some(member_key(&part.tag_key, &there.channel, &patient)),
            number: Some(claim.number.clone()),
            currency: Some(part.billed.clone()),
            decimals: Some(part.currency().decimals),
            claim_type: claim.claim_type.clone(),
            services: claim.services.clone(),
        };
        let original = as_sent.map(|as_sent| tag(&part.tag_key, &as_sent.content()));
        let record = (filing.action != FilingAction::Void).then(|| {
            let version = (&filing, &replaces, &payee, annex, &original);
            there.person.claim_record(
                &part.insurance(),
                (&claim.invoice(), &details),
                &authorised,
                &version,
            )
        });
        let record = record.transpose().map_err(|error| from_sdk(&error))?;
        let record = record.map(|record| as_sent.into_iter().fold(record, ClaimRecord::with_text));
        let named = Vec::from_iter(authorised.into_iter().map(|it| it.authorisation.id));
        let new = NewFiling {
            id: random_id()?,
            plan: part.plan.id.clone(),
            patient,
            record: None,
            encounter: None,
            replaces,
            appeal,
            authorisations: Some(named).filter(|it| !it.is_empty()),
            payee,
        };
        Ok(Self { there, part, keys, new, filing, annex, original, record })
    }

    fn with_inputs<T>(&self, call: Call<T>) -> Call<T> {
        let call = call
            .keys(&self.keys)
            .transient_json("filing", &self.filing)
            .transient_json("annex", self.annex);
        let Some(record) = &self.record else { return call };
        let call = self.original.iter().fold(call, |call, id| call.transient_json("original", id));
        call.transient("claim", record.lines.bytes.clone())
            .transient("schedule", self.part.schedule.clone())
    }

    fn record_ids(&self) -> &[Id] {
        self.record.as_ref().map_or(&[], |it| &it.ids)
    }

    fn may_have_left_records(&self, sent: &Outcome<Filed>, stored: Option<&Id>) -> bool {
        match sent {
            // A transaction that may still be ordered needs its record.
            Err(failure) => failure.effect() != Effect::Unknown,
            Ok(filed) => {
                let kept = filed.claim.as_ref().map(|it| &it.record);
                let is_retry = self.record_ids().iter().skip(1).any(|it| Some(it) == kept);
                is_retry || stored.is_some() && stored != kept
            }
        }
    }

    async fn retract_unused(&self) -> Outcome<()> {
        let claims = self.there.entries_of(&self.new.patient).await?;
        for id in self.record_ids() {
            if claims.iter().any(|it| it.claim.record == *id) {
                continue;
            }
            match self.there.change(async |person| person.retract(id).await).await {
                Err(failure) if failure.is(ABSENT) => break,
                Err(failure) if !failure.is(STATE) => return Err(failure),
                _ => {}
            }
        }
        Ok(())
    }

    /// Earlier versions stored no claim number. They derived the claim's id from its content and its resource id.
    async fn filed_by_earlier_version(
        &self,
        claim: &Submission,
        options: &FilingOptions,
    ) -> Option<Claim> {
        let member = self.part.members.get(&self.new.patient)?.clone();
        let member = Membership { enrolment: member.enrolment, secret: member.secret };
        let id = claim.aliases.iter().find_map(|it| it.strip_prefix("Claim/")).unwrap_or_default();
        let (person, invoice) =
            (&self.there.person, Invoice { id: id.to_owned(), ..claim.invoice() });
        let bill =
            person.bill(&self.part.insurance(), &member, &invoice, &options.authorised).ok()?;
        person.handed_in(&bill).await.ok()?
    }

    fn with_hint(&self, failure: Failure) -> Failure {
        if is_refused(&failure, ABSENT, "/claim/patient") {
            not_a_member(&self.new.patient)
        } else if is_refused(&failure, TAKEN, "/claim/lines") {
            failure.hint("to correct the other claim, give its id with --replaces. Put a service that was given twice on one claim")
        } else if is_refused(&failure, TAKEN, "/filing/number") {
            failure.hint("void the other member's claim first, or use a new claim number")
        } else if failure.pointer() == Some("/filing/replaces") {
            failure.hint("`carecord claim list` shows the claims. Name one with --replaces")
        } else if is_refused(&failure, STATE, "/claim/plan") {
            failure.hint("use one claim number for each plan. To correct the first claim, give its own plan file")
        } else if is_refused(&failure, STATE, "/filing/lines") {
            failure
                .hint("`carecord claim eligibility PATIENT --on DATE` shows the plan of that day")
        } else if failure.is(ABSENT) && failure.pointer().is_none() {
            let insurer = self
                .there
                .session
                .file()
                .name_of(self.part.plan.insurer.as_str())
                .unwrap_or("INSURER");
            let place = if self.there.is_in_circle() { "" } else { " --no-circle" };
            failure.hint(format!("the patient must consent first: `carecord consent grant --to {insurer} --purpose HPAYMT{place}`. If they have ended your own access, they must also grant that again"))
        } else {
            with_adoption_hint(failure)
        }
    }
}

fn filing(
    there: &Acting,
    part: &Part,
    patient: &Id,
    claim: &Submission,
    options: &FilingOptions,
) -> Outcome<Filing> {
    let (key, provider) = (&part.tag_key, there.own_msp()?);
    let Sample { lines, other_payer, .. } = claim.blinded(key);
    let stored = part.members.get(patient).map(|it| it.secret.clone());
    Ok(Filing {
        action: match claim.action {
            Action::Void => FilingAction::Void,
            Action::Original if options.replaces.is_none() => FilingAction::Original,
            _ => FilingAction::Replace,
        },
        number: claim.number.clone(),
        number_tag: claim.has_identifier.then(|| number_tag(key, &provider, &claim.number)),
        aliases: claim.aliases.clone(),
        replaces: claim.replaces.clone(),
        created: claim.created,
        currency: part.billed.clone(),
        lines,
        other_payer,
        pay_member: claim.payee == Payee::Subscriber,
        providers: claim.providers.clone(),
        authorised: options.authorised.iter().map(|it| it.service.clone()).collect(),
        secret: Some(stored.unwrap_or_else(|| member_secret(key, &there.channel, patient)).secret),
    })
}

/// Explains a filing that was accepted but does not take effect.
fn why_ignored(action: FilingAction, effect: FilingEffect) -> Option<&'static str> {
    match (action, effect) {
        (FilingAction::Void, FilingEffect::Superseded) => Some(
            "is not voided, because it was corrected after this void was written. To void it, use `carecord claim void`",
        ),
        (_, FilingEffect::Superseded) => Some(
            "is ignored, because the ledger has a later version. To return to this version, submit it with --replaces and the claim's number",
        ),
        (FilingAction::Original | FilingAction::Replace, FilingEffect::Voided) => Some(
            "is void and will not be paid. To bill services that no other claim has, use a new claim number",
        ),
        _ => None,
    }
}

fn warning(warning: FilingWarning, number: &str) -> String {
    let text = match warning {
        FilingWarning::UncoveredLines => "has days of service that the plan does not cover",
        FilingWarning::DuplicateLines => {
            "has lines that are on another claim, and they are paid only once"
        }
        FilingWarning::NumberInUse => {
            "has the number of another member's claim. Void that one if it named the wrong member"
        }
        FilingWarning::OriginalMissing => {
            "replaces a claim that is unknown, so it is filed as a new one"
        }
        FilingWarning::PayeeNotRegistered => {
            return "the billing provider has no registered payee, so the submitter is paid. See `carecord claim payee`".to_owned();
        }
    };
    format!("claim {number:?} {text}")
}
