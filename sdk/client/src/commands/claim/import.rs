//! `claim import-members`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use carecord_health::ids::Id;
use carecord_sdk::fhir::date::date;
use carecord_sdk::spreadsheet::{self, DateOrder, RosterRow, RowError};
use clap::Args;
use serde_json::json;

use super::members::read_sheet;
use super::options::{OnePlan, day, today};
use super::report::{cell, document, print_batch};
use crate::claims::roster::{Listed, RosterChange, Step};
use crate::claims::{Batch, Card, Client, Member};
use crate::codes::Code;
use crate::commands::acting::Acting;
use crate::error::{Failure, Outcome};
use crate::output::table;

#[derive(Debug, Args)]
pub(super) struct Import {
    /// CSV file with the columns patient or date of birth, member number or subscriber id and person code, from and until.
    file: PathBuf,
    #[command(flatten)]
    plan: OnePlan,
    /// First day of cover for rows that have none.
    #[arg(long, value_name = "DATE", value_parser = day)]
    from: Option<i64>,
    /// Last day of cover for rows that have none.
    #[arg(long, value_name = "DATE", value_parser = day)]
    until: Option<i64>,
    /// How to read an ambiguous date such as 03/04/2026: `dmy` or `mdy`.
    #[arg(long, value_name = "ORDER")]
    date_order: Option<DateOrder>,
    /// Last day of cover for the plan's members who are not in the file. By default they keep their cover.
    #[arg(long, value_name = "DATE", value_parser = day)]
    end_unlisted: Option<i64>,
    /// Show the changes, and make none.
    #[arg(long)]
    dry_run: bool,
}

struct Run<'a> {
    me: &'a Acting,
    client: &'a Client,
    options: &'a Import,
    /// The plan's periods of cover before the import.
    stored: BTreeMap<Id, Vec<Member>>,
    /// By member number, the patients who have it.
    numbered: BTreeMap<String, BTreeSet<Id>>,
    /// By member number and date of birth, the cards that wait.
    cards: BTreeMap<(String, i64), Vec<Card>>,
    /// Each patient's rows.
    listed: BTreeMap<Id, Vec<Listed>>,
    batch: Batch<RosterChange>,
}

pub(super) async fn import(me: &Acting, step: Import) -> Outcome<()> {
    let rows = read_sheet(&step.file, |bytes| spreadsheet::roster(bytes, step.date_order))?;
    let (client, mut stored) = (step.plan.connect(me)?, BTreeMap::<Id, Vec<Member>>::new());
    let mut numbered = BTreeMap::<_, BTreeSet<_>>::new();
    for member in client.members().await? {
        let patient = member.enrolment.member.clone();
        if let Some(number) = &member.member_number {
            numbered.entry(number.clone()).or_default().insert(patient.clone());
        }
        stored.entry(patient).or_default().push(member);
    }
    let mut cards = BTreeMap::<_, Vec<_>>::new();
    if rows.iter().flatten().any(|row| row.born.is_some()) {
        for card in client.cards().await? {
            cards.entry((card.member_number.clone(), card.born)).or_default().push(card);
        }
    }
    let mut run = Run {
        me,
        client: &client,
        options: &step,
        stored,
        numbered,
        cards,
        listed: BTreeMap::new(),
        batch: Batch::default(),
    };
    let without_account = Box::pin(run.apply_all(rows)).await?;
    Box::pin(run.end_unlisted()).await?;
    let done = BTreeSet::from_iter(run.batch.done.iter().map(|it| (it.patient.clone(), it.until)));
    let mut members = client.members().await?;
    members.retain(|it| done.contains(&(it.enrolment.member.clone(), it.enrolment.until)));
    let order = BTreeMap::from_iter(run.batch.done.iter().map(|it| &it.patient).zip(0usize..));
    members.sort_by_key(|it| (order.get(&it.enrolment.member).copied(), it.enrolment.from));
    let mut value = document("members", &members);
    value["changes"] = json!(run.batch.done);
    value["rowsWithoutAccount"] = json!(without_account);
    if !without_account.is_empty() {
        let count = without_account.len();
        me.note(&format!("some rows name people who have not shown their card at a hospital yet ({count}). An import after they have will enrol them"));
    }
    if step.dry_run {
        value["dryRun"] = true.into();
        me.output.text("Dry run: no cover is changed.");
    }
    print_batch(me, value, &run.batch, || changes_table(me, &run.batch.done))
}

