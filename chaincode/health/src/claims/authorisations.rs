//! Prior authorisations with a period and a number of units.

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    calendar,
    claims::{
        account::{Account, Address},
        api::{AuthorisationAnswer, AuthorisationDetails, AuthorisationRequest, OpenAuthorisation},
        coverage::{self, Covers},
        events::{CLAIM_PLAN_CHANGED, ThingChange},
        index, keys, lists, lookup,
        model::{Authorisation, Enrolment},
        opening, plan_options, text,
    },
    error,
    ids::{Id, MspId},
    model::Subject,
    page::Page,
    person, policy, store,
    vocabulary::Decision,
};

/// Most authorisations that a claim refers to.
pub const AUTHORISATIONS_MAX: usize = 20;
/// How long an approval lasts unless the insurer gives a last day.
const DEFAULT_DAYS: i64 = 90;

/// `RequestAuthorisation(request)`.
pub(crate) fn request(
    context: &mut Context<'_>,
    request: AuthorisationRequest,
) -> Result<AuthorisationDetails, ContractError> {
    let practitioner = person::caller(context)?;
    let AuthorisationRequest { id, plan, patient, service, from, until, units } = request;
    let insurer = plan_options::load(context, &plan)?.0.insurer;
    let covers = Covers::load(context, &insurer, &patient)?;
    let from = from.unwrap_or_else(|| calendar::day(context.now()));
    let cover = covers.on(&plan, from).or_else(|| covers.latest(&plan));
    let cover = cover.ok_or_else(|| {
        error::ABSENT.because("the patient is not a member of this plan").at("/request/patient")
    })?;
    lookup::untaken(context, &keys::authorisation(&id), "/request/id")?;
    context.put_bytes(&keys::authorisation_of(&patient, &id), store::MARK)?;
    let authorisation = Authorisation {
        id,
        enrolment: cover.id.clone(),
        insurer,
        provider: practitioner.msp,
        practitioner: practitioner.id,
        service,
        decision: None,
        until: None,
        asked: context.now(),
    };
    let new = AuthorisationDetails {
        authorisation,
        plan,
        patient,
        from: Some(from),
        until,
        units,
        used: None,
        withdrawn: None,
    };
    check(&new, "/request")?;
    if keys::is_external(context, &new.plan)? {
        let code: Option<String> = opening::optional(context, "code")?;
        text::check_sealed(code.as_deref(), "/code")?;
        let Authorisation { id, insurer, provider, .. } = &new.authorisation;
        let key = keys::open_authorisation(insurer, id);
        context.put(&key, &code)?;
        policy::protect_both(context, insurer, provider, &[key])?;
    }
    save(context, None, new)
}

/// `AnswerAuthorisation(answer)`.
pub(crate) fn answer(
    context: &mut Context<'_>,
    answer: AuthorisationAnswer,
) -> Result<AuthorisationDetails, ContractError> {
    let old = unanswered(context, &answer.id)?;
    let mut new = old.clone();
    new.authorisation.decision = Some(answer.decision);
    if answer.decision == Decision::Permit {
        (new.from, new.units) = (answer.from.or(old.from), answer.units.or(old.units));
        let usual = Some(calendar::day(context.now()) + DEFAULT_DAYS);
        // An insurer's own system approves the request as it has read it.
        let is_external = keys::is_external(context, &old.plan)?;
        let given = answer.until.or_else(|| old.until.filter(|_| is_external));
        new.until = given.or_else(|| usual.max(old.until).max(new.from));
        check(&new, "/answer")?;
    }
    save(context, Some(&old), new)
}

/// `DecidePriorAuth(authorisationId, decision, until)`.
pub(crate) fn decide(
    context: &mut Context<'_>,
    id: Id,
    decision: Decision,
    until: i64,
) -> Result<Authorisation, ContractError> {
    let old = unanswered(context, &id)?;
    if until > calendar::DAY_MAX {
        return Err(codes::VALUE.because("the day lies after the year 9999").at("/until"));
    }
    let mut new = old.clone();
    new.authorisation.decision = Some(decision);
    if decision == Decision::Permit {
        new.until = Some(until);
    }
    Ok(save(context, Some(&old), new)?.authorisation)
}

/// `WithdrawAuthorisation(authorisationId, from)`. An unanswered request is withdrawn as a whole.
pub(crate) fn withdraw(
    context: &mut Context<'_>,
    id: Id,
    from: Option<i64>,
) -> Result<AuthorisationDetails, ContractError> {
    let old = of_caller(context, &id)?;
    let from = from.unwrap_or_else(|| calendar::day(context.now()));
    coverage::check_period(from, from, "/from")?;
    let mut new = old.clone();
    new.withdrawn = Some(old.withdrawn.map_or(from, |it| it.min(from)));
    match old.authorisation.decision {
        Some(Decision::Permit) => new.until = old.until.min(Some(from - 1)),
        _ => new.authorisation.decision = Some(Decision::Deny),
    }
    save(context, Some(&old), new)
}

