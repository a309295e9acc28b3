//! Reads and checks what a provider sends to `File`.

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    calendar,
    claims::{
        account::{self, Account, Address},
        api::{Filing, FilingAnnex, FilingLine, NewFiling, PlanOptions},
        coverage::{self, Covers},
        keys,
        model::Plan,
        names::Names,
        opening::{self, Kind},
        outcome::ClaimLines,
        payment_consent, plan_options, plan_rules, possible_duplicates,
        pricing::ServiceLine,
        terms::Schedule,
        text,
    },
    error,
    ids::{Commitment, Id},
    model::Subject,
    person,
};

/// Most aliases, references or provider identifiers of a filing, and most modifiers of a line.
pub const NAMES_MAX: usize = 32;

/// A filing with the plan and the member that it is for.
pub(super) struct Submission {
    pub practitioner: Subject,
    pub new: NewFiling,
    pub filing: Filing,
    pub plan: Plan,
    pub options: PlanOptions,
    pub covers: Covers,
    /// Whether this is `CheckFiling`, so that the record need not be stored yet.
    pub is_check: bool,
    /// The claim whose number this original has reused.
    pub number_of: Option<Id>,
}

/// The lines of a filing.
pub(super) struct Content {
    pub claim: ClaimLines,
    pub commitment: Commitment,
    pub lines: Vec<ServiceLine>,
    pub annex: Option<FilingAnnex>,
    pub schedule_salt: Id,
    /// See `Details::providers`.
    pub providers: Vec<String>,
    /// Equal for two filings that say the same, whatever their salts and records are.
    pub hash: Id,
}

impl Submission {
    pub(super) fn read(
        context: &mut Context<'_>,
        new: NewFiling,
        is_check: bool,
    ) -> Result<Self, ContractError> {
        let practitioner = person::caller(context)?;
        let (plan, options) = plan_options::load(context, &new.plan)?;
        let covers = Covers::load(context, &plan.insurer, &new.patient)?;
        if covers.latest(&plan.id).is_none() {
            return Err(error::ABSENT
                .because("the patient is not a member of this plan")
                .at("/claim/patient"));
        }
        let filing: Filing = opening::plain(context, "filing")?;
        text::check_name(&filing.number, "/filing/number")?;
        for (names, at) in [
            (&filing.aliases, "/filing/aliases"),
            (&filing.replaces, "/filing/replaces"),
            (&filing.providers, "/filing/providers"),
        ] {
            if names.len() > NAMES_MAX {
                return Err(codes::VALUE
                    .because(format!("at most {NAMES_MAX} names are accepted"))
                    .at(at));
            }
            names.iter().try_for_each(|name| text::check_name(name, at))?;
        }
        Ok(Self { practitioner, new, filing, plan, options, covers, is_check, number_of: None })
    }

    pub(super) fn names(&self) -> Names<'_> {
        Names { provider: &self.practitioner.msp }
    }

    pub(super) fn content(
        &self,
        context: &mut Context<'_>,
        account: &Account,
    ) -> Result<Content, ContractError> {
        let Self { filing, new, .. } = self;
        self.options.check_currency(&filing.currency, "/filing/currency")?;
        let bytes = opening::transient(context, "claim")?;
        let claim: ClaimLines = opening::parse("claim", &bytes)?;
        let annex: Option<FilingAnnex> = opening::optional(context, "annex")?;
        // The systems have chosen the claim, and are no part of its content.
        let annex = annex.map(|it| FilingAnnex { number_systems: None, ..it });
        let (schedule, today) =
            (plan_rules::schedule(context, &self.plan)?, calendar::day(context.now()));
        let mut lines = services(&claim, &filing.lines, annex.as_ref(), &schedule, today)?;
        annex.iter().try_for_each(|it| check_prior_results(it, filing))?;
        let is_external = keys::is_external(context, &new.plan)?;
        let has_rules = is_external || plan_rules::exist(context, &new.plan)?;
        // A facility and a physician each bill their own part of a service under the same code.
        // Other plans may have stored claims without this modifier, whose duplicates must still be found.
        if has_rules
            && annex.as_ref().and_then(|it| it.claim_type.as_deref()) == Some("institutional")
        {
            for modifiers in lines.iter_mut().flat_map(|it| &mut it.modifiers) {
                modifiers.insert(possible_duplicates::facility_modifier(account));
            }
        }
        let payment = (
            &filing.currency,
            &filing.other_payer,
            filing.pay_member,
            &filing.providers,
            &new.payee,
        );
        let mut said = account::encode(&(
            &new.plan,
            &new.encounter,
            &filing.number,
            &claim.lines,
            &filing.lines,
            payment,
        ))?;
        // Otherwise the annex is left out, so that a claim which was filed without one is still recognised.
        if annex.as_ref().is_some_and(|it| it.patient_paid > 0) || has_rules {
            said.extend(account::encode(&annex)?);
        }
        // The insurer's system may decide by any field of the claim, so each correction of one is a new version.
        if is_external {
            said.extend(account::encode(&opening::optional::<Id>(context, "original")?)?);
        }
        let hash = account.blind(&["content", &String::from_utf8_lossy(&said)]);
        let commitment = opening::commitment(Kind::Claim, &bytes);
        let providers = if has_rules { filing.providers.clone() } else { Vec::new() };
        Ok(Content {
            claim,
            commitment,
            lines,
            annex,
            schedule_salt: schedule.salt,
            providers,
            hash,
        })
    }

    /// Where an account notes content that arrived after its replacement or its void.
    pub(super) fn late(&self, account: &Account, hash: &Id) -> Address {
        account.address(Some(&self.practitioner.msp), &["late", hash.as_str()])
    }

    /// The id of the claim's record, if the member consents to the claim.
    pub(super) fn record(&self, context: &mut Context<'_>) -> Result<Id, ContractError> {
        let id = self.new.record.as_ref().or_else(|| self.is_check.then_some(&self.new.id));
        let id = id.ok_or_else(|| {
            codes::VALUE.because("this filing needs a stored record").at("/claim/record")
        })?;
        payment_consent::check(
            context,
            &self.practitioner,
            &self.plan,
            &self.new.patient,
            id,
            self.is_check,
        )?;
        Ok(id.clone())
    }
}

