//! What a person at the command line sees when something fails: a code, what, where, and what to do.
//!
//! Place in the flow: every command ends in `Result<(), Failure>`; `main` prints it and turns [`Exit`] into the
//! process's exit code. Each code has a page in `docs/errors`, shown by `carecord explain CODE`.

mod path_hint;

use std::borrow::Cow;
use std::fmt;
use std::path::Path;
use std::process::ExitCode;

use carecord_chaincode::ErrorCode;
use carecord_sdk::Effect;
use serde::Serialize;

use crate::codes::Code;
pub use crate::missing::Missing;

const PREFIX: &str = "error ";
const HINT: &str = "  hint: ";
const HINT_IN_LINE: &str = "; hint: ";
/// How the system words a full disk; RocksDB passes on nothing but this text.
const NO_SPACE: &str = "No space left on device";

/// Exit codes of the binary; stable, because scripts depend on them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Exit {
    /// It did not work, for a reason without a number of its own.
    Failed = 1,
    /// The command line or a file that the user wrote is wrong.
    Usage = 2,
    /// What was asked for does not exist.
    NotFound = 3,
    /// The caller may not do this.
    Denied = 4,
    /// A concurrent change, where trying again may work, or an unmet precondition.
    Conflict = 5,
    /// A node did not answer.
    Unreachable = 6,
    /// It took too long; it may still happen.
    Timeout = 7,
}

/// What a failure's code leaves open, and callers act on. It is read from an answer once, where that arrives (decision 105).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[doc(hidden)]
#[non_exhaustive]
pub enum Symptom {
    /// The orderer is on the channel already.
    AlreadyJoined,
    /// The channel does not admit the caller's certificate.
    ChannelDenied,
    /// The orderer cannot serve the channel, usually for lack of a leader.
    NoLeader,
    /// The orderer joins only channels that name it as a consenter.
    NotAConsenter,
    /// A vault has failed.
    OfVault,
    /// The endorsements of a committed transaction did not meet its policy.
    PolicyUnmet,
    /// The leader refuses a change that would leave too few live consenters.
    QuorumLoss,
    /// The caller has yet to be registered.
    Unregistered,
    /// A node's TLS certificate is not trusted.
    UntrustedCertificate,
}

/// One failure, as it is shown to the user; boxed, because nearly every function may return one.
#[derive(Debug, Clone)]
pub struct Failure(Box<Said>);

#[derive(Debug, Clone)]
struct Said {
    code: Cow<'static, str>,
    exit: Exit,
    cause: String,
    place: Option<String>,
    hint: Option<String>,
    tx_id: Option<String>,
    pointer: Option<String>,
    missing: Option<Missing>,
    symptom: Option<Symptom>,
    /// Absent if it is not known which writes came before the failure.
    effect: Option<Effect>,
}

/// The result of a command and of everything below it in this crate.
pub type Outcome<T> = Result<T, Failure>;

// === impl Failure ===

impl Failure {
    /// A failure with `code`'s usual exit code; `cause` is a lower-case fragment.
    pub fn new(code: Code, cause: impl fmt::Display) -> Self {
        Self::said(Cow::Borrowed(code.text()), code.exit(), cause)
    }

    /// A failure with the general "not found" code, and the specific code of `what` beside it.
    pub fn missing(what: Missing, cause: impl fmt::Display) -> Self {
        let mut failure = Self::new(Code::Unknown, cause);
        failure.0.missing = Some(what);
        failure
    }

    /// A failure that another component has given its own code to.
    pub fn foreign(code: &str, exit: Exit, cause: impl fmt::Display) -> Self {
        Self::said(Cow::Owned(code.to_owned()), exit, cause)
    }

    fn said(code: Cow<'static, str>, exit: Exit, cause: impl fmt::Display) -> Self {
        let cause = cause.to_string();
        Self(Box::new(Said {
            code,
            exit,
            cause,
            place: None,
            hint: None,
            tx_id: None,
            pointer: None,
            missing: None,
            symptom: None,
            effect: None,
        }))
    }

    /// Says where: a file, `file:line`, an address or a node's name.
    #[must_use]
    pub fn at(mut self, place: impl fmt::Display) -> Self {
        self.0.place = Some(place.to_string());
        self
    }

    /// Says what to do.
    #[must_use]
    pub fn hint(mut self, hint: impl fmt::Display) -> Self {
        self.0.hint = Some(hint.to_string());
        self
    }

