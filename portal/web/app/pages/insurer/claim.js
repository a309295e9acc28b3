// One claim: what was done, and who pays what and why. Showing it stands in the patient's trail.

import { claimName, deskOf, flagsOf, serviceName, stateOf } from "../../claim.js";
import { h } from "../../dom.js";
import { button } from "../../forms.js";
import { actions, card, facts, row, rows } from "../../parts.js";
import { services } from "../../sdk/claims.js";
import { go } from "../../shell.js";
import { day, moment, money, t } from "../../texts.js";
import { Mistake } from "../../trouble.js";
import { said } from "../../words.js";

const REASONS = {
  late: t("handed in too late"),
  excluded: t("left out by the plan"),
  notCovered: t("not in the plan"),
  outside: t("outside the plan's hospitals"),
  unauthorised: t("not authorised beforehand"),
  covered: t("covered"),
  aboveAllowed: t("more than the plan allows"),
  copay: t("fixed part of the patient"),
  deductible: t("deductible"),
  coinsurance: t("share of the patient"),
  maximum: t("the patient's yearly maximum is reached"),
};

/** @param {import("../../session.js").Session} me @param {string} plan @param {string} id */
export async function page(me, plan, id) {
  const desk = deskOf(me, plan);
  if (!desk) throw new Mistake(t("Some claims need their plan's file on this device."));
  const claim = await desk.contract.get(id);
  const [{ lines, until }, { lines: shares, totals }] = [await desk.open(claim), await desk.propose(claim)];
  const { currency } = desk.paper.plan.terms;
  const sum = (/** @type {number} */ minor) =>
    money(minor, currency, currency === "CARE" ? 2 : (desk.paper.decimals ?? 2));
  const lineRow = (/** @type {[number, typeof lines]} */ [at, codes]) =>
    row(
      codes.map((it) => serviceName(it.code)).join(", "),
      shares[at].reasons.map((it) => said(REASONS, it)),
      h("strong", {}, sum(shares[at].submitted)),
    );
  const decide = () => desk.decide(claim).then(() => go(t("Decided."), "#/"));
  return {
    title: claimName(claim),
    content: [
      actions(stateOf(claim)),
      claim.flags.length > 0 && h("div", { class: "notice bad" }, flagsOf(claim)),
      card(t("Services"), rows([...services(lines).entries()], lineRow, "")),
      card(
        t("Who pays"),
        facts([
          [t("The insurer"), sum(totals.insurer)],
          [t("The patient"), sum(totals.patient)],
          [t("Written off"), sum(totals.writeOff)],
        ]),
        claim.status !== "adjudicated" && actions(button(t("Decide so"), decide, { main: true })),
      ),
      h(
        "div",
        { class: "card" },
        facts([
          [t("Patient"), me.nameOf(claim.patient)],
          [t("Clinician"), `${me.nameOf(claim.practitioner)} · ${me.organisation(claim.provider)}`],
          [t("Date"), day(new Date(86_400_000 * until).toISOString().slice(0, 10))],
          [t("Added"), moment(claim.submitted)],
        ]),
      ),
    ],
  };
}
