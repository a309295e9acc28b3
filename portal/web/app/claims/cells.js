// A claim's cells in the hospital's and the insurer's lists. Amounts are loaded only for the rows that are shown.

import { billedMoney, claimName, isFinal, stateOf } from "../claim.js";
import { h } from "../dom.js";
import { deferred, faint, link } from "../parts.js";
import { explanation } from "../sdk/claims.js";
import { moment, t } from "../texts.js";

/** @import { Child } from "../dom.js" */
/** @import { ClaimAmounts, ClaimEntry, ClaimExplanation } from "../model.js" */
/** @import { Paper } from "../sdk/claims.js" */
/** @import { Session } from "../session.js" */

/** @param {Session} me @param {ClaimEntry} entry @param {Paper} [paper] */
export function claimCells(me, entry, paper) {
  const { claim } = entry;
  const loading = Promise.resolve(paper && explanation(me.person, paper, claim)).catch(() => undefined);
  const cell = (/** @type {(known?: ClaimExplanation) => Child} */ content) =>
    deferred(loading.then((it) => h("div", {}, content(it))));
  return {
    name: cell((it) => [
      paper ? link(`#/claim/${claim.plan}/${claim.id}`, claimName(claim, it)) : claimName(claim),
      h("small", {}, moment(claim.submitted)),
    ]),
    status: cell((it) => [
      stateOf(entry, it),
      it?.reason && h("small", {}, it.reason),
      it &&
        it.overpaid > 0 &&
        h("small", {}, t("Overpaid by {amount}", { amount: billedMoney(it.overpaid, it.currency) })),
    ]),
    amount: (/** @type {keyof ClaimAmounts} */ part) =>
      part === "submitted" || isFinal(entry)
        ? cell((it) => (it ? billedMoney(it.totals[part], it.currency) : faint(t("Not known"))))
        : faint(t("Not decided yet")),
  };
}
