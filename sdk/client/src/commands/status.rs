//! `carecord identity suspend` and `resume`.

use carecord_health::ids::Id;
use carecord_sdk::health::{resume, suspend};
use clap::Args;
use serde_json::json;

use crate::circles::known_here;
use crate::commands::acting::{Acting, By};
use crate::error::Outcome;
use crate::output::Output;

/// The arguments of `identity suspend` and `identity resume`.
#[derive(Debug, Args)]
pub struct StatusChange {
    #[command(flatten)]
    by: By<Member>,
}

#[derive(Debug, Args)]
struct Member {
    /// A person of the registrar's organisation: a user name or a ledger id.
    person: String,
}

impl StatusChange {
    /// Suspends the person on the channel and in its circles.
    pub async fn suspend(self, output: Output) -> Outcome<()> {
        let work = async |me: &Acting, Member { person }| {
            let id = me.id_of(&person)?;
            me.administer(async |admin| suspend(admin, &id).await).await?;
            show(
                me,
                &id,
                false,
                &format!("{person} is suspended, on this channel and in its circles"),
            );
            Ok(())
        };
        self.by.administer(output, work).await
    }

    /// Lets a suspended person act again.
    pub async fn resume(self, output: Output) -> Outcome<()> {
        let work = async |me: &Acting, Member { person }| {
            let id = me.id_of(&person)?;
            me.administer(async |admin| resume(admin, &id).await).await?;
            // A suspension that was also made inside a circle is stored there.
            for circle in me.with_all_circles()?.iter().skip(1) {
                if known_here(&circle.person, &me.user, &id).await?.is_some_and(|it| !it.active) {
                    circle.administer(async |admin| resume(admin, &id).await).await?;
                }
            }
            show(me, &id, true, &format!("{person} is not suspended any more"));
            me.note("this lifts only a suspension: a certificate that was revoked stays revoked, and is still refused");
            Ok(())
        };
        self.by.administer(output, work).await
    }
}

fn show(me: &Acting, id: &Id, active: bool, text: &str) {
    let value = json!({"schema": "carecord.status-change/v1", "subject": id, "active": active});
    me.output.result(&value, || text.to_owned());
}
