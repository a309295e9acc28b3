//! Contract `passport`: whose signature makes a health passport, and which passports count no more (decision 34).
//!
//! No passport is here, nor that somebody has one: it is a sealed record like any other.
//!
//! | key | value |
//! |---|---|
//! | `issuer` key hash | [`Issuer`] |
//! | `revoked` key hash, passport | a mark |

pub(crate) mod validity;

use base64::{Engine, engine::general_purpose::STANDARD};
use carecord_chaincode::{Context, ContractError, codes, json_object};

use crate::{
    error::{ABSENT, FOREIGN, LIMIT, STATE, TAKEN},
    ids::{Id, KeyHash, MspId, word},
    page::{self, Page},
    person, policy,
    store::{MARK, build},
    vocabulary::{OrgKind, Role, vocabulary},
};

pub use validity::{CHECKED_MAX, CertifiedVersion};

/// Most passports of one issuer that are revoked one by one.
pub const REVOKED_MAX: u32 = 10_000;
const ADDRESS_BYTES_MAX: usize = 78;
/// A SubjectPublicKeyInfo of P-256, up to its two coordinates.
const P256: &[u8] = b"\x30\x59\x30\x13\x06\x07\x2a\x86\x48\xce\x3d\x02\x01\x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07\x03\x42\x00\x04";

word! {
    /// Where a portal is. Short enough for a SMART Health Link's address to begin with it.
    Address, "^(https://[a-z0-9.-]+|http://(127\\.0\\.0\\.1|localhost|\\[::1\\]))(:[0-9]{1,5})?$",
    "https://HOST or https://HOST:PORT, in lower case and of at most 78 letters", is_address
}

vocabulary! {
    /// Whether an issuer's signature counts.
    Standing {
        /// It does.
        Active = "active",
        /// On what was issued before.
        Retired = "retired",
        /// On nothing: the key was stolen or misused.
        Withdrawn = "withdrawn",
    }
}

json_object! {
    /// A practitioner who signs passports in their hospital's name.
    pub struct Issuer {
        /// The key of their certificate when they were named.
        pub key: KeyHash,
        /// Its SubjectPublicKeyInfo, base64.
        pub spki: String,
        /// Who it is.
        pub subject: Id,
        /// Their hospital.
        pub org: MspId,
        /// The portal at which others find the key.
        pub address: Address,
        /// Whether it counts.
        pub standing: Standing,
        /// Since when it stands so, seconds since 1970.
        pub since: i64,
        /// How many of its passports are revoked.
        pub revoked: u32,
    }
}

impl Issuer {
    /// The two coordinates of its key.
    pub fn point(&self) -> Option<[[u8; 32]; 2]> {
        let spki = STANDARD.decode(&self.spki).ok()?;
        let (x, y) = spki.strip_prefix(P256)?.split_first_chunk()?;
        Some([*x, y.try_into().ok()?])
    }
}

/// `NameIssuer(subjectId, address)`; again after they retired, at the address that their passports name.
pub(crate) fn name(
    context: &mut Context<'_>,
    id: Id,
    address: Address,
) -> Result<Issuer, ContractError> {
    let org = person::admin_org_of(context, OrgKind::Hospital)?.msp;
    let subject =
        person::find(context, &id)?.filter(|it| it.role == Role::Practitioner && it.active);
    let subject = subject.ok_or_else(|| ABSENT.because("no such practitioner"))?;
    if subject.msp != org {
        return Err(FOREIGN.because("the person belongs to another organisation"));
    }
    let (key, standing, since) = (subject.key_hash, Standing::Active, context.now());
    let signed = subject.encryption_key.filter(|it| it.signer == key);
    let spki = signed.map(|it| it.signer_key).unwrap_or_default();
    let issuer = match context.get::<Issuer>(&issuer_key(&key))? {
        Some(old) if old.standing == Standing::Retired => Issuer { standing, since, ..old },
        Some(_) => return Err(TAKEN.because("this key was named before")),
        None => Issuer { key, spki, subject: id, org, address, standing, since, revoked: 0 },
    };
    issuer.point().ok_or_else(|| {
        STATE.because(
            "the practitioner has not signed in yet, or has another kind of key than P-256",
        )
    })?;
    save(context, issuer)
}

