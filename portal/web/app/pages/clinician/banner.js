// The patient banner, which stays in view on every page of a chart.

import { h } from "../../dom.js";
import { ageOn } from "../../health/age.js";
import { healthOf } from "../../health/load.js";
import { shownName } from "../../health/names.js";
import { gapsIn } from "../../health/notices.js";
import { currentOf, TOPICS } from "../../health/topics.js";
import { identitiesOf, identityOf } from "../../identity.js";
import { actions, callout, link, tag } from "../../parts.js";
import { apart, isoDay, locale, t, writtenDay } from "../../texts.js";
import { said } from "../../words.js";

/** @import { Child } from "../../dom.js" */
/** @import { Health } from "../../health/load.js" */
/** @import { PatientConfirmation, Purpose } from "../../model.js" */
/** @import { Session } from "../../session.js" */

/** Further allergies are counted, so that the banner leaves room for the chart. */
const ALLERGIES_SHOWN = 4;
const KIN_SHOWN = 2;
const SEXES = { female: t("Female"), male: t("Male"), other: t("Other sex") };

/** @param {Health} health @param {boolean} mayRead whether the caller has access to the clinical records @param {Promise<PatientConfirmation[]>} [confirming] if already asked for */
export async function bannerOf(health, mayRead, confirming) {
  const { me, patient, chart, purpose } = health;
  const identity = await identityOf(me, patient, health, purpose, confirming);
  const { deceased, gender } = chart.patient;
  const sex = Object.hasOwn(SEXES, gender ?? "") ? said(SEXES, gender) : mayRead && t("Sex not recorded");
  const kin = chart.kin.slice(0, KIN_SHOWN).map(apart).join("; ");
  return bannerFrom(
    identity.names.length || !mayRead ? identity : { ...identity, name: t("Patient (name not available)") },
    { age: ageText(identity.birthDate, deceased, me.now()), sex, isShared: health.records.length > 0 },
    deceased && tag(deceased === true ? t("Deceased") : t("Died {day}", { day: writtenDay(deceased) }), "danger"),
    kin && h("span", {}, t("Next of kin: {names}", { names: kin })),
    allergyRow(health, mayRead),
  );
}

/** @param {Health} health */
export const allergyRow = (health, mayRead = true) =>
  actions(h("strong", {}, `${t("Allergies")}:`), mayRead ? allergyTags(health) : tag(t("Not shared with you"), "warn"));

/**
 * The banner above one record. It links to the allergies, because listing them would open and log the whole chart.
 * In an emergency only the chart identifies the patient, and the summary has already opened it.
 * @param {Session} me @param {string} patient @param {Purpose} purpose
 */
export async function recordBanner(me, patient, purpose) {
  if (purpose === "ETREAT") return bannerOf(await healthOf(me, patient, purpose), true);
  const records = await me.readableOf(patient);
  const [identity] = await identitiesOf(me, new Map([[patient, records]]));
  return bannerFrom(
    identity,
    { isShared: records.length > 0 },
    actions(link(`#/patient/${patient}/allergies`, t("Show allergies"))),
  );
}

/** @param {Awaited<ReturnType<typeof identityOf>>} identity @param {{ age?: string | false, sex?: string | false, isShared: boolean }} known @param {Child[]} clinical */
function bannerFrom({ name, birthDate, recordNumber, confirmedBy, warnings }, { age, sex, isShared }, ...clinical) {
  const banner = h(
    "div",
    { class: "banner" },
    h(
      "span",
      {},
      birthDate ? t("Born {day}", { day: writtenDay(birthDate) }) : t("Date of birth unknown"),
      age && ` (${age})`,
    ),
    sex && h("span", {}, sex),
    h("span", {}, recordNumber ? t("Record no. {number}", { number: recordNumber }) : t("No record number")),
    confirmedBy.length
      ? tag(t("Confirmed by {names}", { names: confirmedBy.join(", ") }), "good")
      : tag(isShared ? t("Not confirmed") : t("Identity not shared"), "warn"),
    ...clinical,
  );
  return { title: name, banner, warnings: warnings.map((it) => callout("warn", it)) };
}

/** @param {Health} health */
function allergyTags(health) {
  const open = currentOf(health.chart.allergies);
  // Here there is no fold, and a clinician can look a code up.
  const names = [...new Set(open.filter((it) => !it.isDenial).map((it) => (it.hasOnlyCode ? it.name : shownName(it))))];
  const hasEarlier = health.chart.allergies.some((entry) => entry.phase === "past" && !entry.isDenial);
  const none = hasEarlier ? t("None current") : t("None recorded");
  return [
    names.slice(0, ALLERGIES_SHOWN).map((it) => tag(it, "danger")),
    names.length > ALLERGIES_SHOWN && tag(t("{count} more", { count: names.length - ALLERGIES_SHOWN }), "danger"),
    !names.length && tag(open.find((it) => !it.isPlaceholder)?.name ?? none, "plain"),
    gapsIn(health, TOPICS.allergies.types).length > 0 && tag(t("May be incomplete"), "warn"),
  ];
}

/** At death, if the patient has died. @param {string | undefined} born @param {string | true | undefined} died @param {number} now */
function ageText(born, died, now) {
  const age = born && died !== true && ageOn(born, died?.slice(0, 10) ?? isoDay(now));
  return age && new Intl.NumberFormat(locale, { style: "unit", unit: age[1], unitDisplay: "long" }).format(age[0]);
}
