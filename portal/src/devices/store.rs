//! One file for each account in `devices/`, behind a cache, because every relayed request is checked against it.

use std::collections::{BTreeSet, HashMap};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use carecord_client::clock::now_unix_s;
use carecord_client::error::Outcome;
use carecord_health::ids::KeyHash;
use parking_lot::Mutex;

use super::Token;
use super::account::Account;
use super::sign_outs::{LOST, SignOuts};
use crate::json_file;
use crate::limits::CACHED_DEVICE_LISTS;
use crate::refusal::Answer;

/// Accounts are spread over this many locks, so that one disk write does not delay every sign-in.
const LOCKS: usize = 32;

pub(crate) struct Devices {
    folder: PathBuf,
    cache: Mutex<HashMap<KeyHash, Arc<Account>>>,
    changing: [Mutex<()>; LOCKS],
    pub(crate) sign_outs: SignOuts,
}

impl Devices {
    pub(crate) fn open(home: &Path) -> Outcome<Self> {
        Ok(Self {
            folder: home.join("devices"),
            cache: Mutex::default(),
            changing: Default::default(),
            sign_outs: SignOuts::open(home)?,
        })
    }

    /// Fails unless a request with this key and this device token may be served.
    pub(crate) fn admit(&self, key: &KeyHash, token: Option<&Token>) -> Answer<()> {
        self.read(key)?.admit(token, now_unix_s())
    }

    /// Starts a new account's list, so that only this recovery token can enrol its first device.
    pub(crate) fn create(&self, key: &KeyHash, recovery: Token) -> Answer<()> {
        self.change(key, |account| {
            account.register_recovery(&recovery);
            Ok(())
        })
    }

    /// Signs out all devices of an account, and removes its passkeys. The portal must be stopped.
    pub(crate) fn sign_out_all(&self, key: &KeyHash) -> Outcome<()> {
        let path = self.path(key);
        json_file::write(&path, &json_file::read_or_default::<Account>(&path)?.signed_out())
    }

    /// Repeats an account's sign-outs among `recorded`, and returns whether a device was lost. The portal must be stopped.
    pub(crate) fn repeat_sign_outs(
        &self,
        key: &KeyHash,
        recorded: &BTreeSet<String>,
    ) -> Outcome<bool> {
        let is_recorded = |id: &str| recorded.contains(&self.sign_outs.digest(key, id));
        let before = json_file::read_or_default::<Account>(&self.path(key))?;
        let mut account = before.clone();
        account.repeat_sign_outs(is_recorded);
        if account != before {
            json_file::write(&self.path(key), &account)?;
        }
        Ok(is_recorded(LOST))
    }

    pub(super) fn read(&self, key: &KeyHash) -> Answer<Arc<Account>> {
        // The file is read under the lock, so that an old version cannot replace a newer one in the cache.
        let mut cache = self.cache.lock();
        if let Some(account) = cache.get(key) {
            return Ok(Arc::clone(account));
        }
        let account = Arc::new(json_file::read_or_default::<Account>(&self.path(key))?);
        if cache.len() >= CACHED_DEVICE_LISTS {
            cache.clear();
        }
        cache.insert(key.clone(), Arc::clone(&account));
        Ok(account)
    }

    /// The change is on disk when this returns. If `edit` fails, nothing changes.
    pub(super) fn change<T>(
        &self,
        key: &KeyHash,
        edit: impl FnOnce(&mut Account) -> Answer<T>,
    ) -> Answer<T> {
        let spread: usize = key.as_str().bytes().map(usize::from).sum();
        let _alone = self.changing[spread % LOCKS].lock();
        let before = self.read(key)?;
        let mut account = Account::clone(&before);
        let result = edit(&mut account)?;
        if account != *before {
            for id in before.lasting_ids().difference(&account.lasting_ids()) {
                self.sign_outs.enqueue(key, id)?;
            }
            let written = json_file::write(&self.path(key), &account);
            self.cache.lock().remove(key);
            written?;
        }
        Ok(result)
    }

    /// Checks the caller again under the lock: of two devices that sign each other out, only one succeeds.
    pub(super) fn change_as<T>(
        &self,
        key: &KeyHash,
        caller: &Token,
        edit: impl FnOnce(&mut Account) -> Answer<T>,
    ) -> Answer<T> {
        self.change(key, |account| {
            account.admit(Some(caller), now_unix_s())?;
            edit(account)
        })
    }

    fn path(&self, key: &KeyHash) -> PathBuf {
        self.folder.join(format!("{key}.json"))
    }
}
