//! The custodian's side of emergencies: this organisation's share of a data key, opened here and sealed anew to the reader.
//!
//! A custodian hands out only its own share, against the same evidence as a wrap, if an emergency grant that holds is behind
//! it, and only so many a day for one reader and for one organisation. Guardians and recovered patients get their keys in the same way.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{ErrorKind, Read};
use std::path::Path;

use carecord_health::access;
use carecord_health::homes::vault_key;
use carecord_proto::carecord::vault::{
    CustodianHeader, CustodianResponse, ReleaseShareHeader, Shortage, SignedRequest, Wrap,
};
use carecord_sealing::custody::{Of, Receiver, open_share, release_share};
use carecord_sealing::{Binding, EncryptionKey};
use zeroize::Zeroizing;

use crate::Error;
use crate::VaultService;
use crate::caller::Verified;
use crate::quota::Quota;
use crate::refusals::Reason;
use crate::requests::{Asked, id, kid, time_of_release};
use crate::service::Inner;

/// The key pair of a vault as custodian; made at its first start, readable by its owner only.
///
/// If the file is lost, the vault recovers its break-glass shares for the next key from the other holders.
pub fn custodian_key(path: &Path) -> Result<EncryptionKey, Error> {
    let failed = |source| Error::disk(path)(source);
    let mut bytes = Zeroizing::new(Vec::new());
    match File::open(path) {
        Ok(mut file) => {
            file.read_to_end(&mut bytes).map_err(failed)?;
            EncryptionKey::from_bytes(&bytes).map_err(|_| Error::Damaged)
        }
        Err(error) if error.kind() == ErrorKind::NotFound => {
            let key = EncryptionKey::random();
            write_key(path, &key)?;
            Ok(key)
        }
        Err(error) => Err(failed(error)),
    }
}

fn write_key(path: &Path, key: &EncryptionKey) -> Result<(), Error> {
    carecord_files::write(path, key.to_bytes().as_slice(), carecord_files::SECRET_MODE)
        .map_err(Error::disk(path))
}

impl VaultService {
    /// Whether a file holds the key that this vault uses.
    pub fn is_key_in(&self, path: &Path) -> bool {
        let stored = std::fs::read(path).map(Zeroizing::new);
        stored.is_ok_and(|it| it.as_slice() == self.0.custodian.to_bytes().as_slice())
    }

    /// Replaces a damaged key file.
    pub fn write_key_to(&self, path: &Path) -> Result<(), Error> {
        self.0.metrics.damage_found.inc();
        write_key(path, &self.0.custodian)
    }

    /// Whether the channel has registered another key for this vault. It then cannot read the spare shares that are kept for it.
    pub fn has_other_key(&self, channel: &str) -> bool {
        self.0.has_other_key(channel)
    }
}

// === impl Inner ===

impl Inner {
    /// The public key that the organisation's administrator registers.
    pub(crate) fn custodian(&self, signed: &SignedRequest) -> Result<CustodianResponse, Error> {
        let caller: Verified<CustodianHeader> = self.verify(signed)?;
        // Such a vault releases no key, so it must not count as serving.
        if self.store.recent_writes() == crate::pulse::Writes::Stalled {
            let source = std::io::ErrorKind::TimedOut.into();
            return Err(Error::Disk { what: "the key store".to_owned(), source });
        }
        let write_obstacle = if self.has_other_key(&caller.header.channel_id) {
            "its vault's key is not the registered one"
        } else if self.is_store_damaged() {
            "its vault's key store is damaged"
        } else if self.is_disk_low(0).unwrap_or(false) {
            "its vault's disk is nearly full"
        } else if self.try_writing().is_err() {
            "its vault cannot write to its storage"
        } else {
            ""
        };
        let public_key = self.custodian.public().to_vec().into();
        let shortages = self.shortages_for(&caller);
        Ok(CustodianResponse { public_key, write_obstacle: write_obstacle.to_owned(), shortages })
    }

    /// Only an administrator of another holder learns the counts of a channel. The vault's own operators have its metrics.
    fn shortages_for<H>(&self, caller: &Verified<H>) -> BTreeMap<String, Shortage> {
        if !caller.is_admin {
            return BTreeMap::new();
        }
        let mut shortages = self.agenda.shortages();
        shortages.retain(|channel, _| {
            self.ledger.neighbours(channel).iter().any(|it| it.msp_id == caller.msp_id)
        });
        shortages
    }

    fn has_other_key(&self, channel: &str) -> bool {
        let registered =
            self.organisation().ok().and_then(|it| vault_key(&self.state(channel), &it));
        registered.is_some_and(|it| it != self.custodian.public())
    }

    pub(crate) fn release_share(&self, signed: &SignedRequest) -> Result<Wrap, Error> {
        let caller: Verified<ReleaseShareHeader> = self.verify(signed)?;
        let ReleaseShareHeader { channel_id, record_id, recipient_kid, transaction_id, .. } =
            &caller.header;
        let (record, recipient) = (id(record_id.clone())?, kid(recipient_kid.clone())?);
        let asked = Asked {
            channel: channel_id,
            record: &record,
            recipient: &recipient,
            tx_id: transaction_id,
            by: &caller.key,
            now: time_of_release(caller.header.timestamp, self.now())?,
        };
        let share = self.share(&asked, &caller.msp_id);
        share.map_err(|reason| self.refuse(&asked, reason))
    }

    fn share(&self, asked: &Asked<'_>, msp_id: &str) -> Result<Wrap, Reason> {
        let evidence = self.permitted(asked)?;
        let state = self.state(asked.channel);
        let without_quota = access::reclaim_granted(&state, &evidence, asked.now)
            .or_else(|| access::downtime_granted(&state, asked.tx_id, &evidence, asked.now));
        let (public, is_emergency) = match without_quota {
            Some(public) => (public, false),
            None => (access::emergency_granted(&state, asked.tx_id, &evidence, asked.now)?, true),
        };
        let data_key = evidence.data_key.as_ref().ok_or(Reason::Nothing)?;
        let own = kid(self.custodian_kid())?;
        let kept = self.store.get(asked.channel, asked.record, data_key, &own)?;
        let kept = kept.ok_or(Reason::Nothing)?;
        let binding = Binding { record_id: asked.record.as_str(), version: evidence.version };
        let of = Of { binding, data_key_id: data_key.as_str() };
        let share = open_share(&kept, of, &self.custodian).map_err(|_| Reason::Nothing)?;
        let reader = Receiver { kid: asked.recipient.as_str(), public: &public };
        let released =
            release_share(&share, of, reader, asked.tx_id).map_err(|_| Reason::Nothing)?;
        // A guardian or a downtime reader who fetches whole charts must not use up the hospital's quota for emergencies.
        if !is_emergency {
            return self.use_up(asked).map(|()| released);
        }
        let quota = Quota::new(asked.by, msp_id, asked.now);
        self.store.release_once(asked.channel, asked.tx_id, &quota, &self.limits)?;
        Ok(released)
    }

    pub(crate) fn custodian_kid(&self) -> String {
        let suite = carecord_sealing::SUITE;
        carecord_health::keys::kid(suite, self.custodian.public()).to_string()
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    #[test]
    fn the_key_is_made_once_and_only_its_owner_reads_it() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("custodian.key");
        let key = custodian_key(&path).unwrap();
        assert_eq!(custodian_key(&path).unwrap().public(), key.public());
        assert_eq!(std::fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
        std::fs::write(&path, [1; 31]).unwrap();
        assert!(matches!(custodian_key(&path), Err(Error::Damaged)), "no new key over a bad one");
    }
}
