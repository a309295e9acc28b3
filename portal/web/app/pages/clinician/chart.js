// One patient: their timeline, and what a clinician can do for them.

import { addForm, chartOf, timeline, titleOf } from "../../chart.js";
import { h } from "../../dom.js";
import { button, form, lines, person } from "../../forms.js";
import { actions, card, download, faint, folded, link, row, rows } from "../../parts.js";
import { all, randomId } from "../../sdk.js";
import { go } from "../../shell.js";
import { day, t } from "../../texts.js";
import { studying } from "./studying.js";

/** @import { Grant } from "../../model.js" */
/** @import { Session } from "../../session.js" */

const MONTH_SECONDS = 30 * 86_400;

/** @param {Session} me @param {string} patient */
export async function page(me, patient) {
  const { consent, identity, research } = me.contracts;
  const [chart, grants, studies] = await Promise.all([
    chartOf(me, patient),
    all(consent.listForMe),
    all(research.list),
    identity.get(patient),
    me.learnNames(),
  ]);
  const own = grants.filter((it) => it.patient === patient && it.effect === "permit");
  const [isEmergency, passable] = [
    own.some((it) => it.purposes.includes("ETREAT")),
    own.find((it) => it.delegate && it.verbs.includes("forward")),
  ];
  const mayRead = chart.length > 0 || own.some((it) => it.purposes.includes("TREAT"));
  const open = studies.filter((it) => it.status === "approved" && me.now() < it.until);
  const billing = h("a", { class: "button", href: `#/billing/${patient}` }, t("Billing"));
  return {
    title: me.nameOf(patient),
    content: [
      isEmergency && (await inEmergency(me, patient)),
      mayRead
        ? [
            actions(h("a", { class: "button", href: `#/messages/${patient}` }, t("Messages")), billing),
            ...timeline(me, chart, t("There are no records that you may open.")),
          ]
        : [asking(me, patient), actions(billing)],
      folded(t("Add a record"), addForm(me, patient)),
      passable && folded(t("Refer to a colleague"), referring(me, passable)),
      open.length > 0 && studying(me, patient, open),
      !isEmergency && folded(t("Declare an emergency"), declaring(me, patient)),
    ],
  };
}

/** @param {Session} me @param {string} patient */
function asking(me, patient) {
  const ask = async () => {
    await me.contracts.consent.request({
      id: randomId(),
      patient,
      verbs: ["read", "submit"],
      purposes: ["TREAT"],
      until: me.now() + MONTH_SECONDS,
    });
    go(t("The patient is asked."));
  };
  return card(
    t("You may not read this patient's records"),
    actions(button(t("Ask to read for a month"), ask, { main: true })),
  );
}

/** @param {Session} me @param {string} patient */
async function inEmergency(me, patient) {
  const records = (await me.person.records.forMe("ETREAT"))
    .filter((it) => it.owner === patient)
    .sort((a, b) => b.created - a.created);
  const list = rows(
    records,
    (it) => row(link(`#/record/${it.id}/emergency`, titleOf(it)), [me.nameOf(it.author, it.org)]),
    t("The patient has left nothing open for emergencies."),
  );
  return card(t("Open to you in this emergency"), list);
}

/** @param {Session} me @param {Grant} grant */
function referring(me, grant) {
  const colleagues = me.directory.staff.filter(
    (it) => (it.role ?? "practitioner") === "practitioner" && it.id !== me.id,
  );
  const fields = [
    person(
      t("Colleague"),
      "to",
      colleagues.map((it) => [it.id, it.name]),
    ),
    faint(t("Their right ends with yours, on {day} at the latest.", { day: day(grant.until) })),
  ];
  return form(fields, t("Refer"), (typed) =>
    me.person.consent.refer(grant, typed.text("to")).then(() => go(t("Referred."))),
  );
}

/** @param {Session} me @param {string} patient */
function declaring(me, patient) {
  const fields = [
    h(
      "p",
      { class: "notice bad" },
      t(
        "For four hours you can read without consent. The patient sees it, and an auditor decides whether there was an emergency. You get a file with your reason: keep it for them.",
      ),
    ),
    lines(t("Why does a life depend on it?"), "reason"),
  ];
  return form(fields, t("Read without consent"), async (typed) => {
    const { grant, salt } = await me.person.consent.breakGlass(patient, typed.text("reason"));
    download(`emergency-${grant.id}.txt`, salt + typed.text("reason"));
    go();
  });
}
