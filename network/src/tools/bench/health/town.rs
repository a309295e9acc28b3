//! The people of the health workload: enrolled here, registered on the ledger, each patient with a doctor, a record and
//! a device.

use std::future::Future;
use std::sync::Arc;

use carecord_ca::layout::{OrganisationFolder, Tree};
use carecord_ca::{KeyKind, Organisation, Validity, pseudonym};
use carecord_health::homes::NEW_PATIENTS_MAX;
use carecord_health::ids::{Id, KeyHash};
use carecord_health::telemetry::model::Tip;
use carecord_health::vocabulary::{OrgKind, Purpose, Role};
use carecord_msp::SigningIdentity;
use carecord_sdk::health::{
    Peers, Person, random_id, register_org, register_patients, register_person,
};
use carecord_sdk::wrap::EncryptionKey;
use carecord_sdk::{Contract, Error, Network};
use futures::{StreamExt, TryStreamExt, stream};
use tokio::sync::Mutex;

use super::homes::Phase;
use super::trail::{self, Meter};
use super::work::until;
use crate::admin::ca_client::failure as ca_failure;
use crate::codes::Code;
use crate::consortium::enrolment::once;
use crate::error::{Failure, Outcome};
use crate::host::bringup::{load_cas, now_unix_s};
use crate::output::Output;
use crate::session::{Session, from_sdk, retry};
use crate::state::ChannelEntry;
use crate::tools::bench::Plan;
use crate::wallet::key_hash_of;

/// Calls under way while the town is made.
const IN_FLIGHT: usize = 256;
const IN_FLIGHT_AT_HOMES: usize = 64;
/// Registrations under way, times the hospitals. A majority endorses each, so more would time out in a large network.
const REGISTRATION_LOAD: usize = 512;
/// Doctors for whom patients decide, in each organisation.
const DOCTORS: usize = 8;
/// One in so many patients of a home channel has doctors whose organisation does not hold it.
const VISITED_EVERY: usize = 4;
/// The role of who registers people; no role of the health contracts.
const REGISTRAR: &str = "hospital-admin";
const DAYS: u32 = 7;
const CONTENT_BYTES: usize = 1_024;

/// Everybody, ready to act.
pub(super) struct Town {
    pub(super) patients: Vec<Patient>,
    pub(super) doctors: Vec<Person>,
    /// Doctors to whom patients grant while the time is taken.
    pub(super) visitors: Vec<Person>,
    /// A doctor to whom nobody grants anything.
    pub(super) stranger: Person,
    pub(super) has_homes: bool,
    /// What it cost to register the patients and their encryption keys.
    pub(super) registration: Phase,
    /// For each hospital, the hospitals that do not hold its home channel. Empty if it has none.
    outsiders: Vec<Vec<usize>>,
}

/// A patient and what is theirs.
pub(super) struct Patient {
    pub(super) person: Person,
    /// Who may read, by number.
    pub(super) doctor: usize,
    pub(super) record: Id,
    pub(super) content: Vec<u8>,
    pub(super) device: Device,
}

/// What measures a patient.
pub(super) struct Device {
    pub(super) person: Person,
    pub(super) link: Id,
    /// The end of its chain; batches follow one another.
    pub(super) tip: Mutex<Tip>,
}

/// An organisation that enrols people and registers them.
struct Home {
    name: String,
    msp_id: String,
    cas: Organisation,
    network: Network,
    peers: Peers,
}

/// Somebody with a certificate whom the ledger does not know yet.
struct Newcomer {
    person: Person,
    key: KeyHash,
    role: Role,
    home: usize,
}

// === impl Town ===

impl Town {
    /// A new town of `count` patients, at home in the channel's organisations in turn.
    pub(super) async fn settled(
        session: &Session,
        plan: &Plan,
        count: usize,
        output: Output,
    ) -> Outcome<Self> {
        let step = output.step("town");
        step.progress(&format!("making {count} patients: a minute for each thousand or two"));
        let homes = Self::hospitals(session, plan).await?;
        let enrol = |role: Role, count: usize| -> Outcome<Vec<Newcomer>> {
            (0..count).map(|n| homes[n % homes.len()].enrol(n % homes.len(), role)).collect()
        };
        let patients = enrol(Role::Patient, count)?;
        let devices = enrol(Role::Device, count)?;
        let mut doctors = enrol(Role::Practitioner, (DOCTORS + 1) * homes.len() + 1)?;
        step.progress("enrolled");

        let registrars: Vec<Contract> =
            homes.iter().map(Home::registrar).collect::<Outcome<_>>()?;
        for registrar in &registrars {
            once(|| register_org(registrar, OrgKind::Hospital)).await?;
        }
        let settle = || trail::settle(session, plan);
        settle().await?;
        register(session, plan, &registrars, devices.iter().chain(&doctors).collect()).await?;
        let meter = Meter::start(session, plan).await?;
        let mut singly = Vec::new();
        for (number, home) in homes.iter().enumerate() {
            let own = Vec::from_iter(patients.iter().filter(|new| new.home == number));
            if home.channel(session, plan).is_some() {
                register_together(&registrars[number], &own).await?;
            } else {
                singly.extend(own);
            }
        }
        register(session, plan, &registrars, singly).await?;
        let (_, registration) = meter.stop().await?;
        step.progress("registered");

        let stranger = doctors.pop().expect("there is one more").person;
        let visitors = doctors.split_off(DOCTORS * homes.len());
        let [doctors, visitors] =
            [doctors, visitors].map(|group| group.into_iter().map(|new| new.person).collect());
        let outsiders = homes.iter().map(|it| it.outsiders(session, plan, &homes)).collect();
        let has_homes = session.file().homes(&plan.channel).next().is_some();
        let town = Self {
            patients: Vec::new(),
            doctors,
            visitors,
            stranger,
            has_homes,
            registration,
            outsiders,
        };
        step.progress("consents and devices");
        let patients = town.admit(session, plan, patients, devices).await?;
        step.done(&format!("{count} patients of {} hospitals", homes.len()));
        Ok(Self { patients, ..town })
    }

