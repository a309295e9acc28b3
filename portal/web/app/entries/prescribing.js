// The warnings against a prescription. They appear while the prescriber types, and overriding one needs a reason.

import { filled, h } from "../dom.js";
import { field } from "../forms.js";
import { healthOf } from "../health/load.js";
import { points } from "../health/notices.js";
import { callout, faint } from "../parts.js";
import { checkOrder } from "../sdk/care.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { contextOf, KINDS } from "./kinds.js";

/** @import { Health } from "../health/load.js" */
/** @import { Draft } from "./drafts.js" */

/** @param {Health} loaded @param {boolean} isWholeChart whether the prescriber may read all that the patient shares */
export function orderCheck(loaded, isWholeChart) {
  const [notes, override] = [h("div", { class: "stack", role: "status" }), h("div", { class: "stack" })];
  let [health, shown] = [loaded, ""];

  /** Returns whether the warnings differ from those that were on the screen. @param {Draft} draft */
  async function update(draft) {
    const isOrder = draft.values.name && draft.values.status !== "stopped";
    const { warnings, caveats } = isOrder ? await findings(health, draft, isWholeChart) : { warnings: [], caveats: [] };
    filled(
      notes,
      warnings.length > 0 && callout("danger", points(warnings)),
      caveats.length > 0 && callout("warn", points(caveats)),
    );
    if (shown === `${warnings}`) return false;
    shown = `${warnings}`;
    filled(override, shown && field(t("Reason for prescribing despite the warning"), "override", { maxlength: 200 }));
    return true;
  }

  /** The chart is read again, because an allergy may have arrived since the page was opened. @param {Draft} draft */
  async function confirm(draft) {
    health = await healthOf(health.me, health.patient);
    const hasChanged = await update(draft);
    if (shown && (hasChanged || !draft.values.override))
      throw new Mistake(t("Read the warning, and give a reason if you still want to prescribe."));
  }

  const scope = faint(
    h(
      "small",
      {},
      t("Allergies and recorded contraindications are checked. Interactions, cross-reactions and doses are not."),
    ),
  );
  return { elements: [notes, override, scope], update, confirm };
}

/** @param {Health} health @param {Draft} draft @param {boolean} isWholeChart */
async function findings({ me, patient, chart, overLimit }, { values, replaces }, isWholeChart) {
  const prior = chart.medications.flatMap((it) => it.sources).find((it) => it.record === replaces);
  const { warnings, caveats } = await checkOrder(chart, {
    ...KINDS.prescription.toFhir(values, contextOf(me, patient)),
    priorPrescription: prior && { reference: prior.resource },
  });
  const isComplete = isWholeChart && !overLimit;
  return {
    warnings,
    caveats: [
      ...(isComplete ? [] : [t("You cannot see the whole chart, so the allergy check is incomplete.")]),
      ...caveats,
    ],
  };
}
