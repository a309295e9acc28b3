// An insurer's claims, on the main channel and in its circles, grouped by their next step.

import { byReceipt } from "../../../../../sdk/javascript/src/claims/batch.js";
import { circlesOf, ifEntered } from "../../circles.js";
import { flagsOf, isFinal, isSettled } from "../../claim.js";
import { failureList } from "../../claims/batch.js";
import { claimCells } from "../../claims/cells.js";
import { deskOf, desksOf, memberName } from "../../claims/desks.js";
import { isPayable, paymentForms } from "../../claims/paying.js";
import { h } from "../../dom.js";
import { button } from "../../forms.js";
import { longTable } from "../../long-table.js";
import { buttonLink, callout, card, deferred, empty, link } from "../../parts.js";
import { listClaims } from "../../sdk/claims.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";

/** @import { Child } from "../../dom.js" */
/** @import { ClaimEntry } from "../../model.js" */
/** @import { Person } from "../../sdk.js" */
/** @import { Session } from "../../session.js" */
/** @typedef {ClaimEntry & { where: Person }} Found */

/** @param {Session} me */
export async function page(me) {
  await me.learnNames();
  const unreviewed = [];
  for (const desk of desksOf(me)) unreviewed.push(...(await desk.review()));
  const lists = [me.person, ...circlesOf(me).map((it) => it.person)].map(async (where) =>
    (await ifEntered(listClaims(where))).map((entry) => ({ ...entry, where })),
  );
  const entries = (await Promise.all(lists)).flat().sort(byReceipt);
  const payable = entries.filter(isPayable);
  return {
    title: t("Claims"),
    wide: true,
    content: [
      !entries.length &&
        empty(
          "bill",
          t("No claims yet"),
          t("Create a plan and enrol patients, so that hospitals can submit claims."),
          buttonLink("#/plans", t("Manage plans")),
        ),
      entries.some((it) => !deskOf(me, it.claim.plan) && !isSettled(it)) &&
        callout("warn", link("#/plans", t("Some claims cannot be opened until you import their plan file."))),
      unreviewed.length > 0 &&
        callout(
          "warn",
          t("Some claims could not be checked against changed cover."),
          failureList(unreviewed, (id) => me.nameOf(id)),
        ),
      group(
        me,
        t("To review"),
        entries.filter((it) => it.waiting),
      ),
      group(
        me,
        t("On hold"),
        entries.filter((it) => !it.waiting && !isPayable(it) && !isSettled(it)),
      ),
      group(me, t("Ready to settle"), payable, paymentForms(me, payable)),
      group(me, t("Closed claims"), entries.filter(isSettled).reverse()),
    ],
  };
}

/** @param {Session} me @param {string} title @param {Found[]} entries @param {Child} [footer] */
function group(me, title, entries, footer) {
  const headings = [t("Claim"), t("Hospital"), t("Status"), t("Billed"), t("Insurer's share")];
  return (
    entries.length > 0 &&
    card(
      `${title} (${entries.length})`,
      longTable(title, headings, entries, (it) => cellsOf(me, it)),
      footer,
    )
  );
}

/** @param {Session} me @param {Found} entry */
function cellsOf(me, entry) {
  const { claim, where } = entry;
  const paper = deskOf(me, claim.plan)?.paper;
  const { name, status, amount } = claimCells(me, entry, paper);
  const clear = () => where.contracts.claims.clearFlags(claim.id).then(() => go(t("The claim is ready to settle.")));
  return [
    [name, deferred(memberName(me, claim.plan, claim.patient).then((it) => h("small", {}, it)))],
    [me.organisation(claim.provider), h("small", {}, me.nameOf(claim.practitioner))],
    [status, flagsOf(claim), isFinal(entry) && claim.flags.length > 0 && button(t("Release hold"), clear)],
    amount("submitted"),
    amount("insurer"),
  ];
}
