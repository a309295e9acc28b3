//! Reads and checks what a provider sends to `File`.

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    calendar,
    claims::{
        account::{self, Account},
        api::{Filing, FilingLine, NewFiling, PlanOptions},
        coverage::Covers,
        model::Plan,
        names::Names,
        opening::{self, Kind},
        outcome::ClaimLines,
        payment_consent, plan_options,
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
}

/// The lines of a filing.
pub(super) struct Content {
    pub claim: ClaimLines,
    pub commitment: Commitment,
    pub lines: Vec<ServiceLine>,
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
        Ok(Self { practitioner, new, filing, plan, options, covers, is_check })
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
        claim.check_services()?;
        let today = calendar::day(context.now());
        let mut lines = ServiceLine::all(&claim, &schedule(context, &self.plan)?, today);
        if lines.len() != filing.lines.len() {
            return Err(codes::VALUE
                .because("there must be one entry for each service of the claim")
                .at("/filing/lines"));
        }
        for (position, (line, given)) in lines.iter_mut().zip(&filing.lines).enumerate() {
            check_line(given, &claim, today).map_err(|reason| {
                codes::VALUE.because(reason).at(format!("/filing/lines/{position}"))
            })?;
            (line.sequence, line.from, line.until) = (given.sequence, given.from, given.until);
            line.modifiers = Some(given.modifiers.iter().cloned().collect());
        }
        let payment = (
            &filing.currency,
            &filing.other_payer,
            filing.pay_member,
            &filing.providers,
            &new.payee,
        );
        let said = account::encode(&(
            &new.plan,
            &new.encounter,
            &filing.number,
            &claim.lines,
            &filing.lines,
            payment,
        ))?;
        let hash = account.blind(&["content", &String::from_utf8_lossy(&said)]);
        Ok(Content { claim, commitment: opening::commitment(Kind::Claim, &bytes), lines, hash })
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

/// The transient field `schedule`.
pub(super) fn schedule(context: &mut Context<'_>, plan: &Plan) -> Result<Schedule, ContractError> {
    let schedule: Schedule = opening::open(context, "schedule", Kind::Schedule, &plan.schedule)?;
    schedule.check()?;
    Ok(schedule)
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
