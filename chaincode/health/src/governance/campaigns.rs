//! Campaigns: a funder rewards patients who reach a goal that somebody else attests.
//!
//! | step | who | what |
//! |---|---|---|
//! | `StartCampaign` | an insurer or researcher | sets all rewards apart, each in an escrow of its own |
//! | `AttestGoal` | a practitioner who may write for the patient, or the device that measures them, of an organisation that the funder named | says that the patient reached the goal |
//! | `ClaimReward` | the patient | is paid, once |
//! | `EndCampaign` | the funder, when it is over | gets back what nobody claimed |
//!
//! What the goal is lies outside the ledger, behind a commitment.

use carecord_chaincode::{Context, ContractError, codes, json_object};

use crate::{
    common_events::{CAMPAIGN_CHANGED, CampaignChange},
    consent::{decision::Facts, writing::may_write},
    error,
    governance::keys,
    homes::placement,
    ids::{Commitment, Id, MspId},
    model::Subject,
    person, policy, telemetry,
    token::{
        Account, Amount, Purpose,
        book::{Book, Money},
        words::Currency,
    },
    vocabulary::Role,
};

/// Most rewards of a campaign.
pub const REWARDS_MAX: u32 = 500;
/// Most organisations that attest for one campaign.
pub const ATTESTERS_MAX: usize = 64;
/// Longest campaign: two years.
pub const CAMPAIGN_SECONDS_MAX: i64 = 2 * 366 * 24 * 3600;

json_object! {
    /// A campaign as its funder starts it.
    pub struct NewCampaign {
        /// Chosen by the client.
        pub id: Id,
        /// A salted commitment to the goal and its terms.
        pub terms: Commitment,
        /// The organisations whose practitioners and devices attest.
        pub attesters: Vec<MspId>,
        /// In which currency patients are paid.
        pub currency: Currency,
        /// What each gets.
        pub reward: Amount,
        /// How many get it.
        pub rewards: u32,
        /// Until when it can be claimed, not including, seconds since 1970.
        pub until: i64,
    }
}

json_object! {
    /// A campaign.
    pub struct Campaign {
        /// Its id.
        pub id: Id,
        /// Who pays.
        pub funder: Id,
        /// A salted commitment to the goal and its terms.
        pub terms: Commitment,
        /// The organisations whose practitioners and devices attest.
        pub attesters: Vec<MspId>,
        /// In which currency patients are paid.
        pub currency: Currency,
        /// What each gets.
        pub reward: Amount,
        /// How many get it.
        pub rewards: u32,
        /// Until when it can be claimed, not including, seconds since 1970.
        pub until: i64,
        /// When the funder took the rest back, seconds since 1970; absent before.
        pub ended: Option<i64>,
    }
}

json_object! {
    /// That a patient reached a campaign's goal.
    pub struct Attestation {
        /// The campaign.
        pub campaign: Id,
        /// Who reached it.
        pub patient: Id,
        /// Which of the rewards is theirs.
        pub number: u32,
        /// Who says so.
        pub by: Id,
        /// A salted commitment to what shows it.
        pub evidence: Commitment,
        /// When it was attested, seconds since 1970.
        pub at: i64,
        /// When the reward was paid, seconds since 1970; absent before.
        pub paid: Option<i64>,
    }
}

json_object! {
    /// What somebody attests.
    pub struct NewAttestation {
        /// The campaign.
        pub campaign: Id,
        /// Who reached the goal.
        pub patient: Id,
        /// A reward that nobody has yet.
        pub number: u32,
        /// A salted commitment to what shows it.
        pub evidence: Commitment,
    }
}

