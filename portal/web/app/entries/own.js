// What patients add to their own chart: an allergy, a medicine, or a reading taken at home. The chart marks it as theirs.

import { oneLine } from "../chart.js";
import { filled, h } from "../dom.js";
import { button, choice, field, form } from "../forms.js";
import { faint, folded } from "../parts.js";
import { randomId, utf8 } from "../sdk.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { contextOf, KINDS, localInstant } from "./kinds.js";
import { MEASURES, observationOf, typedNumber } from "./measures.js";

/** @import { Typed } from "../forms.js" */
/** @import { Health } from "../health/load.js" */
/** @import { Entry } from "../health/model.js" */
/** @import { Fhir } from "../sdk/care.js" */
/** @import { Session } from "../session.js" */
/** @import { Context } from "./kinds.js" */
/** @typedef {{ title: string, kind: string, fields(me: Session): HTMLElement[], toFhir(typed: Typed, context: Context): [string, Fhir] }} Own `toFhir` also gives the record's title */

/** On the record's card, so that only these records get a button to remove them. */
const SOURCE = "Carecord";
const LINE = { maxlength: 200, dir: "auto" };
const OPTIONAL = { ...LINE, required: false };

const LABELS = {
  pressure: t("Blood pressure (mmHg)"),
  pulse: t("Pulse (per minute)"),
  weight: t("Weight (kg)"),
  pounds: t("Weight (lb)"),
  temperature: t("Temperature (°C)"),
  fahrenheit: t("Temperature (°F)"),
  glucose: t("Blood sugar (mmol/L)"),
  glucoseMass: t("Blood sugar (mg/dL)"),
  oxygen: t("Oxygen saturation (%)"),
};

/** By topic. @type {Record<string, Own>} */
const OWN = {
  allergies: {
    title: t("Add an allergy"),
    kind: "allergy",
    fields: () => [field(t("Substance"), "name", LINE), field(t("Reaction (optional)"), "reaction", OPTIONAL)],
    toFhir: (typed, context) => [
      typed.text("name"),
      KINDS.allergy.toFhir({ name: typed.text("name"), reaction: typed.text("reaction"), status: "active" }, context),
    ],
  },
  medications: {
    title: t("Add a medicine that you take"),
    kind: "prescription",
    fields: () => [
      field(t("Medication and strength"), "name", LINE),
      field(t("How you take it (optional)"), "dose", OPTIONAL),
    ],
    toFhir: (typed, { patient, at }) => [
      typed.text("name"),
      {
        resourceType: "MedicationStatement",
        status: "active",
        medicationCodeableConcept: { text: typed.text("name") },
        subject: patient,
        dateAsserted: at,
        dosage: typed.text("dose") ? [{ text: typed.text("dose") }] : undefined,
      },
    ],
  },
  results: { title: t("Add a reading from home"), kind: "result", fields: readingFields, toFhir: readingOf },
};

/** @param {Session} me */
function readingFields(me) {
  const number = (/** @type {string} */ label, /** @type {string} */ name) =>
    field(label, name, { inputmode: "decimal", maxlength: 8 });
  const values = h("div", { class: "stack" });
  const show = (isPressure = true) =>
    filled(
      values,
      isPressure ? [number(t("Upper value"), "value"), number(t("Lower value"), "lower")] : number(t("Value"), "value"),
    );
  const measure = choice(t("What did you measure?"), "measure", Object.entries(LABELS));
  measure.addEventListener("change", (event) =>
    show(/** @type {HTMLSelectElement} */ (event.target).value === "pressure"),
  );
  return [
    measure,
    show(),
    field(t("When"), "at", { type: "datetime-local", value: localInstant(me.now()).slice(0, 16) }),
  ];
}

/** @param {Typed} typed @param {Context} context @returns {[string, Fhir]} */
function readingOf(typed, { patient, at: now }) {
  const name = /** @type {keyof typeof LABELS} */ (typed.text("measure"));
  const { min, max } = MEASURES[name];
  const values = (name === "pressure" ? ["value", "lower"] : ["value"]).map((it) => typedNumber(typed.text(it)));
  if (!values.every((it) => it >= min && it <= max))
    throw new Mistake(t("Enter a number from {min} to {max}. Check the unit.", { min, max }));
  if (values[0] <= values[1]) throw new Mistake(t("The upper value must be higher than the lower value."));
  const at = Date.parse(typed.text("at"));
  if (!(at <= Date.parse(now))) throw new Mistake(t("Enter a time that is not in the future."));
  return [
    LABELS[name],
    { ...observationOf(name, values), subject: patient, effectiveDateTime: localInstant(at / 1000) },
  ];
}

/** Nothing if the patient cannot add to this topic. @param {Session} me @param {string} topic */
export function ownEntryForm(me, topic) {
  if (!Object.hasOwn(OWN, topic)) return undefined;
  const [{ title, kind, fields, toFhir }, context] = [OWN[topic], () => contextOf(me, me.id)];
  /** A second try with the same input finishes the same record. @type {{ input: string, id: string, context: Context } | undefined} */
  let attempt;
  const hint = faint(
    t("Your clinicians see it as self-reported. Nobody is notified, so call your doctor if it is urgent."),
  );
  const whole = form([...fields(me), hint], t("Add to my chart"), async (typed) => {
    const input = JSON.stringify([...new FormData(whole)]);
    if (attempt?.input !== input) attempt = { input, id: randomId(), context: context() };
    const [name, resource] = toFhir(typed, attempt.context);
    if (!name) throw new Mistake(t("Fill in all required fields."));
    const card = { title: oneLine(name), kind, date: attempt.context.at.slice(0, 10), source: SOURCE };
    await me.person.records.add(utf8(JSON.stringify({ ...resource, id: attempt.id })), { card, id: attempt.id });
    go(t("Saved to the chart."));
  });
  return folded(title, whole);
}

/** @param {Health} health @param {Entry} entry */
export function removeButton({ me, byId }, entry) {
  const own = entry.sources.filter(
    ({ record }) => byId.get(record)?.author === me.id && byId.get(record)?.card?.source === SOURCE,
  );
  const remove = async () => {
    for (const { record } of own) await me.contracts.records.retract(record);
    go(t("The entry was withdrawn."));
  };
  return (
    own.length > 0 &&
    button(t("Remove"), remove, { sure: t("Remove your entry “{name}” from the chart?", { name: entry.name }) })
  );
}
