// One claim: its services, and who pays what and why. Opening it appears in the patient's access log.

import { downloadStatement, summaryOf } from "../../bills/statements.js";
import { claimName, deskOf, flagsOf, reasonsText, serviceName, stateOf } from "../../claim.js";
import { h } from "../../dom.js";
import { button } from "../../forms.js";
import { actions, callout, card, facts, faint, link, table } from "../../parts.js";
import { services } from "../../sdk/claims.js";
import { go } from "../../shell.js";
import { day, moment, money, t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Outcome } from "../../../../../sdk/javascript/src/claims/decisions.js" */
/** @import { Claim } from "../../model.js" */
/** @import { Desk, Paper } from "../../sdk/claims.js" */

/** @param {import("../../session.js").Session} me @param {string} plan @param {string} id */
export async function page(me, plan, id) {
  const desk = deskOf(me, plan);
  if (!desk) throw new Mistake(t("Import this claim's plan file under Plans first."));
  const claim = await desk.contract.get(id);
  const [{ lines, until }, outcome] = [await desk.open(claim), await desk.propose(claim)];
  const names = services(lines).map((codes) => codes.map((it) => serviceName(it.code)).join(", "));
  const details = facts([
    [t("Status"), stateOf(claim, summaryOf(outcome))],
    [t("Patient"), me.nameOf(claim.patient)],
    [t("Clinician"), `${me.nameOf(claim.practitioner)} · ${me.organisation(claim.provider)}`],
    [t("Date of service"), day(new Date(86_400_000 * until).toISOString().slice(0, 10))],
    [t("Submitted"), moment(claim.submitted)],
  ]);
  return {
    title: claimName(claim),
    wide: true,
    content: [
      actions(link("#/", t("All claims"))),
      claim.flags.length > 0 && callout("warn", flagsOf(claim)),
      h("div", { class: "card" }, details),
      card(t("Services"), shares(desk.paper, names, outcome), nextStep(desk, claim, outcome)),
    ],
  };
}

/** @param {Paper} paper @param {string[]} names of the services @param {Outcome} outcome */
function shares({ plan, decimals }, names, { lines, totals }) {
  const { currency } = plan.terms;
  const amounts = (/** @type {Outcome["totals"]} */ it) =>
    [it.submitted, it.insurer, it.patient, it.writeOff].map((minor) =>
      money(minor, currency, currency === "CARE" ? 2 : (decimals ?? 2)),
    );
  return table(
    t("Services"),
    [t("Service"), t("Billed"), t("Insurer's share"), t("Patient's share"), t("Written off")],
    [
      ...lines.map((it, at) => [[names[at], h("small", {}, reasonsText(it.reasons))], ...amounts(it)]),
      [t("Total"), ...amounts(totals)].map((it) => h("strong", {}, it)),
    ],
  );
}

/** @param {Desk} desk @param {Claim} claim @param {Outcome} outcome */
function nextStep(desk, claim, outcome) {
  if (claim.status === "adjudicated")
    return [
      faint(t("Send the statement to the patient and the hospital. They cannot see this result without it.")),
      actions(
        button(t("Download statement"), () => downloadStatement(outcome, desk.paper.plan.terms.currency), {
          main: true,
        }),
      ),
    ];
  const verb = summaryOf(outcome).reasons.includes("covered") ? t("Approve") : t("Confirm denial");
  return [
    faint(t("The amounts are calculated from the plan and cannot be edited.")),
    actions(button(verb, () => desk.decide(claim).then(() => go(t("Your decision was recorded."))), { main: true })),
  ];
}
