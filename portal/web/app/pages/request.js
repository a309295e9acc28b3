// One request for approval: its people, its document, what it overrides, and what the user can do with it.

import { overridden, stateOf, titleOf } from "../approvals/words.js";
import { h } from "../dom.js";
import { saveFile } from "../files.js";
import { button } from "../forms.js";
import { request as askDesk } from "../identity/confirming.js";
import { actions, callout, card, facts, faint } from "../parts.js";
import { cancelApproval, evidenceOf, signApproval } from "../sdk/office.js";
import { go } from "../shell.js";
import { apart, day, moment, money, t } from "../texts.js";

/** @import { Evidence } from "../../../../sdk/javascript/src/office/attachments.js" */
/** @import { Child } from "../dom.js" */
/** @import { ApprovalRequest, QueuedRequest } from "../model.js" */
/** @import { Session } from "../session.js" */

const DAY_SECONDS = 86_400;
/** After the second signature, an officer's browser does the work of these. */
const OPENING = ["courtOrder", "subjectAccess", "correction", "restoration"];
/** Where each role has its queue. @type {Record<string, string>} */
const QUEUES = { "hospital-admin": "#/together", auditor: "#/office", practitioner: "#/inbox" };

/** @param {Session} me @param {string} id @param {string} [patient] */
export async function page(me, id, patient) {
  const [queued] = await Promise.all([me.contracts.approvals.get(id, patient), me.learnNames()]);
  const { request, overrides } = queued;
  const isOfficial = me.role !== "patient" && request.status !== "objected" && request.status !== "lapsed";
  const [evidence, number] = await Promise.all([
    isOfficial ? evidenceOf(me.person, request).catch(() => undefined) : namesOfGuardianship(me, request),
    recordNumberOf(me, request.patient),
  ]);
  return {
    title: titleOf(request.kind),
    content: [
      overrides?.map((override) => callout("warn", overridden(override))),
      card(
        stateOf(me, queued),
        facts([...people(me, request, evidence), [t("Record number"), number], ...terms(me, request, evidence)]),
      ),
      isOfficial &&
        request.patient &&
        !evidence &&
        request.kind !== "withdrawal" &&
        request.kind !== "contestGuardian" &&
        callout(
          "warn",
          t("You cannot read the names or the document of this request. Ask its proposer before you sign."),
        ),
      evidence?.salt && faint(t("Reference that links the document to the ledger: {salt}", { salt: evidence.salt })),
      actions(
        evidence?.fileName &&
          button(t("Download the document"), () => saveFile(evidence.document, `${evidence.fileName}`)),
        ...decisions(me, queued, evidence),
      ),
    ],
  };
}

/** A ward and a proposed guardian read each other's name, and keep it for their other pages. @param {Session} me @param {ApprovalRequest} request */
async function namesOfGuardianship(me, request) {
  if (!["guardian", "liftBlock"].includes(request.kind) || !request.audience.includes(me.id)) return undefined;
  const [evidence] = await Promise.all([evidenceOf(me.person, request).catch(() => undefined), me.learnLabels()]);
  for (const [id, name] of Object.entries(evidence?.names ?? {}))
    if (name && id !== me.id && !me.labels[id]) await me.saveLabel(id, name);
  return evidence;
}

/** The hospital's own record number lets a signer check the proposer's word. @param {Session} me @param {string | null} [patient] */
async function recordNumberOf(me, patient) {
  if (!patient || !["auditor", "hospital-admin"].includes(me.role)) return undefined;
  return (await askDesk(me, "find", { patient }).catch(() => undefined))?.number;
}

/** @param {Session} me @param {string} id @param {Evidence} [evidence] */
function nameOf(me, id, evidence) {
  const stated = evidence?.names[id];
  const name = stated || me.nameOf(id, undefined, t("The request does not give the name"));
  return stated ? t("{name} (account ID {number})", { name: apart(name), number: id }) : name;
}

