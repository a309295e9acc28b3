//! A hospital's downtime reader: the hospital names it, and any other member with the same file approves it.

use carecord_health::error::STATE;
use carecord_sdk::health::calls::identity;
use carecord_systems::DowntimeReader;

use super::Run;
use crate::consortium::downtime;
use crate::consortium::homes::Main;
use crate::consortium::management::file::Member;
use crate::consortium::management::observed::Observed;
use crate::consortium::management::{block_on, waiting};
use crate::error::{Outcome, Symptom};
use crate::wallet::Wallet;

impl Run<'_> {
    pub(super) fn designate_reader(
        &self,
        main: Main<'_>,
        hospital: &Member,
        seen: &Observed,
    ) -> Outcome<()> {
        let own = self.own.name();
        let named = seen.members.get(hospital.name()).and_then(|member| member.readers.first());
        match named {
            None if hospital.name() == own => {
                let is_known = self.dir.read()?.user(DowntimeReader::USER).is_ok();
                let role: &[&str] = if is_known { &[] } else { &["--role", "practitioner"] };
                self.commands
                    .run(&[&["identity", "register", DowntimeReader::USER], role].concat())?;
                let wallet = Wallet::open(self.dir.read()?.user(DowntimeReader::USER)?)?;
                block_on(main.call(own, identity::name_downtime_reader(wallet.id()))).map(drop)
            }
            None => Err(waiting(format!("{} must apply the same file", hospital.name()))),
            Some(_) if hospital.name() == own => {
                Err(waiting("a second member must apply the same file"))
            }
            Some(reader) => {
                match block_on(main.call(own, identity::approve_downtime_reader(&reader.subject))) {
                    Err(failure) if failure.is(STATE) || failure.shows(Symptom::PolicyUnmet) => {
                        Err(waiting("another member is approving it"))
                    }
                    approved => approved.map(drop),
                }
            }
        }
    }

    /// Nothing that happened during an outage may be lost with the reader.
    pub(super) async fn retire_reader(&self, main: Main<'_>, seen: &Observed) -> Outcome<()> {
        let unfiled = DowntimeReader::unfiled(self.dir)?;
        if unfiled > 0 {
            downtime::start(self.dir)?;
            return Err(waiting(format!(
                "the downtime reader has yet to file readings or notes ({unfiled})"
            ))
            .hint("`carecord network status` says what holds them up"));
        }
        let own = self.own.name();
        for reader in seen.members.get(own).iter().flat_map(|member| &member.readers) {
            main.call(own, identity::end_emergency(&reader.subject)).await?;
        }
        downtime::disable(self.dir)
    }
}
