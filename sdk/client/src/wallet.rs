//! What a person's own device holds beside their certificate: the id they are registered under and the key that
//! data keys are wrapped to.
//!
//! Place in the flow: commands act as [`carecord_sdk::health::Person`], which is made from here. Files lie beside the
//! person's MSP folder, readable by the owner only.

use std::collections::BTreeMap;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use carecord_health::ids::{Id, KeyHash};
use carecord_health::vocabulary::Role;
use carecord_sdk::Network;
use carecord_sdk::deidentify::Secret;
use carecord_sdk::health::claims::DecisionKey;
use carecord_sdk::health::{Peers, Person, id_secret, random_id};
use carecord_sdk::vault::PeerAt;
use carecord_sdk::wrap::EncryptionKey;
use sha2::{Digest, Sha256};

use crate::codes::Code;
use crate::contacts;
use crate::error::{Failure, Outcome};
use crate::session::{Session, from_sdk};
use crate::state::{UserEntry, alone, read_credential, replace_secret};

const FOLDER: &str = "carecord";
const SUBJECT_FILE: &str = "subject.id";
const ENCRYPTION_FILE: &str = "encryption.key";
/// The key that takes its place, from the moment at which it is made.
const NEXT_FILE: &str = "encryption.next";
/// The one before, to which some data keys may still be sealed.
const FORMER_FILE: &str = "encryption.former";
/// The [`id_secret`] of each key before that, concatenated.
const RETIRED_FILE: &str = "ids.secret";

/// What the studies' names for patients come from, and by how many days their dates are moved.
const STUDIES_FILE: &str = "studies.secret";
/// See [`Wallet::sync_secret`].
const SYNC_FILE: &str = "sync.secret";
/// What an insurer's decisions can be found again with, see [`DecisionKey`].
const DECISIONS_FILE: &str = "decisions.key";
/// The role whose wallet has it.
const INSURER: &str = "insurer";

/// Names for ids, as far as this folder knows them; the ledger has none.
#[derive(Debug, Clone)]
#[cfg_attr(test, derive(Default))]
pub struct Names {
    people: BTreeMap<Id, String>,
    /// By MSP id.
    organisations: BTreeMap<String, String>,
}

/// A person's id and encryption key.
#[derive(Clone)]
pub struct Wallet {
    id: Id,
    encryption: EncryptionKey,
    former: Option<EncryptionKey>,
}

// === impl Names ===

impl Names {
    /// The name behind an id, or the id itself.
    pub fn of(&self, id: &Id) -> String {
        self.people.get(id).cloned().unwrap_or_else(|| id.to_string())
    }

    /// The name behind an id, if this folder knows one.
    pub(crate) fn known(&self, id: &Id) -> Option<&str> {
        self.people.get(id).map(String::as_str)
    }

    /// Adds the names that somebody else has given, where this folder knows none.
    pub(crate) fn with(mut self, others: &BTreeMap<Id, String>) -> Self {
        for (id, name) in others {
            self.people.entry(id.clone()).or_insert_with(|| crate::output::printable_line(name));
        }
        self
    }

    /// The name by which commands know an organisation, or the MSP id itself.
    pub(crate) fn of_organisation(&self, msp_id: &str) -> String {
        self.organisations.get(msp_id).map_or(msp_id, String::as_str).to_owned()
    }
}

// === impl Wallet ===

impl Wallet {
    /// The wallet of `user`; id and key are made when it is first opened.
    pub fn open(user: &UserEntry) -> Outcome<Self> {
        let folder = folder(user);
        let path = folder.join(SUBJECT_FILE);
        let id =
            kept(&path, || Ok(random_id().map_err(|error| from_sdk(&error))?.to_string().into()))?;
        let id = parse_id(&String::from_utf8_lossy(&id), &path)?;
        let encryption = key_in(&folder.join(ENCRYPTION_FILE))?;
        let former = folder.join(FORMER_FILE);
        let former = if former.exists() { Some(key_in(&former)?) } else { None };
        Ok(Self { id, encryption, former })
    }

    /// Gives a new user the wallet of somebody who is registered already, with an encryption key of its own.
    pub fn succeed(user: &UserEntry, id: &Id) -> Outcome<()> {
        replace_secret(&folder(user).join(SUBJECT_FILE), id.as_str().as_bytes())
    }