/// `StartCampaign(campaign)`.
pub(crate) fn start(
    context: &mut Context<'_>,
    new: NewCampaign,
) -> Result<Campaign, ContractError> {
    let funder = person::caller(context)?;
    check(context.now(), &new)?;
    let key = keys::campaign(&new.id);
    if context.bytes(&key)?.is_some() {
        return Err(error::TAKEN.because("the campaign id is taken").at("/campaign/id"));
    }
    let NewCampaign { id, terms, attesters, currency, reward, rewards, until } = new;
    let campaign = Campaign {
        id,
        funder: funder.id.clone(),
        terms,
        attesters,
        currency,
        reward,
        rewards,
        until,
        ended: None,
    };
    let mut book = Book::new();
    let from = Account::Person(funder.id);
    for number in 0..rewards {
        book.hold(context, &from, &campaign.escrow(number), campaign.money())?;
    }
    book.write(context)?;
    save(context, &campaign)?;
    policy::protect(context, &funder.msp, &[key])?;
    Ok(campaign)
}

fn check(now: i64, new: &NewCampaign) -> Result<(), ContractError> {
    let refuse = |reason: &str, field: &str| {
        Err(codes::VALUE.because(reason).at(format!("/campaign/{field}")))
    };
    new.currency.check_on_ledger("/campaign/currency")?;
    if new.reward == Amount::ZERO {
        return refuse("a reward is more than nothing", "reward");
    }
    if !(1..=REWARDS_MAX).contains(&new.rewards) {
        return refuse("a campaign has 1 to 500 rewards", "rewards");
    }
    if !(1..=ATTESTERS_MAX).contains(&new.attesters.len()) {
        return refuse("1 to 64 organisations attest", "attesters");
    }
    if new.until <= now || new.until.saturating_sub(now) > CAMPAIGN_SECONDS_MAX {
        return refuse("a campaign ends after now and within two years", "until");
    }
    Ok(())
}

/// `AttestGoal(attestation)`: once for a patient.
pub(crate) fn attest(
    context: &mut Context<'_>,
    new: NewAttestation,
) -> Result<Attestation, ContractError> {
    let caller = person::caller(context)?;
    let campaign = running(context, &new.campaign)?;
    let absent =
        || error::ABSENT.because("no such patient, or none whom the caller may attest for");
    let patient = person::patient(context, &new.patient)?.ok_or_else(absent)?;
    if !campaign.attesters.contains(&caller.msp) || !knows(context, &caller, &patient)? {
        return Err(absent());
    }
    let (key, place) = (goal(&campaign, &patient.id), keys::reward(&campaign.id, new.number));
    if context.bytes(&key)?.is_some() {
        return Err(error::TAKEN.because("the patient has a reward of this campaign"));
    }
    if new.number >= campaign.rewards || context.bytes(&place)?.is_some() {
        return Err(error::TAKEN.because("somebody has this reward").at("/attestation/number"));
    }
    let NewAttestation { patient: id, number, evidence, .. } = new;
    let (by, at) = (caller.id, context.now());
    let attestation = Attestation {
        campaign: campaign.id.clone(),
        patient: id,
        number,
        by,
        evidence,
        at,
        paid: None,
    };
    context.put(&key, &attestation)?;
    context.put(&place, &patient.id)?;
    policy::protect(context, &patient.msp, &[key, place])?;
    announce(context, &campaign)?;
    Ok(attestation)
}

/// `ClaimReward(campaignId)`: by the patient, once.
pub(crate) fn claim(context: &mut Context<'_>, id: Id) -> Result<Attestation, ContractError> {
    let patient = person::caller(context)?;
    let campaign = running(context, &id)?;
    let key = goal(&campaign, &patient.id);
    let attested: Option<Attestation> = context.get(&key)?;
    let unattested =
        || error::UNATTESTED.because("nobody attested that the caller reached the goal");
    let mut attested = attested.ok_or_else(unattested)?;
    if attested.paid.is_some() {
        return Err(error::TAKEN.because("the caller has had the reward"));
    }
    let mut book = Book::new();
    let escrow = campaign.escrow(attested.number);
    book.pay(context, &escrow, &Account::Person(patient.id), campaign.money())?;
    book.write(context)?;
    attested.paid = Some(context.now());
    context.put(&key, &attested)?;
    announce(context, &campaign)?;
    Ok(attested)
}

