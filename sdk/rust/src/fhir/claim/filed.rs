//! The claims of a file: whose each is, and what it is for.

use std::collections::BTreeMap;

use carecord_health::claims::api::FilingAnnex;

use super::field::{Element, Refusal, plain};
use super::payer::{self, Payer, SeveralInsurers};
use super::submission::{Action, Intent, Payee, RequestedService, Submission, content_number};
use super::whose::{Patients, Whose};
use super::{
    Invoice, Tariff, annex, codes, correction, days, identity, insurance, items, lines,
    other_payer, payee, unsupported,
};
use crate::fhir::read::{Document, Resource};

/// The codes of FHIR's `claim-type` system.
pub const CLAIM_TYPES: [&str; 5] = ["institutional", "oral", "pharmacy", "professional", "vision"];
const SELF_PAY: &str = "it is self-pay, so it is not sent to the insurer. If an earlier version was sent, void that one";
const NO_PAYMENT: &str = "asks for no payment, by its status, its use or its insurance";

/// A claim as it stands in a file.
pub struct Filed<'a> {
    pub(super) document: &'a Document,
    pub(super) resource: Resource<'a>,
    whose: Result<Whose, Refusal>,
    /// Where another one with its id stands.
    twin: Option<usize>,
}

/// What a claim is for, by its status and its use. One that says neither asks for payment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Use {
    /// Services were given, and are to be paid.
    Payment,
    /// The insurer is asked to authorise services.
    Authorisation,
    /// Nothing is asked of the insurer, for this reason.
    Nothing(&'static str),
}

/// All claims of a file in their order; one that stands there twice to the letter, once.
pub fn filed(document: &Document) -> Vec<Filed<'_>> {
    let patients = Patients::of(document);
    let mut seen = std::collections::BTreeSet::new();
    let claims = document.resources().filter(|it| it.kind == "Claim");
    let claims: Vec<_> = claims.filter(|it| seen.insert((it.full_url, it.text))).collect();
    let mut namesakes: BTreeMap<_, Vec<Resource<'_>>> = BTreeMap::new();
    for claim in claims.iter().filter(|claim| !claim.id.is_empty()) {
        namesakes.entry((claim.server(), claim.id)).or_default().push(*claim);
    }
    let twin = |claim: Resource<'_>| {
        let mut all = namesakes.get(&(claim.server(), claim.id))?.iter();
        all.find(|other| **other != claim).map(|other| other.line)
    };
    let filed = |it| Filed { document, resource: it, whose: patients.whose(it), twin: twin(it) };
    claims.into_iter().map(filed).collect()
}

/// For each claim, whether it is for the insurer that the file calls by one of the `chosen` names.
///
/// No name is needed if the file has one insurer. A claim that names none, is skipped or is invalid counts as selected.
pub fn select_insurer(
    claims: &[Filed<'_>],
    chosen: &[String],
) -> Result<Vec<bool>, SeveralInsurers> {
    let payer = |claim: &Filed<'_>| match claim.intent() {
        Ok(Intent::Payment | Intent::Authorisation) => claim.insurer().unwrap_or_default(),
        _ => Payer::default(),
    };
    payer::select(&Vec::from_iter(claims.iter().map(payer)), chosen)
}

/// An [`Invoice`] cannot express a correction, so it would be paid in addition to the earlier claim.
fn check_first(claim: &Element<'_>) -> Result<(), Refusal> {
    if correction::read(claim)?.0 == Action::Original {
        return Ok(());
    }
    let why = "replaces a claim or voids it: read it with `Filed::submission`";
    Err(claim.elements("related")?.first().unwrap_or(claim).refuse(why))
}

fn stated_use(claim: &Element<'_>) -> Result<Use, Refusal> {
    match claim.text("use")?.as_deref() {
        None | Some("claim") => Ok(Use::Payment),
        Some("preauthorization") => Ok(Use::Authorisation),
        Some("predetermination") => Ok(Use::Nothing("its use is predetermination")),
        Some(_) => Err(claim.refuse("has an unknown use; `claim` is paid")),
    }
}

