//! A practitioner's break-glass uses on all channels. Each channel enforces the limits alone, so an auditor checks the sum.

use carecord_health::consent::PER_DAY_MAX;
use carecord_health::ids::Id;
use serde_json::json;

use super::Named;
use crate::clock::moment;
use crate::commands::acting::Acting;
use crate::error::Outcome;
use crate::homes::across;

const DAY_S: i64 = 86_400;

struct Uses {
    /// In ascending order.
    times: Vec<i64>,
    overdue: usize,
    /// An error if a home channel did not answer.
    complete: Outcome<()>,
}

pub(super) async fn list(me: &Acting, step: Named) -> Outcome<()> {
    let uses = Uses::of(me, &me.id_of(&step.practitioner)?).await?;
    let value = json!({"schema": "carecord.emergency-uses/v1", "times": uses.times, "overdue": uses.overdue, "warnings": uses.warnings()});
    me.output.result(&value, || match uses.times.is_empty() {
        true => "no uses in the last seven days".to_owned(),
        false => Vec::from_iter(uses.times.iter().map(|at| moment(*at))).join("\n"),
    });
    uses.warn(me)
}

/// The review is committed, so a failure here is only a warning.
pub(super) async fn warn_reviewer(me: &Acting, practitioner: &Id) {
    if me.person.homes().await.is_ok_and(|homes| homes.is_empty()) {
        return;
    }
    if Uses::of(me, practitioner).await.and_then(|uses| uses.warn(me)).is_err() {
        me.output.warning("the practitioner's other uses could not all be read; run `carecord emergency uses` later");
    }
}

impl Uses {
    async fn of(me: &Acting, who: &Id) -> Outcome<Self> {
        let (mut times, all_times) =
            across(&me.person, async |it| it.emergency_uses(who).await).await?;
        let (overdue, all_overdue) =
            across(&me.person, async |it| it.overdue_emergencies(who).await).await?;
        times.sort_unstable();
        Ok(Self { times, overdue: overdue.len(), complete: all_times.and(all_overdue) })
    }

    fn warnings(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        if self
            .times
            .windows(PER_DAY_MAX + 1)
            .any(|it| it[PER_DAY_MAX].saturating_sub(it[0]) <= DAY_S)
        {
            warnings.push(format!("the practitioner exceeded {PER_DAY_MAX} emergencies in 24 hours, by using several channels"));
        }
        if self.overdue > 0 {
            warnings
                .push(format!("reviews of this practitioner that are overdue: {}", self.overdue));
        }
        warnings
    }

    fn warn(self, me: &Acting) -> Outcome<()> {
        self.warnings().iter().for_each(|it| me.output.warning(it));
        self.complete
    }
}
