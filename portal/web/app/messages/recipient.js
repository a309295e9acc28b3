// Whose inbox a message goes to. It stays in the chart, where everybody with access can read it.

import { choice } from "../forms.js";
import { t } from "../texts.js";

/** @import { Session } from "../session.js" */

const EVERYBODY = "all";

/**
 * A field named "to". Nothing for staff, who write to the patient.
 * @param {Session} me @param {string[]} readers @param {(string | undefined)[]} likely the first who can read is preselected
 */
export function recipientField(me, readers, likely, isRequired = true) {
  const clinicians = readers.filter((id) => id !== me.id && !me.isCarer(id));
  if (me.role !== "patient" || !clinicians.length) return undefined;
  /** @type {[string, string][]} */
  const options = clinicians.map((id) => [id, me.nameOf(id)]);
  if (clinicians.length === 1) return choice(t("To"), "to", options);
  options.sort((a, b) => a[1].localeCompare(b[1])).push([EVERYBODY, t("All clinicians with access")]);
  const chosen = likely.find((id) => options.some(([value]) => value === id));
  return chosen || !isRequired
    ? choice(t("To"), "to", options, chosen ?? EVERYBODY)
    : choice(t("To"), "to", [["", t("Choose")], ...options], "");
}

/** @param {string} [value] of that field */
export const addresseeIn = (value) => (value && value !== EVERYBODY ? value : undefined);
