// Hides entries, by subject or one by one, with a preview of what a doctor would then see.

import { filled, h } from "../../dom.js";
import { box, button, choice, field, form } from "../../forms.js";
import { healthOf, healthWith } from "../../health/load.js";
import { release, startScreening } from "../../health/screening.js";
import { recordsAbout, stopWatching, unreviewed, watchSubject } from "../../health/subjects.js";
import { summary } from "../../health/summary.js";
import { hidingForm, matching, unhidingForm } from "../../hiding/forms.js";
import { Items, searchWordOf } from "../../hiding/items.js";
import { isSynchronised } from "../../hiding/records.js";
import { actions, callout, card, faint, onDemand } from "../../parts.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Health } from "../../health/load.js" */
/** @import { Offer } from "../../hiding/forms.js" */
/** @import { Item } from "../../hiding/items.js" */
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
  const visible = new Items(await healthWith(health, (record) => !record.hidden));
  const hidden = new Items(await healthWith(health, (record) => record.hidden));
  const selection = h("div", { class: "stack" });
  const preview = h("div", { class: "stack preview" });
  const select = (/** @type {Matches} */ matches) =>
    filled(selection, hidingForm(visible, subjectOffer(health, visible, matches), preview));
  const { watched, isScreening, ...open } = await unreviewed(health);
  if (open.found.length || open.unsearched.length || open.unclassified.size) select({ wanted: { words: [] }, ...open });
  else filled(preview, ...summary({ health: visible.health }));
  const hasHidden = hidden.health.records.length > 0;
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
      onDemand(t("Or choose single entries"), () => hidingForm(visible, wholeOffer(visible), preview), "card"),
      (hasHidden || watched || isScreening) &&
        card(
          t("Hidden entries"),
          hasHidden && unhidingForm(hidden),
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
    ...own.map((name) => ({ name, words: [searchWordOf(name)], subjects: [] })),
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

/** A synchronised record without entries holds registrations, billing or nothing. @param {Items} items @returns {Offer} */
function wholeOffer(items) {
  const isWritten = (/** @type {Item} */ { records: [record] }) =>
    !isSynchronised(items.health.contents.get(record.id)?.content);
  return {
    groups: [...items.topics(), { title: t("Documents and messages"), items: items.others().filter(isWritten) }],
  };
}

/** @param {Health} health @param {Items} items @param {Matches} matches @returns {Offer} */
function subjectOffer(health, items, { wanted, found, unsearched = [], unclassified = new Map(), linked, waiting }) {
  /** @type {Set<Item>} */
  const offered = new Set();
  const group = (/** @type {string} */ title, /** @type {Item[]} */ some, isOpen = true) => {
    const fresh = [...new Set(some).difference(offered)];
    for (const item of fresh) offered.add(item);
    return { title, items: fresh, isOpen };
  };
  const chosen = found.flatMap((record) => matching(items, record, linked));
  const unknown = new Map([...unclassified].map(([record, names]) => [record.id, new Set(names)]));
  const groups = [
    group(t("Entries that mention this subject"), chosen),
    group(
      t("Other entries of these visits"),
      chosen.flatMap((item) => items.atVisit(item)),
    ),
    group(
      t("Entries that could not be classified. Check them yourself"),
      [...unclassified.keys()].flatMap((record) => matching(items, record, unknown)),
      Boolean(waiting?.size),
    ),
    group(
      t("Scans and other files that could not be searched"),
      unsearched.map((record) => items.whole(record)),
    ),
  ];
  const isNewSubject = wanted.words.length > 0 || Boolean(wanted.subjects?.length);
  const releaseWaiting = () =>
    release(
      health,
      [...found, ...unclassified.keys(), ...unsearched].filter((record) => waiting?.has(record)),
    );
  const releaseAll = () => releaseWaiting().then(() => go(t("Your doctors can now read these records.")));
  const fields = [
    !found.length && callout("plain", t("No code or word of this subject was found in a visible record.")),
    faint(
      t(
        "The search uses diagnosis codes, drug classes, privacy labels and words. It can miss other wording, so check the preview.",
      ),
    ),
    isNewSubject && [
      box(t("Also hide later records about this subject"), "later", true),
      callout("warn", laterRecords()),
    ],
    Boolean(waiting?.size) && [
      !found.length && actions(button(t("Hide nothing, and let my doctors read these"), releaseAll)),
      faint(t("If you hide some of them, your doctors can then read the others.")),
    ],
  ];
  const afterwards = async (/** @type {import("../../forms.js").Typed} */ typed) => {
    await watchSubject(health, wanted, found, typed.has("later"));
    await releaseWaiting();
    if (typed.has("later")) await startScreening(health);
  };
  return { groups, chosen, fields, afterwards };
}