/// `EndIssuer(keyHash, standing)`.
pub(crate) fn end(
    context: &mut Context<'_>,
    key: KeyHash,
    standing: Standing,
) -> Result<Issuer, ContractError> {
    if standing == Standing::Active {
        return Err(codes::VALUE.because("an issuer ends as retired or withdrawn").at("/standing"));
    }
    let issuer = callers(context, &key)?;
    if issuer.standing >= standing {
        return Err(STATE.because("the issuer has ended already"));
    }
    let since = context.now();
    save(context, Issuer { standing, since, ..issuer })
}

/// `Revoke(keyHash, passportId)`. Nothing says whose passport it is.
pub(crate) fn revoke(
    context: &mut Context<'_>,
    key: KeyHash,
    passport: Id,
) -> Result<Issuer, ContractError> {
    let issuer = callers(context, &key)?;
    let mark = build("revoked", &[key.as_str(), passport.as_str()]);
    if context.bytes(&mark)?.is_some() {
        return Err(TAKEN.because("the passport is revoked already"));
    }
    if issuer.revoked >= REVOKED_MAX {
        return Err(LIMIT.because(format!("{REVOKED_MAX} passports of this issuer are revoked")));
    }
    context.put_bytes(&mark, MARK)?;
    policy::protect(context, &issuer.org, &[mark])?;
    save(context, Issuer { revoked: issuer.revoked + 1, ..issuer })
}

/// `Issuers(after, limit)`.
pub(crate) fn issuers(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<Issuer>, ContractError> {
    let listed = page::index(context, "issuer", &[], &after, page::limit(limit)?)?;
    let mut items = Vec::with_capacity(listed.items.len());
    for key in listed.items.into_iter().flatten().filter_map(KeyHash::new) {
        items.extend(context.get::<Issuer>(&issuer_key(&key))?);
    }
    Ok(Page { items, next: listed.next })
}

/// `Revoked(keyHash)`.
pub(crate) fn revoked(context: &mut Context<'_>, key: KeyHash) -> Result<Vec<Id>, ContractError> {
    let marks = page::whole(context, "revoked", &[key.as_str()])?;
    Ok(marks.into_iter().flatten().filter_map(Id::new).collect())
}

/// `Suspended(keyHashes)`. A retired issuer is never among them: their hospital has decided that their passports stay valid.
pub(crate) fn suspended(
    context: &mut Context<'_>,
    keys: Vec<KeyHash>,
) -> Result<Vec<KeyHash>, ContractError> {
    validity::check_count(keys.len(), "/keyHashes")?;
    let mut suspended = Vec::new();
    for key in keys {
        let issuer: Option<Issuer> = context.get(&issuer_key(&key))?;
        let Some(issuer) = issuer.filter(|it| it.standing == Standing::Active) else { continue };
        let subject = person::find(context, &issuer.subject)?;
        if !subject.is_some_and(|it| it.active && it.key_hash == key) {
            suspended.push(key);
        }
    }
    Ok(suspended)
}

/// An issuer who is the caller, or of whose hospital the caller is an administrator.
fn callers(context: &mut Context<'_>, key: &KeyHash) -> Result<Issuer, ContractError> {
    let issuer: Option<Issuer> = context.get(&issuer_key(key))?;
    let issuer = issuer.ok_or_else(|| ABSENT.because("no such issuer"))?;
    let is_theirs = match context.caller()?.role() == Some(Role::Admin.as_str()) {
        true => person::admin_org(context)?.msp == issuer.org,
        false => person::caller(context)?.id == issuer.subject,
    };
    is_theirs.then_some(issuer).ok_or_else(|| FOREIGN.because("the key is another issuer's"))
}

fn save(context: &mut Context<'_>, issuer: Issuer) -> Result<Issuer, ContractError> {
    let key = issuer_key(&issuer.key);
    context.put(&key, &issuer)?;
    policy::protect(context, &issuer.org, &[key])?;
    Ok(issuer)
}

fn issuer_key(key: &KeyHash) -> String {
    build("issuer", &[key.as_str()])
}

fn is_address(text: &str) -> bool {
    let is_port = |it: &str| it.parse::<u16>().is_ok_and(|port| port.to_string() == it);
    let origin = text.rsplit_once(':').filter(|it| is_port(it.1)).map_or(text, |it| it.0);
    let is_letter = |it: u8| matches!(it, b'a'..=b'z' | b'0'..=b'9' | b'.' | b'-');
    let is_host = |host: &str| !host.is_empty() && host.bytes().all(is_letter);
    text.len() <= ADDRESS_BYTES_MAX
        && (origin.strip_prefix("https://").is_some_and(is_host)
            || ["http://127.0.0.1", "http://localhost", "http://[::1]"].contains(&origin))
}
