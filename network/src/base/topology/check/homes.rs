//! Rules for the `channels.homes` sections.

use carecord_health::homes::WITNESSES;
use carecord_health::vocabulary::Role;
use toml::Spanned;

use super::words::Seen;
use super::{Checker, plain};
use crate::base::topology::{DeclaredHome, raw};
use crate::codes::Code;

impl Checker<'_> {
    pub(super) fn homes(&mut self, raw: &raw::Topology) -> Vec<DeclaredHome> {
        let mut homes = Vec::new();
        for channel in raw.channels.iter().map(Spanned::get_ref) {
            let mut seen = Seen::default();
            for home in &channel.homes {
                let (main, hospital) = (channel.name.get_ref(), home.hospital.get_ref());
                self.unique(&mut seen, "home channel of", hospital, &home.hospital.span());
                self.home(home, channel, &raw.users);
                self.holders(home, channel, &raw.users);
                let witnesses = plain(&home.witnesses);
                homes.push(DeclaredHome {
                    main: main.clone(),
                    hospital: hospital.clone(),
                    witnesses,
                });
            }
        }
        homes
    }

    fn home(&mut self, home: &raw::Home, channel: &raw::Channel, users: &[raw::User]) {
        let (hospital, span) = (home.hospital.get_ref(), home.hospital.span());
        if channel.chaincodes.iter().all(|it| it.name.get_ref() != carecord_health::NAME) {
            self.missing(&span, "a home channel needs the chaincode \"health\"".to_owned());
        }
        if home.witnesses.len() != WITNESSES {
            let message = format!("a home channel needs exactly {WITNESSES} witnesses");
            self.problem(Code::TopologyRange, &span, message);
        }
        if [Role::Insurer, Role::Researcher].into_iter().any(|it| has(users, hospital, it)) {
            let message =
                format!("{hospital:?} is not a hospital: it has an insurer or researcher");
            self.problem(Code::TopologyReference, &span, message);
        }
    }

    fn holders(&mut self, home: &raw::Home, channel: &raw::Channel, users: &[raw::User]) {
        let mut seen = Seen::default();
        for holder in std::iter::once(&home.hospital).chain(&home.witnesses) {
            let (name, span) = (holder.get_ref(), holder.span());
            self.unique(&mut seen, "holder", name, &span);
            if !channel.organisations.contains(holder) {
                let message = format!("the holder {name:?} is not a member of the channel");
                self.problem(Code::TopologyReference, &span, message);
            } else if !has(users, name, Role::Admin) {
                self.missing(&span, format!("{name:?} has no user with the role hospital-admin"));
            }
        }
    }
}

fn has(users: &[raw::User], organisation: &str, role: Role) -> bool {
    let own = users.iter().filter(|user| user.organisation.get_ref() == organisation);
    own.filter_map(|user| user.role.as_ref()).any(|it| it.get_ref() == role.as_str())
}

#[cfg(test)]
mod tests {
    use crate::base::topology::{Settings, Topology};

    const DEMO: &str = include_str!("../../../../topologies/demo-homes.toml");

    #[test]
    fn a_home_channel_that_cannot_be_created_is_refused() {
        assert_eq!(Settings::parse(DEMO).homes.len(), 2);
        let (hospital, witness) = ("hospital = \"HospitalA\"", "witnesses = [\"HospitalC\",");
        for (right, wrong, expected) in [
            (hospital, "hospital = 'HospitalB'", "home channel of \"HospitalB\""),
            (hospital, "hospital = 'Insurer'", "not a hospital"),
            (witness, "witnesses = [", "exactly 2 witnesses"),
            (witness, "witnesses = ['HospitalA',", "holder \"HospitalA\""),
            (witness, "witnesses = ['Orderer',", "not a member"),
            ("\"hospital-admin\"", "'auditor'", "no user with the role"),
            ("\"health\"", "'bench'", "needs the chaincode"),
        ] {
            let problems = Topology::parse(&DEMO.replacen(right, wrong, 1)).unwrap_err();
            assert!(problems[0].message.contains(expected), "{wrong}: {problems:?}");
        }
    }
}