/// `EndCampaign(campaignId)`: by the funder, when nobody can claim any more.
pub(crate) fn end(context: &mut Context<'_>, id: Id) -> Result<Campaign, ContractError> {
    let funder = person::caller(context)?;
    let mut campaign = find(context, &id)?;
    if campaign.funder != funder.id {
        return Err(absent());
    }
    if campaign.ended.is_some() || context.now() < campaign.until {
        return Err(error::STATE.because("the campaign is not over, or ended already"));
    }
    let mut book = Book::new();
    let to = Account::Person(funder.id);
    for number in 0..campaign.rewards {
        if !is_paid(context, &campaign, number)? {
            book.refund(context, &campaign.escrow(number), &to, campaign.money())?;
        }
    }
    book.write(context)?;
    campaign.ended = Some(context.now());
    save(context, &campaign)?;
    Ok(campaign)
}

/// `Campaign(campaignId)`.
pub(crate) fn get(context: &mut Context<'_>, id: Id) -> Result<Campaign, ContractError> {
    find(context, &id)
}

// === impl Campaign ===

impl Campaign {
    fn escrow(&self, number: u32) -> Account {
        Account::escrow_part(Purpose::Campaign, &self.id, number)
    }

    fn money(&self) -> Money {
        Money { currency: self.currency, amount: self.reward }
    }
}

/// Whether somebody has to do with a patient: may write for them, or measures them now.
fn knows(
    context: &mut Context<'_>,
    who: &Subject,
    patient: &Subject,
) -> Result<bool, ContractError> {
    // The main channel cannot see the grants and devices of a home channel.
    if let Some(home) = placement::home_of(context, &patient.id)? {
        return Ok(who.role == Role::Practitioner && who.msp == home.hospital);
    }
    if who.role == Role::Device {
        return Ok(telemetry::measured_by(context, &who.id)?.as_ref() == Some(&patient.id));
    }
    let id = Id::new("0".repeat(32)).expect("32 hex digits");
    let draft = Facts { id, tags: vec![], created: context.now(), withdrawn: false };
    Ok(may_write(context, who, patient, &draft)?.is_some())
}

fn is_paid(
    context: &mut Context<'_>,
    campaign: &Campaign,
    number: u32,
) -> Result<bool, ContractError> {
    let patient: Option<Id> = context.get(&keys::reward(&campaign.id, number))?;
    let Some(patient) = patient else { return Ok(false) };
    let attested: Option<Attestation> = context.get(&goal(campaign, &patient))?;
    Ok(attested.is_some_and(|attested| attested.paid.is_some()))
}

fn running(context: &mut Context<'_>, id: &Id) -> Result<Campaign, ContractError> {
    let campaign = find(context, id)?;
    if context.now() < campaign.until {
        return Ok(campaign);
    }
    Err(error::STATE.because("the campaign is over"))
}

fn find(context: &mut Context<'_>, id: &Id) -> Result<Campaign, ContractError> {
    context.get(&keys::campaign(id))?.ok_or_else(absent)
}

fn goal(campaign: &Campaign, patient: &Id) -> String {
    keys::goal(&campaign.id, patient)
}

fn save(context: &mut Context<'_>, campaign: &Campaign) -> Result<(), ContractError> {
    context.put(&keys::campaign(&campaign.id), campaign)?;
    announce(context, campaign)
}

fn announce(context: &mut Context<'_>, campaign: &Campaign) -> Result<(), ContractError> {
    context.event(CAMPAIGN_CHANGED, &CampaignChange { campaign: campaign.id.clone() })
}

fn absent() -> ContractError {
    error::ABSENT.because("no such campaign, or none of the caller's")
}
