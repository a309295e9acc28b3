//! The same consent, given twice, is one grant; the same referral is one referral (decision 46).
//!
//! Their ids are not random. They follow from the terms, a counter and a secret of the giver's, so a repeat finds what the first
//! call made, and two calls at once cannot both be committed. The JavaScript SDK derives the same ids.

use aws_lc_rs::hmac;
use carecord_health::consent::{
    Amendment, Grant, Grantee, NewGrant, NewReferral, NewScope, Referral, ReferralStatus, Scope,
};
use carecord_health::error::{ABSENT, TAKEN};
use carecord_health::ids::Id;
use carecord_health::vocabulary::{Effect, Purpose, Verb};

use super::{EncryptionKey, Person};
use crate::health::calls;
use crate::{Error, operation};

const IDS: &str = "carecord-consent-ids-v1";
const DAY_SECONDS: i64 = 86_400;

/// What a repeated consent comes to.
enum Repeat {
    /// This grant says the same.
    Given(Box<Grant>),
    /// One says the same and ends earlier. The id is for a new grant, if that one cannot be extended.
    Longer(Box<Amendment>, Id),
    /// None does; a new one gets this id.
    New(Id),
}

impl Person {
    /// Adds the [`id_secret`] of each key before the former one, so that repeats are recognised after any number of rotations.
    pub fn with_retired(self, id_secrets: &[[u8; 32]]) -> Self {
        Self { retired: id_secrets.into(), ..self }
    }

    /// Like [`Person::give`], but the id of `new` is ignored: if the caller gave the same consent before and it still holds, that
    /// grant is returned, extended if `new` ends later. A consent that ends earlier is a grant of its own.
    pub async fn give_once(&self, new: &NewGrant) -> Result<Grant, Error> {
        operation(self.followed(new, Box::pin(self.permit_once(new)))).await
    }

    /// The same on the ledger alone, like [`Person::permit`].
    pub async fn permit_once(&self, new: &NewGrant) -> Result<Grant, Error> {
        match self.try_permit_once(new).await {
            // The earlier transaction was still on its way.
            Err(error) if error.is_refused(TAKEN.id) => self.try_permit_once(new).await,
            grant => grant,
        }
    }

    async fn try_permit_once(&self, new: &NewGrant) -> Result<Grant, Error> {
        let id = match self.repeat_of(new, self.id(), self.my_grants().await?)? {
            Repeat::Given(grant) => return Ok(*grant),
            Repeat::Longer(longer, id) => match self.call(calls::consent::amend(&longer)).await {
                // The grant has ended meanwhile, or would last longer than a grant may.
                Err(error) if error.refused().is_some() => id,
                extended => return extended,
            },
            Repeat::New(id) => id,
        };
        self.call(calls::consent::grant(&NewGrant { id, ..new.clone() })).await
    }

    /// `new` as the guardian of `ward` gives it with [`Person::grant_for`]: with the id and the end of the grant that this guardian
    /// gave on the same terms within the last day, or else with an id that a repeat will find.
    pub async fn as_given_for(&self, ward: &Id, new: &NewGrant) -> Result<NewGrant, Error> {
        let grants = self.ward_grants(ward).await?;
        let (id, until) = match self.repeat_of(new, ward, grants.clone())? {
            Repeat::Given(grant) => (grant.id, grant.until),
            // Extending it could need a second guardian.
            Repeat::Longer(longer, id) => {
                let is_repeat =
                    |it: &Grant| it.id == longer.id && new.until - it.until < DAY_SECONDS;
                grants.into_iter().find(is_repeat).map_or((id, new.until), |it| (it.id, it.until))
            }
            Repeat::New(id) => (id, new.until),
        };
        Ok(NewGrant { id, until, ..new.clone() })
    }

    /// Like [`Person::refer`], but the id of `new` is ignored: a referral of the caller's on the same terms that has not ended is
    /// returned, with the keys that its receiver lacks handed on.
    pub async fn refer_once(&self, new: &NewReferral) -> Result<Referral, Error> {
        let me = &*self.at_object("grant", new.grant.as_str()).await?;
        let grantee = Grantee::Subject { subject: new.to.clone() };
        let terms = terms(
            Effect::Permit,
            &grantee,
            (&new.verbs, &new.purposes),
            &scope_of(new.scope.as_ref()),
            new.delegate,
        );
        let subject = format!("{} {} {terms}", new.grant, new.until);
        let mut id = new.id.clone();
        for key in &me.id_keys()? {
            let exists;
            (id, exists) = me.unended_referral(key, &subject).await?;
            if exists {
                break;
            }
        }
        me.refer(&NewReferral { id, ..new.clone() }).await
    }

    /// The first id of a series that no ended referral has, and whether an open one has it.
    async fn unended_referral(&self, key: &hmac::Key, subject: &str) -> Result<(Id, bool), Error> {
        let mut number = 0;
        loop {
            let id = self.derived_id(key, subject, number);
            match self.referral(&id).await?.map(|it| it.status) {
                Some(ReferralStatus::Ended) => number += 1,
                status => return Ok((id, status.is_some())),
            }
        }
    }

    /// A referral from or to the caller.
    pub(super) async fn referral(&self, id: &Id) -> Result<Option<Referral>, Error> {
        match self.call(calls::consent::get_referral(id)).await {
            Err(error) if error.is_refused(ABSENT.id) || error.is_of_older_peer() => Ok(None),
            // A home channel that patients have left answers so for every id that it lacks.
            Err(error) if error.is_wrong_channel() => Ok(None),
            referral => referral.map(Some),
        }
    }

