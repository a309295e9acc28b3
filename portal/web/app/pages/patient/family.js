// The people for whom the user acts as a parent, guardian or carer, and their records.

import { actsAlone } from "../../acting.js";
import { queuePanel } from "../../approvals/queue.js";
import { addForm, chartOf, oneLine } from "../../chart.js";
import { h } from "../../dom.js";
import { button, field, form } from "../../forms.js";
import { documentList } from "../../health/document-rows.js";
import { healthIn } from "../../health/load.js";
import { patientField, patientFrom } from "../../identity/patient-field.js";
import { identitiesOf } from "../../identity.js";
import { actions, callout, deferred, empty, faint, folded, icon, link, panel, row, rows, tiles } from "../../parts.js";
import { all } from "../../sdk.js";
import { searchBox } from "../../search/box.js";
import { go } from "../../shell.js";
import { day, t } from "../../texts.js";
import { carersPanel, isCarersPermit } from "./carers.js";
import { guardiansPanel } from "./guardians.js";
import { permissionsOf, screeningPanel } from "./ward-access.js";

/** @import { Guardian } from "../../model.js" */
/** @import { Session } from "../../session.js" */

/** @typedef {{ patient: string, until: number, mayWrite: boolean, guardianship?: Guardian }} Ward */

/** @param {Session} me @returns {Promise<Ward[]>} */
async function wardsOf(me) {
  const [guardianships, grants] = await Promise.all([
    me.contracts.identity.wards(),
    all(me.contracts.consent.listForMe),
    me.learnLabels(),
  ]);
  const permits = grants.filter(isCarersPermit);
  return [...new Set([...guardianships, ...permits].map((it) => it.patient))].map((patient) => {
    const [guardianship, own] = [
      guardianships.find((it) => it.patient === patient),
      permits.filter((it) => it.patient === patient),
    ];
    const until = guardianship?.until ?? Math.max(...own.map((it) => it.until));
    return { patient, until, guardianship, mayWrite: own.some((it) => it.verbs.includes("submit")) };
  });
}

/** @param {Session} me @param {string} [chosen] @param {string} [part] @param {string[]} rest */
export async function page(me, chosen, part, ...rest) {
  const { identity } = me.contracts;
  const wards = await wardsOf(me);
  const ward = wards.find((it) => it.patient === chosen);
  // Listing a chart finds the name. It is logged, so it is done only for names that are not known yet.
  const unnamed = (ward ? [ward] : wards).filter((it) => !knownName(me, it.patient));
  await Promise.allSettled(unnamed.map((it) => learnName(me, it.patient)));
  if (ward && part === "visits") return (await import("./visits.js")).visitsPage(me, ward.patient, ...rest);
  if (ward) return wardPage(me, ward);
  const accepting = form(
    [
      patientField(me, t("Person you care for"), "id"),
      faint(t("Their hospital must first register you as a guardian, and a second organisation must approve it.")),
    ],
    t("Accept"),
    async (typed) => {
      const { patient } = await identity.acceptGuardian(await patientFrom(me, typed.text("id")));
      await accepted(me, patient);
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
      deferred(queuePanel(me, true)),
      panel({ icon: "people", title: t("People you care for") }, list),
      deferred(guardiansPanel(me)),
      deferred(carersPanel(me)),
      folded(t("Accept a guardianship"), accepting),
    ],
  };
}

/** Follows the acceptance of a guardianship. @param {Session} me @param {string} ward */
export async function accepted(me, ward) {
  // The guardian is not told of a block, only of its effect. The acceptance stands also if this cannot be asked.
  const usable = await me.contracts.identity.wards().catch(() => undefined);
  if (usable?.every(({ patient }) => patient !== ward))
    return go(t("The guardianship is recorded, but you cannot act under it now. Ask the hospital."), "#/family");
  const again = () => t("Guardianship accepted. Choose “Unlock older records” on their page.");
  go(await unlock(me, ward, t("Guardianship accepted.")).catch(again), "#/family");
}

