// Break-glass access. A patient's QR card leads here: give a reason, confirm, and the summary opens.

import { titleOf } from "../../chart.js";
import { isCutOff } from "../../cut-off.js";
import { h } from "../../dom.js";
import { choice, form, lines } from "../../forms.js";
import { isSelection } from "../../grant.js";
import { recordAddress } from "../../health/entry.js";
import { healthOf } from "../../health/load.js";
import { section, topicLinks } from "../../health/sections.js";
import { actions, buttonLink, callout, card, download, faint, link, row, rows } from "../../parts.js";
import { grantsFrom } from "../../sdk.js";
import { searchBox } from "../../search/box.js";
import { go } from "../../shell.js";
import { moment, t } from "../../texts.js";
import { Mistake } from "../../trouble.js";
import { bannerOf } from "./banner.js";

/** @import { Health } from "../../health/load.js" */
/** @import { Session } from "../../session.js" */

const OTHER = t("Another reason");
const REASONS = [
  t("Unconscious or unable to respond"),
  t("Confused or unable to consent"),
  t("Life-threatening, with no time to ask"),
  OTHER,
];

/** @param {Session} me @param {string} patient */
export async function page(me, patient, topic = "") {
  const hasCopies = me.portal.network.downtime;
  // A patient's card must also work at a hospital that is cut off.
  if (hasCopies && (await isCutOff())) {
    location.replace(`#/downtime/${patient}`);
    return { title: t("Downtime copy"), content: [] };
  }
  const [grants] = await Promise.all([
    me.person.forPatient(patient, (it) => grantsFrom(it, patient)),
    me.contracts.identity.get(patient),
  ]);
  const own = grants.filter(
    (it) => it.patient === patient && it.effect === "permit" && it.verbs.includes("read") && me.now() < it.until,
  );
  const emergency = own.find((it) => it.purposes.includes("ETREAT"));
  if (!emergency)
    return declaration(
      me,
      patient,
      own.some((it) => !isSelection(it)),
    );
  const [health, base] = [await healthOf(me, patient, "ETREAT"), `#/emergency/${patient}`];
  const { title, banner, warnings } = await bannerOf(health, health.records.length > 0);
  const chart = health.records.length
    ? [
        searchBox(health),
        topicLinks(base, topic, [["documents", t("Documents")]]),
        ...(topic === "documents" ? [documents(health)] : section({ health }, base, topic)),
      ]
    : [
        callout(
          "warn",
          t("No records are available for emergency access. That does not rule out allergies or medications."),
        ),
      ];
  const terms = [
    t("Emergency access until {moment}. The patient can see everything that you open.", {
      moment: moment(emergency.until),
    }),
    isSelection(emergency) && ` ${t("The patient has limited it to selected records.")}`,
  ];
  return { title, banner, wide: true, content: [faint(terms), warnings, ...chart] };
}

/** @param {Session} me @param {string} patient @param {boolean} hasConsent */
function declaration(me, patient, hasConsent) {
  /** @type {[string, string][]} */
  const options = REASONS.map((it) => [it, it]);
  const fields = [
    choice(t("Why can the patient not give consent?"), "situation", [["", t("Choose")], ...options], ""),
    lines(t("Details (optional)"), "reason", { required: false, rows: 2, maxlength: 2000 }),
    faint(
      t(
        "Access lasts four hours. The patient sees it, and it is put before a reviewer. Your reason is downloaded as a file: keep it for the auditor.",
      ),
    ),
  ];
  const declare = form(fields, t("Open the emergency summary"), async (typed) => {
    if (typed.text("situation") === OTHER && !typed.text("reason"))
      throw new Mistake(t("Describe the reason under Details."));
    const reason = [typed.text("situation"), typed.text("reason")].filter(Boolean).join(": ");
    const { grant, salt } = await me.person.consent.breakGlass(patient, reason).catch((error) => {
      // The refusal of a duplicate account names the one that has its records.
      const kept = error.code === "CR-CC-057" && /account ([0-9a-f]{32})/.exec(error.message)?.[1];
      return kept ? me.person.consent.breakGlass(kept, reason) : Promise.reject(error);
    });
    download(`emergency-${grant.id}.txt`, salt + reason);
    go(undefined, `#/emergency/${grant.patient}`);
  });
  const regular = card(
    hasConsent ? t("{name} already shares their chart with you", { name: me.nameOf(patient) }) : t("Not an emergency?"),
    actions(
      buttonLink(`#/patient/${patient}`, hasConsent ? t("Open chart") : t("Ask the patient for access"), {
        main: hasConsent,
      }),
    ),
  );
  const duringOutage =
    me.portal.network.downtime && link(`#/downtime/${patient}`, t("If this does not work, open the downtime copy"));
  const cards = [card(t("Read the chart without consent"), declare, duringOutage), regular];
  return { title: t("Emergency access"), content: hasConsent ? cards.reverse() : cards };
}

/** Titles cannot be read in an emergency, so the topics are the better way to find something. @param {Health} health */
function documents(health) {
  const outside = [
    ...new Set([...health.unstructured, ...health.records.filter((it) => !health.contents.get(it.id)?.content)]),
  ];
  const list = rows(
    outside,
    (it) => row(link(recordAddress(health, it.id), titleOf(it)), [health.me.authorOf(it)]),
    t("All records are included under the topics."),
  );
  return h("div", { class: "card" }, list);
}
