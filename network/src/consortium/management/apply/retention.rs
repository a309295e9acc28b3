//! Jurisdictions and retention periods, which two organisations must submit under the same motion id.

use carecord_health::error::STATE;
use carecord_health::governance::{Jurisdiction, NewRetentionPolicy, Seat};
use carecord_health::ids::Id;
use carecord_health::motion::Motion;
use carecord_sdk::health::calls::governance;

use super::Run;
use crate::clock::now_unix_s;
use crate::consortium::homes::Main;
use crate::consortium::management::exchange::hashed;
use crate::consortium::management::file::{Member, Retention};
use crate::consortium::management::observed::Observed;
use crate::consortium::management::progress::Progress;
use crate::consortium::management::waiting;
use crate::error::Outcome;
use crate::error::Symptom;

const DAY_SECONDS: i64 = 86_400;

impl Run<'_> {
    pub(super) async fn set_jurisdiction(
        &self,
        main: Main<'_>,
        member: &Member,
        code: &Jurisdiction,
        seen: &Observed,
    ) -> Outcome<()> {
        let seat = Seat {
            id: self.begin_motion(main, member.name(), seen).await?,
            org: main.msp_id(member.name())?,
            jurisdiction: code.clone(),
        };
        carried(main.call(self.own.name(), governance::set_seat(&seat)).await)
    }

    pub(super) async fn set_retention(
        &self,
        main: Main<'_>,
        period: &Retention,
        seen: &Observed,
    ) -> Outcome<()> {
        let Retention { jurisdiction, kind, years, minors_until } = period.clone();
        let id =
            self.begin_motion(main, &format!("{jurisdiction} {}", kind.as_str()), seen).await?;
        let policy =
            NewRetentionPolicy { id, jurisdiction, kind, years, minors_until_age: minors_until };
        carried(main.call(self.own.name(), governance::set_retention_policy(&policy)).await)
    }

    /// The id is the same on every host that has this file. It changes daily, so an expired motion never blocks a later run.
    ///
    /// An approval cannot be withdrawn on the ledger. So this host corrects the file only under a new revision, and the
    /// id changes as soon as any member records a revision above the file's. The revision is recorded before the approval,
    /// because a correction may itself have to wait for a second member.
    async fn begin_motion(&self, main: Main<'_>, subject: &str, seen: &Observed) -> Outcome<Id> {
        let (file, name) = (self.own.file, self.own.name());
        let revision = *file.revision.get_ref();
        Progress(self.dir).set_signed(file)?;
        if seen.members.get(name).is_some_and(|it| it.revision < revision) {
            main.call(name, governance::set_revision(revision, &file.public_hash())).await?;
        }
        let newest = seen.newest_revision().max(revision);
        let hash =
            hashed(&format!("{} {subject} {newest} {}", file.digest(), now_unix_s() / DAY_SECONDS));
        Ok(Id::new(&hash[..32]).expect("32 hex digits"))
    }
}

fn carried(motion: Outcome<Motion>) -> Outcome<()> {
    match motion {
        Ok(motion) if motion.done => Ok(()),
        Err(failure) if failure.shows(Symptom::PolicyUnmet) => {
            Err(waiting("another member is signing it"))
        }
        Err(failure) if !failure.is(STATE) => Err(failure),
        _ => Err(waiting("a second member must apply the same file")),
    }
}