    async fn hospitals(session: &Session, plan: &Plan) -> Outcome<Vec<Home>> {
        let members = &session.file().channel(Some(&plan.channel))?.organisations;
        let hospitals = members.iter().filter(|name| !has_other_trade(session, name));
        let mut homes = Vec::new();
        for name in hospitals {
            homes.push(Home::open(session, plan, name).await?);
        }
        if homes.is_empty() {
            let cause = format!("channel {} has no hospital", plan.channel);
            return Err(Failure::new(Code::Benchmark, cause));
        }
        Ok(homes)
    }

    /// Gives each patient her consents, her device and her chart.
    async fn admit(
        &self,
        session: &Session,
        plan: &Plan,
        patients: Vec<Newcomer>,
        devices: Vec<Newcomer>,
    ) -> Outcome<Vec<Patient>> {
        let settle = || trail::settle(session, plan);
        let drafts: Vec<_> = patients.into_iter().zip(devices).enumerate().collect();
        let in_flight = if self.has_homes { IN_FLIGHT_AT_HOMES } else { IN_FLIGHT };
        let links = each(&drafts, in_flight, |(number, (patient, device))| {
            self.begin(*number, &patient.person, device.person.id())
        })
        .await?;
        settle().await?;
        let drafts: Vec<_> = drafts.into_iter().zip(links).collect();
        // By itself: what is repeated because something after it failed would be refused.
        each(&drafts, in_flight, |((_, (_, device)), link)| device.person.accept_link(link))
            .await?;
        settle().await?;
        let patients = each(&drafts, in_flight, |((number, (patient, device)), link)| {
            self.chart(*number, &patient.person, &device.person, link)
        })
        .await?;
        settle().await?;
        Ok(patients)
    }

    /// The hospital of a patient's doctors, if it does not hold the patient's home channel.
    pub(super) fn visiting_hospital(&self, patient: usize) -> Option<usize> {
        let (own, rank) = (patient % self.outsiders.len(), patient / self.outsiders.len());
        let others = &self.outsiders[own];
        let choice = (own + rank / VISITED_EVERY).checked_rem(others.len())?;
        (own + rank).is_multiple_of(VISITED_EVERY).then(|| others[choice])
    }

    /// Patients and doctors are both numbered through the hospitals in turn.
    fn doctor_of(&self, patient: usize) -> usize {
        let (doctor, own) = (patient % self.doctors.len(), patient % self.outsiders.len());
        doctor - own + self.visiting_hospital(patient).unwrap_or(own)
    }

    /// A patient lets a doctor read, and wants to be measured.
    async fn begin(&self, number: usize, patient: &Person, device: &Id) -> Result<Id, Error> {
        let doctor = &self.doctors[self.doctor_of(number)];
        patient.grant(doctor.id(), Purpose::Treatment, until(), None).await?;
        Ok(patient.link_device(device, until()).await?.id)
    }

    /// The patient has a record, which the doctor can open, and a device that has taken them on.
    async fn chart(
        &self,
        number: usize,
        patient: &Person,
        device: &Person,
        link: &Id,
    ) -> Result<Patient, Error> {
        let content: Vec<u8> = (0..CONTENT_BYTES).map(|_| rand::random()).collect();
        let record = patient.add_record(patient.id(), &content).await?.id;
        let tip = device.chain(link).await?.tip.ok_or(Error::Untrusted("a link has no chain"))?;
        let device = Device { person: device.clone(), link: link.clone(), tip: Mutex::new(tip) };
        let doctor = self.doctor_of(number);
        Ok(Patient { person: patient.clone(), doctor, record, content, device })
    }
}

