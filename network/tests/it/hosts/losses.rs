//! States that will never change, a lost record and a removed member, do not keep the hosts unhealthy.

use std::fs;

use super::Hosts;

const HOSTS: [&str; 3] = ["A", "B", "C"];

impl Hosts {
    /// Stores a record at A, and lets B and C lose all their key shares. Returns its id.
    fn lose_a_record(&self) -> String {
        let added = self.run("A", "record add A.card --as nora");
        self.until(|| self.says("A", "network status").contains("key shares: 0"));
        for host in ["B", "C"] {
            self.run(host, "network down --node peer");
            fs::remove_dir_all(self.path(host).join("nodes/peer/data/vault/wraps")).unwrap();
        }
        for host in ["B", "C"] {
            self.run(host, "network up --detach");
        }
        added["record"]["id"].as_str().unwrap().to_owned()
    }

    fn reports(&self, state: &str) -> usize {
        let listed = self.run("A", "vault lost");
        listed["records"].as_array().unwrap().iter().filter(|found| found["state"] == state).count()
    }
}

#[test]
fn the_holder_of_the_last_share_acknowledges_the_loss_for_all_and_the_next_loss_is_noticed() {
    let hosts = Hosts::founded(&HOSTS);
    hosts.run("A", "identity register nora --role patient");
    let record = hosts.lose_a_record();
    hosts.until(|| hosts.reports("lost") == 2);
    hosts.refuses("A", "network status", &["no vault can complete: 1"]);

    hosts.refuses("A", &format!("vault lost --acknowledge {record}"), &["--reason"]);
    let unknown = format!("vault lost --reason gone --acknowledge {record} {}", "0".repeat(32));
    hosts.refuses("A", &unknown, &["CR-VLT-032"]);
    assert_eq!(hosts.reports("acknowledged"), 0);

    let listed = hosts.run("A", &format!("vault lost --reason gone --acknowledge {record}"));
    let acknowledged = &listed["records"][0]["acknowledged"];
    assert!(acknowledged["by"].as_str().unwrap().starts_with("AMSP"), "{listed}");
    assert_eq!(acknowledged["reason"], "gone");
    for host in HOSTS {
        hosts.until(|| hosts.command(host, "network status").output().unwrap().status.success());
    }
    hosts.refuses("A", &format!("record open {record} --as nora"), &["CR-VLT-029"]);

    // The acknowledgement goes with the two vaults that had it.
    let next = hosts.lose_a_record();
    hosts.until(|| hosts.reports("lost") == 4);
    hosts.refuses("A", "network status", &["no vault can complete: 2"]);
    hosts.refuses("A", &format!("record open {next} --as nora"), &["CR-VLT-031"]);
}

#[test]
fn a_damaged_ciphertext_whose_loss_is_acknowledged_leaves_backups_complete() {
    let hosts = Hosts::founded(&HOSTS);
    hosts.run("A", "identity register nora --role patient");
    let record = hosts.run("A", "record add A.card --as nora")["record"].clone();
    let content_id = record["cid"].as_str().unwrap();
    let copy_at = |host: &str| {
        let contents =
            fs::read_dir(hosts.path(host).join("nodes/peer/data/vault/contents")).ok()?;
        contents.map(|entry| entry.unwrap().path().join(content_id)).find(|path| path.exists())
    };
    hosts.until(|| HOSTS.iter().all(|host| copy_at(host).is_some()));
    // Running vaults would repair each other, also from a copy that is still on its way.
    for host in HOSTS {
        hosts.run(host, "network down --node peer");
    }
    for host in HOSTS {
        fs::write(copy_at(host).unwrap(), "").unwrap();
    }
    for host in HOSTS {
        hosts.run(host, "network up --detach");
    }
    hosts.refuses("A", "vault verify --repair", &[content_id]);
    hosts.until(|| hosts.reports("lost") > 0);
    hosts.refuses("A", "backup create --node peer --to before", &["incomplete"]);

    let id = record["id"].as_str().unwrap();
    hosts.run("A", &format!("vault lost --reason gone --acknowledge {id}"));
    hosts.run("A", "backup create --node peer --to running");
    hosts.run("A", "network down --node peer");
    hosts.run("A", "backup create --node peer --to stopped");
}

#[test]
fn the_circle_of_a_removed_member_holds_up_no_restart_revocation_or_renewal() {
    let hosts = Hosts::with_cards(&["A", "B"]);
    hosts.card("I", "I", "--kind insurer --orderer");
    hosts.draft(&["A", "B", "I"], "--out n");
    hosts.join_all(&["A", "B", "I"], "n");
    std::thread::scope(|scope| {
        scope.spawn(|| hosts.run("I", "circle create A --out c --timeout 120"));
        hosts.until(|| hosts.path("c").exists());
        hosts.run("A", "circle join c --timeout 120");
    });
    hosts.run("I", "network down");
    hosts.run("A", "org suspend I --out u.update");
    hosts.carry(&["A", "B"], "");

    // The circle has no leader any more, so the peer cannot learn whether it has the newest block.
    hosts.run("A", "network down");
    assert!(!hosts.says("A", "network up --detach --timeout 20").contains("orderer@I"));
    hosts.until(|| hosts.says("A", "network status").contains("key shares: 0"));
    hosts.until(|| hosts.command("A", "network status").output().unwrap().status.success());

    hosts.run("A", "identity register doctor --role practitioner");
    hosts.run("A", "cert revoke --user doctor");
    hosts.run("A", "cert renew --node orderer --out u.update");
    hosts.carry(&["A", "B"], "");
    hosts.run("A", "cert renew --node orderer");
    hosts.run("A", "node restart orderer");
}
