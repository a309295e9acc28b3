// Hides the records about one subject, with a preview of what a doctor would then see.

import { recordDay, titleOf } from "../../chart.js";
import { filled, h } from "../../dom.js";
import { box, button, choice, field, form, typedIn } from "../../forms.js";
import { healthOf, healthWith } from "../../health/load.js";
import { release, startScreening } from "../../health/screening.js";
import { recordsAbout, stopWatching, unreviewed, watchSubject } from "../../health/subjects.js";
import { summary } from "../../health/summary.js";
import { allEntries, mayApply } from "../../health/topics.js";
import { actions, callout, card, deferred, faint, link, row, rows } from "../../parts.js";
import { go } from "../../shell.js";
import { apart, day, t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Typed } from "../../forms.js" */
/** @import { Health } from "../../health/load.js" */
/** @import { Chart } from "../../health/model.js" */
/** @import { Listed } from "../../sdk.js" */
/** @import { Wanted } from "../../health/subjects.js" */
/** @typedef {{ wanted: Wanted, found: Listed[], unsearched?: Listed[], unclassified?: Map<Listed, string[]>, linked?: Map<string, Set<string>>, waiting?: Set<Listed> }} Matches */

const NAMES = {
  mental: t("Mental health"),
  sexual: t("Sexual and reproductive health"),
  substances: t("Alcohol and drugs"),
};

/** @param {import("../../session.js").Session} me */
export async function page(me) {
  const health = await healthOf(me, me.id);
  const [selection, preview] = [h("div", { class: "stack" }), h("div", { class: "stack preview" })];
  const select = (/** @type {Matches} */ matches) => filled(selection, hidingForm(health, matches, preview));
  const { watched, isScreening, ...open } = await unreviewed(health);
  if (open.found.length || open.unsearched.length || open.unclassified.size) select({ wanted: { words: [] }, ...open });
  else filled(preview, ...summary({ health: await healthWith(health, (it) => !it.hidden) }));
  const hidden = health.records.filter((it) => it.hidden);
  const stop = button(t("Stop checking new records"), () => stopWatching(health).then(() => go(t("Saved."))));
  return {
    title: t("Hide by subject"),
    content: [
      faint(
        t(
          "Clinicians and guardians cannot open hidden records, even in an emergency, and are not told that they exist. The records office of the hospital that wrote one can still open it, for example for a court. That takes two officers.",
        ),
      ),
      card(t("Choose a subject"), subjectForm(health, select), selection),
      (hidden.length > 0 || watched || isScreening) &&
        card(
          t("Hidden records"),
          rows(hidden, (it) => hiddenRow(health, it), ""),
          (watched || isScreening) && [
            faint(
              isScreening ? laterRecords() : t("Later records are not hidden automatically, but Home points them out."),
            ),
            actions(stop),
          ],
        ),
      h("h2", {}, t("What a doctor would see")),
      faint(t("This is their summary. They can also open every document and message that is not hidden.")),
      preview,
    ],
  };
}

/** @param {Health} health @param {(matches: Matches) => void} select */
function subjectForm(health, select) {
  const own = [...new Set([...health.chart.problems, ...health.chart.medications].map((it) => it.name))].sort();
  const subjects = [
    ...Object.entries(NAMES).map(([key, name]) => ({ name, words: [], subjects: [key] })),
    ...own.map((name) => ({ name, words: [name.replace(/ \(.*\)$/, "")], subjects: [] })),
  ];
  /** @type {[string, string][]} */
  const options = subjects.map(({ name }, at) => [`${at}`, name]);
  const fields = [
    choice(t("Subject"), "subject", [["none", t("Choose")], ...options]),
    field(t("Your own search words"), "words", { required: false, maxlength: 300 }, t("Separate them with commas.")),
  ];
  return form(fields, t("Find records"), async (typed) => {
    const chosen = subjects[Number(typed.text("subject"))];
    const words = [...(chosen?.words ?? []), ...typed.text("words").split(/\s*,\s*/)].filter(Boolean);
    if (!chosen && !words.length) throw new Mistake(t("Choose a subject or enter a search word."));
    const wanted = { words, subjects: chosen?.subjects };
    select({ wanted, ...(await recordsAbout(health, wanted)) });
  });
}

const laterRecords = () =>
  t(
    "Every record that others add or change, on any subject, then waits until you next open Home. This can delay your care. Your doctors are told that records are waiting, and emergency access opens them. Home hides those about the subject, releases the others, and asks you if in doubt.",
  );

