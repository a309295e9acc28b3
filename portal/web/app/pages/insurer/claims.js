// An insurer's claims, on the channel and in its circles, by what they wait for.

import { circlesOf, ifEntered } from "../../circles.js";
import { claimName, deskOf, flagsOf, stateOf } from "../../claim.js";
import { h } from "../../dom.js";
import { button } from "../../forms.js";
import { actions, card, link, row, rows } from "../../parts.js";
import { isDue } from "../../sdk/claims.js";
import { all } from "../../sdk.js";
import { go } from "../../shell.js";
import { moment, money, t } from "../../texts.js";

/** @import { Claim } from "../../model.js" */
/** @import { Person } from "../../sdk.js" */
/** @import { Session } from "../../session.js" */
/** @typedef {Claim & { where: Person }} Found */

/** @param {Session} me */
export async function page(me) {
  await me.learnNames();
  const lists = [me.person, ...circlesOf(me).map((it) => it.person)].map(async (where) =>
    (await ifEntered(all(where.contracts.claims.statement))).map((claim) => ({ ...claim, where })),
  );
  const claims = (await Promise.all(lists)).flat().sort((a, b) => a.submitted - b.submitted);
  const shown = (/** @type {Found[]} */ some, /** @type {string} */ none) =>
    rows(some, (claim) => claimRow(me, claim), none);
  const [waiting, decided] = [
    claims.filter((it) => it.status !== "adjudicated"),
    claims.filter((it) => it.status === "adjudicated"),
  ];
  const payable = claims.filter((it) => isDue(it) && deskOf(me, it.plan)?.paper.plan.terms.currency === "CARE");
  return {
    title: t("Claims"),
    content: [
      claims.some((it) => !deskOf(me, it.plan) && it.remitted !== (it.outcome ?? "")) &&
        h("p", { class: "notice" }, link("#/plans", t("Some claims need their plan's file on this device."))),
      card(t("To be decided"), shown(waiting, t("There are none."))),
      card(
        t("Need a look"),
        shown(
          decided.filter((it) => it.flags.length),
          t("There are none."),
        ),
      ),
      card(
        t("To be paid"),
        shown(decided.filter(isDue), t("There are none.")),
        payable.length > 0 && actions(button(t("Pay them"), () => pay(me, payable), { main: true })),
      ),
      card(t("Paid"), shown(decided.filter((it) => !it.flags.length && !isDue(it)).reverse(), t("There are none."))),
    ],
  };
}

/** @param {Session} me @param {Claim[]} claims */
async function pay(me, claims) {
  let total = 0n;
  for (const plan of new Set(claims.map((it) => it.plan)))
    for (const payment of (await deskOf(me, plan)?.remit(claims.filter((it) => it.plan === plan))) ?? [])
      total += BigInt(payment.total);
  go(t("{amount} are paid.", { amount: money(total) }));
}

/** @param {Session} me @param {Found} claim */
function claimRow(me, claim) {
  const { id, plan, flags, status, submitted, provider, practitioner, where } = claim;
  const clear = () => where.contracts.claims.clearFlags(id).then(() => go(t("The claim can be paid.")));
  return row(
    [
      deskOf(me, plan) ? link(`#/claim/${plan}/${id}`, claimName(claim)) : h("strong", {}, claimName(claim)),
      flagsOf(claim),
    ],
    [moment(submitted), me.organisation(provider), me.nameOf(practitioner)],
    status === "appealed" && stateOf(claim),
    status === "adjudicated" && flags.length > 0 && button(t("I have checked it"), clear),
  );
}
