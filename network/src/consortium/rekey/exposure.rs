//! What an intruder could read on the old host's disk, and what the operator still has to do.

use serde::Serialize;

use crate::consortium::management::sources;
use crate::consortium::portals::Home;
use crate::session::Session;
use crate::wallet::known_id;

#[derive(Serialize)]
pub(crate) struct Exposure {
    /// The channels whose ledger and private data were on the disk.
    pub(crate) channels: Vec<String>,
    /// The users whose keys were on the disk, and with them every record that was wrapped for those keys.
    pub(crate) users: Vec<String>,
    /// Other data that was readable, in sentences.
    pub(crate) data: Vec<&'static str>,
    /// What no command can do, in sentences.
    pub(crate) to_do: Vec<&'static str>,
}

impl Exposure {
    pub(super) fn of(session: &Session) -> Self {
        let file = session.file();
        let with_wallet = file.users.iter().filter(|user| known_id(user).is_some());
        let mut data = vec![
            "the CA's list of identities, and every backup that was made with the old passphrase",
        ];
        let mut to_do = vec![
            "check what these users and the administrators have done since the intrusion, with `carecord audit list`. Grants and designations stay in force",
            "name the new backup directory, passphrase file and repository in the consortium file, if it has the old ones",
            "invite your users on other machines again under the same names, because their certificates have ended",
            "give Prometheus the new token and roots with `carecord network prometheus`, and applications the new connection profile",
        ];
        if !Home::all(session.dir()).is_empty() {
            data.push("the portal's record numbers, phone numbers and staff names, but no key of a portal account");
            to_do.push("replace the portal's TLS key, and the credentials of its SMS provider");
        }
        if sources::launches(session.dir()).is_ok_and(|launches| !launches.is_empty()) {
            data.push(
                "the synchronisation's credentials, and so whatever they could read in the EHR",
            );
            to_do.push("replace the synchronisation's credentials at the EHR");
        }
        if file.users.iter().any(|user| user.role.as_deref() == Some("insurer")) {
            data.push("the claims of every plan whose file was on the host. A plan keeps its keys, so move its members to a new plan");
        }
        Self {
            channels: file.channels.iter().map(|channel| channel.name.clone()).collect(),
            users: with_wallet.map(|user| user.name.clone()).collect(),
            data,
            to_do,
        }
    }
}
