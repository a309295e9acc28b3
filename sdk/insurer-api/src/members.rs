//! The insurer's member list. It is kept here, because a member reaches the ledger only with an account at a hospital.

use std::collections::BTreeSet;
use std::path::PathBuf;

use carecord_client::claims::api::{BenefitStatement, CostSharing, CoverPeriod, ServiceBenefit};
use carecord_client::claims::{Client, check_periods};
use carecord_client::clock::now_unix_s;
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::{read_file, replace_secret};
use carecord_health::calendar;
use carecord_health::ids::Id;
use carecord_proto::hash::sha256;
use carecord_sdk::fhir::date::date;
use prost::Message;
use tokio::sync::{Mutex, MutexGuard};
use tokio::task::spawn_blocking;

use crate::api::{self, Benefits, Member, Money, Period};
use crate::dispatch::Call;
use crate::errors::{invalid, too_large};
use crate::service::{Plan, Plans};
use crate::values::{amount, day};

/// Longest member id.
const MEMBER_ID_BYTES_MAX: usize = 64;
/// Most periods of one member.
const PERIODS_MAX: usize = 64;

pub(crate) struct MemberList {
    directory: PathBuf,
    /// By the first byte of the id's hash. One member is changed by one request at a time.
    locks: [Mutex<()>; 256],
}

/// The file of one member.
#[derive(Message)]
pub(crate) struct Listed {
    #[prost(message, required, tag = "1")]
    pub member: Member,
    /// When it was set, seconds since 1970.
    #[prost(int64, tag = "2")]
    set_at: i64,
    /// Whether all of it has reached an account. From then on the ledger has the present cover, which a clerk can change too.
    #[prost(bool, tag = "3")]
    is_on_ledger: bool,
}

/// A member in the ledger's terms.
struct Cover<'a> {
    /// In order.
    periods: Vec<(&'a Plan, CoverPeriod)>,
    benefits: Option<(&'a Plan, BenefitStatement)>,
}

impl MemberList {
    pub(crate) fn new(directory: PathBuf) -> Self {
        Self { directory, locks: std::array::from_fn(|_| Mutex::new(())) }
    }

    pub(crate) async fn lock(&self, member_id: &str) -> MutexGuard<'_, ()> {
        self.locks[usize::from(sha256(&[member_id.as_bytes()])[0])].lock().await
    }

    pub(crate) fn read(&self, member_id: &str) -> Outcome<Option<Listed>> {
        let file = self.file(member_id);
        if !file.try_exists().map_err(|error| Failure::file(&file, &error))? {
            return Ok(None);
        }
        let listed = Listed::decode(&*read_file(&file)?);
        listed.map(Some).map_err(|error| {
            Failure::new(Code::File, error).at(file.display()).hint("set the member again")
        })
    }

    async fn write(&self, listed: &Listed) -> Outcome<()> {
        let file = self.file(&listed.member.member_id);
        let bytes = listed.encode_to_vec();
        spawn_blocking(move || replace_secret(&file, &bytes))
            .await
            .expect("writing a file does not panic")
    }

    fn file(&self, member_id: &str) -> PathBuf {
        let name = hex::encode(sha256(&[member_id.as_bytes()]));
        self.directory.join(&name[..2]).join(name)
    }
}

