// A request for approval in words.

import { moment, t } from "../texts.js";

/** @import { ApprovalKind, Override, OverrideKind, QueuedRequest } from "../model.js" */
/** @import { Session } from "../session.js" */

/** @param {ApprovalKind} kind */
export function titleOf(kind) {
  /** @type {Record<ApprovalKind, string>} */
  const titles = {
    guardian: t("Appoint a guardian"),
    contestGuardian: t("End a contested guardianship"),
    liftBlock: t("Lift a block on a guardian"),
    recovery: t("Replace a lost key"),
    death: t("Record a death"),
    link: t("Link a duplicate account"),
    unlink: t("Undo a link between accounts"),
    courtOrder: t("Disclose records to a court"),
    subjectAccess: t("Give the patient a copy of the records"),
    correction: t("Correct a record"),
    restoration: t("Restore lost keys"),
    withdrawal: t("Withdraw a misfiled record"),
    hold: t("Confirm a legal hold"),
    releaseHold: t("Release a legal hold"),
    officer: t("Appoint a records officer"),
    designation: t("Allow emergency or downtime access"),
    audit: t("Authorise an audit"),
    tokenRules: t("Set up payments"),
    mint: t("Issue funds"),
    jurisdiction: t("Set a hospital's jurisdiction"),
    retention: t("Set a retention policy"),
  };
  return titles[kind] ?? kind;
}

/** @param {Session} me @param {QueuedRequest} queued */
export function stateOf(me, { request, isYourTurn }) {
  const { status, notBefore, second, approver } = request;
  if (isYourTurn) return t("Waits for you");
  if (status === "objected") return t("The patient or a guardian has objected");
  if (status === "declined") return t("A registrar has declined it");
  if (status === "lapsed") return t("Lapsed. It cannot be signed");
  if (status === "approved") return t("Approved");
  if (notBefore && notBefore > me.now())
    return t("The patient can object until {moment}", { moment: moment(notBefore) });
  if (second === "colleague") return t("Waits for a second person");
  if (second === "patient") return t("Waits for the patient");
  if (second === "registrar") return t("Waits for a registrar");
  return approver ? t("Waits for {name}", { name: me.organisation(approver) }) : t("Waits for another organisation");
}

/** @param {Override} override */
export function overridden({ kind, count }) {
  /** @type {Record<OverrideKind, string>} */
  const sentences = {
    objection: t("The patient or a guardian has objected to this before."),
    blockStays: t(
      "The patient has blocked this person. The block stays, so they can do nothing as a guardian until two organisations lift it.",
    ),
    block: t("The patient's block on this person ends, and does not return after the guardianship."),
    screening: t("The patient checks new records before others see them. The guardian takes that over."),
    key: t("The account's present key stops working."),
    permits: t("Permissions that end: {count}.", { count }),
    guardianships: t("Guardianships that end: {count}.", { count }),
    records: t("Records that change accounts: {count}.", { count }),
    hiddenRecords: t("Hidden records that are opened: {count}.", { count }),
    retention: t("A record that is retained or under a legal hold is closed to the patient."),
    death: t("The patient's death is recorded. Check who may receive the copy."),
    keptIsDead: t("The account that is kept is recorded or reported as dead, so nobody can use either account."),
    denials: t("Blocks that then apply to the kept account, also to its guardians: {count}.", { count }),
    twoPeople: t("One account is or was the other's guardian, so these are probably two people."),
    wards: t("This person's guardianships for others end, with the access that they gave: at least {count}.", {
      count,
    }),
    hold: t("Records that this hold no longer keeps from erasure: {count}.", { count }),
    erasure: t("Records that the patient cannot erase: {count}.", { count }),
  };
  return sentences[kind] ?? kind;
}
