//! The PKCS#11 libraries that this process has loaded. Each has one logged-in session per token.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::time::SystemTime;
use std::{fs, io};

use cryptoki::context::{CInitializeArgs, CInitializeFlags, Pkcs11};
use cryptoki::error::{Error::Pkcs11 as Returned, RvError};
use cryptoki::session::UserType;
use cryptoki::slot::{Slot, TokenInfo};
use cryptoki::types::AuthPin;
use parking_lot::Mutex;
use zeroize::Zeroizing;

use super::session::Session;
use super::{Token, failed, reason};
use crate::Error;

/// PKCS#11 makes a library's initialisation and its logins global to the process.
static MODULES: Mutex<BTreeMap<String, Module>> = Mutex::new(BTreeMap::new());

struct Module {
    library: Pkcs11,
    /// A library that other code in the process has initialised is never finalised here.
    is_initialised_here: bool,
    sessions: BTreeMap<Token, Session>,
    /// Modification times of PIN files that a token has rejected. Further attempts would lock it.
    rejected: BTreeMap<Token, SystemTime>,
}

/// Runs `work` in the token's session. After a failure it reconnects and tries once more.
pub(super) fn with_session<T>(
    token: &Token,
    work: impl Fn(&mut Session) -> Result<T, String>,
) -> Result<T, Error> {
    let named = |reason: String| failed(format!("token {:?}: {reason}", token.label));
    let mut modules = MODULES.lock();
    let module = match modules.entry(token.module.clone()) {
        Entry::Occupied(entry) => entry.into_mut(),
        Entry::Vacant(entry) => entry.insert(Module::load(&token.module).map_err(named)?),
    };
    module.attempt(token, &work).or_else(|_| module.attempt(token, &work)).map_err(named)
}

impl Module {
    fn load(path: &str) -> Result<Self, String> {
        let library = Pkcs11::new(path).map_err(|it| format!("cannot load its library: {it}"))?;
        let (sessions, rejected) = (BTreeMap::new(), BTreeMap::new());
        Ok(Self { library, is_initialised_here: false, sessions, rejected })
    }

    fn attempt<T>(
        &mut self,
        token: &Token,
        work: &impl Fn(&mut Session) -> Result<T, String>,
    ) -> Result<T, String> {
        let outcome = match self.sessions.get_mut(token) {
            Some(session) => work(session),
            None => self
                .log_in(token)
                .and_then(|new| work(self.sessions.entry(token.clone()).or_insert(new))),
        };
        outcome.inspect_err(|_| self.disconnect())
    }

    /// Some libraries look for tokens only when they are initialised.
    fn disconnect(&mut self) {
        self.sessions.clear();
        if self.is_initialised_here && self.library.clone().finalize().is_ok() {
            self.is_initialised_here = false;
        }
    }

    fn log_in(&mut self, token: &Token) -> Result<Session, String> {
        let file = token.pin_file().display();
        let (pin, modified) =
            read_pin(token).map_err(|it| format!("cannot read its PIN from {file}: {it}"))?;
        let wrong_pin = || format!("it rejected the PIN in {file}");
        if self.rejected.get(token) == Some(&modified) {
            return Err(wrong_pin());
        }
        let (slot, info) = self.find(token)?;
        if info.user_pin_final_try() {
            return Err("one more wrong PIN would lock it. Log in with its own tools first".into());
        }
        let session = self.library.open_rw_session(slot).map_err(reason)?;
        match session.login(UserType::User, Some(&pin)) {
            Ok(()) | Err(Returned(RvError::UserAlreadyLoggedIn, _)) => Ok(Session::new(session)),
            Err(Returned(
                RvError::PinIncorrect | RvError::PinInvalid | RvError::PinLenRange,
                _,
            )) => {
                self.rejected.insert(token.clone(), modified);
                Err(wrong_pin())
            }
            Err(error) => Err(reason(error)),
        }
    }

    fn find(&mut self, token: &Token) -> Result<(Slot, TokenInfo), String> {
        match self.library.initialize(CInitializeArgs::new(CInitializeFlags::OS_LOCKING_OK)) {
            Ok(()) => self.is_initialised_here = true,
            Err(Returned(RvError::CryptokiAlreadyInitialized, _)) => {}
            Err(error) => return Err(reason(error)),
        }
        let slots = self.library.get_slots_with_token().map_err(reason)?;
        let mut found = slots
            .into_iter()
            .filter_map(|slot| Some((slot, self.library.get_token_info(slot).ok()?)))
            .filter(|(_, info)| info.label() == token.label)
            .filter(|(_, info)| {
                token.serial.as_deref().is_none_or(|it| it == info.serial_number())
            });
        match (found.next(), found.next()) {
            (Some(only), None) => Ok(only),
            (None, _) => Err("it is not present".into()),
            _ => Err("several tokens have this label. Add `serial` to the URI".into()),
        }
    }
}

fn read_pin(token: &Token) -> io::Result<(AuthPin, SystemTime)> {
    let metadata = fs::metadata(token.pin_file())?;
    if !metadata.is_file() {
        return Err(io::Error::other("it is not a regular file"));
    }
    let text = Zeroizing::new(fs::read_to_string(token.pin_file())?);
    match text.trim_end_matches(['\r', '\n']) {
        "" => Err(io::Error::other("the file is empty")),
        pin => Ok((AuthPin::from(pin.to_owned()), metadata.modified()?)),
    }
}
