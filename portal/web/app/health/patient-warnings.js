// What a patient is told about her chart's alerts: one sentence for each kind, which says what she can do.

import { t, writtenDay } from "../texts.js";
import { entryFinder } from "./topics.js";
import { dateOf, headline, isRecent } from "./values.js";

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

/** A reading from home warns for this long, unless a newer one follows it. */
const WARNING_MS = 7 * 86_400_000;

/** What she can do before help comes, by LOINC code and side. @type {Record<string, string>} */
const FIRST_STEPS = {
  "85354-9 high": t("Sit quietly for five minutes, and measure again."),
  "14743-9 low": t("Eat or drink something sugary now, and measure again after 15 minutes."),
  "41653-7 low": t("Eat or drink something sugary now, and measure again after 15 minutes."),
};

/** One warning for each dangerous reading that she entered herself. @param {Pick<Health, "chart" | "me">} health */
export function readingWarnings({ chart, me }) {
  const latest = [...chart.results, ...chart.vitalSigns].flatMap((series) => series.latest);
  const dangerous = latest.filter((entry) => entry.danger && Date.parse(dateOf(entry)) > 1000 * me.now() - WARNING_MS);
  return dangerous.map((entry) => {
    const values = { value: headline(entry).join(" ").trim(), day: writtenDay(dateOf(entry)) };
    const title =
      entry.danger === "high"
        ? t("Your reading of {value} on {day} is very high.", values)
        : t("Your reading of {value} on {day} is very low.", values);
    const first = FIRST_STEPS[`${entry.codes?.[0]?.code} ${entry.danger}`] ?? t("Measure again.");
    const steps = [
      `${first} ${t("If it is no better, call your doctor or the out-of-hours service now.")}`,
      t(
        "Call the emergency services if you have chest pain, shortness of breath, a severe headache, weakness, confusion, or trouble seeing or speaking.",
      ),
      t("Nobody has been notified of this reading."),
    ];
    return { title, steps };
  });
}
