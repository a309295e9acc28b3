//! One organisation's portal. Keys stay in the browser: it serves the pages, relays signed bytes to the peers, and lets people join.
//!
//! ```text
//! browser ─▶ files            the pages and the JavaScript SDK
//!         ─▶ relay ─▶ peers   gateways and vaults, as for every other client
//!         ─▶ onboarding ─▶ codes, members ─▶ Organisation: certificate, registration
//!         ─▶ devices          passkeys, and which browsers may use an account
//!         ─▶ desk             names for ids; the registrar's and the operator's questions
//! anybody ─▶ trust, links ─▶ ledger   who signs passports; sealed files that a patient shares
//! ```
//!
//! Place in the flow: between the SDK and the orderer; `network` gives it an [`Organisation`] and a listener.

pub mod accounts;
mod billing;
mod codes;
mod config;
mod confirmations;
mod demo;
mod desk;
mod devices;
mod downtime;
mod expiry;
pub mod files;
mod folder;
pub mod handover;
mod health;
mod help;
pub mod http;
mod issuers;
mod json_file;
mod ledger;
mod limits;
mod links;
mod members;
mod notifications;
mod onboarding;
mod passports;
mod polls;
mod private_store;
mod refusal;
mod relay;
pub mod restored;
mod signed;
pub mod standby;
mod trust;
mod visitor;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use axum::Router;
use axum::extract::DefaultBodyLimit;
use axum::middleware::{from_fn, from_fn_with_state};
use axum::routing::{get, post};
use carecord_client::error::Outcome;
use carecord_client::session::Session;
use carecord_health::homes::NewPatient;
use carecord_health::ids::{Id, KeyHash};
use carecord_health::vocabulary::Role;
use carecord_monitoring::{Registry, operations::Probe};
use parking_lot::Mutex;
use tokio::sync::Semaphore;

pub use config::{Config, Tls};
pub use limits::CONNECTIONS;

/// What only the organisation can do. Calls may block.
pub trait Organisation: Send + Sync + 'static {
    /// The roles that it gives.
    fn roles(&self, session: &Session) -> Outcome<Vec<Role>>;
    /// A certificate for somebody's key, PEM, and until when it holds; a patient's has no name.
    fn certify(&self, session: &Session, spki: &[u8], role: Role) -> Outcome<(String, i64)>;
    /// Whether a certificate's root has been replaced, so that it must be renewed early.
    fn is_superseded(&self, _session: &Session, _certificate_pem: &str) -> bool {
        false
    }
    /// Whether this is the built-in demo network with its synthetic patients. A visitor on the portal's own machine may then
    /// sign in as any of its users, so this must never hold for another network.
    fn is_demo(&self, _session: &Session) -> bool {
        false
    }
    /// Enters a patient on the ledger, unless they are.
    fn enter(&self, session: &Session, id: &Id, key: &KeyHash) -> Outcome<()>;
    /// Enters a new patient together with their first encryption key, and returns whether it could. If not, [`Self::enter`] follows.
    fn enter_with_key(&self, _session: &Session, _patient: &NewPatient) -> Outcome<bool> {
        Ok(false)
    }
    /// How its nodes and certificates fare.
    fn status(&self, session: &Session) -> Outcome<serde_json::Value>;
}

/// A portal at work.
pub struct Portal {
    config: Config,
    billing: Option<billing::Billing>,
    help: Option<help::Help>,
    /// What `names.toml` said at the start. It is used for the names of organisations.
    display_names: BTreeMap<String, String>,
    /// Its own folder.
    home: PathBuf,
    folder: folder::Folder,
    organisation: Box<dyn Organisation>,
    members: members::Members,
    devices: devices::Devices,
    codes: Mutex<codes::Codes>,
    outbox: Mutex<codes::sms::Outbox>,
    relayed: Arc<relay::Places>,
    links: links::Links,
    passports: passports::Passports,
    trust: trust::Published,
    confirmations: confirmations::Confirmations,
    notifications: notifications::Notifications,
    polls: polls::Polls,
    private_store: private_store::PrivateStore,
    reach: downtime::Reach,
    /// For what blocks.
    work: Semaphore,
}

