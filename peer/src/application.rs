//! What the peer asks the application that runs on it (decision 80).
//!
//! The answers decide who may read what. So no method has a default, and a peer cannot be configured without an implementation.

use carecord_chaincode::Caller;
use carecord_proto::transaction::Opened;

use crate::Channel;

/// The application's knowledge of its channels, users and state. The peer enforces the answers.
pub trait Application: Send + Sync {
    /// Whether this is the application's chaincode, whose events and read sets are confidential.
    fn owns_chaincode(&self, name: &str) -> bool;

    /// A channel's kind and parent. Both must follow from the name, because the peer also asks about channels that it has not joined.
    fn kind<'a>(&self, channel: &'a str) -> ChannelKind<'a>;

    /// The name of an organisation's home channel, which need not exist.
    fn home_name(&self, main: &str, msp_id: &str) -> String;

    /// Who holds a home channel, if its main channel has a readable entry for it.
    fn holders(&self, main: &Channel, home: &str) -> Option<Holders>;

    /// Whether this function of a main channel may read each holder's copy of a home channel, however old that is.
    fn is_checked_by_holders(&self, function: &[u8]) -> bool;

    /// Whom a person's certificate stands for on `channel`. `main` is the peer's current copy of that channel's parent, if it has a parent.
    ///
    /// State that cannot be read must give `None`, as an outdated certificate does. The peer then treats the caller as unverified.
    fn registration(
        &self,
        caller: &Caller,
        channel: &Channel,
        main: Option<&Channel>,
    ) -> Option<Registration>;

    /// The bytes to attest, if `transaction` wrote the audit entry `shown`. They must reveal nothing beyond `shown`.
    fn attestable(&self, transaction: &Opened, shown: &[u8]) -> Option<Vec<u8>>;
}

/// What a channel is to the application.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChannelKind<'a> {
    /// It has no parent.
    Main,
    /// A home channel of this main channel.
    Home(&'a str),
    /// A bilateral channel of this main channel.
    Circle(&'a str),
}

/// The MSP ids of a home channel's holders.
#[derive(Debug)]
pub struct Holders {
    /// The organisation whose home channel it is.
    pub owner: String,
    /// The other holders.
    pub witnesses: Vec<String>,
    /// A new witness that is still catching up.
    pub joining: Option<String>,
}

/// Whom a certificate stands for.
pub enum Registration {
    /// Nobody is registered with its key.
    Unregistered,
    /// A registered person.
    Active(IsParty),
    /// A registered person who is suspended.
    Suspended(IsParty),
}

/// Whether a person is party to a transaction with an event of this name, and so may receive the event.
pub type IsParty = Box<dyn Fn(&Opened, &str) -> bool + Send + Sync>;

impl<'a> ChannelKind<'a> {
    /// The main channel of a home or bilateral channel.
    pub(crate) fn parent(self) -> Option<&'a str> {
        match self {
            Self::Main => None,
            Self::Home(main) | Self::Circle(main) => Some(main),
        }
    }
}

impl Holders {
    pub(crate) fn contains(&self, msp_id: &str) -> bool {
        self.owner == msp_id || self.witnesses.iter().any(|it| it == msp_id)
    }
}
