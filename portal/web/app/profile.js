// The name and date of birth that a patient gives. They are an encrypted record like any other.

import { hasCome, isDay } from "../../../sdk/javascript/src/formats/date.js";
import { chartOf, PROFILE } from "./chart.js";
import { field } from "./forms.js";
import { utf8 } from "./sdk.js";
import { t } from "./texts.js";
import { Mistake } from "./trouble.js";

/** @import { Typed } from "./forms.js" */
/** @import { Session } from "./session.js" */
/** @typedef {{ name: string, birthDate: string }} Profile */

const EARLIEST_BIRTH = "1900-01-01";

/** @param {string | undefined} value @param {string} help */
export const nameField = (value, help) =>
  field(t("Full name"), "name", { autocomplete: "name", maxlength: 200, dir: "auto", value }, help);

/** @param {Partial<Profile>} profile */
export const profileFields = ({ name, birthDate }) => [
  nameField(
    name,
    t(
      "People you share your records with or book a visit with can see your name and date of birth. So can an authorised clinician in an emergency.",
    ),
  ),
  field(t("Date of birth"), "birthDate", { type: "date", min: EARLIEST_BIRTH, value: birthDate }),
];

/** @param {Typed} typed */
export function typedName(typed) {
  const name = typed
    .text("name")
    .replace(/[\s\p{Cc}]+/gu, " ")
    .trim();
  if (!name) throw new Mistake(t("Enter your name."));
  return name;
}

/** @param {Typed} typed @returns {Profile} */
export function typedProfile(typed) {
  const birthDate = typed.text("birthDate");
  if (!isDay(birthDate) || !hasCome(birthDate, Date.now() / 1000))
    throw new Mistake(t("Check your date of birth. It cannot be in the future."));
  return { name: typedName(typed), birthDate };
}

/** The newest first. There are several after an interrupted change. @param {Session} me */
const profileRecords = async (me) =>
  (await chartOf(me, me.id))
    .filter((it) => it.card?.kind === PROFILE && it.author === me.id)
    .sort((a, b) => b.created - a.created);

/** @param {Session} me @returns {Promise<Partial<Profile>>} */
export async function profileOf(me) {
  const card = (await profileRecords(me)).find((it) => it.status === "active")?.card;
  return { name: card?.title, birthDate: card?.date };
}

/** Replaces earlier profiles. @param {Session} me @param {Profile} profile */
export async function saveProfile(me, { name, birthDate }) {
  const earlier = await profileRecords(me);
  const patient = utf8(JSON.stringify({ resourceType: "Patient", name: [{ text: name }], birthDate }));
  await me.person.records.add(patient, { card: { title: name, kind: PROFILE, date: birthDate } });
  for (const { id } of earlier) await me.person.records.erase(id);
  await me.remember({ name });
}
