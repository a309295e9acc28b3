// A clinician invites a patient to a study, and contributes text that they have reviewed.

import { filled, h } from "../../dom.js";
import { box, button, choice, form, lines } from "../../forms.js";
import { actions, deferred, onDemand } from "../../parts.js";
import { hex, sha256, utf8 } from "../../sdk.js";
import { go } from "../../shell.js";
import { lacksSheet, SHEET_KIND, saveSheet, sheetForm, withSavedSheets } from "../../studies/sheet.js";
import { studyDetails, studyTitle } from "../../studies/view.js";
import { t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Study } from "../../model.js" */
/** @import { Session } from "../../session.js" */
/** @import { Described, Sheet } from "../../studies/sheet.js" */

/** @param {Session} me @param {string} patient @param {Study[]} studies that are open, at least one */
export const studying = (me, patient, studies) => [
  onDemand(t("Research studies"), () => deferred(chooser(me, patient, studies)), "card"),
];

/** @param {Session} me @param {string} patient @param {Study[]} open @param {Sheet} [imported] @returns {Promise<HTMLElement>} */
async function chooser(me, patient, open, imported) {
  const studies = (await withSavedSheets(me, open)).sort((a, b) => b.published - a.published);
  const first = (imported && studies.find((it) => it.sheet?.salt === imported.salt)) ?? studies[0];
  const which = choice(
    t("Study"),
    "study",
    studies.map((it) => [it.id, studyTitle(me, it)]),
    first.id,
  );
  const details = h("div", { class: "stack" });
  const whole = h("div", { class: "stack" }, which, details);
  const keep = async (/** @type {Sheet} */ sheet) => {
    await saveSheet(me, sheet);
    whole.replaceWith(await chooser(me, patient, open, sheet));
  };
  const show = (/** @type {Described} */ study) =>
    filled(details, studyDetails(me, study), lacksSheet(study) ? sheetForm(open, keep) : steps(me, patient, study));
  which.addEventListener("change", ({ target }) =>
    show(studies[/** @type {HTMLSelectElement} */ (target).selectedIndex]),
  );
  show(first);
  return whole;
}

/** @param {Session} me @param {string} patient @param {Described} study */
function steps(me, patient, study) {
  const fields = [
    lines(t("Data for the study, once the patient has joined"), "given"),
    box(t("I have checked that nothing in this text identifies the patient"), "reviewed"),
  ];
  const giving = form(fields, t("Send to study"), (typed) => {
    if (!typed.has("reviewed")) throw new Mistake(t("Confirm that the text does not identify the patient."));
    if (typed.text("given").includes('"resourceType"'))
      throw new Mistake(t("Exported records must be de-identified first. Use the command carecord study contribute."));
    return contribute(me, patient, study.id, typed.text("given"));
  });
  return [actions(button(t("Invite to study"), () => invite(me, patient, study), { main: true })), giving];
}

/** The sheet is stored in the patient's chart first, so that no invitation arrives without it. @param {Session} me @param {string} patient @param {Described} study */
async function invite(me, patient, study) {
  const { sheet } = study;
  const record =
    sheet &&
    (await me.person.records.add(utf8(JSON.stringify(sheet)), {
      patient,
      card: { title: sheet.title, kind: SHEET_KIND },
    }));
  await unlessRefused(me, record?.id, offer(me, patient, study));
  go(t("The patient was invited to the study."));
}

/** The ledger tells which place is free only by refusing the others. @param {Session} me @param {string} patient @param {Study} study */
async function offer(me, patient, { id, places }) {
  for (let place = 0; place < places; place++) {
    const refusal = await me.contracts.research.offer(id, patient, place).then(
      () => undefined,
      (error) => error,
    );
    if (!refusal) return;
    if (refusal.pointer?.endsWith("/patientId"))
      throw new Mistake(t("This patient has already been invited to this study."));
    if (!refusal.pointer?.endsWith("/place")) throw refusal;
  }
  throw new Mistake(t("This study is full."));
}

/** @param {Session} me @param {string} patient @param {string} study @param {string} text */
async function contribute(me, patient, study, text) {
  const tags = [hex(await sha256(["carecord-study-tag-v1", study])).slice(0, 32)];
  const { id } = await me.person.records.add(utf8(text), { patient, tags });
  await unlessRefused(me, id, me.contracts.research.contribute(study, id));
  go(t("The data was sent to the study."));
}

/** Retracts a record if the call that it was stored for fails. @param {Session} me @param {string | undefined} record @param {Promise<unknown>} call */
const unlessRefused = (me, record, call) =>
  call.catch(async (error) => {
    if (record && !error.unsure) await me.contracts.records.retract(record);
    throw error;
  });
