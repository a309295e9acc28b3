//! Which certificates are due, and what their successors say. The check `twelve-years` covers a running network.

use std::collections::BTreeSet;

use carecord_ca::{Organisation, Validity};

use super::issuers::Issuers;
use super::settings::Settings;
use super::{Holder, organisation};
use crate::admin::configuring;
use crate::base::certificates::renewal_date::renews_at;
use crate::base::tls_pairs;
use crate::clock::now_unix_s;
use crate::host::bringup;
use crate::output::Output;
use crate::session::Session;
use crate::state::NetworkDir;
use crate::wallet::key_hash_of;

const DAY_S: i64 = 86_400;

/// The files of the demo network.
fn network() -> (tempfile::TempDir, Session) {
    let root = tempfile::tempdir().unwrap();
    bringup::init_demo(&NetworkDir::new(root.path()).unwrap(), Output::silent()).unwrap();
    let session = Session::open(root.path()).unwrap();
    (root, session)
}

fn holder(session: &Session, name: &str) -> Holder {
    Holder::all(session).into_iter().find(|holder| holder.name == name).unwrap()
}

fn due_after(session: &Session, holder: &Holder, days: i64) -> Option<Holder> {
    let issuers = Issuers::of(session, session.file().organisation(&holder.organisation).unwrap());
    issuers.due(holder, now_unix_s() + days * DAY_S).unwrap()
}

#[test]
fn certificates_are_due_on_different_days_and_not_after_they_expire() {
    let (_root, session) = network();
    let (holders, mut dates) = (Holder::all(&session), BTreeSet::new());
    assert_eq!(holders.len(), session.file().nodes.len() + session.file().users.len());
    for holder in &holders {
        let due = [182, 256, 364, 366].map(|days| due_after(&session, holder, days).is_some());
        assert_eq!(due, [false, true, true, false], "{}", holder.name);
        dates.insert(renews_at(&holder.leaves().unwrap()[0].certificate) / DAY_S);
    }
    assert!(dates.len() > holders.len() / 3, "{dates:?}");
}

#[test]
fn a_successor_keeps_subject_key_hosts_and_attributes() {
    let (_root, session) = network();
    for name in ["orderer1", "alice", "Admin@HospitalA"] {
        let holder = holder(&session, name);
        let before = holder.leaves().unwrap();
        holder.reissue_with_keys(&session).unwrap();
        for (old, new) in before.iter().zip(&holder.leaves().unwrap()) {
            assert_ne!(old.certificate.serial, new.certificate.serial);
            let [old, new] = [old, new].map(|it| {
                let key = key_hash_of(it.pem.as_bytes()).unwrap();
                (&it.certificate.subject, key, &it.certificate.hosts, it.attributes())
            });
            assert_eq!(old, new);
        }
    }
}

#[test]
fn a_tls_certificate_of_another_ca_is_left_alone() {
    let (_root, session) = network();
    let (peer, validity) = (holder(&session, "hospital-a"), Validity::days_from(now_unix_s(), 90));
    let other = Organisation::create("other.test", None, validity).unwrap();
    let issued = other.tls("peer", &["peer".to_owned()], validity).unwrap();
    tls_pairs::put(&peer.slots[1].certificate, &peer.slots[1].key, &issued).unwrap();
    assert!(due_after(&session, &peer, 80).is_none());
    due_after(&session, &peer, 300).unwrap().reissue_with_keys(&session).unwrap();
    assert_eq!(peer.leaves().unwrap()[1].pem, issued.certificate_pem);
}

#[tokio::test]
async fn a_retiring_root_makes_certificates_due_but_unknown_revocations_prevent_renewal() {
    let (_root, session) = network();
    let (folder, _) = organisation(&session, "HospitalA").unwrap();
    let validity = Validity::days_from(now_unix_s(), 3_650);
    let next = Organisation::create("next.test", None, validity).unwrap();
    std::fs::write(folder.ca_certificate(), next.ca().certificate_pem()).unwrap();
    let results = super::due(&session).await.unwrap();
    assert!(results.iter().any(|(name, _)| name == "hospital-a"));
    for (name, result) in results {
        assert_eq!(holder(&session, &name).organisation, "HospitalA");
        assert_eq!(result.unwrap_err().code(), crate::codes::Code::GatewayUnreachable.text());
    }
}