    /// Notes what the answer has shown.
    #[must_use]
    #[doc(hidden)]
    pub fn showing(mut self, symptom: Option<Symptom>) -> Self {
        self.0.symptom = symptom;
        self
    }

    #[doc(hidden)]
    pub fn shows(&self, symptom: Symptom) -> bool {
        self.0.symptom == Some(symptom)
    }

    /// Names the transaction that failed.
    #[must_use]
    pub fn tx(mut self, tx_id: impl fmt::Display) -> Self {
        self.0.tx_id = Some(tx_id.to_string());
        self
    }

    /// Says where in the input, for programs.
    #[must_use]
    pub(crate) fn pointing_at(mut self, pointer: Option<&str>) -> Self {
        self.0.pointer = pointer.map(str::to_owned);
        self
    }

    /// Adds the effect of writes that came before the failure.
    #[must_use]
    pub fn after(mut self, effect: Effect) -> Self {
        self.0.effect = self.0.effect.max(Some(effect));
        self
    }

    /// For a command that also changes what the SDK does not count, such as files: it cannot claim that nothing has changed.
    #[must_use]
    pub fn untracked(mut self) -> Self {
        self.0.effect = self.0.effect.filter(|effect| *effect != Effect::None);
        self
    }

    /// What the failed command has changed.
    pub fn effect(&self) -> Effect {
        self.0.effect.unwrap_or(Effect::Unknown)
    }

    /// The line that tells people the effect, if it was tracked.
    pub(crate) fn effect_line(&self) -> Option<String> {
        let meaning = match self.0.effect? {
            Effect::None => "nothing was changed",
            Effect::Partial => "the command is partly done",
            Effect::Unknown => "a change was sent and not confirmed; it may still take effect",
        };
        Some(format!("  effect: {} ({meaning})", self.effect().as_str()))
    }

    /// Ends the process with another exit code than the usual one.
    #[must_use]
    pub fn exit(mut self, exit: Exit) -> Self {
        self.0.exit = exit;
        self
    }

    /// A file that cannot be read or written; a full disk gets a code of its own.
    pub fn file(path: &Path, error: &std::io::Error) -> Self {
        let place = path.display();
        match error.kind() {
            std::io::ErrorKind::StorageFull | std::io::ErrorKind::QuotaExceeded => {
                Self::new(Code::DiskFull, "no space is left on the disk")
                    .at(place)
                    .hint("free some space, or choose another directory with --dir")
            }
            std::io::ErrorKind::FileTooLarge => Self::new(Code::File, error)
                .at(place)
                .hint("check that it is the right file. docs/reference/limits.md lists the limits"),
            std::io::ErrorKind::PermissionDenied => Self::new(
                Code::File,
                error.to_string().to_lowercase(),
            )
            .at(place)
            .hint(
                "give the user who runs carecord read and write permission (ls -l shows the owner)",
            ),
            kind => {
                let failure = Self::new(Code::File, error.to_string().to_lowercase()).at(place);
                match path_hint::of(path, kind) {
                    Some(hint) => failure.hint(hint),
                    None => failure,
                }
            }
        }
    }

    /// A node called `name` that cannot go on; what its operator can mend has a code of its own.
    pub fn node(name: &str, error: &(dyn std::error::Error + 'static)) -> Self {
        if error.to_string().contains(NO_SPACE) {
            return Self::new(Code::DiskFull, error)
                .at(name)
                .hint("free some space, then start the node again; there is nothing to repair");
        }
        let causes = || std::iter::successors(Some(error), |cause| cause.source());
        let taken = |io: &std::io::Error| io.kind() == std::io::ErrorKind::AddrInUse;
        if causes().any(|cause| cause.downcast_ref().is_some_and(taken)) {
            return Self::new(Code::PortTaken, error).at(name).hint(
                "stop the program that uses it (ss -ltnp shows which), or give the node another port",
            );
        }
        Self::new(Code::NodeStopped, error).at(name)
    }

    /// The last failure in a node's log, as its process has printed it at its end.
    pub fn read(log: &str) -> Option<Self> {
        let log = log.replace(&format!("\n{HINT}"), HINT_IN_LINE);
        log.lines().rev().find_map(|line| Self::of_line(line).or_else(|| Self::of_json(line)))
    }

    fn of_line(line: &str) -> Option<Self> {
        let (code, said) = line.strip_prefix(PREFIX)?.split_once(": ")?;
        let (cause, hint) = said.rsplit_once(HINT_IN_LINE).unzip();
        let mut failure = Self::new(Code::find(code)?, cause.unwrap_or(said));
        failure.0.hint = hint.map(str::to_owned);
        Some(failure)
    }

    fn of_json(line: &str) -> Option<Self> {
        let said: serde_json::Value = serde_json::from_str(line).ok()?;
        let text = |field: &str| said[field].as_str().map(str::to_owned);
        let mut failure = Self::new(Code::find(&text("code")?)?, text("cause")?);
        (failure.0.place, failure.0.hint) = (text("place"), text("hint"));
        Some(failure)
    }

    /// With its hint in one line, for a log.
    pub fn in_one_line(&self) -> String {
        Vec::from_iter(self.to_string().lines().map(str::trim)).join("; ")
    }

    /// The error code.
    pub fn code(&self) -> &str {
        &self.0.code
    }

    /// The code of the specific cause, if the error code covers several causes.
    pub fn specific_code(&self) -> Option<&'static str> {
        self.0.missing.map(Missing::code)
    }