    /// Keeps other commands that change the key of `user` waiting until the answer is dropped.
    pub fn alone(user: &UserEntry) -> Outcome<File> {
        alone(&folder(user).join(ENCRYPTION_FILE))
    }

    /// The key that is to take the present one's place; the same until [`Wallet::exchange`].
    pub fn next(user: &UserEntry) -> Outcome<EncryptionKey> {
        key_in(&folder(user).join(NEXT_FILE))
    }

    /// Whether there is a next key, because a rotation has not ended.
    pub fn is_rotating(user: &UserEntry) -> bool {
        folder(user).join(NEXT_FILE).exists()
    }

    /// Puts the next key, which is registered, in the place of the present one, and keeps that.
    pub fn exchange(user: &UserEntry) -> Outcome<()> {
        Self::use_next(user)?;
        let next = folder(user).join(NEXT_FILE);
        std::fs::remove_file(&next).map_err(|error| Failure::file(&next, &error))
    }

    /// The same, but it stays the next one too: an exchange that is broken off now goes on with it.
    pub(crate) fn use_next(user: &UserEntry) -> Outcome<()> {
        let [next, present, former] =
            [NEXT_FILE, ENCRYPTION_FILE, FORMER_FILE].map(|name| folder(user).join(name));
        if !next.exists() {
            return Err(Failure::new(Code::File, "the next key is missing").at(next.display()));
        }
        if user.role.as_deref() == Some(INSURER) {
            // It follows from the first encryption key, so it has to be there before that goes.
            Self::decisions(user)?;
        }
        let (new, old) = (key_in(&next)?, key_in(&present)?);
        // Of an exchange that broke off before its last step: the former key is in its place already.
        if new.public() != old.public() {
            if former.exists() {
                let mut secrets = retired_secrets(user)?;
                secrets.push(id_secret(&key_in(&former)?).map_err(|error| from_sdk(&error))?);
                secrets.dedup();
                replace_secret(&folder(user).join(RETIRED_FILE), secrets.as_flattened())?;
            }
            replace_secret(&former, &old.to_bytes())?;
            replace_secret(&present, &new.to_bytes())?;
        }
        Ok(())
    }

    /// The secret by which `user` de-identifies what they give of `patient` to studies: the same each time.
    pub fn study_secret(user: &UserEntry, patient: &Id) -> Outcome<Secret> {
        Ok(Secret::new(secret(&folder(user).join(STUDIES_FILE))?).of_patient(patient))
    }

    /// The directory in which `user` remembers uploads until they are complete.
    pub(crate) fn uploads(user: &UserEntry) -> PathBuf {
        folder(user).join("uploads")
    }

    /// What the ids of the records come from that `user` writes out of other systems.
    pub fn sync_secret(user: &UserEntry) -> Outcome<[u8; 32]> {
        secret(&folder(user).join(SYNC_FILE))
    }

    /// The key behind an insurer's decisions: the first encryption key's, for good.
    pub fn decisions(user: &UserEntry) -> Outcome<DecisionKey> {
        let (path, first) = (folder(user).join(DECISIONS_FILE), folder(user).join(ENCRYPTION_FILE));
        let encryption = if path.exists() { None } else { Some(key_in(&first)?) };
        let bytes = kept(&path, || {
            Ok(encryption.map(|it| DecisionKey::of(&it).as_bytes().to_vec()).unwrap_or_default())
        })?;
        DecisionKey::new(&bytes).ok_or_else(|| {
            Failure::new(Code::Certificate, "this key is not 32 bytes long")
                .at(path.display())
                .hint("restore it from a backup")
        })
    }

    /// Its present encryption key, then the one before.
    pub fn keys(&self) -> impl Iterator<Item = &EncryptionKey> {
        std::iter::once(&self.encryption).chain(&self.former)
    }

    /// Whether this is its present key.
    pub(crate) fn has(&self, key: &EncryptionKey) -> bool {
        self.encryption.public() == key.public()
    }

    /// The id under which the ledger knows the person.
    pub fn id(&self) -> &Id {
        &self.id
    }