/// The parts of a submission that a void does not have.
fn content(claim: &Element<'_>, tariff: &Tariff, has_annex: bool) -> Result<Submission, Refusal> {
    unsupported::check(claim, tariff, has_annex)?;
    if !has_annex {
        items::check_whole_units(claim, tariff)?;
    }
    let services = lines::read(claim, tariff)?;
    let charged = services.iter().map(|it| it.charge).sum();
    let other_payer = other_payer::read(claim, charged, &tariff.currency)?;
    let (payee, providers) = payee::read(claim)?;
    let claim_type =
        codes::labels(claim, "type")?.into_iter().find(|it| CLAIM_TYPES.contains(&it.as_str()));
    Ok(Submission { services, other_payer, payee, providers, claim_type, ..Submission::default() })
}

// === impl Filed ===

impl<'a> Filed<'a> {
    /// What messages call it: `claim` and its id, or else its claim number.
    pub fn name(&self) -> String {
        match self.resource.id {
            "" => match self.element().and_then(|claim| identity::number(&claim)) {
                Ok(Some(number)) => format!("claim {}", plain(&number)),
                _ => "a claim without an id or a valid number".to_owned(),
            },
            id => format!("claim {}", plain(id)),
        }
    }

    /// In which line of the file it begins.
    pub fn line(&self) -> usize {
        self.resource.line
    }

    /// Its patient.
    pub fn whose(&self) -> Result<&Whose, Refusal> {
        self.whose.as_ref().map_err(Refusal::clone)
    }

    /// The insurer that it is addressed to.
    pub fn insurer(&self) -> Result<Payer, Refusal> {
        Payer::of(&self.element()?)
    }

    /// What it asks of the insurer.
    pub fn intent(&self) -> Result<Intent, Refusal> {
        let claim = self.element()?;
        let is_draft = claim.text("status")?.as_deref() == Some("draft");
        let intent = match self.by_status_and_use()? {
            Use::Payment => Intent::Payment,
            Use::Authorisation => Intent::Authorisation,
            Use::Nothing(_) if !is_draft && stated_use(&claim)? == Use::Payment => Intent::Payment,
            Use::Nothing(why) => return Ok(Intent::Skip(why)),
        };
        if correction::is_superseded(&claim)? {
            return Ok(Intent::Skip("it says that another claim has replaced it"));
        }
        if !insurance::is_self_pay(&claim)? {
            return self.insurer().map(|_| intent);
        }
        match correction::read(&claim) {
            Ok((Action::Replace, _)) => Err(claim.refuse_field("insurance", "is self-pay in a replacement: if the earlier claim was sent to the insurer, void it")),
            _ => Ok(Intent::Skip(SELF_PAY)),
        }
    }

    /// The original claim, replacement or void. Refused unless its intent is [`Intent::Payment`].
    ///
    /// A fraction of a unit and a payment by the member are refused too. [`Self::annexed`] reads them.
    pub fn submission(&self, tariff: &Tariff) -> Result<Submission, Refusal> {
        self.read(tariff, false)
    }

    /// The submission, and all further facts that a plan's benefits can depend on.
    pub fn annexed(&self, tariff: &Tariff) -> Result<(Submission, FilingAnnex), Refusal> {
        let submission = self.read(tariff, true)?;
        let annex = match submission.action {
            Action::Void => FilingAnnex::default(),
            _ => annex::read(&self.element()?, &submission, tariff)?,
        };
        let systems =
            identity::systems(&self.element()?, &submission.number, submission.replaces.first())?;
        Ok((submission, FilingAnnex { number_systems: Some(systems), ..annex }))
    }

    fn read(&self, tariff: &Tariff, has_annex: bool) -> Result<Submission, Refusal> {
        let claim = self.element()?;
        if self.intent()? != Intent::Payment {
            return Err(claim.refuse(NO_PAYMENT));
        }
        let (action, replaces) = correction::read(&claim)?;
        let content = if action == Action::Void {
            Submission::default()
        } else {
            content(&claim, tariff, has_annex)?
        };
        let number = match (identity::number(&claim)?, action, replaces.first()) {
            (Some(number), ..) => number,
            (None, Action::Void, Some(target)) => target.clone(),
            (None, Action::Void, None) if claim.field("item").is_some() => {
                content_number(&lines::read(&claim, tariff)?)
            }
            (None, Action::Void | Action::Replace, None) => {
                return Err(claim.refuse_field(
                    "identifier",
                    "is missing, so the claim to replace or cancel is not known",
                ));
            }
            (None, ..) => content_number(&content.services),
        };
        let has_identifier = !identity::identifiers(&claim)?.is_empty();
        let (aliases, created) = (identity::aliases(&claim)?, identity::created(&claim)?);
        Ok(Submission { number, has_identifier, aliases, action, replaces, created, ..content })
    }

