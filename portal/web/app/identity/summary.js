// The evidence about a patient as one identity, with what a clinician should know before relying on it.

import { facts, tag } from "../parts.js";
import { day, t } from "../texts.js";
import { isSameName } from "./matching.js";

/** @import { Session } from "../session.js" */
/** @import { Evidence, Source } from "./evidence.js" */
/** @typedef {ReturnType<typeof identityFrom>} Identity */
/** @typedef {Omit<Source, "record">} Named */

/** @type {Evidence} */
export const UNREAD = { confirmed: [], withdrawn: [], unreadable: [], isIncomplete: true };

/** An EHR may know only the year or the month. @param {string} [date] */
export const birthDay = (date = "") => (date.length === 10 ? day(date) : date);

/** @param {Named} source */
export const described = ({ name, birthDate }) =>
  birthDate ? t("{name}, born {day}", { name, day: birthDay(birthDate) }) : name;

/** @param {Named} source */
export const detailFacts = ({ name, birthDate, recordNumber }) =>
  facts([
    [t("Name"), name],
    [t("Date of birth"), birthDay(birthDate)],
    [t("Record number"), recordNumber],
  ]);

/** @param {boolean} isConfirmed */
export const statusTag = (isConfirmed) => (isConfirmed ? tag(t("Confirmed"), "good") : tag(t("Not confirmed"), "warn"));

/** @param {Named} one @param {Named} other */
export function differ(one, other) {
  const [a, b] = [one.birthDate ?? "", other.birthDate ?? ""];
  return !isSameName(one.name, other.name) || !(a.startsWith(b) || b.startsWith(a));
}

/** The reader's own hospital comes first. @param {Session} me @param {Evidence} evidence */
const ranked = (me, { confirmed }) =>
  [...confirmed].sort((a, b) => Number(b.org === me.person.org) - Number(a.org === me.person.org));

/** @param {Session} me @param {Evidence} evidence @returns {Source | undefined} */
export const leadingSource = (me, evidence) => ranked(me, evidence)[0] ?? evidence.claimed;

/** @param {Session} me @param {string} id @param {Evidence} evidence */
export function identityFrom(me, id, evidence) {
  const [confirmed, leading] = [ranked(me, evidence), leadingSource(me, evidence)];
  const agreeing = confirmed.filter((it) => !differ(it, confirmed[0]));
  const numbered = agreeing.find((it) => it.recordNumber);
  const issuer = numbered && numbered.org !== me.person.org ? ` (${me.organisation(numbered.org)})` : "";
  return {
    id,
    name: leading?.name ?? me.nameOf(id),
    /** Every name that a search should find. */
    names: [...confirmed, evidence.claimed].flatMap((it) => it?.name ?? []),
    birthDate: leading?.birthDate ?? agreeing.find((it) => it.birthDate)?.birthDate,
    recordNumber: numbered && `${numbered.recordNumber}${issuer}`,
    confirmedBy: [...new Set(agreeing.map((it) => me.organisation(it.org)))],
    warnings: warningsOf(me, evidence),
    isIncomplete: evidence.isIncomplete,
    /** Otherwise a hospital may have confirmed the patient in a record that is closed to this reader. */
    isWhollyRead: !evidence.isIncomplete && evidence.unreadable.length === 0,
  };
}

/** @param {Session} me @param {Evidence} evidence */
function warningsOf(me, evidence) {
  const [[leading, ...others], { claimed, withdrawn, unreadable, isIncomplete }] = [ranked(me, evidence), evidence];
  const of = (/** @type {string} */ org) => ({ hospital: me.organisation(org) });
  const warnings = [
    ...others
      .filter((it) => differ(it, leading))
      .map((it) =>
        t("{hospital} has this patient on file as {person}. Check that all records are about the same person.", {
          ...of(it.org),
          person: described(it),
        }),
      ),
    ...withdrawn.map((org) =>
      t("{hospital} has withdrawn its confirmation. Its records may be about somebody else.", of(org)),
    ),
    ...unreadable.map((org) => t("The details that {hospital} confirmed are not available to you.", of(org))),
  ];
  if (leading && claimed && differ(claimed, leading))
    warnings.push(t("The patient entered different details: {person}.", { person: described(claimed) }));
  if (isIncomplete) warnings.push(t("The patient's identity could not be fully checked."));
  return [...new Set(warnings)];
}
