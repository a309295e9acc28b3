//! The claims client for insurers, hospitals and members. The commands, [`crate::insurer`] and Python all use it.
//!
//! The contract holds the rules and the state. This module derives members' keys, finds the right channel, and repeats
//! calls that conflict. Days are counted from 1970, and amounts are in minor units.

mod accounts;
mod adoption;
mod authorisations;
mod batch;
mod books;
mod cards;
mod carrying;
mod channels;
mod coverage;
mod deciding;
mod design;
mod explaining;
mod external;
mod family;
mod fhir;
mod filing;
mod keys;
mod life_cycle;
mod listing;
mod members;
pub(crate) mod named_patient;
mod pages;
mod paying;
pub(crate) mod payment_plans;
mod payment_runs;
mod periods;
mod plan_file;
mod plans;
mod prices;
mod remittances;
mod reviews;
#[cfg(feature = "cli")]
pub(crate) mod roster;
mod sealed_codes;

use std::collections::{BTreeMap, VecDeque};
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use carecord_chaincode::ErrorCode;
pub use carecord_health::claims::api;
use carecord_health::ids::{Id, MspId};
use carecord_health::vocabulary::Role;
use carecord_sdk::health::claims::{DecisionKey, WholeClaim};

use crate::acting::Acting;
pub use crate::acting::Found;
use crate::error::{Failure, Missing, Outcome};
use crate::output::Output;
use crate::session::{Session, from_sdk};
pub use authorisations::{Limits, RequestFile};
pub use batch::{Batch, Failed};
use books::Books;
pub use cards::Card;
pub use coverage::CoverChanged;
pub(crate) use deciding::pended;
pub use design::{BenefitsFile, BlindedPlan, PlanDesign};
pub use explaining::Explained;
pub use external::Revision;
pub use filing::{Filed, FilingOptions};
pub use listing::Located;
pub(crate) use listing::queue;
pub use members::Member;
pub use paying::PaymentOptions;
pub use payment_runs::PaymentRun;
pub use periods::check_periods;
use plan_file::Part;
pub use plan_file::PlanFile;
pub use plans::{PlanSpec, ScheduledService, billed_currency};

/// Most warnings that are kept until they are taken.
const WARNINGS_MAX: usize = 1_000;

/// One user's access to claims, on the main channel and in its circles. Calls may run concurrently.
#[derive(Clone)]
pub struct Client {
    me: Acting,
    plans: Vec<Arc<PlanFile>>,
    previous_plans: Vec<Arc<PlanFile>>,
    witnesses: Vec<MspId>,
    books: Arc<Books>,
    shared: Arc<Mutex<Shared>>,
    warnings: Arc<Mutex<Vec<String>>>,
}

#[derive(Default)]
struct Shared {
    /// The channels in which the user is known to be registered.
    channels: BTreeMap<String, Arc<Acting>>,
    /// The records that were opened last. Each opening adds an entry to the member's audit log.
    opened: VecDeque<(Id, WholeClaim)>,
    clerk_keys: Option<Vec<DecisionKey>>,
    /// The keys found in records, by channel, insurer and member.
    record_keys: BTreeMap<(String, MspId, Id), api::MemberKey>,
}

impl Client {
    /// A client for `user`. Without a channel, it uses the network directory's first.
    pub fn new(session: Arc<Session>, user: &str, channel: Option<&str>) -> Outcome<Self> {
        let user = session.file().user(user)?.clone();
        let channel = session.file().channel(channel)?.name.clone();
        let person = session.person(&user, &channel)?;
        Ok(Self::of(&Acting { session, user, person, channel, output: Output::silent() }))
    }

    pub(crate) fn of(me: &Acting) -> Self {
        Self {
            me: me.clone(),
            plans: Vec::new(),
            previous_plans: Vec::new(),
            witnesses: Vec::new(),
            books: Arc::default(),
            shared: Arc::default(),
            warnings: Arc::default(),
        }
    }

