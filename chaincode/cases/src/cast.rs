//! Who plays, and what they remember.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use bytes::Bytes;
use carecord_chaincode::Caller;
use sha2::{Digest, Sha256};

/// Roles that a certificate can state.
pub const ROLES: [&str; 9] = [
    "patient",
    "practitioner",
    "hospital-admin",
    "insurer",
    "researcher",
    "auditor",
    "device",
    "storage-provider",
    "regulator",
];

/// The organisations: hospitals, insurers, institutes; the first of each is the first cast's home.
pub const ORGS: [[&str; 2]; 3] =
    [["HospitalA", "HospitalB"], ["InsurerA", "InsurerB"], ["ResearchA", "ResearchB"]];

/// Where somebody of a cast belongs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Place {
    Home,
    /// The other hospital.
    Visited,
    Insurer,
    Research,
}

/// The parts of a cast: name, role, place.
const PARTS: [(&str, &str, Place); 21] = [
    ("hospital-admin", "hospital-admin", Place::Home),
    ("visited-admin", "hospital-admin", Place::Visited),
    ("insurer-admin", "hospital-admin", Place::Insurer),
    ("research-admin", "hospital-admin", Place::Research),
    ("patient", "patient", Place::Home),
    ("practitioner", "practitioner", Place::Home),
    ("specialist", "practitioner", Place::Visited),
    ("insurer", "insurer", Place::Insurer),
    ("researcher", "researcher", Place::Research),
    ("auditor", "auditor", Place::Home),
    ("officer", "auditor", Place::Home),
    ("device", "device", Place::Home),
    ("regulator", "regulator", Place::Home),
    ("guardian", "patient", Place::Home),
    // Somebody with a new key, whom nobody has registered yet.
    ("returned", "patient", Place::Home),
    // The same for the guardian.
    ("successor", "patient", Place::Home),
    // Registered last, together with their encryption key.
    ("newcomer", "patient", Place::Home),
    ("storage-provider", "storage-provider", Place::Home),
    ("keeper-insurer", "storage-provider", Place::Insurer),
    ("keeper-research", "storage-provider", Place::Research),
    ("keeper-visited", "storage-provider", Place::Visited),
];

/// Somebody who needs a certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wanted {
    /// A name that nobody else has.
    pub name: String,
    /// The organisation.
    pub org: String,
    /// The role that the certificate states.
    pub role: Option<String>,
}

/// A certificate and its key.
pub trait Signs: Send + Sync {
    /// The creator bytes of its transactions.
    fn creator(&self) -> Bytes;
    /// Signs with the certificate's key; ECDSA with low S.
    fn sign(&self, message: &[u8]) -> Vec<u8>;
}

/// Somebody who can sign.
pub type Hand = Arc<dyn Signs>;

/// Somebody who calls.
#[derive(Clone)]
pub struct Actor {
    /// The name in [`Wanted`].
    pub name: String,
    /// The pseudonym under which they are registered.
    pub id: String,
    /// What the certificate says.
    pub caller: Caller,
    /// What signs for them.
    pub hand: Hand,
}

/// People who belong together, and the ids of what is theirs.
pub struct Cast {
    /// 0 or 1.
    pub(crate) side: usize,
    /// The time of the next call.
    pub(crate) now: i64,
    people: BTreeMap<String, Actor>,
    ids: BTreeMap<String, String>,
    held: BTreeMap<String, Vec<u8>>,
    named: BTreeSet<String>,
    fresh: BTreeSet<String>,
}

/// The people of a cast that are wanted, in the order of the parts.
pub(crate) fn wanted(cast: &str, side: usize) -> Vec<Wanted> {
    PARTS
        .iter()
        .map(|(part, role, place)| {
            let [hospitals, insurers, institutes] = ORGS;
            let org = match place {
                Place::Home => hospitals[side],
                Place::Visited => hospitals[1 - side],
                Place::Insurer => insurers[side],
                Place::Research => institutes[side],
            };
            let (name, role) = (format!("{cast}-{part}"), Some((*role).to_owned()));
            Wanted { name, org: org.to_owned(), role }
        })
        .collect()
}

/// 128 random bits in hex.
pub(crate) fn random_id() -> String {
    hex::encode(random::<16>())
}

pub(crate) fn random<const N: usize>() -> [u8; N] {
    let mut bytes = [0; N];
    getrandom::fill(&mut bytes).expect("the system gives random bits");
    bytes
}

// === impl Actor ===