/// Registers people and their encryption keys. Devices have none.
async fn register(
    session: &Session,
    plan: &Plan,
    registrars: &[Contract],
    people: Vec<&Newcomer>,
) -> Outcome<()> {
    let in_flight = (REGISTRATION_LOAD / registrars.len()).clamp(1, IN_FLIGHT);
    each(&people, in_flight, |new| {
        register_person(&registrars[new.home], new.person.id(), &new.key, new.role)
    })
    .await?;
    trail::settle(session, plan).await?;
    each(people.iter().filter(|new| new.role != Role::Device), in_flight, |new| {
        new.person.register_key()
    })
    .await?;
    trail::settle(session, plan).await
}

/// Registers the patients of a home channel with their encryption keys, many in each transaction.
async fn register_together(registrar: &Contract, patients: &[&Newcomer]) -> Outcome<()> {
    for some in patients.chunks(NEW_PATIENTS_MAX) {
        let entries: Result<Vec<_>, Error> =
            some.iter().map(|new| new.person.as_new_patient()).collect();
        let entries = entries.map_err(|error| from_sdk(&error))?;
        once(|| register_patients(registrar, &entries)).await?;
    }
    Ok(())
}

/// Whether an organisation has people who show that it is no hospital.
fn has_other_trade(session: &Session, organisation: &str) -> bool {
    let other = [Role::Insurer.as_str(), Role::Researcher.as_str()];
    session.file().users.iter().any(|user| {
        user.organisation == organisation
            && user.role.as_deref().is_some_and(|role| other.contains(&role))
    })
}

/// One call for each of `items`, many at a time; the answers in the same order.
async fn each<'a, I, T, F>(
    items: impl IntoIterator<Item = &'a I>,
    in_flight: usize,
    call: impl Fn(&'a I) -> F,
) -> Outcome<Vec<T>>
where
    I: 'a,
    F: Future<Output = Result<T, Error>>,
{
    let call = &call;
    stream::iter(items)
        .map(|item| retry(move || call(item)))
        .buffered(in_flight)
        .try_collect()
        .await
        .map_err(|error: Error| from_sdk(&error))
}

// === impl Home ===

impl Home {
    async fn open(session: &Session, plan: &Plan, name: &str) -> Outcome<Self> {
        let file = session.file();
        let (organisation, admin) = (file.organisation(name)?, file.admin(name)?);
        let root = session.dir().organizations();
        let folder = OrganisationFolder::new(&root, Tree::Peers, &organisation.domain);
        let cas = load_cas(&folder.map_err(ca_failure)?).map_err(ca_failure)?;
        let network = session.gateway(admin, plan.node.as_deref())?.network(&plan.channel);
        let network = network.follow().await.map_err(|error| from_sdk(&error))?;
        Ok(Self {
            name: name.to_owned(),
            msp_id: organisation.msp_id.clone(),
            cas,
            network,
            peers: session.peers(admin, &plan.channel)?,
        })
    }

    /// Its home channel, if it has one.
    fn channel<'a>(&self, session: &'a Session, plan: &Plan) -> Option<&'a ChannelEntry> {
        let name = carecord_health::home::name(&plan.channel, &self.msp_id);
        session.file().channel(Some(&name)).ok()
    }

    fn outsiders(&self, session: &Session, plan: &Plan, all: &[Self]) -> Vec<usize> {
        let Some(channel) = self.channel(session, plan) else { return Vec::new() };
        (0..all.len()).filter(|it| !channel.organisations.contains(&all[*it].name)).collect()
    }

    /// A certificate for somebody new; their key never leaves this process.
    fn issue(&self, role: &str) -> Outcome<(Network, KeyHash)> {
        let name = pseudonym().map_err(ca_failure)?;
        let person = carecord_ca::Person {
            name: name.clone(),
            role: Some(role.to_owned()),
            admin: false,
            key: KeyKind::P256,
        };
        let validity = Validity::days_from(now_unix_s(), DAYS);
        let issued = self.cas.person(&person, &name, validity).map_err(ca_failure)?;
        let (certificate, key) = (issued.certificate_pem.as_bytes(), issued.key_pem.as_bytes());
        let signer = SigningIdentity::from_pem(&self.msp_id, certificate, key)
            .map_err(|error| Failure::new(Code::Certificate, error))?;
        Ok((self.network.with_signer(Arc::new(signer)), key_hash_of(certificate)?))
    }

    fn enrol(&self, home: usize, role: Role) -> Outcome<Newcomer> {
        let (network, key) = self.issue(role.as_str())?;
        let id = random_id().map_err(|error| from_sdk(&error))?;
        let person = Person::new(id, &network, EncryptionKey::random(), Arc::clone(&self.peers));
        Ok(Newcomer { person, key, role, home })
    }

    fn registrar(&self) -> Outcome<Contract> {
        let (network, _) = self.issue(REGISTRAR)?;
        Ok(network.contract(carecord_health::NAME))
    }
}
