//! Random patients, readers, records and grants, small enough that much of it meets.

use carecord_health::claims::record_tag;
use carecord_health::consent::decision::{Facts, Reader};
use carecord_health::consent::{Grant, Grantee, Scope};
use carecord_health::ids::{Id, MspId};
use carecord_health::vocabulary::{Effect, Purpose, Role, Verb};
use rand::RngExt;
use rand::seq::IndexedRandom;
use rand_chacha::ChaCha8Rng;

const GRANTS_MAX: u32 = 16;
/// Latest second that matters.
const END: i64 = 20;
const ROLES: [Role; 6] = [
    Role::Patient,
    Role::Practitioner,
    Role::Practitioner,
    Role::Insurer,
    Role::Researcher,
    Role::Auditor,
];

/// A record and whose it is.
pub(super) struct Owned {
    pub(super) owner: Id,
    pub(super) facts: Facts,
}

/// Who could ask whom for what, and what was granted.
pub(super) struct World {
    pub(super) readers: Vec<Reader>,
    pub(super) records: Vec<Owned>,
    pub(super) grants: Vec<Grant>,
}

/// One request.
pub(super) struct Asked<'a> {
    pub(super) reader: &'a Reader,
    pub(super) record: &'a Owned,
    pub(super) verb: Verb,
    pub(super) purpose: Purpose,
    pub(super) now: i64,
}

fn id(n: u32) -> Id {
    Id::new(format!("{n:032x}")).unwrap()
}

fn ids(from: u32, count: u32) -> Vec<Id> {
    (from..from + count).map(id).collect()
}

fn msp(n: u32) -> MspId {
    MspId::new(format!("Org{n}MSP")).unwrap()
}

fn some<T: Clone>(rng: &mut ChaCha8Rng, from: &[T], most: usize) -> Vec<T> {
    (0..rng.random_range(0..=most)).map(|_| from.choose(rng).unwrap().clone()).collect()
}

impl World {
    pub(super) fn draw(rng: &mut ChaCha8Rng) -> Self {
        let readers = (0..6).map(|n| Reader {
            id: id(1 + n),
            role: ROLES[n as usize],
            msp: msp(rng.random_range(0..2)),
            groups: some(rng, &ids(300, 3), 2),
        });
        let readers = readers.collect();
        let mut tags = ids(200, 4);
        tags.extend((0..2).map(|org| record_tag(&msp(org))));
        let records = (0..5).map(|n| Owned {
            owner: id(if rng.random_bool(0.9) { 1 } else { 2 }),
            facts: Facts {
                id: id(100 + n),
                tags: some(rng, &tags, 3),
                created: rng.random_range(0..END),
                withdrawn: rng.random_bool(0.08),
            },
        });
        let records = records.collect();
        let mut grants: Vec<Grant> = Vec::new();
        for n in 0..rng.random_range(0..GRANTS_MAX) {
            let passed = if rng.random_bool(0.2) { passed_on(rng, &grants, n) } else { None };
            let grant = passed.unwrap_or_else(|| grant(rng, n));
            grants.push(grant);
        }
        Self { readers, records, grants }
    }

    pub(super) fn ask(&self, rng: &mut ChaCha8Rng) -> Asked<'_> {
        let reader = self.readers.choose(rng).unwrap();
        let usual = match reader.role {
            Role::Insurer => Purpose::Payment,
            Role::Researcher => Purpose::Research,
            Role::Patient => Purpose::PatientRequest,
            _ => Purpose::Treatment,
        };
        let purpose = if rng.random_bool(0.8) { usual } else { *Purpose::ALL.choose(rng).unwrap() };
        Asked {
            reader,
            record: self.records.choose(rng).unwrap(),
            verb: *Verb::ALL.choose(rng).unwrap(),
            purpose,
            now: rng.random_range(0..END),
        }
    }
}

fn grant(rng: &mut ChaCha8Rng, n: u32) -> Grant {
    let org = msp(rng.random_range(0..2));
    let grantee = match rng.random_range(0..4) {
        0 => Grantee::Subject { subject: id(rng.random_range(1..7)) },
        1 => Grantee::Org { org },
        2 => Grantee::Role { role: *ROLES.choose(rng).unwrap(), org },
        _ => Grantee::Group { group: id(rng.random_range(300..303)) },
    };
    let from = rng.random_range(0..END / 2);
    Grant {
        id: id(1000 + n),
        patient: id(if rng.random_bool(0.9) { 1 } else { 2 }),
        effect: if rng.random_bool(0.1) { Effect::Deny } else { Effect::Permit },
        grantee,
        verbs: some(rng, Verb::ALL, 6),
        purposes: some(rng, Purpose::ALL, 9),
        scope: scope(rng),
        from,
        until: from + rng.random_range(1..END),
        created: 0,
        revoked: rng.random_bool(0.1).then_some(3),
        delegate: rng.random_bool(0.3).then_some(2),
        parent: None,
    }
}

fn scope(rng: &mut ChaCha8Rng) -> Scope {
    let mut sometimes = |from, count| {
        if rng.random_bool(0.2) { some(rng, &ids(from, count), 3) } else { vec![] }
    };
    let (records, except_records) = (sometimes(100, 5), sometimes(100, 5));
    let (tags, except_tags) = (sometimes(200, 4), sometimes(200, 4));
    let mut edge = || rng.random_bool(0.15).then(|| rng.random_range(0..END));
    let (created_from, created_until) = (edge(), edge());
    Scope { records, except_records, tags, except_tags, created_from, created_until }
}

/// What comes of passing an earlier permit on: for somebody else, for less, and ended with it.
fn passed_on(rng: &mut ChaCha8Rng, grants: &[Grant], n: u32) -> Option<Grant> {
    let wide = grants.choose(rng)?;
    let steps = wide.delegate.filter(|_| wide.effect == Effect::Permit)?;
    let mut scope = wide.scope.clone();
    scope.except_tags.extend(some(rng, &ids(200, 4), 1));
    Some(Grant {
        id: id(1000 + n),
        grantee: Grantee::Subject { subject: id(rng.random_range(2..7)) },
        verbs: wide.verbs.iter().copied().filter(|_| rng.random_bool(0.8)).collect(),
        scope,
        until: wide.until - rng.random_range(0..(wide.until - wide.from)),
        delegate: (steps > 1).then_some(steps - 1),
        parent: Some(wide.id.clone()),
        ..wide.clone()
    })
}
