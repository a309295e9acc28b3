//! An application that has only main channels, and vouches for nobody.

use carecord_chaincode::Caller;
use carecord_peer::{Application, Channel, ChannelKind, Holders, Registration};
use carecord_proto::transaction::Opened;

pub(crate) struct Plain;

impl Application for Plain {
    fn owns_chaincode(&self, _: &str) -> bool {
        false
    }

    fn kind<'a>(&self, _: &'a str) -> ChannelKind<'a> {
        ChannelKind::Main
    }

    fn home_name(&self, _: &str, _: &str) -> String {
        unreachable!("no channel has a parent")
    }

    fn holders(&self, _: &Channel, _: &str) -> Option<Holders> {
        None
    }

    fn is_checked_by_holders(&self, _: &[u8]) -> bool {
        false
    }

    fn registration(&self, _: &Caller, _: &Channel, _: Option<&Channel>) -> Option<Registration> {
        None
    }

    fn attestable(&self, _: &Opened, _: &[u8]) -> Option<Vec<u8>> {
        None
    }
}
