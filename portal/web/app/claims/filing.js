// Files a clinician's claim. An author may not read the claim's record, so the account keeps a copy for corrections.

import { attempt } from "../../../../sdk/javascript/src/wire/patience.js";
import { h } from "../dom.js";
import { readPrivate, updatePrivate } from "../private-store.js";
import { fileClaim } from "../sdk/claims.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { inPlainWords } from "./refusals.js";

/** @import { Claim } from "../model.js" */
/** @import { Bill, Paper } from "../sdk/claims.js" */
/** @import { Session } from "../session.js" */

const STORE = "filed-claims";
/** To correct an older claim, its codes are entered again. */
const COPIES_MAX = 200;

const EFFECTS = {
  created: t("Claim submitted."),
  replaced: t("Corrected claim submitted. It replaces the earlier version."),
  unchanged: t("Nothing was sent, because the insurer already has this version."),
  superseded: t("Nothing was sent, because the insurer has a later version."),
  voided: t("This claim is void."),
  awaitingClaim: t("This claim is void."),
};

/** @type {Record<string, string>} */
const WARNINGS = {
  uncoveredLines: t("The plan does not cover the patient on some of these dates."),
  duplicateLines: t("Some of these services are already on another claim."),
  numberInUse: t("Another patient has a claim with this number. If that one is a mistake, void it."),
};

/** @param {Session} me @param {Paper} paper @param {string} patient @param {Bill} bill */
export async function submit(me, paper, patient, bill) {
  const { effect, claim, warnings } = await fileClaim(me.person, paper, patient, bill).catch(inPlainWords);
  const { items, otherPayer, payee, requests } = bill;
  const copy = { lines: claim?.lines, items, otherPayer, payee, requests };
  const isFiled = effect === "created" || effect === "replaced";
  if (isFiled) await attempt(() => updatePrivate(me, STORE, (copies = []) => [copy, ...copies].slice(0, COPIES_MAX)));
  go([EFFECTS[effect], warnings.map((it) => h("small", {}, WARNINGS[it]))]);
}

/** @param {Session} me @param {Claim} claim @returns {Promise<Bill | undefined>} */
export const copyOf = async (me, { lines }) =>
  (await attempt(() => readPrivate(me, STORE)))?.find((/** @type {{ lines: string }} */ it) => it.lines === lines);
