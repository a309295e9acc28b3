//! Enrolling people with their organisation's CA and registering them on the health chaincode.
//!
//! Place in the flow: `identity register` and the demonstration. An organisation's own `hospital-admin` registers its
//! people; each person registers the encryption key of their wallet themselves.

mod invitation;
mod new_patients;

use std::future::Future;

use carecord_ca::Person;
use carecord_ca::attributes::PATIENT;
use carecord_ca::layout::{OrganisationFolder, Tree};
use carecord_client::contacts;
use carecord_health::NAME;
use carecord_health::vocabulary::{OrgKind, Role};
use carecord_sdk::health::{calls, register_custodian, register_org, register_person};
use carecord_sdk::vault::{PeerAt, Vault};
use carecord_sdk::{Contract, Error};
use futures::{StreamExt, stream};

use crate::chain;
use crate::codes::Code;
use crate::consortium::founding::Card;
use crate::error::{Failure, Outcome};
use crate::host::bringup::{enrol, user_entry};
use crate::session::{Session, from_sdk, retry};
use crate::state::{NetworkDir, NetworkFile, UserEntry, alone};
use crate::wallet::{Wallet, key_hash};

pub use invitation::{Invited, accept, enter_enrolled, invite};
pub(crate) use new_patients::try_with_keys;

/// The role of who registers an organisation's people.
pub const REGISTRAR: &str = "hospital-admin";
/// With a domain behind it, it is a folder's name.
const NAME_BYTES_MAX: usize = 200;
/// Registrations under way at any time.
const IN_FLIGHT: usize = 32;
/// How the contracts say that something is there already.
const EXISTS: &str = "ALREADY_EXISTS";

/// Issues certificates to `people` of the organisation and adds them to the network file.
pub fn enrol_all(
    dir: &NetworkDir,
    organisation: &str,
    people: &[Person],
) -> Outcome<Vec<UserEntry>> {
    // Two at once would each write the file without the other's people.
    let _alone = alone(&dir.topology())?;
    let mut file = dir.read()?;
    let entry = file.organisation(organisation)?.clone();
    if file.is_host() {
        file.admin(organisation).map_err(|it| {
            it.hint(format!("users of {organisation} must be created on its own host"))
        })?;
        let kind = Card::read(&Card::own_file(dir))?.kind;
        people
            .iter()
            .try_for_each(|person| check_fit(person.role.as_deref().unwrap_or_default(), kind))?;
    }
    let tree = if entry.role == "orderer" { Tree::Orderers } else { Tree::Peers };
    let folder = OrganisationFolder::new(&dir.organizations(), tree, &entry.domain)
        .map_err(crate::admin::ca_client::failure)?;
    let ca = crate::host::bringup::load_cas(&folder).map_err(crate::admin::ca_client::failure)?;
    let now = crate::host::bringup::now_unix_s();
    let mut users = Vec::with_capacity(people.len());
    for person in people {
        check_new_name(&file, &person.name)?;
        contacts::refuse_taken(dir, &person.name, None)?;
        let member = enrol(&ca, &folder, person, now).map_err(crate::admin::ca_client::failure)?;
        let tls_ca = folder.tls_ca_certificate();
        let user = user_entry(&entry.name, &entry.msp_id, tls_ca, person, &member);
        file.users.push(user.clone());
        users.push(user);
    }
    // Nobody can write for these users, or register them, before their keys would survive the loss of this host.
    crate::host::backup::key_copies::save(dir, &file, &users)?;
    dir.write(&file)?;
    Ok(users)
}

/// The same for one patient.
pub(crate) fn enrol_patient(
    dir: &NetworkDir,
    organisation: &str,
    name: &str,
) -> Outcome<UserEntry> {
    let (name, role) = (name.to_owned(), Some(carecord_ca::attributes::PATIENT.to_owned()));
    let patient = carecord_ca::Person { name, role, admin: false, key: carecord_ca::KeyKind::P256 };
    Ok(enrol_all(dir, organisation, &[patient])?.pop().expect("one for each who was given"))
}

/// A new patient of the organisation of `by`, registered on `channel`, whose keys stay in this folder.
pub(crate) async fn admit(
    session: &Session,
    by: &UserEntry,
    channel: &str,
) -> Outcome<carecord_sdk::health::Person> {
    let random = carecord_sdk::health::random_id().map_err(|error| from_sdk(&error))?;
    let patient = enrol_patient(
        session.dir(),
        &by.organisation,
        &format!("patient-{}", &random.as_str()[..12]),
    )?;
    register(session, channel, &[&patient]).await.into_iter().collect::<Outcome<()>>()?;
    chain::settle(session, channel).await?;
    session.person(&patient, channel)
}