    /// The id of the person that `name` means: a user or a contact of this folder, or an id as it is.
    pub fn id_of(session: &Session, name: &str) -> Outcome<Id> {
        // The portal shows an id in groups of four.
        match (Id::new(name.replace(' ', "")), session.file().user(name)) {
            (Some(id), _) => Ok(id),
            (None, Ok(user)) => registrar_id(user).map_or_else(|| Ok(Self::open(user)?.id), Ok),
            (None, Err(unknown)) => contacts::read(session.dir())?.remove(name).ok_or_else(|| match session.file().is_host() {
                true => unknown.hint("name a user of another machine by id, or save a contact first with `carecord identity know NAME ID`"),
                false => unknown,
            }),
        }
    }
}

/// The id that a user is registered under, if their wallet was ever opened here.
pub fn known_id(user: &UserEntry) -> Option<Id> {
    let text = std::fs::read_to_string(folder(user).join(SUBJECT_FILE)).ok()?;
    Id::new(text.trim())
}

/// The id under which a registrar signs. It follows from their certificate.
fn registrar_id(user: &UserEntry) -> Option<Id> {
    let is_registrar = user.role.as_deref() == Some(Role::Admin.as_str());
    let key = is_registrar.then(|| key_hash(user).ok())??;
    Some(carecord_health::keys::registrar_id(&key))
}

fn retired_secrets(user: &UserEntry) -> Outcome<Vec<[u8; 32]>> {
    let path = folder(user).join(RETIRED_FILE);
    let bytes = if path.exists() { read_credential(&path)? } else { Vec::new() };
    Ok(bytes.as_chunks::<32>().0.to_vec())
}

// === impl Session ===

impl Session {
    /// The names of this folder's contacts, and of all users whose wallets lie in it, by the ids that the ledger knows.
    pub fn names(&self) -> Names {
        let file = self.file();
        // Who got a new certificate is called by the first.
        let users = file.users.iter().rev();
        let named = users.filter_map(|user| {
            Some((registrar_id(user).or_else(|| known_id(user))?, file.full_name(user)))
        });
        let contacts = contacts::read(self.dir()).unwrap_or_default().into_iter();
        let organisations = file.organisations.iter();
        Names {
            people: contacts.map(|(name, id)| (id, name)).chain(named).collect(),
            organisations: organisations
                .map(|organisation| (organisation.msp_id.clone(), organisation.name.clone()))
                .collect(),
        }
    }

    /// `user` as somebody who acts on the health contracts of `channel`.
    pub fn person(&self, user: &UserEntry, channel: &str) -> Outcome<Person> {
        let peer = self.named_peer(channel)?;
        let gateway = self.gateway(user, peer.map(|peer| peer.name.as_str()))?;
        let person = self.person_through(user, &gateway.network(channel))?;
        let is_relayed = peer.is_some_and(|peer| peer.organisation != user.organisation);
        Ok(if is_relayed { person.relayed() } else { person })
    }

    /// The same with another gateway as their home's.
    pub fn person_through(&self, user: &UserEntry, home: &Network) -> Outcome<Person> {
        let wallet = self.wallet(user)?;
        let peers = self.peers(user, home.name())?;
        let mut person = Person::new(wallet.id, home, wallet.encryption, peers);
        for member in &self.file().channel(Some(home.name()))?.organisations {
            if self.file().has_several_peers(member) {
                let msp_id = &self.file().peer_of(member)?.msp_id;
                person = person.with_peers_of(msp_id, &self.gateway_of(member, user)?);
            }
        }
        Ok(match wallet.former {
            Some(former) => person.with_former(former).with_retired(&retired_secrets(user)?),
            None => person,
        })
    }

    /// The keys under which an insurer's clerk decides, the one for new decisions first: that of their wallet, if it has a key.
    pub(crate) fn decision_keys(&self, user: &UserEntry) -> Outcome<Vec<DecisionKey>> {
        let has_file =
            [DECISIONS_FILE, ENCRYPTION_FILE].iter().any(|name| folder(user).join(name).exists());
        let agreed = self.agreed_keys(user)?.into_iter().map(Ok);
        has_file.then(|| Wallet::decisions(user)).into_iter().chain(agreed).collect()
    }