/** @param {Session} me @param {ApprovalRequest} request @param {Evidence} [evidence] @returns {[string, Child][]} */
function people(me, { kind, patient, person, signatures, opened, secretUntil }, evidence) {
  const signed = signatures.map(({ by, org, at }, place) => {
    const name = (place === 0 && at === opened && evidence?.proposer) || me.nameOf(by, org, t("A member of staff"));
    return h("div", {}, `${apart(name)} · ${me.organisation(org)} · ${moment(at)}`);
  });
  const other = /guardian|block/i.test(kind)
    ? t("Guardian")
    : kind === "link"
      ? t("Account to keep")
      : t("Person concerned");
  return [
    [t("Patient"), patient && nameOf(me, patient, evidence)],
    [other, person && nameOf(me, person, evidence)],
    [t("Signed by"), signed.length > 0 && signed],
    [t("The patient is not told before"), secretUntil ? day(secretUntil) : undefined],
  ];
}

/** What was proposed, beyond its people. @param {Session} me @param {ApprovalRequest} request @param {Evidence} [evidence] @returns {[string, Child][]} */
function terms(me, request, evidence) {
  const proposed = JSON.parse(request.terms);
  const bases = new Map([
    ["parent", t("Parental responsibility")],
    ["court", t("Court order")],
    ["poa", t("Power of attorney")],
  ]);
  const records = request.kind === "withdrawal" ? [proposed] : proposed.records;
  const end = proposed.until ?? proposed.untilDay * DAY_SECONDS;
  return [
    [t("Legal basis"), bases.get(proposed.basis)],
    [t("End date"), end > 0 && day(end)],
    [t("Record IDs"), records && (records.join(", ") || t("All that your hospital wrote"))],
    [t("Maximum supply"), proposed.careCap && `${money(proposed.careCap)}, ${money(proposed.creditCap, "CREDIT")}`],
    [t("Amount"), proposed.amount && money(proposed.amount, proposed.currency)],
    [t("Recipient"), proposed.to && nameOf(me, proposed.to, evidence)],
    [t("Organisation"), proposed.org && me.organisation(proposed.org)],
    [t("Jurisdiction"), proposed.jurisdiction],
    [t("Type"), proposed.kind],
    [t("Years after the last entry"), proposed.years?.toString()],
    [t("For minors, until the age of"), proposed.minorsUntilAge?.toString()],
  ];
}

/** @param {Session} me @param {QueuedRequest} queued @param {Evidence} [evidence] */
function decisions(me, { request, isYourTurn, mayCancel, mayObject }, evidence) {
  const done = (/** @type {string} */ said) => go(said, QUEUES[me.role] ?? "#/");
  const isAccepting = request.kind === "guardian" && request.person === me.id;
  const document = OPENING.includes(request.kind) && evidence?.fileName ? evidence.document : undefined;
  const carryOut = async () =>
    document && done(await (await import("./office/opening.js")).carryOut(me, JSON.parse(request.terms), document));
  const sign = async () => {
    if (document) return carryOut();
    await signApproval(me.person, request);
    if (!isAccepting) return done(t("The request is signed."));
    return (await import("./patient/family.js")).accepted(me, `${request.patient}`);
  };
  const maySign = request.signatures.some(({ by }) => by === me.id) && request.status === "approved";
  return [
    isYourTurn && button(isAccepting ? t("Accept") : t("Approve"), sign, { main: true }),
    document &&
      maySign &&
      button(
        request.kind === "courtOrder" || request.kind === "subjectAccess"
          ? t("Download the package")
          : t("Carry it out"),
        carryOut,
      ),
    mayObject &&
      button(
        t("Object"),
        () =>
          me.contracts.approvals
            .object(request.id, request.patient ?? undefined)
            .then(() =>
              done(
                OPENING.includes(request.kind) && request.status === "approved"
                  ? t(
                      "You stopped the request. It was approved before, so see Who looked for what has been opened already.",
                    )
                  : t("You stopped the request. If it is proposed again, its signers will see your objection."),
              ),
            ),
        { main: !isYourTurn },
      ),
    mayCancel &&
      request.status === "declined" &&
      button(t("Remove from the list"), () => cancelApproval(me.person, request).then(() => done(""))),
    mayCancel &&
      request.status !== "declined" &&
      button(
        isYourTurn ? t("Decline") : t("Cancel the request"),
        () => cancelApproval(me.person, request).then(() => done(t("The request is cancelled."))),
        { sure: t("End this request? It would have to be proposed again.") },
      ),
  ];
}
