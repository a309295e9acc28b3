// An insurer's claims, on the main channel and in its circles, grouped by their next step.

import { circlesOf, ifEntered } from "../../circles.js";
import { claimName, deskOf, flagsOf, isRemitted, stateOf } from "../../claim.js";
import { h } from "../../dom.js";
import { button } from "../../forms.js";
import { longTable } from "../../long-table.js";
import { actions, buttonLink, callout, card, empty, faint, link } from "../../parts.js";
import { isDue } from "../../sdk/claims.js";
import { all } from "../../sdk.js";
import { go } from "../../shell.js";
import { moment, money, t } from "../../texts.js";

/** @import { Child } from "../../dom.js" */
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
  const payable = claims.filter((it) => isDue(it) && deskOf(me, it.plan)?.paper.plan.terms.currency === "CARE");
  const waiting = claims.filter((it) => it.status !== "adjudicated");
  const closed = claims.filter((it) => isRemitted(it) && !isHeld(it)).reverse();
  return {
    title: t("Claims"),
    wide: true,
    content: [
      !claims.length &&
        empty(
          "bill",
          t("No claims yet"),
          t("Create a plan and enrol patients, so that hospitals can submit claims."),
          buttonLink("#/plans", t("Manage plans")),
        ),
      claims.some((it) => !deskOf(me, it.plan) && !isRemitted(it)) &&
        callout("warn", link("#/plans", t("Some claims cannot be opened until you import their plan file."))),
      group(me, t("To review"), waiting),
      group(me, t("On hold"), claims.filter(isHeld)),
      group(
        me,
        t("Ready to settle"),
        claims.filter(isDue),
        payable.length > 0 && actions(button(t("Pay and close"), () => pay(me, payable), { main: true })),
      ),
      group(
        me,
        t("Closed claims"),
        closed,
        faint(t("Includes claims that were closed without a payment. Open a claim to see its amounts.")),
      ),
    ],
  };
}

/** @param {Claim} claim */
const isHeld = ({ status, flags }) => status === "adjudicated" && flags.length > 0;

/** @param {Session} me @param {string} title @param {Found[]} claims @param {Child} [footer] */
function group(me, title, claims, footer) {
  const headings = [t("Claim"), t("Submitted"), t("Hospital"), t("Status")];
  return (
    claims.length > 0 &&
    card(
      `${title} (${claims.length})`,
      longTable(title, headings, claims, (it) => cellsOf(me, it)),
      footer,
    )
  );
}

/** @param {Session} me @param {Claim[]} claims */
async function pay(me, claims) {
  const payments = [];
  for (const plan of new Set(claims.map((it) => it.plan)))
    payments.push(...((await deskOf(me, plan)?.remit(claims.filter((it) => it.plan === plan))) ?? []));
  const amount = money(payments.reduce((sum, it) => sum + BigInt(it.total), 0n));
  const count = payments.flatMap((it) => it.claims).length;
  go([
    t("Claims closed: {count}. Amount transferred: {amount}.", { count, amount }),
    count < claims.length && h("small", {}, t("The others were skipped, because they were withdrawn or have changed.")),
  ]);
}

/** @param {Session} me @param {Found} claim */
function cellsOf(me, claim) {
  const { id, plan, submitted, provider, practitioner, where } = claim;
  const clear = () => where.contracts.claims.clearFlags(id).then(() => go(t("The claim is ready to settle.")));
  return [
    deskOf(me, plan) ? link(`#/claim/${plan}/${id}`, claimName(claim)) : claimName(claim),
    moment(submitted),
    [me.organisation(provider), h("small", {}, me.nameOf(practitioner))],
    [stateOf(claim), flagsOf(claim), isHeld(claim) && button(t("Release hold"), clear)],
  ];
}
