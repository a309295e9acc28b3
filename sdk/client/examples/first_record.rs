//! The first program in the README of the Rust SDK.

use std::path::Path;

use carecord_client::clock::now_unix_s;
use carecord_client::session::Session;
use carecord_sdk::health::model::vocabulary::Purpose;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let session = Session::open(Path::new("carecord-network"))?;
    let alice = session.person(session.file().user("alice")?, "care")?;
    let doctor = session.person(session.file().user("doctor-b")?, "care")?;

    let record = alice.add_record(alice.id(), b"Blood count as expected").await?;
    let in_a_month = now_unix_s() + 30 * 86_400;
    let grant = alice.grant(doctor.id(), Purpose::Treatment, in_a_month, None).await?;

    // This access is written to Alice's audit log.
    let opened = doctor.open_record(&record.id, Purpose::Treatment).await?;
    println!("{}", String::from_utf8_lossy(&opened.content));

    alice.revoke(&grant.id, doctor.id()).await?;
    Ok(())
}
