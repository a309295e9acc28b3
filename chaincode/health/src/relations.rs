//! Tells a portal which of its users have nothing on a channel, so that their polls can skip it (decision 119).
//!
//! Each user signs a permission for the question. Without one, the answer does not depend on that user's relations.

use carecord_chaincode::{Context, ContractError, codes, json_object};

use crate::consent::lists::granting_patient;
use crate::consent::lookup;
use crate::identity::key::hash_of;
use crate::ids::{Id, MspId};
use crate::model::Subject;
use crate::vocabulary::Effect;
use crate::{home, keys, moves, page, person, store};

/// Most people that one call asks about.
pub const PEOPLE_MAX: usize = 50;
/// Somebody whom so many patients have named counts as related, even if none of those grants is in force.
const PATIENTS_MAX: usize = 8;
const DOMAIN: &str = "carecord-relations-v1";

json_object! {
    /// A person's permission for their organisation to ask on which channels they have patients.
    pub struct Permission {
        /// The person.
        pub subject: Id,
        /// The SubjectPublicKeyInfo of their certificates, DER, base64.
        pub public_key: String,
        /// When it ends, in seconds since 1970.
        pub until: i64,
        /// Their signature over the lines `carecord-relations-v1`, the main channel, `subject` and `until`, base64.
        pub signature: String,
    }
}

json_object! {
    /// The people who have nothing on one channel.
    #[non_exhaustive]
    pub struct Unrelated {
        /// Those with no permit in force, and no referral that waits for them.
        pub people: Vec<Id>,
        /// The result of `moves:LastEnded`. A later move may have brought one of their patients here.
        pub last_move: String,
    }
}

impl Permission {
    /// What the person signs.
    pub fn statement(&self, main_channel: &str) -> Vec<u8> {
        format!("{DOMAIN}\n{main_channel}\n{}\n{}", self.subject, self.until).into_bytes()
    }

    /// Whether `signature` was made with `public_key`.
    pub fn is_signed(&self, main_channel: &str) -> bool {
        let decoded = keys::decode(&self.public_key).zip(keys::decode(&self.signature));
        decoded.is_some_and(|(public_key, signature)| {
            keys::verify_signature(&public_key, &self.statement(main_channel), &signature).is_ok()
        })
    }
}

/// `homes:Unrelated(permissions)`.
pub(crate) fn unrelated(
    context: &mut Context<'_>,
    permissions: Vec<Permission>,
) -> Result<Unrelated, ContractError> {
    let organisation = person::admin_org(context)?.msp;
    if permissions.len() > PEOPLE_MAX {
        let reason = format!("one call asks about at most {PEOPLE_MAX} people");
        return Err(codes::VALUE.because(reason).at("/permissions"));
    }
    let main =
        home::parent(context.channel_id()).unwrap_or_else(|| context.channel_id()).to_owned();
    // Read first: a move that ends during the call must make the answer look old.
    let last_move = moves::registry::last_ended(context)?;
    let mut people = Vec::new();
    for permission in permissions {
        let Some(person) = giver(context, &organisation, &permission)? else { continue };
        // A forged permission always gets the answer "unrelated", so only the rare other answer needs the signature checked.
        if !is_related(context, &person)? || !permission.is_signed(&main) {
            people.push(person.id);
        }
    }
    Ok(Unrelated { people, last_move })
}

/// The member of `organisation` whose current key a permission names, unless it has ended.
fn giver(
    context: &mut Context<'_>,
    organisation: &MspId,
    permission: &Permission,
) -> Result<Option<Subject>, ContractError> {
    if permission.until <= context.now() {
        return Ok(None);
    }
    let key_hash = keys::decode(&permission.public_key).map(|key| hash_of(&key));
    let found = person::find(context, &permission.subject)?;
    Ok(found.filter(|person| {
        person.msp == *organisation && Some(&person.key_hash) == key_hash.as_ref()
    }))
}

/// A denial does not count, because none of the person's own lists would show it.
fn is_related(context: &mut Context<'_>, person: &Subject) -> Result<bool, ContractError> {
    let after_answered = store::closed(i64::MAX);
    let offers = page::index(context, "referred", &[person.id.as_str()], &after_answered, 1)?;
    if !offers.items.is_empty() {
        return Ok(true);
    }
    let now = context.now();
    let mut after = String::new();
    for _ in 0..PATIENTS_MAX {
        let Some(patient) = granting_patient(context, person, &after)? else { return Ok(false) };
        let reader = lookup::reader(context, person, &patient)?;
        for grant in lookup::grants_for(context, &patient, &reader)? {
            let is_in_force = grant.revoked.is_none() && (grant.from..grant.until).contains(&now);
            if grant.effect == Effect::Permit && is_in_force {
                return Ok(true);
            }
        }
        after = format!("{patient}~{}", page::LAST_ID);
    }
    Ok(true)
}