impl Call<'_> {
    pub(crate) async fn set_member(
        self,
        request: &api::SetMemberRequest,
    ) -> Outcome<api::SetMemberResponse> {
        let member = request.member.clone().ok_or_else(|| invalid("member is missing"))?;
        check_id(&member.member_id)?;
        day(&member.birth_date, "birth_date")?;
        let mut listed = Listed { member, set_at: now_unix_s(), is_on_ledger: false };
        // The name of an only plan is filled in, because the service may get a second one.
        for period in &mut listed.member.periods {
            period.plan = self.service.plans.named(&period.plan)?.name.clone();
        }
        let _lock = self.service.members.lock(&listed.member.member_id).await;
        let has_account = self.bring_to_ledger(&listed, None).await?;
        listed.is_on_ledger = has_account;
        self.service.members.write(&listed).await?;
        self.service.members_changed.notify_one();
        Ok(api::SetMemberResponse { replayed: false, has_account })
    }

    pub(crate) async fn get_member(
        self,
        request: &api::GetMemberRequest,
    ) -> Outcome<api::GetMemberResponse> {
        check_id(&request.member_id)?;
        let listed = self.service.members.read(&request.member_id)?;
        let periods = self.periods_on_ledger(&request.member_id).await?;
        let has_account = periods.is_some();
        if listed.is_none() && !has_account {
            return Err(Failure::new(Code::Unknown, "no member has this id")
                .hint("add them with SetMember"));
        }
        let mut member = listed.map(|listed| listed.member).unwrap_or_default();
        member.member_id.clone_from(&request.member_id);
        member.periods = periods.unwrap_or(member.periods);
        member.periods.sort_by(|one, other| one.first_day.cmp(&other.first_day));
        Ok(api::GetMemberResponse { member: Some(member), has_account })
    }

    /// Absent if the member has no account.
    async fn periods_on_ledger(self, member_id: &str) -> Outcome<Option<Vec<Period>>> {
        let mut has_account = false;
        let mut periods = Vec::new();
        for plan in &self.service.plans.0 {
            let client = self.client_of(plan)?;
            let Some(patient) = client.patients_numbered(member_id).await?.pop() else {
                continue;
            };
            has_account = true;
            for CoverPeriod { from, until } in client.periods(&patient).await? {
                periods.push(Period {
                    plan: plan.name.clone(),
                    first_day: date(from),
                    last_day: date(until),
                });
            }
        }
        Ok(has_account.then_some(periods))
    }

    /// Enrols a patient who has shown this member's card. A card never undoes a change that a clerk has made by command.
    pub(crate) async fn admit(self, mut listed: Listed, patient: &Id) -> Outcome<()> {
        if !listed.is_on_ledger {
            listed.is_on_ledger = self.bring_to_ledger(&listed, Some(patient)).await?;
            return self.service.members.write(&listed).await;
        }
        let present = self.periods_on_ledger(&listed.member.member_id).await?;
        listed.member.periods = present.unwrap_or(listed.member.periods);
        self.bring_to_ledger(&listed, Some(patient)).await.map(drop)
    }

    /// Gives each of the member's accounts, and `newcomer`, the listed cover. Returns whether there is any. It can be repeated.
    async fn bring_to_ledger(self, listed: &Listed, newcomer: Option<&Id>) -> Outcome<bool> {
        let cover = Cover::read(listed, &self.service.plans)?;
        let member_id = &listed.member.member_id;
        let mut patients = BTreeSet::from_iter(newcomer.cloned());
        let mut plans = Vec::new();
        for plan in &self.service.plans.0 {
            let client = self.client_of(plan)?;
            let wanted = cover.under(plan);
            let numbered = client.patients_numbered(member_id).await?;
            // Periods of two plans must not overlap, so a plan first gives up the days that another one gets.
            if wanted.len() < cover.periods.len() || wanted.is_empty() {
                for patient in &numbered {
                    client.change_periods(patient, |stored| common_days(stored, &wanted)).await?;
                }
            }
            patients.extend(numbered);
            plans.extend((!wanted.is_empty()).then_some((plan, client, wanted)));
        }
        for (plan, client, wanted) in plans {
            for patient in &patients {
                if !client.is_offered_to(patient).await? {
                    continue;
                }
                client.set_periods(patient, &wanted, Some(member_id)).await?;
                if let Some((_, statement)) =
                    cover.benefits.as_ref().filter(|(stated_for, _)| stated_for.id() == plan.id())
                {
                    client.state_benefits(patient, statement, listed.set_at).await?;
                }
            }
        }
        Ok(!patients.is_empty())
    }

    fn client_of(self, plan: &Plan) -> Outcome<Client> {
        self.clerk.client().with_own_warnings().for_plan(plan.id())
    }
}

