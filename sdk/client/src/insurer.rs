//! An insurer's back office, with the same calls as in JavaScript and Python; `sdk/client/README.md` shows a day's work.
//!
//! Every call may be repeated, by this program or another: the ledger decides and pays each claim once. While nodes are away a call tries
//! again by itself, for as long as [`Options::patience`] says.

mod batch;
mod claims;
mod error;
mod events;
mod keys;
mod members;
mod payments;
mod records;
mod sample;
mod staleness;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

pub use carecord_health::claims::outcome::{Outcome as Decision, Totals};
pub use carecord_health::claims::{Claim, ClaimFilter, Remittance};
use carecord_health::error::PERSON;
pub use carecord_health::{
    ids::Id,
    model::Record,
    vocabulary::{ClaimStatus, Flag},
};

use crate::acting::Acting;
use crate::claims::Client;
pub use crate::claims::CoverChanged;
pub use crate::claims::api::{
    Benefits, ClaimExplanation, ClaimState, Overpayment, RemittanceAdvice, RemittanceDetails,
};
use crate::codes::Code;
use crate::error::{Failure, Missing, Outcome};
use crate::output::Output;
use crate::session::Session;
use crate::wallet::known_id;
pub use batch::{Batch, Failed};
pub use claims::{Bill, BillLine, Claims, SentClaim, WholeBill};
pub use error::Error;
pub use events::{Event, Events};
pub use keys::Keys;
pub use members::{EnrolOptions, Members};
pub use payments::Payments;
pub use records::Records;
pub use sample::{SampleNetwork, start_network};

const PAUSE: Duration = Duration::from_millis(200);

/// Who connects to what.
#[derive(Clone)]
pub struct Options {
    /// The folder of a network, or of the insurer's host.
    pub network: PathBuf,
    /// The clerk, as for `--as`.
    pub user: String,
    /// The files of the plans whose claims are worked on.
    pub plans: Vec<PathBuf>,
    /// The clerk's keys, if they are not in the folder.
    pub keys: Option<Arc<dyn Keys>>,
    /// The folder's first if not named.
    pub channel: Option<String>,
    /// For how long a call tries again: 30 s.
    pub patience: Duration,
}

/// A clerk at work.
pub struct Insurer {
    me: Acting,
    client: Client,
    patience: Duration,
}

impl Options {
    /// With one plan, and the keys of the folder.
    pub fn new(network: impl Into<PathBuf>, user: &str, plan: impl Into<PathBuf>) -> Self {
        let (network, user, plans) = (network.into(), user.to_owned(), vec![plan.into()]);
        Self { network, user, plans, keys: None, channel: None, patience: Duration::from_secs(30) }
    }
}

/// Connects, and makes sure that the ledger knows this clerk with these keys.
pub async fn connect(options: Options) -> Result<Insurer, Error> {
    Ok(open(options).await?)
}

/// [`connect`] for a command, which needs the failure's exit code.
#[doc(hidden)]
pub async fn open(options: Options) -> Outcome<Insurer> {
    if options.plans.is_empty() {
        return Err(Failure::new(Code::Argument, "no plan is named")
            .hint("`carecord claim plan` creates a plan file"));
    }
    let me = acting(&options)?;
    let client = options.plans.iter().try_fold(Client::of(&me), |it, plan| it.with_plan(plan))?;
    let insurer = Insurer { me, client, patience: options.patience };
    insurer.retrying(|| check_key(&insurer.me)).await?;
    insurer.retrying(|| insurer.client.channels()).await?;
    Ok(insurer)
}

fn acting(options: &Options) -> Outcome<Acting> {
    let mut session = Session::open(&options.network)?;
    let user = session.file().user(&options.user)?.clone();
    if known_id(&user).is_none() {
        let hint = format!("carecord identity register {}", user.name);
        return Err(Failure::missing(
            Missing::Registration,
            format!("{} is not registered", user.name),
        )
        .hint(hint));
    }
    session.held = options.keys.clone().map(|keys| keys::held(&user, keys)).transpose()?;
    let channel = session.file().channel(options.channel.as_deref())?.name.clone();
    let person = session.person(&user, &channel)?;
    Ok(Acting { session: Arc::new(session), user, person, channel, output: Output::silent() })
}

async fn check_key(me: &Acting) -> Outcome<()> {
    let known = me.ask(async |person| person.subject(person.id()).await).await?;
    if known.encryption_key.is_some_and(|key| key.registration.kid == me.person.kid()) {
        return Ok(());
    }
    let cause = "the ledger has a different encryption key for this user, or none";
    Err(Failure::foreign(PERSON.id, crate::error::Exit::Denied, cause)
        .hint("use the key that `carecord identity register` registered"))
}

impl Insurer {
    /// The claims on the plans.
    pub fn claims(&self) -> Claims<'_> {
        Claims(self)
    }

    /// What is paid for them.
    pub fn payments(&self) -> Payments<'_> {
        Payments(self)
    }

    /// The records that patients let the clerk read.
    pub fn records(&self) -> Records<'_> {
        Records(self)
    }

    /// The members of the plans, and their cover.
    pub fn members(&self) -> Members<'_> {
        Members(self)
    }

    /// Remarks on the calls since the last time, such as a claim that was reopened under another plan.
    pub fn take_warnings(&self) -> Vec<String> {
        self.client.take_warnings()
    }

    /// The client underneath, for the insurer's service.
    #[doc(hidden)]
    pub fn client(&self) -> &Client {
        &self.client
    }

    /// Repeats a call while its failure may pass, for as long as [`Options::patience`] says.
    #[doc(hidden)]
    pub async fn retrying<T, F: Future<Output = Outcome<T>>>(
        &self,
        call: impl Fn() -> F,
    ) -> Outcome<T> {
        let begun = Instant::now();
        loop {
            let failure = match Box::pin(call()).await {
                Ok(value) => return Ok(value),
                Err(failure) => failure,
            };
            if !Error::from(failure.clone()).retryable || !self.wait_to_retry(begun).await {
                return Err(failure);
            }
        }
    }

    async fn patiently<T, F: Future<Output = Outcome<T>>>(
        &self,
        call: impl Fn() -> F,
    ) -> Result<T, Error> {
        Ok(self.retrying(call).await?)
    }

    /// Pauses and returns true, unless the time for retries is over.
    async fn wait_to_retry(&self, begun: Instant) -> bool {
        let has_time = begun.elapsed() < self.patience;
        if has_time {
            tokio::time::sleep(PAUSE).await;
        }
        has_time
    }
}
