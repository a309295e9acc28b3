// The editor beside the chart, and the buttons with which an author corrects or withdraws an entry.

import { storedNotice } from "../chart.js";
import { filled, h } from "../dom.js";
import { button, choice, form } from "../forms.js";
import { actions, callout, panel } from "../parts.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { Drafts } from "./drafts.js";
import { KINDS } from "./kinds.js";
import { orderCheck } from "./prescribing.js";
import { correctionOf, sign } from "./signing.js";

/** @import { Health } from "../health/load.js" */
/** @import { Entry } from "../health/model.js" */
/** @import { Draft } from "./drafts.js" */

/** Loads the drafts and asks for the right to write. Returns the editor's warnings. @param {Health["me"]} me @param {string} patient */
export const prepareEditor = (me, patient) =>
  Promise.all([
    Drafts.of(me, patient)
      .load()
      .then(
        () => undefined,
        () => callout("warn", t("Your saved drafts could not be loaded.")),
      ),
    me.contracts.consent.recipients(patient, []).then(
      () => undefined,
      (error) =>
        error.code === "CR-CC-030" &&
        callout("warn", t("You may not write in this chart at present. You can only keep a draft.")),
    ),
  ]);

/** @param {Health} health @param {boolean} isWholeChart @param {Awaited<ReturnType<typeof prepareEditor>>} warnings */
export function editor(health, isWholeChart, warnings) {
  const drafts = Drafts.of(health.me, health.patient);
  const started = Object.keys(drafts.all).filter((it) => drafts.all[it]);
  const keys = [...new Set([...Object.keys(KINDS), ...started])];
  const first = keys.find((it) => it === drafts.open) ?? started[0] ?? keys[0];
  const kinds = choice(
    t("Type of entry"),
    "entry",
    keys.map((it) => [it, labelOf(it, drafts.all[it])]),
    first,
  );
  const place = h("div", { class: "stack" });
  const show = (/** @type {string} */ key) => {
    drafts.open = key;
    return filled(place, entryForm(health, drafts, key, isWholeChart));
  };
  kinds.addEventListener("change", (event) => show(/** @type {HTMLSelectElement} */ (event.target).value));
  return panel({ icon: "edit", title: t("Write in the chart") }, ...warnings, kinds, show(first));
}

/** @param {string} key @param {Draft} [draft] */
function labelOf(key, draft) {
  if (draft?.replaces) return t("Correction: {name}", { name: draft.values.name });
  return draft ? t("{kind} (draft)", { kind: KINDS[key].label }) : KINDS[key].label;
}

/** @param {Health} health @param {Drafts} drafts @param {string} key @param {boolean} isWholeChart */
function entryForm(health, drafts, key, isWholeChart) {
  const initial = drafts.all[key] ?? { kind: key, values: {} };
  const check = initial.kind === "prescription" ? orderCheck(health, isWholeChart) : undefined;
  const status = h("small", { role: "status" }, drafts.all[key] && t("This draft is not signed. Only you can see it."));
  /** @returns {Draft} */
  const current = () => ({ ...initial, ...drafts.all[key], values: { at: initial.values.at, ...valuesIn(whole) } });
  const fields = [...KINDS[initial.kind].fields(), check?.elements, status];
  const whole = form(fields, initial.replaces ? t("Save the correction") : KINDS[initial.kind].verb, async () => {
    const draft = current();
    if (controlsOf(whole).some((it) => it.required && !it.value.trim()))
      throw new Mistake(t("Fill in all required fields."));
    await check?.confirm(draft);
    const id = await sign(health, drafts, key, draft);
    go(await storedNotice(health.me, id, draft.replaces ? t("The entry was corrected.") : t("Saved to the chart.")));
  });
  for (const control of controlsOf(whole)) control.value = initial.values[control.name] ?? control.value;
  whole.addEventListener("input", () => {
    filled(status);
    drafts.set(key, current());
    check?.update(current());
  });
  drafts.onSaved = (isSaved) =>
    filled(status, isSaved ? t("Draft saved") : t("The draft could not be saved. Keep this page open."));
  check?.update(current());
  whole.lastElementChild?.append(
    ...button(t("Discard"), () => discard(drafts, key), { sure: t("Discard this draft?") }),
  );
  return whole;
}

/** @param {Drafts} drafts @param {string} key */
async function discard(drafts, key) {
  drafts.set(key, undefined);
  await drafts.save();
  go();
}

/** @param {HTMLFormElement} whole */
const controlsOf = (whole) => /** @type {HTMLInputElement[]} */ ([...whole.querySelectorAll("[name]")]);

/** @param {HTMLFormElement} whole */
const valuesIn = (whole) => Object.fromEntries(controlsOf(whole).map((it) => [it.name, it.value.trim()]));

/** An entry from an EHR is corrected in that EHR, and a colleague's entry by that colleague. @param {Health} health @param {Entry} entry */
export function entryActions(health, entry) {
  const records = entry.sources.flatMap((it) => health.byId.get(it.record) ?? []);
  const [draft] = records.flatMap((it) => correctionOf(health, it) ?? []);
  const id = draft?.replaces;
  if (!id) return undefined;
  const correct = () => {
    const drafts = Drafts.of(health.me, health.patient);
    drafts.set(id, drafts.all[id] ?? draft);
    drafts.open = id;
    go(t("Make your changes under “Write in the chart”. The patient can still read the earlier version."));
  };
  const withdraw = () => health.me.contracts.records.retract(id).then(() => go(t("The entry was withdrawn.")));
  return actions(
    button(entry.type === "MedicationRequest" ? t("Correct or stop") : t("Correct"), correct),
    button(t("Withdraw"), withdraw, {
      sure: t("Withdraw “{name}” as entered in error? This cannot be undone.", { name: entry.name }),
    }),
  );
}