    /// The line that points to the page of the specific code.
    pub(crate) fn details_line(&self) -> Option<String> {
        self.specific_code().map(|code| format!("  details: `carecord explain {code}`"))
    }

    /// Where in the input a contract found the fault, as a JSON pointer.
    pub fn pointer(&self) -> Option<&str> {
        self.0.pointer.as_deref()
    }

    /// What to do.
    pub fn what_to_do(&self) -> String {
        let code = self.specific_code().unwrap_or(&self.0.code);
        self.0.hint.clone().unwrap_or_else(|| format!("`carecord explain {code}` says what to do"))
    }

    /// The transaction that it tells of.
    pub fn tx_id(&self) -> Option<&str> {
        self.0.tx_id.as_deref()
    }

    /// Whether a contract refused it for this reason.
    pub fn is(&self, refusal: &ErrorCode) -> bool {
        self.0.code == refusal.id
    }

    /// Whether it says where.
    pub fn has_place(&self) -> bool {
        self.0.place.is_some()
    }

    /// Puts a node's name before its address, in the place and in the cause.
    #[must_use]
    pub fn naming(mut self, name: &str, address: &str) -> Self {
        let named = format!("{name} at {address}");
        let texts = self.0.place.iter_mut().chain([&mut self.0.cause]);
        for text in texts.filter(|text| text.contains(address) && !text.contains(&named)) {
            *text = text.replace(address, &named);
        }
        self
    }

    /// What went wrong, without code, place and hint.
    pub fn cause(&self) -> &str {
        &self.0.cause
    }

    /// Where, and what went wrong there.
    pub fn placed_cause(&self) -> String {
        self.0.place.iter().fold(self.0.cause.clone(), |cause, place| format!("{place}: {cause}"))
    }

    /// The exit code this failure ends the process with.
    pub fn exit_code(&self) -> ExitCode {
        ExitCode::from(self.0.exit as u8)
    }

    /// The exit code as its kind.
    pub fn kind(&self) -> Exit {
        self.0.exit
    }

    /// The machine-readable form, schema `carecord.error/v1`.
    pub fn to_json(&self) -> serde_json::Value {
        serde_json::json!({
            "schema": "carecord.error/v1",
            "code": self.0.code,
            "specific_code": self.specific_code(),
            "exit": self.0.exit as u8,
            "cause": self.0.cause,
            "place": self.0.place,
            "hint": self.0.hint,
            "tx_id": self.0.tx_id,
            "effect": self.effect(),
        })
    }
}

// === impl Display for Failure ===

/// One line with what and where; a second with what to do, which the code's page says if nothing shorter does.
impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{PREFIX}{}: {}", self.0.code, self.placed_cause())?;
        if let Some(tx_id) = &self.0.tx_id {
            write!(f, " (transaction {tx_id})")?;
        }
        write!(f, "\n{HINT}{}", self.what_to_do())
    }
}

impl std::error::Error for Failure {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_nodes_last_words_are_read_in_every_form_of_log() {
        let failure = Failure::new(Code::DiskFull, "no room").at("peer0").hint("free some; go on");
        for last in [failure.to_string(), failure.in_one_line(), failure.to_json().to_string()] {
            let read = Failure::read(&format!("INFO block committed\n{last}\n")).unwrap();
            assert_eq!(read.to_string(), failure.to_string());
        }
    }
}
