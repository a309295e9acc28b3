// A hospital's bank details. A portal knows only those of its own hospital, from its configuration.

import { t } from "../texts.js";
import { spaced } from "../user.js";

/** @import { Child } from "../dom.js" */
/** @import { Session } from "../session.js" */
/** @import { Billing } from "./transfer.js" */

/** @param {Session} me @param {string} hospital */
export const billingOf = ({ portal: { network } }, hospital) =>
  (hospital === network.organisation && network.billing) || undefined;

/** @param {Billing} [billing] */
export const hasAccount = (billing) => Boolean(billing?.iban || billing?.account);

/** @param {Billing} [billing] @returns {[string, Child][]} */
export const accountFacts = (billing) => [
  ["IBAN", billing?.iban && spaced(billing.iban)],
  ["BIC", billing?.iban && billing.bic],
  [t("Bank account"), billing?.account],
];
