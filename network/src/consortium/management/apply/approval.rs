//! The plan as the operator reads and approves it.

use std::collections::BTreeSet;

use carecord_health::vocabulary::OrgKind;

use super::Run;
use crate::consortium::management::file::Own;
use crate::consortium::management::observed::Observed;
use crate::consortium::management::plan::Step;
use crate::error::Outcome;
use crate::host::backup::schedule::Settings;

const NEW_FIRST: &str =
    "with new keys. If it replaces a lost host, restore that one's backup instead";
const NEW_FURTHER: &str =
    "as a new host. If it replaces a lost one, first run `carecord peer remove` on the first host";

impl Run<'_> {
    /// Asks whenever this host's part has a step that the operator has not seen in this run.
    pub(super) fn get_approval(
        &self,
        steps: &[Step<'_>],
        seen: &Observed,
        approved: &mut BTreeSet<String>,
    ) -> Outcome<()> {
        let has_seen_plan = approved.iter().any(|it| *it != Step::Join.to_string());
        let follows = |step: &Step<'_>| match step {
            Step::Await(_) | Step::RecordRevision => true,
            Step::Join => !approved.is_empty(),
            Step::Monitoring(_) | Step::Backups(_) => has_seen_plan,
            // A replacement ends as the same step without its leaving witness.
            Step::Home { .. } => approved.iter().any(|it| it.starts_with(&format!("{step},"))),
            _ => false,
        };
        if steps
            .iter()
            .any(|it| it.concerns(self.own) && !approved.contains(&it.to_string()) && !follows(it))
        {
            self.operator.approve(&shown(self.own, &self.lines(steps, seen)))?;
            approved.extend(steps.iter().map(Step::to_string));
        }
        Ok(())
    }

    pub(super) fn lines(&self, steps: &[Step<'_>], seen: &Observed) -> Vec<String> {
        let line = |step| {
            self.remark(step, seen).map_or_else(|| step.to_string(), |it| format!("{step} ({it})"))
        };
        steps.iter().map(line).collect()
    }

    fn remark(&self, step: &Step<'_>, seen: &Observed) -> Option<String> {
        let is_insurer = |name: &str| {
            self.own.file.member(name).is_some_and(|it| *it.kind.get_ref() == OrgKind::Insurer)
        };
        Some(match step {
            _ if !step.concerns(self.own) => "other hosts do this".to_owned(),
            Step::Join if self.has_channel() => {
                "the rest of the plan follows once they run".to_owned()
            }
            Step::Join => if self.own.is_first() { NEW_FIRST } else { NEW_FURTHER }.to_owned(),
            Step::Home { hospital, .. }
                if seen.members.is_empty()
                    && hospital.witnesses.is_none()
                    && hospital.name() != self.own.name() =>
            {
                "unless it has one".to_owned()
            }
            Step::Home { witnesses, .. } if witnesses.iter().any(|it| is_insurer(it.as_str())) => {
                "an insurer will see who opened whose record".to_owned()
            }
            Step::Retention(_) | Step::Jurisdiction(..) if seen.members.is_empty() => {
                "unless that is in force".to_owned()
            }
            Step::Admit(member) if *member.orderer.get_ref() => {
                let count = 1 + seen.members.values().filter(|it| it.orders).count();
                format!("with orderer number {count}; three or five are best")
            }
            Step::Backups(_) => {
                let Settings { to, every, keep, restic_repository_file, .. } =
                    Settings::load(self.dir).ok()??;
                let upload = restic_repository_file
                    .map(|file| format!(", and upload to the repository in {file:?}"));
                format!(
                    "now: to {to:?} every {every}, and keep {keep}{}",
                    upload.unwrap_or_default()
                )
            }
            Step::Retention(new) => {
                let old = seen
                    .retention
                    .iter()
                    .find(|it| (&it.jurisdiction, it.kind) == (&new.jurisdiction, new.kind))?;
                format!("now: {}", Step::Retention(old))
            }
            Step::Jurisdiction(_, code)
                if self.own.file.retention.iter().all(|it| it.get_ref().jurisdiction != **code) =>
            {
                "it has no retention period, so records can be erased at once".to_owned()
            }
            Step::Jurisdiction(member, _) => {
                format!("now: {}", seen.members.get(member.name())?.jurisdiction.as_ref()?)
            }
            _ => format!(
                "needs --remove {}",
                step.removes().filter(|it| !self.options.removals.contains(it))?
            ),
        })
    }
}

pub(crate) fn shown(own: Own<'_>, lines: &[String]) -> String {
    let head = format!("Revision {} at {} ({})", own.file.revision.get_ref(), own.host, own.name());
    if lines.is_empty() {
        format!("{head}: nothing to do")
    } else {
        format!("{head}:\n  {}", lines.join("\n  "))
    }
}
