//! `carecord office policy`: a hospital's jurisdiction, and how long that jurisdiction retains a kind of record.

use std::path::PathBuf;

use carecord_health::error::{STATE, TAKEN};
use carecord_health::governance::{Jurisdiction, NewRetentionPolicy, RecordKind, Seat};
use carecord_health::ids::{Id, MspId};
use carecord_sdk::health::calls::governance;
use clap::Args;

use super::evidence;
use crate::codes::Code;
use crate::commands::acting::{Acting, spelt};
use crate::error::{Failure, Outcome};

#[derive(Debug, Args)]
pub(super) struct Policy {
    /// The hospital.
    hospital: String,
    /// Its jurisdiction, as an ISO 3166 code such as DE or US-CA. The period applies to every hospital there.
    #[arg(long, value_parser = spelt::<Jurisdiction>)]
    jurisdiction: Jurisdiction,
    /// Retention category, such as clinical, imaging or administrative.
    #[arg(long, default_value = "clinical", value_parser = spelt::<RecordKind>)]
    kind: RecordKind,
    /// Years after a record's last entry.
    #[arg(long, value_parser = clap::value_parser!(u32).range(0..=100))]
    years: u32,
    /// The age until which `office retain` can keep a minor's records.
    #[arg(long, value_name = "AGE", default_value_t = 0, value_parser = clap::value_parser!(u32).range(0..=100))]
    minors_until: u32,
    /// The decision that sets the period. Both registrars must use the same file.
    #[arg(long, value_name = "FILE")]
    evidence: PathBuf,
}

pub(super) async fn set(me: &Acting, step: Policy) -> Outcome<()> {
    let Policy { hospital, jurisdiction, kind, years, minors_until, evidence } = step;
    let org = MspId::new(me.session.file().organisation(&hospital)?.msp_id.as_str());
    let org = org.ok_or_else(|| {
        Failure::new(Code::Argument, "the hospital's MSP id cannot be used on the ledger")
    })?;
    // Both registrars must name the same two motions, so the ids follow from the file. The ledger refuses other terms under them.
    let terms = format!("{org} {}", kind.as_str());
    let hash = evidence::commitment(terms.as_bytes(), &evidence::read(&evidence)?);
    let [first, id] =
        [0, 32].map(|at| Id::new(&hash.as_str()[at..at + 32]).expect("32 hex digits"));
    let seat = Seat { id: first, org, jurisdiction: jurisdiction.clone() };
    let policy =
        NewRetentionPolicy { id, jurisdiction, kind, years, minors_until_age: minors_until };
    match me.change(async |it| it.call(governance::set_seat(&seat)).await).await {
        Err(failure) if !failure.is(STATE) => return Err(explained(failure)),
        _ => {}
    }
    let motion =
        me.change(async |it| it.call(governance::set_retention_policy(&policy)).await).await;
    if !motion.map_err(explained)?.done {
        return Err(super::awaiting("a registrar of another organisation"));
    }
    me.show("policy", &policy);
    Ok(())
}

fn explained(failure: Failure) -> Failure {
    if failure.is(TAKEN) {
        failure.hint("other terms were signed with this file. Use the same ones, or both begin again with a new file")
    } else if failure.is(STATE) {
        failure.hint("if the first signature is older than 7 days, both registrars begin again with a new file")
    } else {
        failure
    }
}
