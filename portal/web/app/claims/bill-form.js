// The form for a new or a corrected claim.

import { dayText } from "../../../../sdk/javascript/src/claims/days.js";
import { serviceCode } from "../circles.js";
import { h } from "../dom.js";
import { amount, box, countField, field } from "../forms.js";
import { actions } from "../parts.js";
import { isoDay, t } from "../texts.js";

/** @import { Typed } from "../forms.js" */
/** @import { ClaimExplanation } from "../model.js" */
/** @import { Bill, Paper } from "../sdk/claims.js" */
/** @import { Session } from "../session.js" */

export const UNITS_MAX = 10_000;

/** Everything but the codes, which the ledger does not have. @param {ClaimExplanation} explanation @returns {Bill} */
export const billWithoutCodes = ({ lines, totals, entry }) => ({
  items: lines.map(({ from, until, units, amounts }) => ({
    from: typeof from === "number" ? dayText(from) : "",
    until: typeof until === "number" && until !== from ? dayText(until) : undefined,
    units: units || 1,
    charge: amounts.submitted,
  })),
  otherPayer: totals.otherPayer ? { paid: totals.otherPayer } : undefined,
  payee: entry.payee === entry.claim.patient ? "member" : undefined,
});

/** The fields, and a function that reads them. @param {Session} me @param {Paper} paper @param {Bill} [earlier] */
export function billFields(me, paper, earlier) {
  const [list, decimals] = [h("div", { class: "stack" }), paper.decimals ?? 2];
  const shown = (/** @type {number | undefined} */ minor) =>
    minor === undefined ? undefined : (minor / 10 ** decimals).toFixed(decimals);
  const minor = (/** @type {string} */ typed) => Number(amount(typed, decimals));
  let count = 0;
  const add = (/** @type {Partial<Bill["items"][0]>} */ item = { from: isoDay(me.now()) }) => {
    const charge = field(t("Amount in {currency}", { currency: paper.billed }), `charge-${++count}`, {
      inputmode: "decimal",
      value: shown(item.charge),
    });
    return list.appendChild(serviceFields(count, item, charge, () => more.focus()));
  };
  const more = h("button", { type: "button", click: () => add().querySelector("input")?.focus() }, t("Add a service"));
  for (const item of earlier?.items ?? [undefined]) add(item);
  const optional = { required: false, inputmode: "decimal" };
  const payment = h(
    "details",
    { open: Boolean(earlier?.otherPayer || earlier?.payee) },
    h("summary", {}, t("Other insurer or payee")),
    h(
      "div",
      { class: "stack" },
      field(t("Amount that another insurer paid first"), "other", {
        ...optional,
        value: shown(earlier?.otherPayer?.paid),
      }),
      field(t("Amount that it left for the patient"), "remaining", {
        ...optional,
        value: shown(earlier?.otherPayer?.remaining),
      }),
      box(t("Pay the patient instead of the hospital"), "member", earlier?.payee === "member"),
    ),
  );
  /** @param {Typed} typed @returns {Bill} */
  const read = (typed) => {
    const numbers = Array.from({ length: count }, (_, at) => at + 1).filter((it) => typed.has(`code-${it}`));
    const [paid, remaining] = [typed.text("other"), typed.text("remaining")];
    return {
      items: numbers.map((it) => itemIn((name) => typed.text(`${name}-${it}`), minor)),
      otherPayer:
        paid || remaining ? { paid: minor(paid), remaining: remaining ? minor(remaining) : undefined } : undefined,
      payee: typed.has("member") ? "member" : undefined,
    };
  };
  return { fields: [list, actions(more), payment], read };
}

/** @param {number} number @param {Partial<Bill["items"][0]>} item @param {HTMLElement} charge @param {() => void} removed */
function serviceFields(number, { code, from, until, units = 1, modifiers = [], diagnoses = [] }, charge, removed) {
  const remove = () => {
    whole.remove();
    removed();
  };
  const whole = h(
    "fieldset",
    { class: "claim-service" },
    h("legend", {}, t("Service {number}", { number })),
    field(
      t("Service code"),
      `code-${number}`,
      { value: code },
      t("A SNOMED CT code, or another code with its system, such as cpt|99213"),
    ),
    field(t("Date of service"), `day-${number}`, { type: "date", value: from }),
    charge,
    h(
      "details",
      { open: Boolean(until || units > 1 || modifiers.length || diagnoses.length) },
      h("summary", {}, t("Units, modifiers and diagnoses")),
      h(
        "div",
        { class: "stack" },
        countField(t("Number of units"), `units-${number}`, units, 1, UNITS_MAX),
        field(t("Last day of service"), `until-${number}`, { type: "date", required: false, value: until }),
        field(
          t("Modifiers"),
          `modifiers-${number}`,
          { required: false, value: modifiers.join(", ") },
          t("Such as LT or RT, separated by commas"),
        ),
        field(
          t("Diagnosis codes"),
          `diagnoses-${number}`,
          { required: false, value: diagnoses.join(", ") },
          t("Separated by commas"),
        ),
      ),
    ),
    actions(h("button", { type: "button", click: remove }, t("Remove service {number}", { number }))),
  );
  return whole;
}

/** @param {(name: string) => string} text @param {(typed: string) => number} minor */
function itemIn(text, minor) {
  const list = (/** @type {string} */ name) =>
    text(name)
      .split(/[\s,;]+/)
      .filter(Boolean);
  return {
    code: serviceCode(text("code")),
    from: text("day"),
    until: text("until") || undefined,
    charge: minor(text("charge")),
    units: Number(text("units")),
    modifiers: list("modifiers"),
    diagnoses: list("diagnoses").map(serviceCode),
  };
}
