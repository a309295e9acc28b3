//! The PKCS#11 libraries that this process has loaded. Each has one logged-in session per token.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::time::Duration;

use carecord_proto::outside::Class::{Permanent, Temporary};
use carecord_proto::outside::OutsideFailure;
use cryptoki::context::{CInitializeArgs, CInitializeFlags, Pkcs11};
use cryptoki::error::{Error::Pkcs11 as Returned, RvError};
use cryptoki::session::UserType;
use cryptoki::slot::{Slot, TokenInfo};
use parking_lot::Mutex;

use super::pin::Pin;
use super::session::Session;
use super::{Token, failed, reason, worker};
use crate::Error;

/// PKCS#11 makes a library's initialisation and its logins global to the process.
static MODULES: Mutex<BTreeMap<String, Module>> = Mutex::new(BTreeMap::new());

struct Module {
    library: Pkcs11,
    /// A library that other code in the process has initialised is never finalised here.
    is_initialised_here: bool,
    sessions: BTreeMap<Token, Session>,
}

/// Runs `work` in the token's session. After a temporary failure it reconnects and tries once more.
pub(super) fn with_session<T: Send + 'static>(
    token: &Token,
    deadline: Duration,
    work: impl Fn(&mut Session) -> Result<T, String> + Send + 'static,
) -> Result<T, Error> {
    let own = token.clone();
    let outcome = worker::call(deadline, move || {
        let mut modules = MODULES.lock();
        let module = match modules.entry(own.module.clone()) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => entry.insert(Module::load(&own.module)?),
        };
        match module.attempt(&own, &work) {
            Err(failure) if failure.class == Temporary => module.attempt(&own, &work),
            outcome => outcome,
        }
    });
    outcome.map_err(|failure| failed(format!("token {:?}: {failure}", token.label)))
}

impl Module {
    fn load(path: &str) -> Result<Self, OutsideFailure> {
        let library = Pkcs11::new(path)
            .map_err(|it| Permanent.because(format!("cannot load its library: {it}")))?;
        Ok(Self { library, is_initialised_here: false, sessions: BTreeMap::new() })
    }

    fn attempt<T>(
        &mut self,
        token: &Token,
        work: &impl Fn(&mut Session) -> Result<T, String>,
    ) -> Result<T, OutsideFailure> {
        let work = |session: &mut Session| work(session).map_err(|it| Temporary.because(it));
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

    fn log_in(&mut self, token: &Token) -> Result<Session, OutsideFailure> {
        let file = token.pin_file().display();
        let (slot, info) = self.find(token).map_err(|it| Temporary.because(it))?;
        let session =
            self.library.open_rw_session(slot).map_err(|it| Temporary.because(reason(it)))?;
        let pin = Pin::read(token)
            .map_err(|it| Permanent.because(format!("cannot read its PIN from {file}: {it}")))?;
        let wrong_pin = || {
            Permanent.because(format!(
                "it rejected the PIN in {file}. It is tried again when the file changes"
            ))
        };
        if pin.was_rejected() {
            return Err(wrong_pin());
        }
        if info.user_pin_final_try() {
            return Err(Permanent
                .because("one more wrong PIN would lock it. Log in with its own tools first"));
        }
        match session.login(UserType::User, Some(&pin.secret)) {
            Ok(()) | Err(Returned(RvError::UserAlreadyLoggedIn, _)) => Ok(Session::new(session)),
            Err(Returned(
                RvError::PinIncorrect | RvError::PinInvalid | RvError::PinLenRange,
                _,
            )) => {
                pin.note_rejection();
                Err(wrong_pin())
            }
            Err(error) => Err(Temporary.because(reason(error))),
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
