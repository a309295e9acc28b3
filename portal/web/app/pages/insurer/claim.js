// One claim: who pays what and why, and the insurer's next steps. Opening it appears in the patient's access log.

import { isAbout } from "../../../../../sdk/javascript/src/claims/batch.js";
import { claimName, flagsOf, isFinal, serviceNames } from "../../claim.js";
import { deskOf, memberName } from "../../claims/desks.js";
import { claimFacts, historyCard, lineTable } from "../../claims/explanation.js";
import { inPlainWords, plainly } from "../../claims/refusals.js";
import { box, button, form, lines } from "../../forms.js";
import { actions, callout, card, faint, folded, link } from "../../parts.js";
import { statedLines } from "../../sdk/claims.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";
import { Mistake, told } from "../../trouble.js";

/** @import { ClaimEntry, ClaimExplanation } from "../../model.js" */
/** @import { Desk } from "../../sdk/claims.js" */
/** @import { CarecordError } from "../../sdk.js" */

const REASON_MAX = 400;

/** @param {import("../../session.js").Session} me @param {string} plan @param {string} id */
export async function page(me, plan, id) {
  const desk = deskOf(me, plan);
  if (!desk) throw new Mistake(t("Import this claim's plan file first."));
  await me.learnNames();
  const unreviewed = await desk.review();
  const entry = await desk.contract.claimEntry(id);
  const { claim } = entry;
  await memberName(me, plan, claim.patient);
  /** A claim that cannot be previewed can still be denied or put on hold. @type {HTMLElement[]} */
  const problems = [];
  const note = (/** @type {CarecordError} */ error) => void problems.push(callout("warn", told(plainly(error))));
  for (const { item, error } of unreviewed) if (item === claim.patient) note(error);
  const coded = await desk.linesIfAllowed(claim).catch(note);
  const present = await desk.explanation(claim).catch(note);
  const noteOrHold = (/** @type {CarecordError} */ error) =>
    isAbout(error, "/hold") ? void problems.push(held(desk, entry, error)) : note(error);
  const { external } = desk.paper;
  if (external && entry.waiting) problems.push(faint(t("Your own claims system decides the claims of this plan.")));
  const stated = await statedLines(me.person, desk.paper, claim).catch(note);
  const preview = entry.waiting && present && !external ? await desk.preview(claim).catch(noteOrHold) : undefined;
  const shown = preview ?? present;
  return {
    title: claimName(claim, present),
    wide: true,
    content: [
      actions(link("#/", t("All claims")), link(`#/member/${plan}/${claim.patient}`, t("Insurance cover"))),
      problems,
      claim.flags.length > 0 && callout("warn", flagsOf(claim)),
      claimFacts(me, entry, present),
      shown &&
        card(
          preview ? t("Preview of the decision") : t("Services"),
          lineTable(shown, { names: coded && serviceNames(coded), isPreview: Boolean(preview), stated }),
          !coded && faint(t("The service codes are not available to you.")),
          preview && confirming(desk, preview),
        ),
      otherSteps(desk, entry),
      present && historyCard(me, present),
    ],
  };
}

const recorded = (/** @type {Promise<unknown>} */ step) =>
  step.then(() => go(t("Your decision was recorded.")), inPlainWords);

const reason = (required = true) => [
  lines(t("Reason"), "reason", { required, maxlength: REASON_MAX }),
  faint(t("The patient and the hospital can read this.")),
];

/** @param {Desk} desk @param {ClaimEntry} entry @param {CarecordError} error */
const held = (desk, { claim }, error) =>
  card(
    t("This claim needs your review"),
    callout("warn", error.message.replace(/^.*the claim is held: /, "")),
    form(reason(), t("Release for a decision"), ({ text }) => recorded(desk.release(claim, text("reason")))),
  );

/** @param {Desk} desk @param {ClaimExplanation} preview */
function confirming(desk, { entry, lines }) {
  const verb = lines.some((it) => it.reasons.includes("covered")) ? t("Approve") : t("Confirm denial");
  const decide = async () => {
    if ((await desk.contract.claimEntry(entry.claim.id)).version === entry.version)
      return recorded(desk.decide(entry.claim));
    go(t("The hospital has corrected this claim in the meantime. Review it again."));
  };
  return [
    faint(t("The amounts are calculated from the plan and cannot be edited.")),
    actions(button(verb, decide, { main: true })),
  ];
}

/** @param {Desk} desk @param {ClaimEntry} entry */
function otherSteps(desk, entry) {
  const { claim, state } = entry;
  if (state === "voided" || state === "closed") return [];
  const reopening = form(reason(false), t("Reopen"), ({ text }) => recorded(desk.reopen(claim, text("reason"))));
  const pending = form(reason(), t("Put on hold"), ({ text }) => recorded(desk.pend(claim, text("reason"))));
  const denying = form([reason(), box(t("The hospital may bill the patient"), "member")], t("Deny"), ({ text, has }) =>
    recorded(desk.deny(claim, text("reason"), { memberPays: has("member") })),
  );
  return [
    (isFinal(entry) || state === "pended") && folded(t("Reopen this claim"), reopening),
    state !== "pended" && state !== "denied" && folded(t("Put this claim on hold"), pending),
    state !== "denied" && folded(t("Deny this claim"), denying),
  ];
}
