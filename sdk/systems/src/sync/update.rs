//! Brings one patient's records up to date with what a source has delivered.
//!
//! ```text
//! their chart ─▶ with what could not be read, from the last copy ─▶ places ─▶ attachments, flaws ─▶ parts ─▶ notice
//! ```

use std::collections::{BTreeMap, BTreeSet};

use carecord_client::error::Outcome;
use carecord_health::ids::Id;
use carecord_hl7::Settings;
use carecord_sdk::fhir::charts::Charted;

use super::attached::{self, Derived};
use super::copy::LastCopy;
use super::entries::{entries, visit_of};
use super::inlining::{Inliner, take_binaries};
use super::journal::{Journal, Page, Written};
use super::notice;
use super::parts::{Member, Part};
use super::placing::{Places, group, is_supporting, is_visit, place};
use super::report::Report;
use super::resources::{Resources, has_changed_person};
use super::writing::{Undivided, Writer};
use crate::ehr::{
    Cause, DELETED, Extent, Fetcher, Finding, Gap, Known, LeftOut, NOBODY, People, Server, kind_of,
};
use crate::resource::flaws;

const SOMEBODY_ELSE: &str = "their Patient in the EHR now seems to describe somebody else; \
    if it was corrected, run once with --accept-deletions";

const UNLINKED_ACCOUNT: &str = "a patient who has another Carecord account was merged into them; \
    have the records office link the two accounts";

/// Most deletions that one record lists.
const DELETIONS_MAX: usize = 1000;

/// One patient's turn in a round.
pub(super) struct Update<'a> {
    pub(super) writer: &'a Writer,
    pub(super) journal: &'a Journal,
    pub(super) person: &'a Id,
    /// The accounts that are no longer synchronised.
    pub(super) former: &'a [(&'a Id, &'a Page)],
    /// Where attachments are fetched.
    pub(super) server: Option<&'a Server>,
    pub(super) settings: &'a Settings,
    /// The time now, and from when on a fetched attachment counts as current. Seconds since 1970.
    pub(super) times: (i64, i64),
    /// Whether a 404 always counts as a deletion.
    pub(super) accepts_deletions: bool,
}

/// A chart on its way into records.
struct Draft {
    resources: Resources,
    /// What the source had before and could not deliver now.
    unread: BTreeSet<String>,
    /// The gaps of this chart alone.
    gaps: Vec<Gap>,
    report: Report,
}

