// The ledger has only a commitment to a claim's outcome. A statement is the insurer's file that opens this commitment.

import { commitment } from "../../../../sdk/javascript/src/claims/opening.js";
import { fileField, fileText, form } from "../forms.js";
import { download, faint, folded } from "../parts.js";
import { readPrivate, updatePrivate } from "../private-store.js";
import { jsonIn, object, text } from "../sdk.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";

/** @import { Outcome } from "../../../../sdk/javascript/src/claims/decisions.js" */
/** @import { Claim } from "../model.js" */
/** @import { Session } from "../session.js" */
/** @typedef {{ totals: Outcome["totals"], reasons: string[] }} Summary */
/** @typedef {Summary & { claim: string, outcome: string, currency: string, paid?: number }} Statement `paid` is the patient's own note, in minor units */

const SCHEMA = "carecord.claim-statement/v1";
const STORE = "claim-statements";
/** Statements that an account keeps. Beyond this, the oldest claim's amounts are unknown again. */
const STATEMENTS_MAX = 1000;

/** @param {Outcome} outcome @returns {Summary} */
export const summaryOf = ({ totals, lines }) => ({ totals, reasons: [...new Set(lines.flatMap((it) => it.reasons))] });

/** @param {Outcome} outcome @param {string} currency */
export const downloadStatement = (outcome, currency) =>
  download(
    `statement-${outcome.claim.slice(0, 8)}-${outcome.round}.json`,
    JSON.stringify({ schema: SCHEMA, currency, outcome: JSON.stringify(outcome) }),
  );

/** @param {unknown} stored @returns {Statement[]} */
const listed = (stored) => (Array.isArray(stored) ? stored : []);

/** @param {Session} me */
export const savedStatements = async (me) => listed(await readPrivate(me, STORE));

/** An appeal makes the earlier statement obsolete. @param {Statement[]} saved @param {Claim} claim */
export const statementOf = (saved, { status, outcome }) =>
  status === "adjudicated" ? saved.find((it) => it.outcome === outcome) : undefined;

/** Replaces the claim's earlier statement, and keeps the note of what was paid. @param {Session} me @param {Statement} statement */
export const saveStatement = (me, statement) =>
  updatePrivate(me, STORE, (stored) => {
    const earlier = listed(stored).find((it) => it.claim === statement.claim);
    return [{ ...earlier, ...statement }, ...listed(stored).filter((it) => it !== earlier)].slice(0, STATEMENTS_MAX);
  });

/** @param {Session} me @param {Claim[]} claims */
export function statementForm(me, claims) {
  const fields = [
    faint(
      t(
        "Ask the insurer for the claim's Carecord statement file. Its amounts are checked against the recorded decision.",
      ),
    ),
    fileField(t("Statement file"), "statement"),
  ];
  const adding = form(fields, t("Add statement"), async (typed) => {
    await saveStatement(me, await verified(await fileText(typed, "statement"), claims));
    go(t("Statement added."));
  });
  return folded(t("Add a statement from the insurer"), adding);
}

/** @param {string} file @param {Claim[]} claims @returns {Promise<Statement>} */
async function verified(file, claims) {
  const given = object(jsonIn(file));
  const currency = text(given.currency);
  if (given.schema !== SCHEMA || !/^[A-Z]{3,6}$/.test(currency))
    throw new Mistake(t("This file is not a Carecord statement."));
  const outcome = await commitment("outcome", text(given.outcome));
  const claim = claims.find((it) => it.status === "adjudicated" && it.outcome === outcome);
  if (!claim)
    throw new Mistake(
      t("This statement does not match a current decision on these claims. Ask the insurer for a new one."),
    );
  return { claim: claim.id, outcome, currency, ...summaryOf(JSON.parse(text(given.outcome))) };
}
