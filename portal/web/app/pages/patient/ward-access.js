// Who may read a ward's chart, as their guardian sees and changes it.

import { isBlockOn } from "../../../../../sdk/javascript/src/health/consent.js";
import { actsAlone, contractsFor } from "../../acting.js";
import { titleOf } from "../../chart.js";
import { h } from "../../dom.js";
import { button, form } from "../../forms.js";
import { screeningOf } from "../../health/screening.js";
import { actions, faint, link, panel, row, rows } from "../../parts.js";
import { inactiveAmong, inForce, permissionList } from "../../permissions.js";
import { all, randomId } from "../../sdk.js";
import { go } from "../../shell.js";
import { refuseIfNotSetUp, staffPicker } from "../../staff.js";
import { day, t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Grant, Guardian } from "../../model.js" */
/** @import { Listed } from "../../sdk.js" */
/** @import { Session } from "../../session.js" */

const YEAR_SECONDS = 365 * 86_400;

/** Calls a function in the ward's name. Returns `false` if it waits for a second guardian. @param {Session} me @param {string} ward @param {string} name @param {string[]} args */
async function actFor(me, ward, name, ...args) {
  return (await me.contracts.identity.actFor(ward, { function: name, args })).done;
}

/** Repeating it finishes an interrupted grant. @param {Session} me @param {Guardian} guardianship @param {Grant[]} lasting */
function sharing(me, { patient, until, exceptTags }, lasting) {
  const id = randomId();
  const end = Math.min(until, me.now() + YEAR_SECONDS);
  const fields = [
    ...staffPicker(me, t("Clinician"), () => me.staff("practitioner")),
    faint(t("Until {day}, they can read this chart, add to it and exchange messages with you.", { day: day(end) })),
  ];
  return form(fields, t("Give access"), async ({ text }) => {
    const [subject, { consent }] = [text("who"), contractsFor(me, patient)];
    if (lasting.some((it) => isBlockOn(it, subject)))
      throw new Mistake(t("This clinician is blocked. Unblock them first."));
    await refuseIfNotSetUp(me, subject);
    const grant =
      (await all(consent.listMine)).find(
        (it) => it.id === id && "subject" in it.grantee && it.grantee.subject === subject,
      ) ??
      (await consent.grant({
        id,
        grantee: { subject },
        verbs: ["read", "submit"],
        purposes: ["TREAT"],
        until: end,
        scope: { exceptTags },
      }));
    const count = (await me.person.consent.handKeysOnFor(grant, subject)).length;
    go(
      count
        ? t("Older records that stay locked: {count}. Ask the hospital's records office.", { count })
        : t("Access granted."),
    );
  });
}

/** @param {Session} me @param {Guardian} guardianship */
export async function permissionsOf(me, guardianship) {
  const ward = guardianship.patient;
  const grants = await all(contractsFor(me, ward).consent.listMine);
  const lasting = inForce(me, grants).filter(({ grantee }) => !("subject" in grantee && grantee.subject === me.id));
  const ending = {
    endAccess: (/** @type {string} */ person) => actFor(me, ward, "consent:EndAccess", person),
    revoke: (/** @type {Grant} */ grant) => actFor(me, ward, "consent:Revoke", grant.id),
  };
  return panel(
    { icon: "shield", title: t("Who else has access") },
    permissionList(me, lasting, await inactiveAmong(me, lasting), ending, t("No one else has been given access.")),
    actsAlone(guardianship, "records") &&
      h("details", {}, h("summary", {}, t("Share with a clinician")), sharing(me, guardianship, lasting)),
  );
}

/** A guardian takes over the check of new records. @param {Session} me @param {string} ward @param {Listed[]} chart */
export async function screeningPanel(me, ward, chart) {
  if (!(await screeningOf(me, ward)).enabled) return undefined;
  const { listUnscreened, releaseScreened, stopScreening } = contractsFor(me, ward).records;
  const waiting = (await all(listUnscreened)).filter(({ id }) => chart.some((record) => record.id === id));
  const waitingRow = (/** @type {{ id: string, version: number }} */ { id, version }) =>
    row(
      link(`#/record/${id}`, titleOf(chart.find((record) => record.id === id) ?? chart[0])),
      [],
      button(t("Let clinicians read it"), () => releaseScreened([{ id, version }]).then(() => go(t("Done.")))),
    );
  return panel(
    { icon: "hidden", title: t("New records wait for your check") },
    faint(t("This person checked new records before others could read them. As their guardian, you do that now.")),
    rows(waiting, waitingRow, t("No record is waiting.")),
    actions(button(t("Stop checking new records"), () => stopScreening().then(() => go(t("Saved."))))),
  );
}
