// The forms that hide and unhide entries. Each says beforehand what else it would change.

import { filled, h } from "../dom.js";
import { button, form } from "../forms.js";
import { healthWith } from "../health/load.js";
import { recordsAbout } from "../health/subjects.js";
import { summary } from "../health/summary.js";
import { actions, callout, deferred } from "../parts.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { listed, recordsOf, searchWordOf } from "./items.js";
import { losses } from "./losses.js";
import { Picker } from "./picker.js";
import { hideRecords, isVisitRecord } from "./records.js";

/** @import { Child } from "../dom.js" */
/** @import { Typed } from "../forms.js" */
/** @import { Group, Item, Items } from "./items.js" */
/**
 * @typedef {object} Offer
 * @property {Group[]} groups
 * @property {Item[]} [chosen]
 * @property {Child} [fields] shown below the list
 * @property {(typed: Typed) => Promise<void>} [afterwards] If there is more to save, nothing needs to be chosen.
 */

const nothingChosen = () => new Mistake(t("Select at least one entry."));

/** @param {Items} items the visible ones @param {Offer} offer @param {HTMLElement} preview */
export function hidingForm(items, { groups, chosen, fields, afterwards }, preview) {
  const consequences = h("div", { class: "stack" });
  const onChange = () => {
    const records = new Set(recordsOf(picker.chosen));
    const after = healthWith(items.health, (record) => !records.has(record));
    filled(preview, deferred(after.then((health) => summary({ health }))));
    filled(
      consequences,
      sideEffects(items, picker.chosen),
      deferred(mentions(items, picker)),
      deferred(after.then(({ chart }) => losses(items.health.chart, chart))),
    );
  };
  const picker = new Picker(groups, { chosen, onChange, followers: (item) => items.atVisit(item) });
  onChange();
  return form([picker.element, fields, consequences], t("Hide the selected entries"), async (typed) => {
    const selected = picker.chosen;
    if (!selected.length && !afterwards) throw nothingChosen();
    await hideRecords(items.health, recordsOf(selected));
    await afterwards?.(typed);
    go(t("Entries hidden: {count}", { count: selected.length + items.alongWith(selected).length }));
  });
}

/** @param {Items} items the hidden ones */
export function unhidingForm(items) {
  const consequences = h("div", { class: "stack" });
  const onChange = () => {
    const inside = new Set(recordsOf(picker.chosen).flatMap((record) => items.in(record)));
    const names = listed([...inside.difference(new Set(picker.chosen))].map((item) => item.label));
    const text = t("These entries are stored with your selection, and would be unhidden too: {names}", { names });
    filled(consequences, names && callout("warn", text));
  };
  const groups = [...items.topics(), { title: t("Documents and messages"), items: items.others() }];
  // A record that is no document, such as a booking, can be hidden too.
  const offered = new Set(recordsOf(groups.flatMap((group) => group.items)));
  const rest = items.health.records.filter((record) => !offered.has(record)).map((record) => items.whole(record));
  const all = [...groups, { title: t("Other records"), items: rest }].map((group) => ({ ...group, isOpen: true }));
  const picker = new Picker(all, { onChange, followers: (item) => items.atVisit(item) });
  return form([picker.element, consequences], t("Unhide the selected entries"), async () => {
    if (!picker.chosen.length) throw nothingChosen();
    for (const record of recordsOf(picker.chosen)) await items.health.me.person.records.unhide(record);
    go(t("The people you share with can open it again."));
  });
}

/** A record has one key, so it is hidden as a whole. @param {Items} items @param {Item[]} chosen */
function sideEffects(items, chosen) {
  const names = listed(items.alongWith(chosen).map((item) => item.label));
  const visits = recordsOf(chosen).filter((record) => isVisitRecord(items.health, record));
  return [
    names &&
      callout(
        "warn",
        t(
          "These entries are stored with your selection and cannot be separated, so they would be hidden too: {names}",
          {
            names,
          },
        ),
      ),
    visits.length > 0 &&
      callout(
        "plain",
        t(
          "While a visit is hidden, what the hospital adds to it later reaches neither you nor your doctors. Its entries that you do not select stay visible.",
        ),
      ),
  ];
}

/** Names what would stay visible and still mentions a chosen entry, such as a letter or the reason of a visit. @param {Items} items @param {Picker} picker */
async function mentions(items, picker) {
  const entries = picker.chosen.flatMap(({ entry }) => (entry && entry.type !== "Encounter" ? [entry] : []));
  if (!entries.length) return undefined;
  const hidden = new Set(recordsOf(picker.chosen));
  const words = new Set(entries.map((entry) => searchWordOf(entry.name)));
  const { found, linked, unsearched } = await recordsAbout(items.health, { words: [...words] });
  const left = found.filter((record) => !hidden.has(record)).flatMap((record) => matching(items, record, linked));
  const unread = unsearched.filter((record) => !hidden.has(record)).map((record) => items.whole(record).label);
  return [
    left.length > 0 && [
      callout(
        "warn",
        t("These would stay visible, and mention what you selected: {names}", {
          names: listed(left.map((item) => item.label)),
        }),
      ),
      actions(button(t("Select these too"), () => picker.add(left))),
    ],
    unread.length > 0 &&
      callout("plain", t("These could not be searched, and may mention it: {names}", { names: listed(unread) })),
  ];
}

/** The record's entries that have these names, or else the whole record. @param {Items} items @param {import("../sdk.js").Listed} record @param {Map<string, Set<string>>} [names] by record id */
export function matching(items, record, names) {
  const named = items.in(record).filter((item) => names?.get(record.id)?.has(item.entry?.name ?? ""));
  return named.length ? named : [items.whole(record)];
}