/** A child has no profile of their own, so their name comes from a hospital's registration, or else from any record. @param {Session} me @param {string} ward */
async function learnName(me, ward) {
  const records = await chartOf(me, ward);
  if (!knownName(me, ward)) await identitiesOf(me, new Map([[ward, records]]));
  const name = !knownName(me, ward) && (await healthIn(me, ward, records)).chart.patient.name;
  if (name) await me.saveLabel(ward, oneLine(name));
}

/** Fetches the keys of earlier records, and returns what to tell the guardian. @param {Session} me @param {string} ward @param {string} done */
async function unlock(me, ward, done) {
  const count = (await me.person.records.reclaimKeys(ward)).length;
  return count ? t("Older records that stay locked: {count}. Ask the hospital's records office.", { count }) : done;
}

/** @param {Session} me @param {string} ward */
const knownName = (me, ward) => me.kept.names?.[ward]?.name || me.labels[ward];

/** @param {Session} me @param {string} ward */
const wardName = (me, ward) => knownName(me, ward) || me.numbered(t("Family member"), ward);

/** @param {Session} me @param {Ward} ward */
function wardRow(me, { patient, until, guardianship }) {
  const end = () => me.contracts.identity.endGuardian(patient, me.id).then(() => go(t("Guardianship ended.")));
  return row(
    link(`#/family/${patient}`, wardName(me, patient)),
    [
      guardianship
        ? t("You are their guardian until {day}", { day: day(until) })
        : t("They have invited you as a carer until {day}", { day: day(until) }),
    ],
    guardianship &&
      button(t("End guardianship"), end, {
        sure: t("End this guardianship? Any access you granted on their behalf will also be revoked."),
      }),
  );
}

/** @param {Session} me @param {string} ward */
const naming = (me, ward) =>
  form(
    [field(t("Their name"), "name", { maxlength: 200, dir: "auto" }, t("No record that you can open has their name."))],
    t("Save"),
    (typed) => me.saveLabel(ward, oneLine(typed.text("name"))).then(() => go()),
  );

/** @param {Session} me @param {Ward} ward */
async function wardPage(me, { patient: ward, mayWrite, guardianship }) {
  const [chart, permissions] = await Promise.all([
    chartOf(me, ward),
    guardianship?.powers.includes("consent") && permissionsOf(me, guardianship),
  ]);
  /** @type {Parameters<typeof tiles>[0]} */
  const ways = [];
  if (guardianship?.powers.includes("records") ?? true)
    ways.push(
      [`#/ward/${ward}`, "heart", t("View health summary")],
      [`#/messages/${ward}`, "message", t("Their messages")],
    );
  if (actsAlone(guardianship, "records", "consent", "appointments"))
    ways.push([`#/family/${ward}/visits`, "calendar", t("Their visits")]);
  return {
    title: wardName(me, ward),
    content: [
      callout(
        undefined,
        t("You are acting for {name}. What you do here appears in their access log.", {
          name: wardName(me, ward),
        }),
      ),
      !knownName(me, ward) && naming(me, ward),
      tiles(ways),
      guardianship?.powers.includes("consent") && deferred(screeningPanel(me, ward, chart)),
      h("h2", {}, icon("file"), t("Documents")),
      mayWrite && folded(t("Add a document"), addForm(me, ward)),
      chart.length > 0 ? deferred(documentsOf(me, ward, chart)) : faint(t("There are no records that you may open.")),
      guardianship?.powers.includes("records") &&
        actions(
          button(t("Unlock older records"), () => unlock(me, ward, t("You can open their older records.")).then(go)),
        ),
      permissions,
    ],
  };
}

/** @param {Session} me @param {string} ward @param {import("../../sdk.js").Listed[]} chart */
async function documentsOf(me, ward, chart) {
  const health = await healthIn(me, ward, chart);
  return h("div", { class: "stack" }, searchBox(health), ...documentList(health));
}