impl Portal {
    /// The portal whose own folder is `home`, in the network's folder `dir`.
    pub fn open(
        dir: &Path,
        home: &Path,
        config: Config,
        organisation: impl Organisation,
    ) -> Outcome<Self> {
        if config.is_proxied() && config.code_hook.is_none() {
            tracing::warn!("nobody can sign up: behind a proxy, one-time codes need a code_hook");
        }
        let path = home.join("portal.toml");
        let tables = if path.exists() { Config::read(&path)?.1 } else { config::Tables::default() };
        let sms = codes::sms::Sms::open(home, &config, tables.sms)?;
        Ok(Self {
            billing: tables.billing,
            help: tables.help,
            // The staff directory reads the file again, and reports what is wrong with it.
            display_names: desk::display_names(home).unwrap_or_default(),
            folder: folder::Folder::open(dir, &config)?,
            members: members::Members::open(home)?,
            codes: Mutex::new(codes::Codes::new(config.codes_a_day)),
            devices: devices::Devices::open(home)?,
            home: home.to_owned(),
            organisation: Box::new(organisation),
            outbox: Mutex::default(),
            relayed: relay::Places::new(),
            links: links::Links::open(home)?,
            passports: passports::Passports::open(home)?,
            trust: trust::Published::default(),
            confirmations: confirmations::Confirmations::open(home)?,
            notifications: notifications::Notifications::open(home, sms)?,
            polls: polls::Polls::default(),
            private_store: private_store::PrivateStore::open(home)?,
            reach: downtime::Reach::default(),
            work: Semaphore::new(limits::WORK),
            config,
        })
    }

    /// All that it answers; called in a runtime.
    pub fn routes(self) -> Router {
        self.observed_routes(&Registry::default()).0
    }

    /// The same, with metrics in `registry`. Also returns the portal's health check.
    pub fn observed_routes(self, registry: &Registry) -> (Router, Probe) {
        let portal = Arc::new(self);
        health::observe(Arc::clone(&portal), Self::router(portal), registry)
    }

    fn router(portal: Arc<Self>) -> Router {
        tokio::spawn(devices::keep_recording(Arc::downgrade(&portal)));
        tokio::spawn(links::sweep(Arc::downgrade(&portal)));
        tokio::spawn(passports::revoke_lapsed(Arc::downgrade(&portal)));
        let for_any_site = Router::new()
            .route("/trust-list.json", get(trust::list))
            .route("/issuers/{*path}", get(trust::of_issuer))
            .route("/links/{secret}", post(links::manifest))
            .route("/files/{ticket}", get(links::file))
            .layer(DefaultBodyLimit::max(limits::QUESTION_BYTES))
            .layer(from_fn(visitor::welcome));
        let large = (
            DefaultBodyLimit::max(limits::LINK_BYTES),
            from_fn_with_state(Arc::clone(&portal), relay::held),
        );
        Router::new()
            .route("/api/network", get(desk::network))
            .route("/api/outbox", get(codes::routes::outbox))
            .route("/api/register", post(codes::routes::register))
            .route("/api/verify", post(codes::routes::verify))
            .route("/api/signup", post(onboarding::sign_up))
            .route("/api/me", post(onboarding::me))
            .route("/api/handover", post(handover::take))
            .route("/api/demo", post(demo::sign_in))
            .route("/api/directory", post(desk::directory))
            .route("/api/applicants", post(desk::applicants))
            .route("/api/decide", post(desk::decide))
            .route("/api/status", post(desk::status))
            .route("/api/enter", post(desk::enter))
            .route("/api/skippable", post(polls::skippable))
            .route("/api/passport", post(passports::register))
            .route("/api/reach", get(downtime::reach))
            .route(carecord_client::downtime::PATH, post(downtime::forward))
            .merge(devices::routes())
            .layer(DefaultBodyLimit::max(limits::QUESTION_BYTES))
            .route("/api/link", post(links::leave).layer(large))
            .merge(confirmations::routes(&portal))
            .merge(notifications::routes(&portal))
            .merge(private_store::routes(&portal))
            .route("/relay/{organisation}/{service}/{method}", post(relay::relay))
            .fallback(get(files::serve))
            .layer(from_fn(visitor::guard))
            .merge(for_any_site)
            .with_state(portal)
    }

    /// Does what may block, unless too much of that is under way.
    async fn at_work<T: Send + 'static>(
        self: Arc<Self>,
        work: impl FnOnce(&Self) -> refusal::Answer<T> + Send + 'static,
    ) -> refusal::Answer<T> {
        let done = tokio::task::spawn_blocking(move || {
            let _place = self.work.try_acquire().map_err(|_| refusal::Refusal::Busy)?;
            work(&self)
        });
        done.await.map_err(|_| refusal::Refusal::Broken)?
    }
}