/// `Authorisations(patientId, after, limit)`.
pub(crate) fn list(
    context: &mut Context<'_>,
    patient: Id,
    after: String,
    limit: u32,
) -> Result<Page<AuthorisationDetails>, ContractError> {
    let (caller, prefix) = (person::caller(context)?, [patient.as_str()]);
    let source: (&str, &[&str]) = if index::is_complete(context)? {
        (keys::AUTHORISATION_OF, &prefix)
    } else {
        (keys::AUTHORISATION, &[])
    };
    index::scan(context, source, after, limit, |context, ids| {
        let mut found = load(context, &ids[0])?;
        if found.patient != patient || !is_party(&caller, &found) {
            return Ok(None);
        }
        let Authorisation { id, insurer, provider, .. } = &found.authorisation;
        // Under an external plan, only the insurer's own system counts the units.
        if !keys::is_external(context, &found.plan)?
            && let Some(account) = Account::try_open(context, insurer, &patient)?
        {
            found.used =
                Some(account.get(context, &units_used(&account, provider, id))?.unwrap_or(0));
        }
        Ok(Some(found))
    })
}

/// `OpenAuthorisations(after, limit)`.
pub(crate) fn open(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<OpenAuthorisation>, ContractError> {
    let insurer = person::caller(context)?.msp;
    let source = (keys::OPEN_AUTHORISATION, &[insurer.as_str()][..]);
    index::scan(context, source, after, limit, |context, ids| {
        let code: Option<Option<String>> =
            context.get(&keys::open_authorisation(&insurer, &ids[0]))?;
        Ok(Some(OpenAuthorisation { details: load(context, &ids[0])?, code: code.flatten() }))
    })
}

/// Where an account counts the units that are used of an authorisation.
pub(super) fn units_used(account: &Account, provider: &MspId, id: &Id) -> Address {
    account.address(Some(provider), &["units", id.as_str()])
}

/// One that `PriorAuth` made has no first day and no limit on units.
pub(super) fn load(
    context: &mut Context<'_>,
    id: &Id,
) -> Result<AuthorisationDetails, ContractError> {
    if let Some(details) = context.get(&keys::authorisation_details(id))? {
        return Ok(details);
    }
    let authorisation: Authorisation = context.get(&keys::authorisation(id))?.ok_or_else(absent)?;
    let Enrolment { plan, member, .. } = coverage::enrolment(context, &authorisation.enrolment)?;
    Ok(AuthorisationDetails {
        until: authorisation.until,
        authorisation,
        plan,
        patient: member,
        from: None,
        units: None,
        used: None,
        withdrawn: None,
    })
}

/// Refuses authorisations that a provider's claim for this member cannot name.
pub(super) fn check_named(
    context: &mut Context<'_>,
    ids: &[Id],
    cover: &Enrolment,
    provider: &MspId,
) -> Result<(), ContractError> {
    if ids.len() > AUTHORISATIONS_MAX {
        return Err(codes::VALUE
            .because("a claim refers to at most 20 authorisations")
            .at("/authorisations"));
    }
    for id in ids {
        let found = load(context, id).map_err(|error| error.at("/authorisations"))?;
        if (&found.plan, &found.patient, &found.authorisation.provider)
            != (&cover.plan, &cover.member, provider)
        {
            return Err(absent().at("/authorisations"));
        }
    }
    Ok(())
}

fn save(
    context: &mut Context<'_>,
    old: Option<&AuthorisationDetails>,
    mut new: AuthorisationDetails,
) -> Result<AuthorisationDetails, ContractError> {
    let decision = new.authorisation.decision;
    new.authorisation.until = new.until.filter(|_| decision == Some(Decision::Permit));
    let Authorisation { id, insurer, provider, .. } = &new.authorisation;
    let mut written = vec![keys::authorisation(id), keys::authorisation_details(id)];
    context.put(&written[0], &new.authorisation)?;
    context.put(&written[1], &new)?;
    if let Some(old) = old {
        context.delete(&keys::authorisation_by_end(old))?;
    }
    if decision.is_some() && keys::is_external(context, &new.plan)? {
        context.delete(&keys::open_authorisation(insurer, id))?;
    }
    if decision != Some(Decision::Deny) {
        written.push(keys::authorisation_by_end(&new));
        context.put_bytes(&written[2], store::MARK)?;
    }
    policy::protect_both(context, insurer, provider, &written)?;
    context.event(CLAIM_PLAN_CHANGED, &ThingChange { id: id.clone() })?;
    Ok(new)
}

fn check(limits: &AuthorisationDetails, at: &str) -> Result<(), ContractError> {
    if limits.units == Some(0) {
        return Err(codes::VALUE
            .because("an authorisation is for at least one unit")
            .at(format!("{at}/units")));
    }
    coverage::check_period(
        limits.from.unwrap_or(calendar::DAY_MIN),
        limits.until.unwrap_or(calendar::DAY_MAX),
        &format!("{at}/until"),
    )
}

fn unanswered(context: &mut Context<'_>, id: &Id) -> Result<AuthorisationDetails, ContractError> {
    let found = Some(of_caller(context, id)?).filter(|it| it.authorisation.decision.is_none());
    found.ok_or_else(|| error::STATE.because("the authorisation is decided already"))
}

fn of_caller(context: &mut Context<'_>, id: &Id) -> Result<AuthorisationDetails, ContractError> {
    let caller = person::caller(context)?;
    Some(load(context, id)?).filter(|it| is_party(&caller, it)).ok_or_else(absent)
}

fn is_party(caller: &Subject, found: &AuthorisationDetails) -> bool {
    lists::is_among(
        caller,
        &found.patient,
        &found.authorisation.insurer,
        &found.authorisation.provider,
    )
}

fn absent() -> ContractError {
    error::ABSENT.because("no such authorisation of the caller for this member")
}