/// Registers the organisation `name` on the health chaincode, if it is not yet, and the key of its vault as custodian.
pub async fn register_organisation(session: &Session, channel: &str, name: &str) -> Outcome<()> {
    let kind = kind(session, name)?;
    let admin = session.file().registrar(name)?;
    let contract = contract(session, admin, channel)?;
    once(|| register_org(&contract, kind)).await?;
    // An endorser that does not know the organisation yet would refuse its custodian.
    chain::settle(session, channel).await?;
    let node = session.file().peer_of(name)?;
    Box::pin(crate::consortium::further_host::refuse_other_key(session, channel, node)).await?;
    let at = PeerAt { channel: session.connect(node, admin)?, address: node.address.clone() };
    let vault = Vault::new(&at, &node.msp_id, channel, session.signer(admin)?);
    retry(|| register_custodian(&contract, &vault)).await.map_err(|error| from_sdk(&error))
}

/// Registers the organisation `own`, and those others of the channel whose administrators are at hand: a record's keys are kept
/// by three organisations, and only by registered ones.
pub async fn register_organisations(session: &Session, channel: &str, own: &str) -> Outcome<()> {
    register_organisation(session, channel, own).await?;
    let members = &session.file().channel(Some(channel))?.organisations;
    for other in members.iter().filter(|member| *member != own) {
        if session.file().registrar(other).is_err() {
            continue;
        }
        let Ok(peer) = session.file().peer_of(other) else { continue };
        if !session.is_silent(peer).await {
            // What another organisation lacks keeps nobody from being registered here.
            let _ = register_organisation(session, channel, other).await;
        }
    }
    Ok(())
}

/// Registers `users` and the encryption keys of their wallets, as far as they are not yet; one result for each.
pub async fn register(session: &Session, channel: &str, users: &[&UserEntry]) -> Vec<Outcome<()>> {
    let complete = Box::pin(new_patients::register(session, channel, users)).await;
    let is_complete = |user: &UserEntry| complete.contains(user.name.as_str());
    let persons = stream::iter(users)
        .map(
            async |user| {
                if is_complete(user) { Ok(()) } else { enter(session, channel, user).await }
            },
        )
        .buffered(IN_FLIGHT)
        .collect::<Vec<_>>()
        .await;
    // A key is only taken from somebody whom every endorser knows.
    if let Err(failure) = chain::settle(session, channel).await {
        return users.iter().map(|_| Err(failure.clone())).collect();
    }
    stream::iter(users.iter().zip(persons))
        .map(async |(user, entered)| {
            entered?;
            if is_registrar(user) || is_complete(user) {
                return Ok(());
            }
            register_key(session, channel, user).await
        })
        .buffered(IN_FLIGHT)
        .collect()
        .await
}

/// Registers the encryption key of somebody whom the ledger knows, unless it has that.
pub async fn register_key(session: &Session, channel: &str, user: &UserEntry) -> Outcome<()> {
    let person = session.person(user, channel)?;
    let known = retry(|| person.subject(person.id())).await.map_err(|e| from_sdk(&e))?;
    if known.key_hash != key_hash(user)? {
        let cause = "the ledger has registered this user with a different certificate key";
        return Err(Failure::new(Code::Certificate, cause)
            .at(&user.name)
            .hint("replace a lost key with `carecord key recover`"));
    }
    match known.encryption_key {
        Some(key) if key.registration.kid == person.kid() => Ok(()),
        _ => once(|| person.register_key()).await,
    }
}

async fn enter(session: &Session, channel: &str, user: &UserEntry) -> Outcome<()> {
    let role = health_role(user)?;
    if is_registrar(user) {
        return Ok(());
    }
    let admin = session.file().registrar(&user.organisation)?;
    let contract = contract(session, admin, channel)?;
    let wallet = Wallet::open(user)?;
    let key_hash = key_hash(user)?;
    once(|| register_person(&contract, wallet.id(), &key_hash, role)).await
}

/// The ledger knows a registrar by their certificate alone.
fn is_registrar(user: &UserEntry) -> bool {
    user.role.as_deref() == Some(Role::Admin.as_str())
}

/// The health role of `user`.
pub fn health_role(user: &UserEntry) -> Outcome<Role> {
    user.role.as_deref().and_then(Role::parse_word).ok_or_else(|| {
        Failure::new(
            Code::Argument,
            format!("user {:?} has no role on the health chaincode", user.name),
        )
    })
}

/// Whether `user` is one whom the ledger knows by an id; a registrar acts by the certificate alone.
pub fn is_person(user: &UserEntry) -> bool {
    health_role(user).is_ok() && user.role.as_deref() != Some(REGISTRAR)
}