    /// The decision keys that are the same for a key file, an HSM and a browser.
    pub(crate) fn agreed_keys(&self, user: &UserEntry) -> Outcome<Vec<DecisionKey>> {
        let wallet = self.wallet(user)?;
        wallet.keys().map(|key| DecisionKey::agreed(key).map_err(|it| from_sdk(&it))).collect()
    }

    fn wallet(&self, user: &UserEntry) -> Outcome<Wallet> {
        match self.held(user).zip(known_id(user)) {
            Some((held, id)) => {
                Ok(Wallet { id, encryption: held.encryption.clone(), former: None })
            }
            None => Wallet::open(user),
        }
    }

    /// `user`'s connections to one peer of each member of `channel`, by MSP id.
    pub fn peers(&self, user: &UserEntry, channel: &str) -> Outcome<Peers> {
        let members = &self.file().channel(Some(channel))?.organisations;
        let mut peers = BTreeMap::new();
        for member in members {
            let node = self.file().peer_of(member)?;
            let channel = self.shared(node, user)?;
            let address = node.address.clone();
            peers.insert(node.msp_id.clone(), PeerAt { channel, address });
        }
        Ok(Arc::new(peers))
    }
}

/// The hash under which the ledger knows the key of `user`'s certificate.
pub fn key_hash(user: &UserEntry) -> Outcome<KeyHash> {
    let path = &user.certificate_file;
    key_hash_of(&read_credential(path)?).map_err(|failure| failure.at(path.display()))
}

/// The same of a certificate, PEM.
pub fn key_hash_of(certificate: &[u8]) -> Outcome<KeyHash> {
    let hash = Sha256::digest(public_key_of(certificate)?);
    Ok(KeyHash::new(hex::encode(hash)).expect("32 bytes are 64 hexadecimal digits"))
}

/// The SubjectPublicKeyInfo of a certificate in PEM.
pub(crate) fn public_key_of(certificate: &[u8]) -> Outcome<Vec<u8>> {
    let unusable = |reason: String| Failure::new(Code::Certificate, reason);
    let block = pem::parse(certificate).map_err(|error| unusable(error.to_string()))?;
    let (_, certificate) = x509_parser::parse_x509_certificate(block.contents())
        .map_err(|error| unusable(error.to_string()))?;
    Ok(certificate.public_key().raw.to_vec())
}

/// Beside the folders `msp` and `tls` of the person.
pub fn folder(user: &UserEntry) -> PathBuf {
    let member = user.certificate_file.ancestors().nth(3).unwrap_or_else(|| Path::new("."));
    member.join(FOLDER)
}

fn parse_id(text: &str, path: &Path) -> Outcome<Id> {
    Id::new(text.trim()).ok_or_else(|| {
        Failure::new(Code::Certificate, "not an id of 32 hexadecimal digits").at(path.display())
    })
}

/// What a file holds, which is made if there is none.
fn kept(path: &Path, make: impl FnOnce() -> Outcome<Vec<u8>>) -> Outcome<Vec<u8>> {
    if let Ok(bytes) = std::fs::read(path) {
        return Ok(bytes);
    }
    let folder = path.parent().unwrap_or_else(|| Path::new("."));
    carecord_files::create_directory(folder).map_err(|error| Failure::file(folder, &error))?;
    let _alone = alone(folder)?;
    // Somebody else may have been faster.
    if let Ok(bytes) = std::fs::read(path) {
        return Ok(bytes);
    }
    let bytes = make()?;
    replace_secret(path, &bytes)?;
    Ok(bytes)
}

/// 32 random bytes, the same each time.
fn secret(path: &Path) -> Outcome<[u8; 32]> {
    let bytes = kept(path, || {
        let mut bytes = vec![0; 32];
        getrandom::fill(&mut bytes).map_err(|error| Failure::new(Code::File, error))?;
        Ok(bytes)
    })?;
    bytes.try_into().map_err(|_| Failure::new(Code::File, "not 32 bytes").at(path.display()))
}

fn key_in(path: &Path) -> Outcome<EncryptionKey> {
    let bytes = kept(path, || Ok(EncryptionKey::random().to_bytes().to_vec()))?;
    EncryptionKey::from_bytes(&bytes)
        .map_err(|error| Failure::new(Code::Certificate, error).at(path.display()))
}
