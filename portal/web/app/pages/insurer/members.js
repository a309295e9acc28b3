// An insurer's members, as the ledger has them.

import { datesOf } from "../../claim.js";
import { desksOf, memberName } from "../../claims/desks.js";
import { planName } from "../../claims/names.js";
import { inPlainWords } from "../../claims/refusals.js";
import { explained } from "../../explained.js";
import { choice, field, form } from "../../forms.js";
import { patientField, patientFrom } from "../../identity/patient-field.js";
import { longTable } from "../../long-table.js";
import { buttonLink, card, deferred, empty, faint, folded, link } from "../../parts.js";
import { go } from "../../shell.js";
import { isoDay, t } from "../../texts.js";

/** @import { Desk } from "../../sdk/claims.js" */
/** @import { Session } from "../../session.js" */

const COVER_SECONDS = 364 * 86_400;

/** @param {Session} me */
export async function page(me) {
  await me.learnNames();
  const desks = desksOf(me);
  const none = empty(
    "shield",
    t("No plans yet"),
    t("Create a plan, or import the file of an existing one."),
    buttonLink("#/plans", t("Manage plans")),
  );
  return {
    title: t("Members"),
    content: desks.length
      ? [folded(t("Enrol a patient"), enrolling(me, desks)), await Promise.all(desks.map((it) => memberCard(me, it)))]
      : [none],
  };
}

/** @param {Session} me @param {Desk} desk */
async function memberCard(me, { members, paper }) {
  const covers = (await members.list()).filter((it) => it.from <= it.until).sort((a, b) => a.until - b.until);
  const list = longTable(t("Members"), [t("Patient"), t("Period of cover")], covers, (it) => [
    deferred(memberName(me, it.plan, it.member).then((name) => link(`#/member/${it.plan}/${it.member}`, name))),
    datesOf(it.from, it.until),
  ]);
  return card(planName(me, paper), covers.length ? list : faint(t("This plan has no members yet.")));
}

/** @param {Session} me @param {Desk[]} desks */
function enrolling(me, desks) {
  const fields = [
    choice(
      t("Plan"),
      "which",
      desks.map((it, at) => [`${at}`, planName(me, it.paper)]),
    ),
    patientField(me, t("Patient"), "id"),
    field(t("First day"), "from", { type: "date", value: isoDay(me.now()) }),
    field(t("Last day of cover"), "until", { type: "date", value: isoDay(me.now() + COVER_SECONDS) }),
    field(
      t("Member number (optional)"),
      "number",
      { required: false },
      t("Accounts with the same number are treated as one person, with one deductible."),
    ),
  ];
  const unknown = explained(
    "CR-CC-030",
    t("This patient has not given you access yet. They can do so on their Bills page."),
  );
  return form(fields, t("Enrol"), async ({ text }) => {
    const [{ members }, patient] = [desks[Number(text("which"))], await patientFrom(me, text("id"))];
    await members
      .enrol(patient, text("from"), text("until"), { memberNumber: text("number") })
      .catch(inPlainWords)
      .catch(unknown);
    go(t("The patient is enrolled."));
  });
}
