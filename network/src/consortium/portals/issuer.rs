//! What a portal asks of its organisation, done with the keys of the network's folder.

use std::collections::BTreeMap;

use carecord_ca::attributes::ROLE;
use carecord_ca::layout::{OrganisationFolder, Tree};
use carecord_ca::{Content, Issuing, NodeRole, Purpose, Validity, pseudonym};
use carecord_health::homes::NewPatient;
use carecord_health::ids::{Id, KeyHash};
use carecord_health::vocabulary::Role;
use carecord_portal::{Config, Organisation};
use carecord_sdk::health::register_person;
use serde_json::{Value, json};
use tokio::runtime::Handle;
use tokio::sync::OnceCell;

use crate::admin::ca_client::failure as ca_failure;
use crate::base::certificates::Certificate;
use crate::base::node_config::NodeConfig;
use crate::chain;
use crate::consortium::enrolment;
use crate::error::Outcome;
use crate::host::bringup::{self, now_unix_s};
use crate::session::Session;
use crate::state::{NodeEntry, read_credential};

const CERTIFICATE_DAYS: u32 = 365;
/// Registrars are made by an operator, and devices have no browser.
const ASKED_FOR: [Role; 6] = [
    Role::Patient,
    Role::Practitioner,
    Role::Insurer,
    Role::Researcher,
    Role::Auditor,
    Role::Regulator,
];

pub(super) struct Issuer {
    organisation: String,
    channel: String,
    runtime: Handle,
    is_registered: OnceCell<()>,
}

impl Issuer {
    pub(super) fn new(config: &Config) -> Self {
        let (organisation, channel) = (config.organisation.clone(), config.channel.clone());
        Self { organisation, channel, runtime: Handle::current(), is_registered: OnceCell::new() }
    }
}

impl Issuer {
    /// Only the first call that succeeds does anything.
    async fn register_organisations(&self, session: &Session) -> Outcome<()> {
        let register =
            || enrolment::register_organisations(session, &self.channel, &self.organisation);
        self.is_registered.get_or_try_init(register).await.map(drop)
    }
}

impl Organisation for Issuer {
    fn is_demo(&self, session: &Session) -> bool {
        crate::base::demo_network::is_filled(session.dir())
    }

    fn roles(&self, session: &Session) -> Outcome<Vec<Role>> {
        let kind = enrolment::kind(session, &self.organisation)?;
        Ok(ASKED_FOR
            .into_iter()
            .filter(|role| enrolment::check_fit(role.as_str(), kind).is_ok())
            .collect())
    }

    fn certify(&self, session: &Session, spki: &[u8], role: Role) -> Outcome<(String, i64)> {
        let domain = &session.file().organisation(&self.organisation)?.domain;
        let signed = (|| {
            let folder =
                OrganisationFolder::new(&session.dir().organizations(), Tree::Peers, domain)?;
            let cas = bringup::load_cas(&folder)?;
            Issuing::new(cas.ca().certificate_pem(), "", cas.ca().key_pem())?.sign(&Content {
                common_name: pseudonym()?,
                units: vec![NodeRole::Client.ou().to_owned()],
                anonymous: role == Role::Patient,
                public_key: spki.to_vec(),
                hosts: Vec::new(),
                attributes: Some(BTreeMap::from([(ROLE.to_owned(), role.as_str().to_owned())])),
                purpose: Purpose::Signing,
                validity: Validity::days_from(now_unix_s(), CERTIFICATE_DAYS),
            })
        })();
        signed.map(|signed| (signed.pem, signed.validity.not_after)).map_err(ca_failure)
    }

    fn is_superseded(&self, session: &Session, certificate_pem: &str) -> bool {
        let folder = crate::consortium::renewal::folder_of(session, &self.organisation);
        let roots = folder.and_then(|it| read_credential(&it.ca_certificate())).unwrap_or_default();
        let [root, own] = [&roots[..], certificate_pem.as_bytes()]
            .map(|it| Certificate::of_pem(it).into_iter().next());
        root.zip(own).is_some_and(|(root, own)| root.subject != own.issuer)
    }

    fn enter_with_key(&self, session: &Session, patient: &NewPatient) -> Outcome<bool> {
        let Self { organisation, channel, .. } = self;
        self.runtime.block_on(async {
            self.register_organisations(session).await?;
            let patients = std::slice::from_ref(patient);
            if !enrolment::try_with_keys(session, channel, organisation, patients).await {
                return Ok(false);
            }
            chain::settle(session, channel).await.map(|()| true)
        })
    }

    fn enter(&self, session: &Session, id: &Id, key: &KeyHash) -> Outcome<()> {
        let Self { organisation, channel, .. } = self;
        self.runtime.block_on(async {
            self.register_organisations(session).await?;
            let registrar =
                enrolment::contract(session, session.file().registrar(organisation)?, channel)?;
            enrolment::once(|| register_person(&registrar, id, key, Role::Patient)).await?;
            // A key is only taken from somebody whom every endorser knows.
            chain::settle(session, channel).await
        })
    }

    fn status(&self, session: &Session) -> Outcome<Value> {
        let status = self.runtime.block_on(bringup::status(session));
        let beside = session.file().nodes.iter().map(|node| (&node.name, beside(node)));
        let verdict = self.runtime.block_on(Box::pin(crate::host::verdict::Verdict::of(session)));
        Ok(
            json!({"nodes": status.nodes, "verdict": verdict, "beside": BTreeMap::from_iter(beside)}),
        )
    }
}

/// What `network status` does not say of a node.
fn beside(node: &NodeEntry) -> Value {
    let pem = NodeConfig::load(&node.config_file)
        .and_then(|config| read_credential(&config.tls.certificate));
    let certificate = Certificate::of_pem(&pem.unwrap_or_default()).into_iter().next();
    let free = rustix::fs::statvfs(&node.data_dir)
        .ok()
        .map(|disk| disk.f_bavail.saturating_mul(disk.f_frsize));
    json!({"certificate_until": certificate.map(|it| it.not_after_unix_s), "free_bytes": free})
}
