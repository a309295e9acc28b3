// What staff call a plan and a payee. The ledger has no name for a plan, and names a clinician as a hospital's payee.

import { billedMoney } from "../claim.js";
import { moment, t } from "../texts.js";

/** @import { RemittanceDetails } from "../model.js" */
/** @import { Paper } from "../sdk/claims.js" */
/** @import { Session } from "../session.js" */

/** Plans with the same terms are told apart by their time and id. @param {Session} me @param {Paper} paper */
export function planName(me, paper) {
  const [name, { id, registered }] = [byTerms(me, paper), paper.plan];
  const hasTwin = me.kept.plans?.some((other) => other.plan.id !== id && byTerms(me, other) === name);
  return hasTwin
    ? t("{plan} (created {moment}, {id})", { plan: name, moment: moment(registered), id: id.slice(0, 8) })
    : name;
}

/** @param {Session} me @param {Paper} paper */
function byTerms(me, { plan, billed, external }) {
  const others = [plan.insurer, ...plan.network].filter((org) => org !== me.person.org);
  const organisation = others.map(me.organisation).join(", ");
  // The terms on the ledger do not apply to a plan that the insurer's own system decides.
  if (external) return `${organisation}, ${billed}`;
  const { coinsuranceBps, deductible } = plan.terms;
  return t("{organisation}: {percent}% coinsurance, {deductible} deductible", {
    organisation,
    percent: coinsuranceBps / 100,
    deductible: billedMoney(deductible, billed),
  });
}

/** @param {RemittanceDetails} details */
export const isPaidToMember = ({ remittance, patients }) => patients.includes(remittance.practitioner);