    /// The services in it that need prior authorisation, with their dates and units.
    pub fn requested_services(&self, tariff: &Tariff) -> Result<Vec<RequestedService>, Refusal> {
        self.requested(tariff, false)
    }

    /// All of its services, for an external plan: only the insurer's own system knows which need prior authorisation.
    pub fn all_requested_services(
        &self,
        tariff: &Tariff,
    ) -> Result<Vec<RequestedService>, Refusal> {
        self.requested(tariff, true)
    }

    fn requested(
        &self,
        tariff: &Tariff,
        is_external: bool,
    ) -> Result<Vec<RequestedService>, Refusal> {
        let claim = self.element()?;
        if let Intent::Skip(why) = self.intent()? {
            return Err(claim.refuse(format_args!("requests nothing: {why}")));
        }
        if correction::read(&claim)?.0 != Action::Original {
            return Err(claim.refuse("replaces or voids a request: withdraw that authorisation, and send a request without `related`"));
        }
        unsupported::check(&claim, tariff, false)?;
        lines::requested(&claim, tariff, is_external)
    }

    /// Like [`Self::intent`], for programs that cannot void a claim.
    pub fn purpose(&self) -> Result<Use, Refusal> {
        match self.by_status_and_use()? {
            nothing @ Use::Nothing(_) => Ok(nothing),
            stated => {
                Ok(if let Intent::Skip(why) = self.intent()? { Use::Nothing(why) } else { stated })
            }
        }
    }

    pub(super) fn by_status_and_use(&self) -> Result<Use, Refusal> {
        let claim = self.element()?;
        if let Some(line) = self.twin {
            let why = format!("stands in line {line} too, with another status or content");
            return Err(claim.refuse(why));
        }
        match claim.text("status")?.as_deref() {
            None | Some("active") => {}
            Some("cancelled") => return Ok(Use::Nothing("its status is cancelled")),
            Some("draft") => return Ok(Use::Nothing("its status is draft")),
            Some("entered-in-error") => return Ok(Use::Nothing("its status is entered-in-error")),
            Some(_) => return Err(claim.refuse("has an unknown status; `active` is paid")),
        }
        stated_use(&claim)
    }

    /// What is to be paid; refused if it is not for [`Use::Payment`].
    ///
    /// A correction, a secondary claim and a payment to the subscriber are refused too. [`Self::submission`] reads them.
    pub fn invoice(&self, tariff: &Tariff) -> Result<Invoice, Refusal> {
        let claim = self.element()?;
        if self.purpose()? != Use::Payment {
            return Err(claim.refuse(NO_PAYMENT));
        }
        let invoice = self.charges(tariff)?;
        let why = "affects the payment: read the claim with `Filed::submission`";
        match content(&claim, tariff, false)? {
            Submission { other_payer: Some(_), .. } => Err(claim.refuse_field("insurance", why)),
            Submission { payee: Payee::Subscriber, .. } => Err(claim.refuse_field("payee", why)),
            _ => Ok(invoice),
        }
    }

    /// The services and their charges, whoever pays them.
    pub(super) fn charges(&self, tariff: &Tariff) -> Result<Invoice, Refusal> {
        let claim = self.element()?;
        check_first(&claim)?;
        let billed = items::billed(&claim, tariff)?.into_iter().flat_map(|(_, billed)| billed);
        let services = billed.map(|it| it.service).collect();
        let (from, until) = days::of(&claim)?;
        Ok(Invoice { id: self.resource.id.to_owned(), from, until, services })
    }

    /// The codes in it that the plan pays only if they were authorised.
    pub fn to_authorise(&self, tariff: &Tariff) -> Result<Vec<String>, Refusal> {
        let items = items::ruled_by_item(&self.element()?, tariff, false)?;
        let ruled = items.into_iter().flat_map(|(_, ruled)| ruled).map(|(code, _)| code);
        Ok(codes::distinct(ruled.filter(|code| tariff.needs_authorisation(code))))
    }

    pub(super) fn element(&self) -> Result<Element<'a>, Refusal> {
        Element::of(self.document, self.resource)
    }
}
