//! No user's only key is newer than its last safe copy.

use std::fs;

use super::Hosts;

const SCHEDULE: &str = "backup schedule --to b --passphrase-file passphrase --every 12h --keep 2";

impl Hosts {
    fn scheduled() -> (Self, String) {
        let hosts = Self::founded(&["A"]);
        hosts.write("passphrase", "twelve or more letters");
        let first = hosts.back_up();
        (hosts, first)
    }

    fn back_up(&self) -> String {
        self.run("A", SCHEDULE)["first"].as_str().unwrap().to_owned()
    }

    /// The users of `host`, other than its administrator and registrar, with their encryption keys.
    fn patients(&self, host: &str) -> Vec<(String, Vec<u8>)> {
        let dir = carecord::state::NetworkDir::new(&self.path(host)).unwrap();
        let mut found = Vec::new();
        for user in dir.read().unwrap().users {
            if user.role.as_deref() == Some("patient") {
                assert!(user.key_file.exists());
                let key = fs::read(carecord::wallet::folder(&user).join("encryption.key")).unwrap();
                found.push((user.name, key));
            }
        }
        found.sort();
        found
    }

    fn restore(&self, backup: &str, to: &str) {
        self.run(
            "",
            &format!("backup restore --from {backup} --to {to} --passphrase-file passphrase"),
        );
    }

    fn key_copies(&self) -> usize {
        let is_copies =
            |entry: &fs::DirEntry| entry.file_name().to_string_lossy().starts_with(".keys-");
        let copies = fs::read_dir(self.path("b")).unwrap().flatten().find(is_copies).unwrap();
        let generations = fs::read_dir(copies.path()).unwrap().flatten();
        generations.map(|generation| fs::read_dir(generation.path()).unwrap().count()).sum()
    }
}

#[test]
fn every_kept_backup_restores_the_users_who_came_after_it_and_their_copies_expire_with_it() {
    let (hosts, first) = Hosts::scheduled();
    hosts.run("A", "identity register nora --role patient");
    let second = hosts.back_up();
    hosts.run("A", "identity register olga --role patient");
    assert_eq!(hosts.patients("A").len(), 2);
    for (backup, to) in [(&first, "from-first"), (&second, "from-second")] {
        hosts.restore(backup, to);
        assert_eq!(hosts.patients(to), hosts.patients("A"), "{to}");
    }

    assert_eq!(hosts.key_copies(), 2);
    hosts.back_up();
    assert_eq!(hosts.key_copies(), 1);
    hosts.back_up();
    assert_eq!(hosts.key_copies(), 0);
}

#[test]
fn nobody_is_registered_while_the_backup_volume_is_missing() {
    let (hosts, _) = Hosts::scheduled();
    hosts.run("A", "identity register nora --role patient");
    fs::rename(hosts.path("b"), hosts.path("unmounted")).unwrap();
    let register = "identity register olga --role patient";
    hosts.refuses("A", register, &["nobody was registered", "mount its volume"]);
    assert_eq!(hosts.patients("A").len(), 1);
    hosts.run("A", "identity register nora");

    fs::rename(hosts.path("unmounted"), hosts.path("b")).unwrap();
    hosts.run("A", register);
    assert_eq!(hosts.patients("A").len(), 2);
}
