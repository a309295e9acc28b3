// What a patient is told about her chart's alerts: one sentence for each kind, which says what she can do.

import { t } from "../texts.js";
import { entryFinder } from "./topics.js";
import { isRecent } from "./values.js";

/** @import { Alert } from "../sdk/care.js" */
/** @import { Health } from "./load.js" */

/** @type {Record<string, string>} */
const SENTENCES = {
  death: t("A death is recorded in this chart. If that is wrong, tell the hospital's records office."),
  identity: t(
    "The hospitals' details about the patient do not match, so some entries may be somebody else's. Ask the hospital to check them.",
  ),
  allergy: t(
    "A current medicine matches a recorded allergy. It is marked under Medications. Ask your doctor or pharmacist before the next dose.",
  ),
  prohibition: t(
    "A medicine or test is ordered, although another entry says that it must not be given. It is marked in its list. Ask your doctor first.",
  ),
  criticalResult: t(
    "The laboratory has marked a recent result as critical. If no clinician has discussed it with you, contact your doctor now. If you feel unwell, call the emergency services.",
  ),
  conflict: t(
    "A medicine is listed as current, although a later entry says that it was stopped. It is marked under Medications. Ask your doctor or pharmacist whether to take it.",
  ),
};

/** What she wrote herself raises no warning, and neither does an old result. @param {Health} health @param {Alert[]} alerts */
export function patientWarnings({ chart, me }, alerts) {
  if (!alerts.length) return [];
  const entriesOf = entryFinder(chart);
  const kinds = new Set();
  for (const { kind, resources } of alerts) {
    const entries = entriesOf(resources);
    const isOwn = entries.some((entry) => entry.sources.every((it) => it.role !== "practitioner"));
    const isOld = kind === "criticalResult" && !entries.some((it) => isRecent(it, me.now()));
    if (!isOwn && !isOld) kinds.add(kind);
  }
  return [...kinds].flatMap((kind) => SENTENCES[kind] ?? []);
}