/// Checks the parts of a filing that describe its services, and joins them.
pub(super) fn services(
    claim: &ClaimLines,
    given: &[FilingLine],
    annex: Option<&FilingAnnex>,
    schedule: &Schedule,
    today: i64,
) -> Result<Vec<ServiceLine>, ContractError> {
    claim.check_services()?;
    let mut lines = ServiceLine::all(claim, schedule, today);
    if lines.len() != given.len() || annex.is_some_and(|it| it.lines.len() != given.len()) {
        return Err(codes::VALUE
            .because("there must be one entry for each service of the claim")
            .at("/filing/lines"));
    }
    for (position, (line, given)) in lines.iter_mut().zip(given).enumerate() {
        check_line(given, claim, today).map_err(|reason| {
            codes::VALUE.because(reason).at(format!("/filing/lines/{position}"))
        })?;
        (line.sequence, line.from, line.until) = (given.sequence, given.from, given.until);
        line.modifiers = Some(given.modifiers.iter().cloned().collect());
    }
    let Some(annex) = annex else { return Ok(lines) };
    check_annex(annex, &lines)?;
    for (line, more) in lines.iter_mut().zip(&annex.lines) {
        line.thousandths = more.thousandths;
        line.groups.clone_from(&more.groups);
        line.skips_last_day =
            annex.stay.is_some() && i64::from(line.units) == line.until - line.from;
    }
    for (line, more) in lines.iter_mut().zip(&annex.lines).filter(|(it, _)| it.rules.is_empty()) {
        line.rules.extend(more.codes.iter().find_map(|it| schedule.service(it)).cloned());
    }
    Ok(lines)
}

fn check_annex(annex: &FilingAnnex, lines: &[ServiceLine]) -> Result<(), ContractError> {
    let refuse = |reason: &str| Err(codes::VALUE.because(reason).at("/annex"));
    annex
        .stay
        .iter()
        .try_for_each(|it| coverage::check_period(it.from, it.until, "/annex/stay"))?;
    annex.claim_type.iter().try_for_each(|it| text::check_name(it, "/annex/claimType"))?;
    if annex.patient_paid > lines.iter().map(|it| it.charge).sum::<u64>() {
        return refuse("the member has paid more than the claim charges");
    }
    for (more, line) in annex.lines.iter().zip(lines) {
        if [&more.codes, &more.systems, &more.diagnosis_systems]
            .into_iter()
            .chain(more.groups.iter().flat_map(|it| [&it.codes, &it.systems]))
            .any(|it| it.len() > NAMES_MAX)
        {
            return refuse("a line has too many codes or code systems");
        }
        if more.groups.as_ref().is_some_and(|it| line.tags.iter().all(|tag| it.codes.contains(tag)))
        {
            return refuse("a line has only the codes of its groups");
        }
        if more.other_payer.is_some_and(|it| it.paid > line.charge) {
            return refuse("the first insurer has paid more for a line than it charges");
        }
    }
    Ok(())
}

fn check_prior_results(annex: &FilingAnnex, filing: &Filing) -> Result<(), ContractError> {
    let paid = Vec::from_iter(annex.lines.iter().filter_map(|it| Some(it.other_payer?.paid)));
    let total = filing.other_payer.as_ref().map(|it| it.paid);
    if paid.is_empty() || (paid.len() == annex.lines.len() && total == Some(paid.iter().sum())) {
        return Ok(());
    }
    let reason =
        "the first insurer's results must be given for all lines, and add up to its payment";
    Err(codes::VALUE.because(reason).at("/annex"))
}

fn check_line(line: &FilingLine, claim: &ClaimLines, today: i64) -> Result<(), &'static str> {
    // Tomorrow in UTC is today in some time zones.
    if line.until > today + 1 {
        return Err("a day of service is in the future");
    }
    if line.until < line.from || line.from < claim.from || line.until > claim.until {
        return Err("the line ends before it begins, or is outside the claim's period");
    }
    if line.modifiers.len() > NAMES_MAX {
        return Err("the line has too many modifiers");
    }
    Ok(())
}