impl Update<'_> {
    /// Answers the report, with the gaps that only this chart has.
    pub(super) async fn take(&self, people: &People<'_, '_>, page: &mut Page) -> Outcome<Report> {
        let (before, mut left_out) = (page.known.clone(), Vec::new());
        let mut known = before.clone();
        let copy = self.journal.copy(self.person);
        let finding = match people.find(self.person, &mut known, &mut left_out) {
            Finding::Chart(chart)
                if !self.accepts_deletions && has_changed_person(&chart, &copy.resources) =>
            {
                Finding::Unclear(SOMEBODY_ELSE)
            }
            Finding::Chart(_) if Box::pin(self.awaits_link(people, page, &known)).await? => {
                Finding::Unclear(UNLINKED_ACCOUNT)
            }
            finding => finding,
        };
        for former in self.former {
            Box::pin(self.check_duplicate(people, *former, &known, page)).await?;
        }
        let (chart, is_gone) = match finding {
            Finding::Chart(chart) => (chart, false),
            Finding::Gone(why)
                if (why == DELETED || people.has_vanished(&before))
                    && !before.names.is_empty()
                    && !self.accepts_deletions =>
            {
                let why = "the source no longer has this patient, whose records stay; \
                    to empty them, run once with --accept-deletions";
                let gap = Gap::new(Extent::Anything, Cause::Departed, "Patient", why);
                let mut report = self.tell_only(&gap, page).await?;
                report.miss(Some(self.person), &[gap]);
                return Ok(report);
            }
            Finding::Gone(why) => {
                known.names.clear();
                left_out.push(LeftOut::new("everything", why));
                (Vec::new(), true)
            }
            Finding::Unclear(why) => {
                let gap = Gap::new(Extent::Anything, Cause::Outdated, "everything new", why);
                let mut report = match why == NOBODY && before.names.is_empty() {
                    true => Report::default(),
                    false => self.tell_only(&gap, page).await?,
                };
                report.leave(Some(self.person), [gap.detail]);
                return Ok(report);
            }
        };
        Box::pin(self.follow_account(people, (&mut known, is_gone), page)).await?;
        let before = page.known.clone();
        let common = if is_gone { &[][..] } else { &people.sorted.absences.common };
        let mut draft =
            self.draft(&chart, (people, &copy, page), (!is_gone).then_some((&before, &known)));
        known.names.extend(draft.unread.iter().chain(draft.resources.all.keys()).cloned());
        page.known = known;
        let is_unread = |kind: &str| draft.gaps.iter().chain(common).any(|it| it.touches(kind));
        Box::pin(self.writer.verify(self.person, page, is_unread)).await?;
        Box::pin(self.announce_first_copy(&draft, page)).await?;
        let open = self.writer.open_parts(self.person, page).await?;
        let kept_out = Box::pin(self.write(&mut draft, (people, &copy, &open), page)).await?;
        let Draft { mut gaps, mut report, .. } = draft;
        let is_unread = |kind: &str| gaps.iter().chain(common).any(|it| it.touches(kind));
        let (emptied, stuck) =
            Box::pin(self.writer.empty_orphans(self.person, page, is_unread)).await?;
        report.absorb(emptied);
        gaps.extend(stuck);
        let withdrawn = (is_gone && page.parts.keys().any(|part| part != notice::PART))
            .then(|| Gap::new(Extent::Anything, Cause::Withdrawn, "everything", "is withdrawn"));
        let told = gaps.iter().chain(common).chain(&withdrawn).chain(&kept_out);
        report.absorb(self.tell(told, &open, page).await?);
        report.miss(Some(self.person), &gaps);
        report.leave(Some(self.person), left_out);
        Ok(report)
    }

    /// Whether one of the chart's Patients has another account, which must be linked to this one before the chart is copied.
    ///
    /// A merge that has been copied is checked again only if a link permitted that, because a link can be undone.
    async fn awaits_link(
        &self,
        people: &People<'_, '_>,
        page: &Page,
        now: &Known,
    ) -> Outcome<bool> {
        let origins = page.origins();
        for patient in &now.patients {
            let is_new = !page.known.patients.contains(patient);
            for account in people.accounts_of(patient).iter().filter(|id| *id != self.person) {
                let theirs = self.journal.pages.get(account);
                if (is_new || origins.contains(account))
                    && self.writer.could_uncover(self.person, account, theirs).await?
                {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Marks the records that a linked account has brought along, if `people` shows that it was matched wrongly.
    ///
    /// `known` is what the source has of the kept account now.
    pub(super) async fn check_duplicate(
        &self,
        people: &People<'_, '_>,
        (other, theirs): (&Id, &Page),
        known: &Known,
        page: &mut Page,
    ) -> Outcome<()> {
        // A Patient who is now mapped to the kept account is no wrong match.
        if theirs.known.patients.is_disjoint(&known.patients)
            && people.is_misfiled(other, &theirs.known)
            && !page.origins().contains(other)
        {
            self.writer.mark_misfiled_duplicate((self.person, page), (other, theirs)).await?;
        }
        Ok(())
    }

    /// Applies links between accounts and an undone match to `page`. `known` is what the source has now.
    async fn follow_account(
        &self,
        people: &People<'_, '_>,
        (known, is_gone): (&mut Known, bool),
        page: &mut Page,
    ) -> Outcome<()> {
        let is_other_chart = is_gone || known.patients.is_disjoint(&page.known.patients);
        if is_other_chart && people.is_misfiled(self.person, &page.known) {
            // Records that have returned to another account must not be withdrawn.
            self.writer.follow_links((self.person, page), &[], known).await?;
            self.writer.mark_as_misfiled(self.person, page).await?;
            self.journal.keep(self.person, page)?;
            known.confirmed.take_if(|_| is_gone);
        }
        let former = if is_gone { &[] } else { self.former };
        self.writer.follow_links((self.person, page), former, known).await?;
        let patients = known.patients.iter().filter(|_| !is_gone);
        let mut merged = BTreeSet::from_iter(patients.flat_map(|id| people.accounts_of(id)));
        merged.remove(self.person);
        self.writer.recover_links((self.person, page), known, &merged).await
    }

    /// Leaves the records as they are, and tells their readers that they may be out of date.
    pub(super) async fn tell_only(&self, gap: &Gap, page: &mut Page) -> Outcome<Report> {
        let open = self.writer.open_parts(self.person, page).await?;
        self.tell([gap].into_iter(), &open, page).await
    }

    /// A first copy that is under way or has broken off would pass for the whole chart. So its notice is written before
    /// any entry, and stays until an update has ended.
    async fn announce_first_copy(&self, draft: &Draft, page: &mut Page) -> Outcome<()> {
        let is_first = page.parts.keys().all(|part| part == notice::PART);
        if is_first && !draft.resources.all.is_empty() {
            let gap = Gap::new(Extent::Anything, Cause::Arriving, "the first copy", "is under way");
            self.tell_only(&gap, page).await?;
        }
        Ok(())
    }

    /// `known` is what the source had before and has now; none if the chart is withdrawn.
    fn draft(
        &self,
        chart: &[Charted<'_>],
        (people, copy, page): (&People<'_, '_>, &LastCopy, &Page),
        known: Option<(&Known, &Known)>,
    ) -> Draft {
        let mut resources = Resources::new(chart, page, &self.writer.system);
        let (mut unread, mut gaps, mut report) = (BTreeSet::new(), Vec::new(), Report::default());
        if let Some((before, now)) = known {
            let absences = &people.sorted.absences;
            gaps = people.gaps(before, now, &resources.targets());
            gaps.retain(|it| it.cause != Cause::Vanished || !self.accepts_deletions);
            let named = BTreeSet::from_iter(gaps.iter().filter_map(Gap::resource));
            let is_in_gap = |name: &str| {
                named.contains(name) || absences.common.iter().any(|it| it.covers(name))
            };
            let is_unread = |name: &&String| {
                !resources.all.contains_key(*name) && !absences.is_deleted(name) && is_in_gap(name)
            };
            let subsets = resources.subsets();
            unread = before.names.iter().filter(is_unread).cloned().collect();
            let (left_out, doubts) = resources.keep_newer(&copy.resources, &absences.common);
            report.leave(Some(self.person), left_out);
            resources.restore(&unread, &copy.resources);
            resources.rejoin_visits(page, is_in_gap);
            gaps.extend(subsets.into_iter().chain(doubts).chain(resources.withhold(chart)));
        }
        Draft { resources, unread, gaps, report }
    }

    /// Returns the gap that readers are told of if a closed record keeps new resources out.
    async fn write(
        &self,
        draft: &mut Draft,
        (people, copy, open): (&People<'_, '_>, &LastCopy, &BTreeSet<String>),
        page: &mut Page,
    ) -> Outcome<Option<Gap>> {
        let binaries = take_binaries(&mut draft.resources);
        let Draft { resources, unread, gaps, report } = draft;
        note_deletions(page, resources, unread, copy);
        let resources = &*resources;
        // Without a copy of what could not be read, a record cannot be written without losing that.
        let is_lost = |name: &String| unread.contains(name) && !resources.all.contains_key(name);
        let before = page.parts.clone();
        let frozen = before
            .iter()
            .filter(|(part, it)| open.contains(*part) && it.resources.iter().any(is_lost));
        let frozen = frozen.map(|(part, _)| part.clone()).collect();
        let groups = group(resources, &withheld(&before, open));
        let chart = Undivided { resources, entries: entries(resources, &groups), frozen: &frozen };
        let open = &mut open.clone();
        let chosen = Box::pin(self.writer.divide((self.person, page), &chart, open)).await?;
        let stored = page.parts.clone();
        let withheld = withheld(&stored, open);
        let closed = BTreeSet::from_iter(withheld.values().flatten().copied());
        let places = place(resources, groups, &chosen, &withheld);
        let is_shown = |name: &str| !places[name].is_subset(&closed);
        let mut inliner = Inliner {
            fetcher: self.server.map(Fetcher::new),
            absences: &people.sorted.absences,
            copy,
            binaries,
            times: self.times,
            attached: BTreeMap::new(),
            gaps: Vec::new(),
            bytes: 0,
        };
        let mut texts = self.texts(resources, (&places, &is_shown), &mut inliner, report).await;
        gaps.append(&mut inliner.gaps);
        let derived = attached::derive(
            resources,
            (&mut texts, &is_shown),
            (&self.writer.system, self.settings),
            gaps,
        );
        let shown = resources.all.iter().filter(|(name, _)| is_shown(name));
        let shown = shown.map(|(name, (held, _))| (name.clone(), held.clone())).collect();
        let next = LastCopy { resources: shown, attachments: inliner.attached };
        if next != *copy {
            self.journal.keep_copy(self.person, &next)?;
        }
        self.journal.note_visits(self.person, resources.all.values().map(|(_, value)| value))?;
        let parts = self.parts(resources, (&places, &texts), &derived, page);
        let (written, stuck) =
            self.writer.write((self.journal, self.person), page, parts, frozen.clone()).await?;
        report.absorb(written);
        report.absorb(Box::pin(self.writer.tie_to_visits(self.person, page)).await?);
        gaps.extend(stuck);
        Ok(closed_record_gap(&places, page, open))
    }

    /// The texts of the resources that change on their way: by an attachment, or by the mark of a flaw.
    async fn texts<'r>(
        &self,
        resources: &'r Resources,
        (places, is_shown): (&Places<'_>, &impl Fn(&str) -> bool),
        inliner: &mut Inliner<'_>,
        report: &mut Report,
    ) -> BTreeMap<&'r str, String> {
        let (mut texts, mut sizes) = (BTreeMap::new(), BTreeMap::<&str, usize>::new());
        for (name, parts) in places {
            let bytes = resources.all[*name].0.text.len();
            parts.iter().for_each(|part| *sizes.entry(part).or_default() += bytes);
        }
        for (name, (held, value)) in resources.all.iter().filter(|(name, _)| is_shown(name)) {
            let part = places[name.as_str()].first().copied().unwrap_or_default();
            let size = sizes.entry(part).or_default();
            let inlined = inliner.inlined((name, &held.text, value), size).await;
            let inlined =
                held.with_reopened(inlined.as_deref().unwrap_or(&held.text), value).or(inlined);
            let (text, found) =
                flaws::marked(inlined.as_deref().unwrap_or(&held.text), value, &held.flaws());
            if inlined.is_some() || !found.is_empty() {
                texts.insert(name.as_str(), text.into_owned());
            }
            report.mark(self.person, name, &found);
        }
        texts
    }

    /// All parts that the chart has or had, by their names, which stay while a chart changes.
    fn parts(
        &self,
        resources: &Resources,
        (places, texts): (&Places<'_>, &BTreeMap<&str, String>),
        derived: &[Derived<'_>],
        page: &Page,
    ) -> BTreeMap<String, Part> {
        let earlier = page.parts.keys().map(String::as_str).filter(|it| *it != notice::PART);
        let mut groups = BTreeMap::from_iter(earlier.map(|part| (part, Vec::new())));
        for (name, (held, value)) in &resources.all {
            let text = texts.get(name.as_str()).unwrap_or(&held.text);
            for part in &places[name.as_str()] {
                groups.entry(part).or_default().push(Member { name, url: &held.url, text, value });
            }
        }
        for Derived { host, name, url, text, value } in derived {
            for part in &places[host] {
                groups.entry(part).or_default().push(Member { name, url, text, value });
            }
        }
        groups.values_mut().for_each(|members| members.sort_by_key(|member| member.name));
        let none = BTreeMap::new();
        let part = |(name, members): (&str, Vec<Member<'_>>)| {
            let deleted = page.parts.get(name).map_or(&none, |it| &it.deleted);
            (name.to_owned(), Part::new(name, &members, deleted, &self.writer.system))
        };
        groups.into_iter().map(part).collect()
    }

    /// Writes the notice of what is missing, or empties it. It does not count among the report's records.
    async fn tell(
        &self,
        gaps: impl Iterator<Item = &Gap>,
        open: &BTreeSet<String>,
        page: &mut Page,
    ) -> Outcome<Report> {
        let outcome = notice::outcome(gaps, &self.writer.system);
        if outcome.is_none() && !open.contains(notice::PART) {
            return Ok(Report::default());
        }
        let part = Part::of_notice(outcome.as_ref(), &self.writer.system);
        let parts = BTreeMap::from([(notice::PART.to_owned(), part)]);
        let (report, _) =
            self.writer.write((self.journal, self.person), page, parts, BTreeSet::new()).await?;
        Ok(Report { left_out: report.left_out, ..Report::default() })
    }
}

/// The hidden or erased parts that hold each resource.
fn withheld<'a>(parts: &'a BTreeMap<String, Written>, open: &BTreeSet<String>) -> Places<'a> {
    let mut withheld = Places::new();
    for (part, written) in parts.iter().filter(|(part, _)| !open.contains(*part)) {
        for name in &written.resources {
            withheld.entry(name).or_default().insert(part);
        }
    }
    withheld
}

/// A gap if a hidden or erased record keeps out a resource that it never held. It names neither the type nor the reason.
///
/// The resource gets no other record, because it may be an erased fact under a new id. What joins a closed visit is hidden with
/// that visit, but an allergy matters beyond it.
fn closed_record_gap(places: &Places<'_>, page: &Page, open: &BTreeSet<String>) -> Option<Gap> {
    let mut unwritten =
        page.parts.iter().filter(|(part, it)| it.digest.is_none() && !open.contains(*part));
    let keeps_out = unwritten.any(|(part, written)| {
        let held = BTreeSet::from_iter(written.resources.iter().map(String::as_str));
        places.iter().any(|(&name, parts)| {
            parts.contains(part.as_str())
                && !held.contains(name)
                && !is_supporting(name)
                && (!(is_visit(part) || visit_of(part).is_some())
                    || kind_of(name) == "AllergyIntolerance")
        })
    });
    keeps_out.then(|| Gap::new(Extent::Anything, Cause::Outdated, "something new", "is left out"))
}

/// Remembers the address of each resource that has left the chart, so that the FHIR API can report its deletion.
fn note_deletions(
    page: &mut Page,
    resources: &Resources,
    unread: &BTreeSet<String>,
    copy: &LastCopy,
) {
    for written in page.parts.values_mut() {
        written.deleted.retain(|name, _| !resources.all.contains_key(name));
        let is_gone = |name: &&String| {
            !resources.all.contains_key(*name)
                && !unread.contains(*name)
                && kind_of(name) != "Patient"
        };
        let address = |name: &String| Some((name.clone(), copy.resources.get(name)?.url.clone()));
        let room = DELETIONS_MAX.saturating_sub(written.deleted.len());
        written
            .deleted
            .extend(written.resources.iter().filter(is_gone).filter_map(address).take(room));
    }
}