impl Actor {
    /// Somebody with this certificate and a fresh pseudonym.
    pub(crate) fn new(name: &str, hand: Hand) -> Result<Self, String> {
        let caller = Caller::from_creator(&hand.creator()).map_err(|error| error.to_string())?;
        Ok(Self { name: name.to_owned(), id: random_id(), caller, hand })
    }

    /// The role of the certificate; empty for none.
    pub fn role(&self) -> &str {
        self.caller.role().unwrap_or("")
    }
}

// === impl Cast ===

impl Cast {
    /// The people with these certificates, in the order of [`wanted`].
    pub(crate) fn new(side: usize, wanted: &[Wanted], hands: Vec<Hand>) -> Result<Self, String> {
        let mut people = BTreeMap::new();
        for ((part, ..), (wanted, hand)) in PARTS.iter().zip(wanted.iter().zip(hands)) {
            people.insert((*part).to_owned(), Actor::new(&wanted.name, hand)?);
        }
        Ok(Self {
            side,
            now: 0,
            people,
            ids: BTreeMap::new(),
            held: BTreeMap::new(),
            named: BTreeSet::new(),
            fresh: BTreeSet::new(),
        })
    }

    /// Somebody by their part.
    pub(crate) fn actor(&self, part: &str) -> Result<&Actor, String> {
        self.people.get(part).ok_or_else(|| format!("the cast has no part {part}"))
    }

    pub(crate) fn people(&self) -> impl Iterator<Item = (&str, &Actor)> {
        self.people.iter().map(|(part, actor)| (part.as_str(), actor))
    }

    /// The id of a person or of something that has one; a text that no function takes if there is none.
    pub(crate) fn id(&mut self, name: &str) -> String {
        self.named.insert(name.to_owned());
        self.known(name).map_or_else(|| format!("nothing is called {name}"), str::to_owned)
    }

    /// Makes an id and remembers it under this name.
    pub(crate) fn new_id(&mut self, name: &str) -> String {
        let id = random_id();
        self.keep(name, &id);
        self.fresh.insert(name.to_owned());
        id
    }

    /// Remembers an id.
    pub(crate) fn keep(&mut self, name: &str, id: &str) {
        self.ids.insert(name.to_owned(), id.to_owned());
    }

    /// Remembers bytes that are not on the ledger.
    pub(crate) fn hold(&mut self, name: &str, bytes: impl Into<Vec<u8>>) {
        self.held.insert(name.to_owned(), bytes.into());
    }

    /// Bytes that were held before; none if there are none.
    pub(crate) fn held(&self, name: &str) -> Vec<u8> {
        self.held.get(name).cloned().unwrap_or_default()
    }

    /// The hash of somebody's certificate key.
    pub(crate) fn key_hash(&self, part: &str) -> String {
        self.people.get(part).map_or_else(String::new, |actor| actor.caller.key_hash.clone())
    }

    /// The MSP id of somebody's organisation.
    pub(crate) fn org(&self, part: &str) -> String {
        self.people.get(part).map_or_else(String::new, |actor| actor.caller.msp_id.clone())
    }

    pub(crate) fn known(&self, name: &str) -> Option<&str> {
        let person = self.people.get(name).map(|actor| actor.id.as_str());
        person.or_else(|| self.ids.get(name).map(String::as_str))
    }

    /// Every id of the cast, behind its name.
    pub(crate) fn all(&self) -> impl Iterator<Item = (&str, &str)> {
        let people = self.people.iter().map(|(name, actor)| (name.as_str(), actor.id.as_str()));
        people.chain(self.ids.iter().map(|(name, id)| (name.as_str(), id.as_str())))
    }

    /// The names that were used since it was last asked and that are not new, and whether any is.
    pub(crate) fn take_named(&mut self) -> (BTreeSet<String>, bool) {
        let fresh = std::mem::take(&mut self.fresh);
        (&std::mem::take(&mut self.named) - &fresh, !fresh.is_empty())
    }

    /// A content id of something that nobody has.
    pub(crate) fn cid(&self) -> String {
        let digest = Sha256::digest(random::<16>());
        let hash = cid::multihash::Multihash::<64>::wrap(0x12, &digest);
        hash.map_or_else(|_| String::new(), |hash| cid::Cid::new_v1(0x55, hash).to_string())
    }

    /// A commitment to something that nobody knows.
    pub(crate) fn commitment(&self) -> String {
        hex::encode(random::<32>())
    }
}