#[test]
fn a_crl_revokes_only_the_holder_that_it_lists() {
    let (_root, session) = network();
    let doctor = holder(&session, "doctor-a");
    let (_, cas) = organisation(&session, &doctor.organisation).unwrap();
    let listed = [doctor.leaves().unwrap().remove(0).certificate];
    let crls = [configuring::revocation_list(&cas, &listed, &[], now_unix_s()).unwrap().into()];
    assert!(doctor.is_revoked(&crls).unwrap());
    assert!(!holder(&session, "hospital-a").is_revoked(&crls).unwrap());
}

#[test]
fn settings_reject_unknown_keys_and_names() {
    let (root, session) = network();
    assert!(Settings::load(&session).unwrap().automatic);
    let load = |text: &str| {
        std::fs::write(root.path().join("renewal.toml"), text).unwrap();
        Settings::load(&session)
    };
    assert!(!load("automatic = false").unwrap().automatic);
    let settings = load("except = ['doctor-a@HospitalA', 'orderer1']").unwrap();
    assert_eq!(settings.except, ["doctor-a", "orderer1"]);
    assert!(load("automatc = false").is_err());
    assert!(load("except = ['doctor-z']").is_err());
}

#[test]
fn a_running_signer_takes_a_renewed_certificate_but_not_one_for_another_key() {
    let (_root, session) = network();
    let [renewed, swapped] = ["doctor-a", "alice"].map(|name| session.file().user(name).unwrap());
    let signers = [renewed, swapped].map(|user| session.signer(user).unwrap());
    let before = signers.each_ref().map(|signer| signer.serialized());
    holder(&session, "doctor-a").reissue_with_keys(&session).unwrap();
    std::fs::copy(&renewed.certificate_file, &swapped.certificate_file).unwrap();
    std::thread::sleep(std::time::Duration::from_secs(1));
    assert_ne!(signers[0].serialized(), before[0]);
    assert_eq!(signers[0].serialized(), session.signer(renewed).unwrap().serialized());
    assert_eq!(signers[1].serialized(), before[1]);
}

#[test]
fn recovery_repairs_a_certificate_that_was_renewed_while_the_clock_was_ahead() {
    let (_root, session) = network();
    let (_, cas) = organisation(&session, "HospitalA").unwrap();
    let validity = Validity::days_from(now_unix_s() + 200 * DAY_S, 365);
    let early = cas.node("peer", carecord_ca::NodeRole::Peer, validity).unwrap();
    let file = session.dir().root().join("early.pem");
    tls_pairs::write_public(&file, &early.certificate_pem).unwrap();
    let read = || crate::base::certificates::Certificate::in_file(&file).remove(0);
    let before = read();
    crate::consortium::roots::extend_expired(&session, vec![file.clone()]).unwrap();
    let after = read();
    assert!(after.not_before_unix_s <= now_unix_s());
    assert_eq!((after.serial, after.not_after_unix_s), (before.serial, before.not_after_unix_s));
}

#[test]
fn a_certificate_that_has_not_begun_is_backdated_once_and_not_renewed() {
    let (_root, session) = network();
    let (_, cas) = organisation(&session, "HospitalA").unwrap();
    let validity = Validity::days_from(now_unix_s() + 30 * DAY_S, 365);
    let early = cas.node("doctor", carecord_ca::NodeRole::Peer, validity).unwrap();
    let file = &session.file().user("doctor-a").unwrap().certificate_file;
    tls_pairs::write_public(file, &early.certificate_pem).unwrap();
    let read = || crate::base::certificates::Certificate::in_file(file).remove(0);
    assert!(!crate::base::certificates::renewal_date::is_renewable(&read(), now_unix_s()));
    assert_eq!(crate::consortium::roots::backdate_early(&session).unwrap(), 1);
    assert!(crate::base::certificates::renewal_date::is_renewable(&read(), now_unix_s()));
    assert_eq!(crate::consortium::roots::backdate_early(&session).unwrap(), 0);
}

#[test]
fn a_crl_that_was_made_while_the_clock_was_ahead_is_due() {
    let (_root, session) = network();
    let (_, cas) = organisation(&session, "HospitalA").unwrap();
    let now = now_unix_s();
    let made_at =
        |time| bytes::Bytes::from(configuring::revocation_list(&cas, &[], &[], time).unwrap());
    let ahead = made_at(now + 3_650 * DAY_S);
    assert!(super::crl::are_due(std::slice::from_ref(&ahead), now));
    assert!(!super::crl::are_due(&[ahead, made_at(now)], now));
    assert!(super::crl::are_due(&[made_at(now - 90 * DAY_S)], now));
    assert!(!super::crl::are_due(&[], now));
}