impl Run<'_> {
    /// Returns the numbers of the rows whose member has no account yet.
    async fn apply_all(&mut self, rows: Vec<Result<RosterRow, RowError>>) -> Outcome<Vec<usize>> {
        let mut read = Vec::new();
        let mut without_account = Vec::new();
        for row in rows {
            match row {
                Ok(row) => {
                    let taken = self.take(&row);
                    without_account.extend(taken.is_empty().then_some(row.member.row));
                    read.extend(
                        taken.into_iter().map(|listed| (row.member.row, row.member.from, listed)),
                    );
                }
                Err(RowError { row, cause, hint }) => {
                    read.push((row, None, Err(Failure::new(Code::Argument, cause).hint(hint))));
                }
            }
        }
        let mut applied = BTreeMap::new();
        for (number, given_start, row) in read {
            let change = match row {
                Ok(row) => Box::pin(self.apply(&row, &mut applied)).await,
                Err(failure) => Err(failure),
            };
            if let Ok(change) = &change
                && given_start.is_some_and(|start| change.from < start)
            {
                let start = date(change.from);
                self.me
                    .output
                    .warning(&format!("row {number}: the cover keeps its earlier start, {start}"));
            }
            self.batch.add(&format!("row {number}"), change);
        }
        for card in self.cards.values().flatten() {
            if applied.get(&card.presented.patient).is_some_and(Result::is_ok) {
                self.client.remove_card(card).await?;
            }
        }
        Ok(without_account)
    }

    /// The row once for each patient whom it names.
    fn take(&mut self, row: &RosterRow) -> Vec<Outcome<Listed>> {
        let name = &row.member.patient;
        let user = (!name.is_empty()).then(|| self.me.id_of(name));
        let patients = match (user, row.member.member_number.clone().zip(row.born)) {
            (Some(Ok(patient)), _) => BTreeSet::from([patient]),
            (_, Some(card)) => {
                let shown =
                    self.cards.get(&card).into_iter().flatten().map(|card| &card.presented.patient);
                self.numbered.get(&card.0).into_iter().flatten().chain(shown).cloned().collect()
            }
            (Some(Err(failure)), None) => return vec![Err(failure)],
            (None, None) => unreachable!("a row has a patient, or a number and a date of birth"),
        };
        patients.into_iter().map(|patient| self.list(row, patient)).collect()
    }

    fn list(
        &mut self,
        RosterRow { member, subscriber, .. }: &RosterRow,
        patient: Id,
    ) -> Outcome<Listed> {
        let period = member.from.or(self.options.from).zip(member.until.or(self.options.until));
        let (from, until) = period.ok_or_else(|| {
            Failure::new(Code::Argument, "the first or last day of cover is missing")
                .hint("fill it in, or give --from and --until for such rows")
        })?;
        let member_number = member.member_number.clone();
        let row = Listed { patient, member_number, subscriber: subscriber.clone(), from, until };
        let earlier = self.listed.entry(row.patient.clone()).or_default();
        let clashes = |other: &Listed| {
            (other.from, other.until) != (from, until) && other.from <= until && from <= other.until
        };
        if earlier.iter().any(clashes) {
            return Err(Failure::new(
                Code::Argument,
                "the cover would overlap that of an earlier row",
            )
            .hint("keep one row for each period of cover"));
        }
        earlier.push(row.clone());
        Ok(row)
    }

    /// A patient's first row carries out all of theirs. `applied` has the outcome for the others.
    async fn apply(
        &self,
        row: &Listed,
        applied: &mut BTreeMap<Id, Outcome<()>>,
    ) -> Outcome<RosterChange> {
        let rows = &self.listed[&row.patient];
        let stored = self.stored.get(&row.patient).map_or(&[][..], Vec::as_slice);
        if !self.options.dry_run && !applied.contains_key(&row.patient) {
            applied.insert(row.patient.clone(), self.client.apply_listed(rows, stored).await);
        }
        applied.get(&row.patient).cloned().transpose()?;
        Ok(row.change(rows, stored))
    }

    async fn end_unlisted(&mut self) -> Outcome<()> {
        let listed = BTreeSet::from_iter(self.listed.keys().cloned());
        let until = self.options.end_unlisted.unwrap_or_else(today);
        let is_missing =
            |it: &&Member| it.enrolment.until > until && !listed.contains(&it.enrolment.member);
        let missing =
            Vec::from_iter(self.stored.values().filter_map(|all| all.iter().find(is_missing)));
        // A row that cannot be read may be that of a member who seems to be missing.
        if self.options.end_unlisted.is_none() || !self.batch.failed.is_empty() {
            if !missing.is_empty() {
                let count = missing.len();
                self.me.note(&format!("members who are not in the file keep their cover ({count}). --end-unlisted ends it, if no row fails"));
            }
            return Ok(());
        }
        for Member { enrolment, member_number } in missing.into_iter().cloned() {
            let (patient, from) = (enrolment.member, enrolment.from);
            if !self.client.is_among(&patient, &listed).await? {
                let ended = if self.options.dry_run {
                    Ok(())
                } else {
                    self.client.end_cover(&patient, until).await
                };
                let change = RosterChange {
                    step: Step::Leaves,
                    patient: patient.clone(),
                    member_number,
                    from,
                    until,
                };
                self.batch.add(&patient, ended.map(|()| change));
            }
        }
        Ok(())
    }
}

fn changes_table(me: &Acting, changes: &[RosterChange]) -> String {
    let names = me.session.names();
    let row = |it: &RosterChange| {
        let step = format!("{:?}", it.step).to_lowercase();
        [
            names.of(&it.patient),
            cell(it.member_number.as_ref()),
            date(it.from),
            date(it.until),
            step,
        ]
    };
    table(["MEMBER", "NUMBER", "FROM", "UNTIL", "CHANGE"], changes.iter().map(row))
}
