// A clinician's workspace for one patient: the chart on one side, and the editor on the other.

import { unlessOlderPeer } from "../../../../../sdk/javascript/src/health/refusals.js";
import { started } from "../../../../../sdk/javascript/src/wire/patience.js";
import { addForm, isDocument } from "../../chart.js";
import { accountOf, closureNotice } from "../../closure.js";
import { h } from "../../dom.js";
import { editor, entryActions, prepareEditor } from "../../entries/editor.js";
import { button } from "../../forms.js";
import { isSelection } from "../../grant.js";
import { documentList } from "../../health/document-rows.js";
import { healthOf } from "../../health/load.js";
import { section, topicLinks } from "../../health/sections.js";
import { checkAuthors, confirmationsOf } from "../../identity/evidence.js";
import { actions, buttonLink, callout, deferred, empty, folded, link, onDemand } from "../../parts.js";
import { referralForm } from "../../referrals.js";
import { all, grantsFrom, randomId } from "../../sdk.js";
import { searchBox } from "../../search/box.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";
import { bannerOf } from "./banner.js";
import { studying } from "./studying.js";

/** @import { Health } from "../../health/load.js" */
/** @import { Session } from "../../session.js" */

const MONTH_SECONDS = 30 * 86_400;

/** @param {Session} me @param {string} patient */
export async function page(me, patient, part = "") {
  const topic = part === "refer" ? "" : part;
  const { identity, research } = me.contracts;
  const loading = healthOf(me, patient, me.purpose, (records) => checkAuthors(me, records));
  const [confirming, editing] = [started(confirmationsOf(me.person, [patient])), prepareEditor(me, patient)];
  const [health, grants, studies, account] = await Promise.all([
    loading,
    me.person.forPatient(patient, (it) => grantsFrom(it, patient)),
    all(research.list),
    accountOf(me, patient),
    identity.get(patient),
    me.learnNames(),
  ]);
  if (account?.duplicateOf) return { title: t("Duplicate account"), content: [closureNotice(account, "#/patient")] };
  const own = grants.filter((it) => it.effect === "permit");
  const reading = own.filter((it) => it.purposes.includes("TREAT") && it.verbs.includes("read") && it.from <= me.now());
  const mayRead = health.records.some(isDocument) || reading.some((it) => !isSelection(it));
  const isPartial = mayRead && reading.length > 0 && reading.every(isSelection);
  const { title, banner, warnings } = await bannerOf(health, mayRead, confirming);
  const writing = editor(health, mayRead && !isPartial, await editing);
  const open = studies.filter((it) => it.status === "approved" && me.now() < it.until);
  const chart = [
    closureNotice(account, "#/patient"),
    warnings,
    own.some((it) => it.purposes.includes("ETREAT")) &&
      callout("warn", link(`#/emergency/${patient}`, t("Your emergency access is still open"))),
    isPartial &&
      callout("warn", t("The patient shared selected records with you, so this may not be their whole chart.")),
    ...(mayRead ? await chartPane(health, topic) : [noAccess(me, patient)]),
  ];
  const referring = mayRead && onDemand(t("Refer to a colleague"), () => deferred(referralForm(health, own)), "card");
  const tools = [
    part === "refer" && referring && Object.assign(referring, { open: true }),
    writing,
    folded(t("Add a document"), addForm(me, patient)),
    part !== "refer" && referring,
    open.length > 0 && studying(me, patient, open),
    actions(
      mayRead && buttonLink(`#/messages/${patient}`, t("Messages")),
      buttonLink(`#/billing/${patient}`, t("Billing")),
      mayRead && buttonLink(`#/emergency/${patient}`, t("Emergency access")),
    ),
  ];
  const topics = mayRead && topicLinks(`#/patient/${patient}`, topic, [["documents", t("Documents")]]);
  const panes = [chart, tools].map((it) => h("div", { class: "stack" }, ...it));
  return {
    title,
    banner,
    wide: true,
    content: [h("div", { class: "workspace" }, mayRead && searchBox(health), topics, panes)],
  };
}

/** @param {Health} health @param {string} topic */
async function chartPane(health, topic) {
  if (topic === "documents") return documentList(health);
  const refill = topic === "medications" ? await (await import("../../health/refills.js")).refills(health) : undefined;
  return section(
    { health, actionsFor: (entry) => [refill?.(entry) ?? [], entryActions(health, entry)] },
    `#/patient/${health.patient}`,
    topic,
  );
}

/** @param {Session} me @param {string} patient */
function noAccess(me, patient) {
  const ask = async () => {
    const { consent } = me.contracts;
    /** @type {Parameters<typeof consent.request>[0]} */
    const request = {
      id: randomId(),
      patient,
      verbs: ["read", "submit"],
      purposes: ["TREAT"],
      until: me.now() + MONTH_SECONDS,
    };
    if (!(await consent.requestOnce(request).catch(unlessOlderPeer))) await consent.request(request);
    go(t("Your request was sent to the patient."));
  };
  const ways = actions(
    button(t("Request access for one month"), ask, { main: true }),
    buttonLink(`#/emergency/${patient}`, t("Emergency access")),
  );
  return h(
    "div",
    { class: "card" },
    empty(
      "lock",
      t("This chart is not shared with you"),
      t("The patient can approve your request in their portal."),
      ways,
    ),
  );
}
