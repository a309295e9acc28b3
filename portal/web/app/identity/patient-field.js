// A form field that names a patient by their card, their short code or, for hospital staff, their record number.

import { unlessAbsent } from "../../../../sdk/javascript/src/health/refusals.js";
import { h } from "../dom.js";
import { field } from "../forms.js";
import { actions } from "../parts.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { request } from "./confirming.js";
import { accountIn, isRecordNumber, shortCodeIn } from "./matching.js";
import { explain } from "./refusals.js";
import { scanButton } from "./scanner.js";

/** @import { Session } from "../session.js" */

/** @param {Session} me */
const knowsNumbers = (me) =>
  ["practitioner", "hospital-admin", "auditor"].includes(me.role) && me.person.org === me.portal.network.organisation;

/** @param {Session} me */
const helpFor = (me) =>
  knowsNumbers(me)
    ? t("Scan the patient's QR card, or enter their short code, their account ID or your hospital's record number.")
    : t(
        "Scan their QR card, or enter the short code or card link from their page “Patient card”. Their account ID works too.",
      );

/** @param {Session} me @param {string} label @param {string} name */
export function patientField(me, label, name) {
  const labelled = field(label, name, { spellcheck: "false", maxlength: 300 }, helpFor(me));
  const scan = scanButton((value) => Object.assign(labelled.querySelector("input") ?? {}, { value }));
  return h("div", { class: "stack" }, labelled, scan && actions(scan));
}

/** The id of the patient whom the field names. @param {Session} me @param {string} typed */
export async function patientFrom(me, typed) {
  const id = accountIn(typed) ?? (await lookedUp(me, typed));
  const account = await me.contracts.identity.get(id).catch(unlessAbsent);
  if (account?.role !== "patient") throw new Mistake(t("This card does not belong to a patient in this network."));
  return id;
}

/** @param {Session} me @param {string} typed @returns {Promise<string>} */
async function lookedUp(me, typed) {
  const code = shortCodeIn(typed);
  if (!code && !(knowsNumbers(me) && isRecordNumber(typed))) throw new Mistake(helpFor(me));
  const found = await (code ? request(me, "resolve", { code }) : request(me, "find", { number: typed })).catch(explain);
  if (found) return found.patient;
  throw new Mistake(
    code
      ? t(
          "This short code is wrong or has expired. For an account at another organisation's portal, use the QR card or card link.",
        )
      : t("No account is linked to this record number. The patient may still have one: ask for their QR card."),
  );
}