    /// Adds a plan file. Enrolments, requests and filings are for the first one.
    pub fn with_plan(mut self, path: &Path) -> Outcome<Self> {
        let file = PlanFile::read(path)?;
        if self.parts().all(|part| part.plan.id != file.first.plan.id) {
            self.plans.push(Arc::new(file));
        }
        Ok(self)
    }

    /// Adds the file of a plan that members are leaving. It only opens their accounts and older claims.
    pub fn with_previous_plan(mut self, path: &Path) -> Outcome<Self> {
        self.previous_plans.push(Arc::new(PlanFile::read(path)?));
        Ok(self)
    }

    /// Names extra endorsers for plans without a circle. Their peers see amounts, dates and blinded codes.
    pub fn with_witnesses(mut self, organisations: &[String]) -> Outcome<Self> {
        self.witnesses =
            organisations.iter().map(|it| self.me.msp_of(it)).collect::<Outcome<_>>()?;
        Ok(self)
    }

    /// Adds an earlier version's adjudication cache, from which its decisions are adopted.
    pub fn with_books(mut self, path: &Path) -> Outcome<Self> {
        Arc::make_mut(&mut self.books).read(path)?;
        Ok(self)
    }

    /// The same client with this plan as its first.
    pub fn for_plan(&self, plan: &Id) -> Outcome<Self> {
        self.part(plan)?;
        let mut client = self.clone();
        client.plans.sort_by_key(|file| file.parts().all(|part| part.plan.id != *plan));
        Ok(client)
    }

    /// The first plan file.
    pub fn plan(&self) -> Outcome<&PlanFile> {
        self.plans.first().map(Arc::as_ref).ok_or_else(|| {
            Failure::missing(Missing::Plan, "no plan file is given").hint("give it with --plan")
        })
    }

    /// All plan files, without those of previous plans.
    pub fn plan_files(&self) -> &[Arc<PlanFile>] {
        &self.plans
    }

    /// What the user should know about the calls since the last time.
    pub fn take_warnings(&self) -> Vec<String> {
        std::mem::take(&mut self.warnings.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// The same client, with warnings that no concurrent call takes or adds to.
    #[must_use]
    pub fn with_own_warnings(&self) -> Self {
        Self { warnings: Arc::default(), ..self.clone() }
    }

    fn warn(&self, text: impl Into<String>) {
        let text = text.into();
        let mut warnings = self.warnings.lock().unwrap_or_else(PoisonError::into_inner);
        if warnings.len() < WARNINGS_MAX && !warnings.contains(&text) {
            warnings.push(text);
        }
    }

    fn shared(&self) -> MutexGuard<'_, Shared> {
        self.shared.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn has_role(&self, role: Role) -> bool {
        self.me.user.role.as_deref() == Some(role.as_str())
    }

    fn parts(&self) -> impl Iterator<Item = &Part> {
        self.plans.iter().flat_map(|file| file.parts())
    }

    /// The parts of the previous plans too.
    fn known_parts(&self) -> impl Iterator<Item = &Part> {
        self.plans.iter().chain(&self.previous_plans).flat_map(|file| file.parts())
    }

    fn part(&self, plan: &Id) -> Outcome<&Part> {
        self.parts().find(|part| part.plan.id == *plan).ok_or_else(|| {
            Failure::missing(Missing::Plan, format!("the file of plan {plan} is not given"))
                .hint("give it with --plan, or name it when you connect")
        })
    }

    /// Whether lists include this plan. A client without plan files lists all.
    pub(crate) fn lists(&self, plan: &Id) -> bool {
        self.plans.is_empty() || self.parts().any(|part| part.plan.id == *plan)
    }
}

fn random_id() -> Outcome<Id> {
    carecord_sdk::health::random_id().map_err(|error| from_sdk(&error))
}

/// Whether the contract refused a call with this code and JSON pointer.
fn is_refused(failure: &Failure, code: &ErrorCode, pointer: &str) -> bool {
    failure.is(code) && failure.pointer() == Some(pointer)
}
