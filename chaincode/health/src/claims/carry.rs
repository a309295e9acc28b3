//! What a member has paid in other circles in a year. It counts once insurer and member have said the same: neither alone says what is used up.

use carecord_chaincode::{Context, ContractError, codes, json_object};

use crate::{
    calendar, circle,
    claims::{
        Enrolment,
        events::{CLAIM_PLAN_CHANGED, ThingChange},
        keys,
        terms::{AMOUNT_MAX, Terms},
    },
    error,
    ids::Id,
    model::Subject,
    person,
    vocabulary::Role,
};

/// Most sums that are agreed on for one enrolment.
pub const CARRIED_MAX: usize = 1_000;

json_object! {
    /// What a member has paid elsewhere in a benefit year, in all; not where.
    pub struct Carry {
        /// The member's place in the plan here.
        pub enrolment: Id,
        /// Which year.
        pub year: i64,
        /// Towards the deductible, minor units.
        pub deductible: u64,
        /// Out of their own pocket, in minor units.
        pub out_of_pocket: u64,
    }
}

json_object! {
    /// All that was carried to an enrolment.
    pub struct Carried {
        /// What both have said, oldest first; a year's last one counts.
        pub agreed: Vec<Carry>,
        /// What the insurer has said since, and the member not yet.
        pub proposed: Option<Carry>,
    }
}

/// `CarrySums(carry)`: the insurer proposes, the member signs.
pub(crate) fn carry(context: &mut Context<'_>, carry: Carry) -> Result<Carried, ContractError> {
    let caller = person::caller(context)?;
    let mut carried = of_party(context, &caller, &carry.enrolment)?;
    let years = calendar::year(calendar::DAY_MIN)..=calendar::year(calendar::DAY_MAX);
    if carry.out_of_pocket > AMOUNT_MAX
        || carry.deductible > carry.out_of_pocket
        || !years.contains(&carry.year)
    {
        return Err(codes::VALUE.because("no member can have paid this").at("/carry"));
    }
    if carried.agreed.len() >= CARRIED_MAX {
        return Err(error::LIMIT.because("sums were carried to this enrolment 1000 times"));
    }
    let id = carry.enrolment.clone();
    if caller.role == Role::Insurer {
        carried.proposed = Some(carry);
    } else if carried.proposed.take().as_ref() == Some(&carry) {
        carried.agreed.push(carry);
    } else {
        return Err(error::STATE.because("the insurer has proposed other sums, or none"));
    }
    context.put(&keys::carried(&id), &carried)?;
    context.event(CLAIM_PLAN_CHANGED, &ThingChange { id })?;
    Ok(carried)
}

/// `Carried(enrolmentId)`.
pub(crate) fn carried(context: &mut Context<'_>, enrolment: Id) -> Result<Carried, ContractError> {
    let caller = person::caller(context)?;
    of_party(context, &caller, &enrolment)
}

/// The terms by which a claim of `year` is decided. Outside circles all hospitals share a member's sums, and nothing is carried.
pub(super) fn terms_left(
    context: &mut Context<'_>,
    terms: &Terms,
    enrolment: &Id,
    year: i64,
) -> Result<Terms, ContractError> {
    if circle::parent(context.channel_id()).is_none() {
        return Ok(terms.clone());
    }
    Ok(stored(context, enrolment)?
        .in_force(year)
        .map_or_else(|| terms.clone(), |it| it.left_of(terms)))
}

fn of_party(
    context: &mut Context<'_>,
    caller: &Subject,
    id: &Id,
) -> Result<Carried, ContractError> {
    let is_party = |it: &Enrolment| {
        caller.id == it.member || caller.role == Role::Insurer && caller.msp == it.insurer
    };
    match context.get(&keys::enrolment(id))?.filter(is_party) {
        Some(_) => stored(context, id),
        None => Err(error::ABSENT.because("no such enrolment of the caller")),
    }
}

pub(super) fn stored(context: &mut Context<'_>, enrolment: &Id) -> Result<Carried, ContractError> {
    Ok(context
        .get(&keys::carried(enrolment))?
        .unwrap_or(Carried { agreed: Vec::new(), proposed: None }))
}

impl Carried {
    /// What counts for a year.
    pub fn in_force(&self, year: i64) -> Option<&Carry> {
        self.agreed.iter().rfind(|it| it.year == year)
    }
}

impl Carry {
    /// Terms without what is used up elsewhere.
    pub fn left_of(&self, terms: &Terms) -> Terms {
        Terms {
            deductible: terms.deductible.saturating_sub(self.deductible),
            out_of_pocket_max: terms
                .out_of_pocket_max
                .map(|most| most.saturating_sub(self.out_of_pocket)),
            ..terms.clone()
        }
    }
}
