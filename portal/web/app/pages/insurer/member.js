// One member's cover: what is left of the deductible, and renewal, plan change and termination.

import { datesOf } from "../../claim.js";
import { deskOf, desksOf, memberName } from "../../claims/desks.js";
import { benefitFacts } from "../../claims/explanation.js";
import { planName } from "../../claims/names.js";
import { inPlainWords } from "../../claims/refusals.js";
import { choice, field, form } from "../../forms.js";
import { actions, card, faint, folded, link, row, rows } from "../../parts.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Enrolment } from "../../model.js" */
/** @import { Desk } from "../../sdk/claims.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me @param {string} plan @param {string} patient */
export async function page(me, plan, patient) {
  const desk = deskOf(me, plan);
  if (!desk) throw new Mistake(t("Create a plan, or import the file of an existing one."));
  await me.learnNames();
  const [benefits, covers] = await Promise.all([desk.members.eligibility(patient), desk.contract.coverage(patient)]);
  const coverRow = (/** @type {Enrolment} */ it) => {
    const paper = deskOf(me, it.plan)?.paper;
    return row(datesOf(it.from, it.until), [paper && planName(me, paper)]);
  };
  return {
    title: await memberName(me, plan, patient),
    content: [
      actions(link("#/members", t("Back to members"))),
      card(t("Insurance cover"), benefitFacts(me, benefits)),
      covers.length > 0 && [
        card(t("Periods of cover"), rows(covers, coverRow, "")),
        changes(me, desk, covers[covers.length - 1]),
      ],
    ],
  };
}

/** @param {Session} me @param {Desk} desk @param {Enrolment} latest */
function changes(me, { members, paper }, { member, plan }) {
  const saved = (/** @type {Promise<unknown>} */ change) =>
    change.then(() => go(t("The cover was updated. Any affected claims return to review.")), inPlainWords);
  const lastDay = () => field(t("Last day of cover"), "until", { type: "date" });
  const kept = () => faint(t("What the member has paid towards the deductible still counts in this benefit year."));
  const others = desksOf(me)
    .map((it) => it.paper)
    .filter((it) => it.circle === paper.circle && it.plan.id !== plan);
  const moving = [
    choice(
      t("New plan"),
      "which",
      others.map((it) => [it.plan.id, planName(me, it)]),
    ),
    field(t("First day"), "from", { type: "date" }),
    kept(),
  ];
  const ending = [lastDay(), faint(t("Claims for later days are decided again, and their payments are reclaimed."))];
  return [
    folded(
      t("Renew cover"),
      form([lastDay(), kept()], t("Renew cover"), ({ text }) => saved(members.renew(member, text("until")))),
    ),
    others.length > 0 &&
      folded(
        t("Change plan"),
        form(moving, t("Change plan"), ({ text }) => saved(members.changePlan(member, text("which"), text("from")))),
      ),
    folded(
      t("End cover"),
      form(ending, t("End cover"), ({ text }) => saved(members.terminate(member, text("until")))),
    ),
  ];
}
