//! What becomes of the contents of an erased record.

use std::time::Duration;

use carecord_proto::carecord::vault::{Erasure, receipt::What};
use carecord_vault::{Round, Swept, verify_receipt};
use tonic::Code;

use crate::copies::Fleet;
use crate::world::{Added, Person, content, now, refused};

const MEMBERS: [&str; 4] = ["WardMSP", "ClinicMSP", "LabMSP", "InsurerMSP"];

impl Fleet {
    fn erase(&self, patient: &Person, record: &Added) {
        self.ward.act(patient, &["records:Erase", &record.id]);
    }

    async fn sweep(&self, at: usize) -> Swept {
        self.vault(at).service.sweep(now()).await.unwrap()
    }

    /// What a vault says of an erased record, checked as anybody can check it offline.
    async fn told(&self, at: usize, record: &Added) -> Vec<Erasure> {
        let receipts = self.vault(at).sdk(&self.author).await.erasures(&record.id, 0).await;
        let read = |signed| match verify_receipt(&signed, &self.ward.bundle()).unwrap().what {
            Some(What::Erasure(erasure)) => erasure,
            other => panic!("{other:?}"),
        };
        receipts.unwrap().into_iter().map(read).collect()
    }
}

#[tokio::test(start_paused = true)]
async fn the_contents_of_an_erased_record_leave_every_vault_also_one_that_was_away() {
    let mut fleet = Fleet::of(&MEMBERS).await;
    let patient = fleet.ward.person("patient");
    let sealed = content(300_000);
    let (record, cid) = fleet.record_of(&patient, &patient, &sealed).await;
    fleet.round(0).await;
    let places = fleet.readable(&cid, &sealed).await;
    let [home, near, away] = places[..] else { panic!("{places:?}") };
    fleet.stop(away).await;
    assert!(fleet.told(home, &record).await.is_empty());

    fleet.erase(&patient, &record);
    for at in [home, near] {
        assert_eq!(fleet.sweep(at).await, Swept { erased: 1, ..Swept::default() });
        let [erasure] = &fleet.told(at, &record).await[..] else { panic!("one receipt") };
        assert_eq!((&erasure.record_id, &erasure.cid), (&record.id, &cid));
        assert_eq!((erasure.version, erasure.named_elsewhere), (1, false));
        assert_eq!(fleet.sweep(at).await, Swept::default());
    }
    // The one that comes back has it still, and can give it to nobody.
    fleet.start(away).await;
    assert_eq!(fleet.readable(&cid, &sealed).await, [away]);
    assert_eq!(fleet.round(away).await, Round { contents: 1, ..Round::default() });
    let header = fleet.vault(home).copy_header(&fleet.vault(away).view, &record.id, &sealed);
    let copy = fleet.vault(home).put_parts(header, &sealed).await;
    refused(copy, Code::PermissionDenied, "CR-VLT-031 ");
    assert_eq!(fleet.sweep(away).await.erased, 1);
    assert!(fleet.readable(&cid, &sealed).await.is_empty());
    assert_eq!(fleet.told(away, &record).await.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn what_another_record_names_stays_until_that_one_is_erased_too() {
    let fleet = Fleet::of(&MEMBERS[..1]).await;
    let [one, other] = [fleet.ward.person("patient"), fleet.ward.person("patient")];
    let sealed = content(1_000);
    let (first, cid) = fleet.record_of(&one, &one, &sealed).await;
    let (second, _) = fleet.record_of(&other, &other, &sealed).await;

    fleet.erase(&one, &first);
    assert_eq!(fleet.sweep(0).await.erased, 0);
    assert!(fleet.told(0, &first).await[0].named_elsewhere);
    assert_eq!(fleet.readable(&cid, &sealed).await, [0]);
    fleet.erase(&other, &second);
    assert_eq!(fleet.sweep(0).await.erased, 1);
    assert!(fleet.readable(&cid, &sealed).await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn an_erasure_that_a_disk_error_interrupts_is_repeated_soon() {
    let fleet = Fleet::of(&MEMBERS).await;
    let patient = fleet.ward.person("patient");
    let (record, cid) = fleet.record_of(&patient, &patient, &content(1_000)).await;
    fleet.round(0).await;
    fleet.erase(&patient, &record);
    // The vault cannot delete a directory that is in the place of a file.
    let (file, tree) = (fleet.file(0, &cid), fleet.file(0, &cid).with_extension("tree"));
    std::fs::remove_file(&file).and_then(|()| std::fs::create_dir(&file)).unwrap();
    let work = fleet.work(0);
    tokio::time::sleep(Duration::from_secs(10)).await;
    // The tree is deleted just before the step that fails.
    assert!(!tree.exists() && !work.is_idle() && fleet.told(0, &record).await.is_empty());
    std::fs::remove_dir(&file).unwrap();
    tokio::time::timeout(Duration::from_secs(90), work.until_idle()).await.unwrap();
    assert_eq!(fleet.told(0, &record).await.len(), 1);
}
