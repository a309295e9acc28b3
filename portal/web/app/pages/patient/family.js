// The people for whom the user acts as a parent or guardian, and their records.

import { addForm, chartOf, timeline } from "../../chart.js";
import { h } from "../../dom.js";
import { button, form } from "../../forms.js";
import { patientField, patientFrom } from "../../identity/patient-field.js";
import { identitiesOf } from "../../identity.js";
import { actions, buttonLink, callout, empty, faint, folded, icon, link, panel, row, rows } from "../../parts.js";
import { inForce, permissionRow } from "../../permissions.js";
import { all, textOf } from "../../sdk.js";
import { go } from "../../shell.js";
import { day, t } from "../../texts.js";

/** @import { Grant, Guardian } from "../../model.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me @param {string} [chosen] */
export async function page(me, chosen) {
  const { identity } = me.contracts;
  const wards = await identity.wards();
  const ward = wards.find((it) => it.patient === chosen);
  if (ward) return wardPage(me, ward);
  // Listing a chart finds the name. It is logged, so it is done only for names that are not known yet.
  await Promise.allSettled(wards.filter((it) => !knownName(me, it.patient)).map((it) => learnName(me, it.patient)));
  const accepting = form(
    [
      patientField(me, t("Person you care for"), "id"),
      faint(t("Their hospital must first register you as a guardian, and a second organisation must approve it.")),
    ],
    t("Accept"),
    async (typed) => {
      const { patient } = await identity.acceptGuardian(await patientFrom(me, typed.text("id")));
      const again = () => t("Guardianship accepted. Choose “Unlock older records” on their page.");
      go(await unlock(me, patient, t("Guardianship accepted.")).catch(again));
    },
  );
  const list = wards.length
    ? rows(wards, (it) => wardRow(me, it), "")
    : empty(
        "people",
        t("No family members yet"),
        t(
          "To manage the records of a child or someone in your care, ask their hospital to register you as their guardian.",
        ),
      );
  return {
    title: t("Family"),
    content: [
      panel({ icon: "people", title: t("People you care for") }, list),
      folded(t("Accept a guardianship"), accepting),
    ],
  };
}

/** A child has no profile of their own, so their name comes from a hospital's registration. @param {Session} me @param {string} ward */
async function learnName(me, ward) {
  const records = await chartOf(me, ward);
  if (!knownName(me, ward)) await identitiesOf(me, new Map([[ward, records]]));
}

/** Fetches the keys of earlier records, and returns what to tell the guardian. @param {Session} me @param {string} ward @param {string} done */
async function unlock(me, ward, done) {
  const count = (await me.person.records.reclaimKeys(ward)).length;
  return count ? t("Older records that stay locked: {count}. Ask the hospital's records office.", { count }) : done;
}

/** @param {Session} me @param {string} ward */
const knownName = (me, ward) => me.kept.names?.[ward]?.name;

/** @param {Session} me @param {string} ward */
const wardName = (me, ward) => knownName(me, ward) || me.numbered(t("Family member"), ward);

/** @param {Session} me @param {Guardian} ward */
function wardRow(me, { patient, until }) {
  const end = () => me.contracts.identity.endGuardian(patient, me.id).then(() => go(t("Guardianship ended.")));
  return row(
    link(`#/family/${patient}`, wardName(me, patient)),
    [
      t("You are their guardian until {day}", { day: day(until) }),
      !knownName(me, patient) && t("Their name appears once you can open their records."),
    ],
    button(t("End guardianship"), end, {
      sure: t("End this guardianship? Any access you granted on their behalf will also be revoked."),
    }),
  );
}

/** Calls a function in the ward's name. Returns `false` if it waits for a second guardian. @param {Session} me @param {string} ward @param {string} name @param {string[]} args */
async function actFor(me, ward, name, ...args) {
  return (await me.contracts.identity.actFor(ward, { function: name, args })).done;
}

/** A list is only evaluated, so it leaves no transaction. @param {Session} me @param {string} ward @param {string} after @param {number} limit */
async function grantsOf(me, ward, after, limit) {
  const listing = JSON.stringify({ function: "consent:ListMine", args: [after, `${limit}`] });
  const result = await me.person.gateway.evaluate({ chaincode: "health", args: ["identity:ActFor", ward, listing] });
  return JSON.parse(JSON.parse(textOf(result)).answer);
}

/** @param {Session} me @param {string} ward */
async function permissionsOf(me, ward) {
  /** @type {Grant[]} */
  const grants = await all(grantsOf, me, ward);
  const lasting = inForce(me, grants).filter(({ grantee }) => !("subject" in grantee && grantee.subject === me.id));
  const ending = {
    endAccess: (/** @type {string} */ person) => actFor(me, ward, "consent:EndAccess", person),
    revoke: (/** @type {Grant} */ grant) => actFor(me, ward, "consent:Revoke", grant.id),
  };
  return panel(
    { icon: "shield", title: t("Who else has access") },
    rows(lasting, (it) => permissionRow(me, it, lasting, ending), t("No one else has been given access.")),
  );
}

/** @param {Session} me @param {Guardian} guardian */
async function wardPage(me, { patient: ward, powers }) {
  const [chart, permissions] = await Promise.all([
    chartOf(me, ward),
    powers.includes("consent") && permissionsOf(me, ward),
  ]);
  return {
    title: wardName(me, ward),
    content: [
      callout(
        undefined,
        t("You are acting for {name}. What you do here appears in their access log.", {
          name: wardName(me, ward),
        }),
      ),
      powers.includes("records") &&
        actions(
          buttonLink(`#/ward/${ward}`, t("View health summary"), { main: true }),
          button(t("Unlock older records"), () => unlock(me, ward, t("You can open their older records.")).then(go)),
        ),
      h("h2", {}, icon("file"), t("Documents")),
      folded(t("Add a document"), addForm(me, ward)),
      ...timeline(me, chart, t("No records are available to you yet. You can add a document above.")),
      permissions,
    ],
  };
}