/// Fails unless `role` may be given to a user.
pub fn check_role(role: &str) -> Outcome<()> {
    if is_role(role) {
        return Ok(());
    }
    let hint = format!("use one of {}", carecord_ca::attributes::ROLES.join(", "));
    Err(Failure::new(Code::Argument, format!("{role:?} is not a role")).hint(hint))
}

/// The only kind of organisation that registers users with this role.
fn kind_for(role: &str) -> Option<OrgKind> {
    match Role::parse_word(role)? {
        Role::Patient | Role::Practitioner | Role::Device => Some(OrgKind::Hospital),
        Role::Insurer => Some(OrgKind::Insurer),
        Role::Researcher => Some(OrgKind::Research),
        _ => None,
    }
}

/// Fails unless an organisation of this `kind` may enter somebody with `role` on the ledger.
pub fn check_fit(role: &str, kind: OrgKind) -> Outcome<()> {
    let needed = kind_for(role).unwrap_or(kind);
    if needed == kind {
        return Ok(());
    }
    let cause = format!(
        "the role {role} is issued by organisations of the kind {}, not {}",
        needed.as_str(),
        kind.as_str()
    );
    Err(Failure::new(Code::Argument, cause)
        .hint("an organisation's kind is set with `carecord org new --kind`"))
}

/// Fails unless a user or a contact may be called `name`.
pub fn check_name(name: &str) -> Outcome<()> {
    let plain = |c: char| c.is_ascii_alphanumeric() || "._-".contains(c);
    if !(1..=NAME_BYTES_MAX).contains(&name.len())
        || name.starts_with('.')
        || !name.chars().all(plain)
    {
        return Err(Failure::new(Code::Argument, format!("{name:?} is not a valid user name"))
            .hint(format!("use up to {NAME_BYTES_MAX} letters, digits and . _ -")));
    }
    Ok(())
}

/// The same, and if a user of the folder has the name.
pub fn check_new_name(file: &NetworkFile, name: &str) -> Outcome<()> {
    check_name(name)?;
    if file.users.iter().any(|other| other.name == name) {
        return Err(Failure::new(Code::Argument, format!("there is a user {name:?} already"))
            .hint("choose another name"));
    }
    Ok(())
}

/// Whether a role may be given to a user.
pub fn is_role(role: &str) -> bool {
    role == PATIENT || Role::parse_word(role).is_some()
}

/// What is done already is done.
pub(crate) async fn once<F: Future<Output = Result<(), Error>>>(
    call: impl Fn() -> F,
) -> Outcome<()> {
    match retry(call).await {
        Ok(()) => Ok(()),
        Err(error) if error.refused().is_some_and(|it| it.class == EXISTS) => Ok(()),
        Err(error) => Err(from_sdk(&error)),
    }
}

pub(crate) fn contract(session: &Session, user: &UserEntry, channel: &str) -> Outcome<Contract> {
    Ok(session.gateway(user, None)?.network(channel).contract(NAME))
}

/// What an organisation of this folder is.
pub(crate) fn kind(session: &Session, organisation: &str) -> Outcome<OrgKind> {
    Ok(match session.file().is_host() {
        true => Card::read(&Card::own_file(session.dir()))?.kind,
        false => kind_of(session.file(), organisation),
    })
}

/// In a folder without a card, what an organisation is follows from the roles of its people.
pub(crate) fn kind_of(file: &NetworkFile, organisation: &str) -> OrgKind {
    kind_of_users(file, organisation).unwrap_or(OrgKind::Hospital)
}

fn kind_of_users(file: &NetworkFile, organisation: &str) -> Option<OrgKind> {
    let users = file.users.iter().filter(|user| user.organisation == organisation);
    let kinds = Vec::from_iter(users.filter_map(|user| kind_for(user.role.as_deref()?)));
    [OrgKind::Insurer, OrgKind::Research, OrgKind::Hospital]
        .into_iter()
        .find(|it| kinds.contains(it))
}

/// Refuses a new user whose role would change [`kind_of`], once the ledger or other users have settled it.
pub(crate) async fn check_keeps_kind(
    session: &Session,
    channel: &str,
    organisation: &str,
    role: &str,
) -> Outcome<()> {
    let file = session.file();
    if file.is_host() || check_fit(role, kind_of(file, organisation)).is_ok() {
        return Ok(());
    }
    let registrar = file.registrar(organisation)?;
    let (contract, list) = (contract(session, registrar, channel)?, calls::identity::orgs());
    let orgs = retry(|| list.send(&contract)).await.map_err(|it| from_sdk(&it))?;
    let registered = orgs.iter().find(|it| it.msp.as_str() == registrar.msp_id).map(|it| it.kind);
    let kind = registered.or_else(|| kind_of_users(file, organisation));
    kind.map_or(Ok(()), |kind| check_fit(role, kind))
        .map_err(|it| it.hint("choose another organisation with --organisation"))
}