    /// Looks among a patient's grants for those that the caller gave on these terms.
    fn repeat_of(
        &self,
        new: &NewGrant,
        patient: &Id,
        mut grants: Vec<Grant>,
    ) -> Result<Repeat, Error> {
        let from = new.from.map(|from| from.to_string()).unwrap_or_default();
        let subject = format!("{patient} {from} {}", terms_of_new(new));
        let (mut earlier, mut id) = (Vec::new(), new.id.clone());
        for key in &self.id_keys()? {
            let mut number = 0;
            loop {
                id = self.derived_id(key, &subject, number);
                let Some(at) = grants.iter().position(|grant| grant.id == id) else { break };
                earlier.push(grants.swap_remove(at));
                number += 1;
            }
        }
        earlier.retain(|grant| holds_as(grant, new) && grant.until <= new.until);
        Ok(match earlier.into_iter().max_by_key(|grant| grant.until) {
            Some(grant) if grant.until == new.until => Repeat::Given(Box::new(grant)),
            Some(Grant { id: shorter, .. }) => {
                let (verbs, purposes, scope, delegate) = (None, None, None, None);
                let until = Some(new.until);
                let longer = Amendment { id: shorter, verbs, purposes, scope, until, delegate };
                Repeat::Longer(Box::new(longer), id)
            }
            None => Repeat::New(id),
        })
    }

    /// The key from which the caller's ids follow.
    pub(super) fn id_key(&self) -> Result<hmac::Key, Error> {
        Ok(hmac::Key::new(hmac::HMAC_SHA256, &id_secret(&self.encryption)?))
    }

    /// The keys from before each rotation, and last the present one, which gives new ids.
    pub(super) fn id_keys(&self) -> Result<Vec<hmac::Key>, Error> {
        let mut secrets = self.retired.to_vec();
        for key in self.former.iter().chain([&self.encryption]) {
            secrets.push(id_secret(key)?);
        }
        Ok(secrets.iter().map(|it| hmac::Key::new(hmac::HMAC_SHA256, it)).collect())
    }

    pub(super) fn derived_id(&self, key: &hmac::Key, subject: &str, number: usize) -> Id {
        let text = format!("{} {number} {subject}", self.main_channel());
        Id::new(hex::encode(&hmac::sign(key, text.as_bytes()).as_ref()[..16]))
            .expect("16 bytes are 32 hex digits")
    }
}

/// The secret from which the ids of a key's grants, referrals and emergencies are derived. It decrypts nothing.
pub fn id_secret(key: &EncryptionKey) -> Result<[u8; 32], Error> {
    let secret = hmac::Key::new(hmac::HMAC_SHA256, key.own_secret()?.as_slice());
    Ok(hmac::sign(&secret, IDS.as_bytes()).as_ref().try_into().expect("SHA-256 has 32 bytes"))
}

/// Whether a grant that holds is `new` itself.
pub(super) fn is_written(grant: &Grant, new: &NewGrant) -> bool {
    let is_same_period = grant.until == new.until && new.from.is_none_or(|from| from == grant.from);
    grant.id == new.id && is_same_period && holds_as(grant, new)
}

/// Whether a grant holds, and says what `new` says apart from its period.
fn holds_as(grant: &Grant, new: &NewGrant) -> bool {
    let Grant { effect, grantee, verbs, purposes, scope, delegate, .. } = grant;
    grant.revoked.is_none()
        && grant.until > crate::proposal::now().seconds
        && terms(*effect, grantee, (verbs, purposes), scope, *delegate) == terms_of_new(new)
}

fn terms_of_new(new: &NewGrant) -> String {
    let (effect, scope) = (new.effect.unwrap_or(Effect::Permit), scope_of(new.scope.as_ref()));
    terms(effect, &new.grantee, (&new.verbs, &new.purposes), &scope, new.delegate)
}

fn scope_of(scope: Option<&NewScope>) -> Scope {
    scope.cloned().map_or_else(Scope::everything, NewScope::accept)
}

/// A grant's terms without its period, as a text that does not depend on the order of its lists.
fn terms(
    effect: Effect,
    grantee: &Grantee,
    (verbs, purposes): (&[Verb], &[Purpose]),
    scope: &Scope,
    delegate: Option<u32>,
) -> String {
    fn set<'a>(words: impl Iterator<Item = &'a str>) -> String {
        Vec::from_iter(std::collections::BTreeSet::from_iter(words)).join(",")
    }
    let ids = |ids: &[Id]| set(ids.iter().map(Id::as_str));
    let time = |time: Option<i64>| time.map(|it| it.to_string()).unwrap_or_default();
    let to = match grantee {
        Grantee::Subject { subject } => format!("{subject},,,"),
        Grantee::Group { group } => format!(",{group},,"),
        Grantee::Org { org } => format!(",,{org},"),
        Grantee::Role { role, org } => format!(",,{org},{}", role.as_str()),
    };
    [
        effect.as_str().to_owned(),
        to,
        set(verbs.iter().map(|it| it.as_str())),
        set(purposes.iter().map(|it| it.as_str())),
        ids(&scope.records),
        ids(&scope.except_records),
        ids(&scope.tags),
        ids(&scope.except_tags),
        time(scope.created_from),
        time(scope.created_until),
        delegate.unwrap_or(0).to_string(),
    ]
    .join(" ")
}
