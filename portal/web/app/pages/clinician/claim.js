// A hospital's claim: the insurer's decision, and the ways to correct, appeal or void it.

import { unlessUnadopted } from "../../../../../sdk/javascript/src/claims/queries.js";
import { claimName, isFinal, serviceName } from "../../claim.js";
import { billFields, billWithoutCodes } from "../../claims/bill-form.js";
import { claimFacts, historyCard, lineTable } from "../../claims/explanation.js";
import { copyOf, submit } from "../../claims/filing.js";
import { button, form, lines } from "../../forms.js";
import { actions, callout, card, download, faint, folded, link } from "../../parts.js";
import { appealClaim, atPlan, explanation, statedLines, voidClaim } from "../../sdk/claims.js";
import { randomId } from "../../sdk.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Claim, ClaimExplanation } from "../../model.js" */
/** @import { Bill, Paper } from "../../sdk/claims.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me @param {string} plan @param {string} id */
export async function page(me, plan, id) {
  const paper = me.kept.plans?.find((it) => it.plan.id === plan);
  if (!paper) throw new Mistake(t("Import this claim's plan file first."));
  const entry = await atPlan(me.person, paper).contracts.claims.claimEntry(id);
  const { claim, state } = entry;
  const [known, copy, stated] = await Promise.all([
    explanation(me.person, paper, claim).catch(unlessUnadopted),
    copyOf(me, claim),
    statedLines(me.person, paper, claim),
  ]);
  const [title, isLive] = [claimName(claim, known), state !== "voided" && state !== "closed"];
  return {
    title,
    wide: true,
    content: [
      actions(link(`#/billing/${claim.patient}`, t("All claims"))),
      claimFacts(me, entry, known),
      known
        ? card(t("Services"), lineTable(known, { names: copy?.items.map((it) => serviceName(it.code ?? "")), stated }))
        : callout("warn", t("The amounts of this claim are not available here. Ask the insurer for them.")),
      folded(t("Correct this claim"), correcting(me, paper, claim, known, copy)),
      isLive && isFinal(entry) && folded(t("Appeal the decision"), appealing(me, paper, claim, title)),
      isLive && folded(t("Void this claim"), voiding(me, paper, claim)),
      known && historyCard(me, known),
    ],
  };
}

/** @param {Session} me @param {Paper} paper @param {Claim} claim @param {ClaimExplanation} [known] @param {Bill} [copy] */
function correcting(me, paper, claim, known, copy) {
  const { fields, read } = billFields(me, paper, copy ?? (known && billWithoutCodes(known)));
  const notes = [
    faint(t("The correction replaces the whole claim. The insurer decides again and settles the difference.")),
    !copy &&
      callout(
        "warn",
        t(
          "Your account has no copy of this claim. Enter its codes, modifiers, diagnoses and any other insurer's payment again.",
        ),
      ),
  ];
  return form([notes, fields], t("Submit correction"), (typed) =>
    submit(me, paper, claim.patient, { ...read(typed), claim: claim.id, requests: copy?.requests }),
  );
}

/** @param {Session} me @param {Paper} paper @param {Claim} claim @param {string} name */
const appealing = (me, paper, { id }, name) =>
  form([lines(t("Grounds for the appeal"), "grounds")], t("Submit appeal"), async ({ text }) => {
    // The ledger gets the letter's hash. The random line keeps a short letter from being guessed.
    const letter = `${name}\n\n${text("grounds")}\n\n${randomId()}\n`;
    await appealClaim(me.person, paper, id, letter);
    download(`appeal-${id.slice(0, 8)}.txt`, letter);
    go(t("Appeal submitted. Your grounds were downloaded: send that file to the insurer."));
  });

/** @param {Session} me @param {Paper} paper @param {Claim} claim */
function voiding(me, paper, { id, patient }) {
  const cancel = () => voidClaim(me.person, paper, patient, { claim: id }).then(() => go(t("This claim is void.")));
  return [
    faint(t("The patient will owe nothing for it. Any payment is deducted from the insurer's next one.")),
    actions(button(t("Void claim"), cancel, { sure: t("Void this claim?") })),
  ];
}
