//! What each of the hospital's two vaults holds in the end, asked directly.

use std::collections::BTreeSet;
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::session::{Session, from_sdk};
use carecord::state::{NodeEntry, UserEntry, read_text};
use carecord_health::model::Record;
use carecord_sdk::Error;
use carecord_sdk::vault::{PeerAt, Vault};
use carecord_wait::{holds, until};

use super::{ALICE, CLIENT_HOST, KINDS};
use crate::lab::Lab;
use crate::trial::CHANNEL;

/// A returning vault deletes erased content in its next sweep. Sweeps after erasures are at most a minute apart.
const SWEEP_TIMEOUT: Duration = Duration::from_secs(70);

/// Adds every difference to `wrong`, and returns the number of records. All grants to the doctor are revoked by now.
pub(super) async fn compare(
    lab: &Lab,
    erased: &[String],
    wrong: &mut Vec<String>,
) -> Outcome<usize> {
    let (doctor, mut count) = (read_text(&lab.post().join("doctor.id"))?, 0);
    for name in KINDS.into_iter().chain([ALICE]) {
        let session = Session::open(&lab.disk(CLIENT_HOST).join(name))?;
        let user = session.file().user(name)?;
        let vaults = vaults(&session, user)?;
        let records = session.person(user, CHANNEL)?.my_records().await;
        for record in records.map_err(|error| from_sdk(&error))? {
            let verdict = compare_record(&vaults, &record, doctor.trim()).await;
            wrong.extend(verdict.err().map(|error| format!("{name}: {}: {error}", record.id)));
            count += 1;
        }
        for cid in erased.iter().filter(|_| name == ALICE) {
            if until(SWEEP_TIMEOUT, || is_deleted(&vaults, cid)).await.is_err() {
                wrong.push(format!("a vault has the erased content {cid}"));
            }
        }
    }
    Ok(count)
}

async fn is_deleted(vaults: &[Vault; 2], cid: &str) -> Result<(), carecord_wait::Unmet<()>> {
    holds(vaults[0].get(cid).await.is_err() && vaults[1].get(cid).await.is_err(), || ())
}

fn vaults(session: &Session, user: &UserEntry) -> Outcome<[Vault; 2]> {
    let vault = |peer: &NodeEntry| {
        let at = PeerAt { channel: session.connect(peer, user)?, address: peer.address.clone() };
        Ok(Vault::new(&at, &peer.msp_id, CHANNEL, session.signer(user)?))
    };
    let all =
        session.file().peers_of(&user.organisation).map(vault).collect::<Outcome<Vec<_>>>()?;
    all.try_into().map_err(|_| Failure::new(Code::Short, "the hospital does not have two peers"))
}

async fn compare_record(vaults: &[Vault; 2], record: &Record, doctor: &str) -> Result<(), Error> {
    let mut holders = Vec::new();
    for vault in vaults {
        vault.get(record.cid.as_str()).await?;
        let listed = vault.holders(vec![record.id.to_string()]).await?.into_values().flatten();
        holders.push(BTreeSet::from_iter(listed.map(|it| it.recipient_id)));
    }
    let faults = [
        (BTreeSet::from_iter(&record.keepers).len() != 3, "not three organisations hold shares"),
        (holders[0] != holders[1], "the vaults hold shares for different readers"),
        (!holders[0].contains(record.owner.as_str()), "the patient's share is missing"),
        (holders[0].contains(doctor), "a revoked reader still has a share"),
    ];
    faults.into_iter().find(|it| it.0).map_or(Ok(()), |it| Err(Error::Untrusted(it.1)))
}