impl<'a> Cover<'a> {
    fn read(Listed { member, set_at, .. }: &Listed, plans: &'a Plans) -> Outcome<Self> {
        if member.periods.len() > PERIODS_MAX {
            return Err(too_large(format!("a member has at most {PERIODS_MAX} periods")));
        }
        let mut periods = Vec::new();
        for period in &member.periods {
            let days = CoverPeriod {
                from: day(&period.first_day, "first_day")?,
                until: day(&period.last_day, "last_day")?,
            };
            periods.push((plans.named(&period.plan)?, days));
        }
        periods.sort_by_key(|(_, days)| days.from);
        check_periods(&Vec::from_iter(periods.iter().map(|(_, days)| *days)))?;
        let today = calendar::day(*set_at);
        let current = periods.iter().find(|(_, days)| (days.from..=days.until).contains(&today));
        let plan = current
            .or_else(|| periods.last())
            .map(|(plan, _)| *plan)
            .filter(|plan| plan.file.is_external());
        let benefits = match (&member.benefits, plan) {
            (Some(benefits), Some(plan)) => {
                Some((plan, statement(benefits, &plan.file.currency().code)?))
            }
            (Some(_), None) => {
                return Err(invalid("benefits are only for a member of an external plan"));
            }
            // Earlier figures must not stay on the desks' screens.
            (None, plan) => plan.map(|plan| (plan, BenefitStatement::default())),
        };
        Ok(Self { periods, benefits })
    }

    fn under(&self, plan: &Plan) -> Vec<CoverPeriod> {
        self.periods
            .iter()
            .filter(|(own, _)| own.id() == plan.id())
            .map(|(_, days)| *days)
            .collect()
    }
}

fn check_id(member_id: &str) -> Outcome<()> {
    let is_plain = member_id.trim() == member_id && !member_id.contains(char::is_control);
    if is_plain && (1..=MEMBER_ID_BYTES_MAX).contains(&member_id.len()) {
        return Ok(());
    }
    Err(invalid(format!(
        "member_id must have 1 to {MEMBER_ID_BYTES_MAX} bytes, and no space at either end"
    )))
}

fn common_days(stored: &[CoverPeriod], wanted: &[CoverPeriod]) -> Vec<CoverPeriod> {
    let mut common = Vec::new();
    for old in stored {
        for new in wanted {
            common.push(CoverPeriod {
                from: old.from.max(new.from),
                until: old.until.min(new.until),
            });
        }
    }
    common.retain(|days| days.from <= days.until);
    common
}

fn statement(benefits: &Benefits, currency: &str) -> Outcome<BenefitStatement> {
    let optional = |money: &Option<Money>, field| {
        money.as_ref().map(|money| amount(Some(money), currency, field)).transpose()
    };
    let mut services = Vec::new();
    for service in &benefits.services {
        let sharing = CostSharing {
            copay: optional(&service.copay, "copay")?.unwrap_or(0),
            copay_first: true,
            deductible: service.deductible_applies,
            coinsurance_bps: service.coinsurance_basis_points,
            ..CostSharing::default()
        };
        services.push(ServiceBenefit {
            name: Some(service.name.clone()),
            sharing: (!service.not_covered).then_some(sharing),
        });
    }
    let statement = BenefitStatement {
        services,
        deductible_left: optional(&benefits.deductible_left, "deductible_left")?,
        out_of_pocket_left: optional(&benefits.out_of_pocket_left, "out_of_pocket_left")?,
    };
    statement.check().map_err(|refusal| invalid(format!("benefits: {}", refusal.reason)))?;
    Ok(statement)
}