/** @param {Health} health @param {Matches} matches @param {HTMLElement} preview */
function hidingForm(health, { wanted, found, unsearched = [], unclassified = new Map(), linked, waiting }, preview) {
  const names = (/** @type {Listed} */ it) => [...(unclassified.get(it) ?? linked?.get(it.id) ?? [])];
  const label = (/** @type {Listed} */ it) =>
    [apart(titleOf(it)), day(recordDay(it)), names(it).map(apart).join(", ")].filter(Boolean).join(" · ");
  const boxes = (/** @type {string} */ legend, /** @type {Listed[]} */ records, checked = false) =>
    records.length > 0 &&
    h(
      "fieldset",
      { class: "stack" },
      h("legend", {}, legend),
      records.map((it) => box(label(it), it.id, checked)),
    );
  const consequences = h("div", { class: "stack" });
  const isNewSubject = wanted.words.length > 0 || Boolean(wanted.subjects?.length);
  const fields = [
    boxes(t("Records that mention this subject"), found, true) ||
      callout("plain", t("No code or word of this subject was found in a visible record.")),
    boxes(t("Entries that could not be classified. Check them yourself"), [...unclassified.keys()]),
    boxes(t("Scans and other files that could not be searched"), unsearched),
    faint(
      t(
        "The search uses diagnosis codes, drug classes, privacy labels and words. It can miss other wording, so check the preview.",
      ),
    ),
    isNewSubject && [
      box(t("Also hide later records about this subject"), "later", true),
      callout("warn", laterRecords()),
    ],
    Boolean(waiting?.size) && faint(t("Your doctors can then read the records that you do not select.")),
    consequences,
  ];
  const whole = form(fields, t("Hide the selected records"), async (typed) => {
    const listed = [...found, ...unclassified.keys(), ...unsearched];
    const chosen = listed.filter((it) => typed.has(it.id));
    for (const record of chosen) await health.me.person.records.hide(record);
    await watchSubject(health, wanted, found, typed.has("later"));
    await release(
      health,
      listed.filter((it) => waiting?.has(it)),
    );
    if (typed.has("later")) await startScreening(health);
    go(t("Records hidden: {count}", { count: chosen.length }));
  });
  const update = () => showPreview(health, typedIn(whole), preview, consequences);
  whole.addEventListener("change", update);
  update();
  return whole;
}

/** @param {Health} health @param {Typed} typed @param {HTMLElement} preview @param {HTMLElement} consequences */
function showPreview(health, typed, preview, consequences) {
  const charts = Promise.all([
    healthWith(health, (it) => !it.hidden),
    healthWith(health, (it) => !it.hidden && !typed.has(it.id)),
  ]);
  filled(preview, deferred(charts.then(([, after]) => summary({ health: after }))));
  filled(consequences, deferred(charts.then(([before, after]) => losses(before.chart, after.chart))));
}

/** A record is hidden as a whole, with everything else that it contains. @param {Chart} before @param {Chart} after */
function losses(before, after) {
  const only = (
    /** @type {Chart} */ one,
    /** @type {Chart} */ other,
    /** @type {("allergies" | "medications" | "problems")[]} */ topics,
  ) => {
    const [here, there] = [one, other].map(
      (chart) =>
        new Set(
          topics
            .flatMap((it) => chart[it])
            .filter(mayApply)
            .map((it) => it.name),
        ),
    );
    return [...here].filter((it) => !there.has(it)).join("; ");
  };
  const [allergies, others] = [only(before, after, ["allergies"]), only(before, after, ["medications", "problems"])];
  const revived = only(after, before, ["allergies", "medications", "problems"]);
  const uncontradicted = new Set(
    allEntries(after)
      .filter((it) => mayApply(it) && !it.conflicts && !it.doubts)
      .flatMap((it) => it.sources.map(({ resource }) => resource)),
  );
  const corrections = new Set(
    allEntries(before)
      .filter((it) => it.sources.some(({ resource }) => uncontradicted.has(resource)))
      .flatMap((it) => [...(it.conflicts ?? []), ...(it.doubts ?? [])]),
  );
  return [
    [...corrections].map((text) =>
      callout("danger", t("Doctors would see only one side of this contradiction: {text}", { text })),
    ),
    allergies && callout("danger", t("Doctors would no longer see these allergies: {names}", { names: allergies })),
    others &&
      callout("warn", t("Doctors would no longer see these medications and conditions: {names}", { names: others })),
    revived && callout("warn", t("These ended entries would look current to doctors: {names}", { names: revived })),
  ];
}

/** @param {Health} health @param {Listed} record */
const hiddenRow = ({ me }, record) =>
  row(
    link(`#/record/${record.id}`, titleOf(record)),
    [day(recordDay(record)), me.authorOf(record)],
    button(t("Unhide"), () =>
      me.person.records.unhide(record).then(() => go(t("The people you share with can open it again."))),
    ),
  );
