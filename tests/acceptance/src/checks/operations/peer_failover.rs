//! Check `peer-failover`: a hospital with two hosts loses each in turn under load, and then both.

mod clients;
mod replicas;
mod rust_client;

use std::ops::Range;
use std::time::Duration;

use carecord::error::Outcome;
use tokio::time::sleep;

use crate::lab::{self, Lab, Line};
use crate::{Context, Finding};
use clients::{Clients, KINDS, now_ms};
pub(crate) use rust_client::patient_if_asked;

const DOCUMENT: &str = "docs/operate/failover.md";
const HOSPITAL: [&str; 2] = ["hospital-a", lab::SECOND_HOST];
/// Where all clients run. Each patient of hospital A has a directory there, named like the patient.
const CLIENT_HOST: &str = "hospital-b";
/// The patient whose access and records end while a host is down.
const ALICE: &str = "alice";
const OUTAGE_SECONDS: usize = 30;
const KILL: &str = r#"for file in "$CARECORD_DIR"/nodes/*/pid; do kill -9 "$(cat "$file")"; done"#;
const START: &str = "carecord network up --detach";
const IN_SYNC: &str = "until carecord peer status; do sleep 1; done";

/// A time during which one host was down, in milliseconds since 1970.
struct Outage {
    name: String,
    time: Range<u64>,
}

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let seconds = context.scaled(OUTAGE_SECONDS, 10);
    let work = Box::pin(inside(context, Duration::from_secs(seconds as u64)));
    let finding = lab::apart(context, "peer-failover", work).await?;
    Ok(context.scale_remark(finding, &format!("{seconds} s")))
}

async fn inside(context: &Context, length: Duration) -> Outcome<Finding> {
    let mut lab = Lab::up(context).await?;
    prepare(&mut lab).await?;
    let clients = Clients::start(context, &lab).await?;
    let (mut outages, mut erased) = (Vec::new(), Vec::new());
    // Clients stay with the peer that answers, so this order forces a failover each time.
    for is_killed in [true, false] {
        for host in HOSPITAL {
            let (record, cid) = share_record(&lab).await?;
            outages.push(outage(&lab, (host, is_killed), length, &record).await?);
            erased.push(cid);
        }
    }
    let (figure, mut wrong) = clients.stop(&lab).await?.judge(context, &outages);
    lab.run(HOSPITAL[0], IN_SYNC).await?;
    let records = replicas::compare(&lab, &erased, &mut wrong).await?;
    lose_both(&lab).await?;
    lab.follow(DOCUMENT, "Remove a host").await?;
    share_record(&lab).await?;
    let figure = format!(
        "{figure}; {records} records compared in both vaults; a revocation with both hosts down holds"
    );
    let finding = Finding::new(figure, wrong.is_empty());
    Ok(wrong.into_iter().fold(finding, Finding::remark))
}

/// The second host comes when the hospital already has a circle, patients and a record.
async fn prepare(lab: &mut Lab) -> Outcome<()> {
    lab.follow("docs/operate/hosts.md", "Bootstrap the network").await?;
    lab.block(
        "# at insurer\ncarecord circle create HospitalA --out HospitalA.circle\n\
         # at hospital-a\ncarecord circle join HospitalA.circle\n\
         # at hospital-b\ncarecord identity register doctor --role practitioner\n\
         carecord identity show doctor -o json | jq -r .subject > doctor.id\n",
    )
    .await?;
    for name in KINDS.into_iter().chain([ALICE]) {
        lab.block(&format!(
            "# at hospital-a\ncarecord identity invite {name} --role patient --out {name}.invite\n\
             # at {CLIENT_HOST}\ncarecord identity accept {name}.invite --dir ~/{name}\n\
             # at hospital-a\ncarecord identity register --enrolled\n"
        ))
        .await?;
    }
    share_record(lab).await?;
    lab.follow(DOCUMENT, "Add a host").await.map(drop)
}

/// Alice stores a record and grants all her records, and the doctor opens it. Returns its id and its content id.
async fn share_record(lab: &Lab) -> Outcome<(String, String)> {
    lab.run(CLIENT_HOST, "date +%N > ~/result.txt").await?;
    let added = as_alice(lab, "record add ~/result.txt").await?;
    let [id, cid] =
        ["id", "cid"].map(|it| added["record"][it].as_str().unwrap_or_default().to_owned());
    as_alice(lab, "consent grant --to $(cat doctor.id)").await?;
    lab.run(CLIENT_HOST, &format!("carecord record open {id} --as doctor | grep -f ~/result.txt"))
        .await?;
    Ok((id, cid))
}

async fn as_alice(lab: &Lab, arguments: &str) -> Outcome<serde_json::Value> {
    lab.ask(CLIENT_HOST, &format!("{arguments} --dir ~/{ALICE} --as {ALICE}")).await
}

/// The host misses a revocation and the erasure of `record`, and comes back.
async fn outage(
    lab: &Lab,
    (host, is_killed): (&str, bool),
    length: Duration,
    record: &str,
) -> Outcome<Outage> {
    let begun = now_ms();
    match is_killed {
        true => drop(lab.run(host, KILL).await?),
        false => lab.set(host, Line::Cut),
    }
    sleep(length).await;
    clients::wait_for_every_step(lab, begun).await;
    as_alice(lab, "consent revoke").await?;
    as_alice(lab, &format!("record erase {record}")).await?;
    let time = begun..now_ms();
    match is_killed {
        true => drop(lab.run(host, START).await?),
        false => lab.set(host, Line::Whole),
    }
    lab.run(host, IN_SYNC).await?;
    Ok(Outage { name: format!("{host} {}", if is_killed { "killed" } else { "cut off" }), time })
}

/// With one host killed and the other cut off, Alice revokes. The doctor is refused then, and after they are back.
async fn lose_both(lab: &Lab) -> Outcome<()> {
    let (record, _) = share_record(lab).await?;
    let is_refused = format!(
        "(! carecord record open {record} --as doctor 2>&1) | grep 'no access to this record'"
    );
    lab.run(HOSPITAL[0], KILL).await?;
    lab.set(HOSPITAL[1], Line::Cut);
    as_alice(lab, "consent revoke").await?;
    lab.run(CLIENT_HOST, &is_refused).await?;
    lab.set(HOSPITAL[1], Line::Whole);
    lab.run(HOSPITAL[0], &format!("{START}; {IN_SYNC}")).await?;
    lab.run(CLIENT_HOST, &is_refused).await.map(drop)
}
