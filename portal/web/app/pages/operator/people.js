// Staff account requests and the organisation's staff. The registrar's own key registers them on the ledger.

import { h } from "../../dom.js";
import { button, choice, form, person } from "../../forms.js";
import { accountIn } from "../../identity/matching.js";
import { patientField, patientFrom } from "../../identity/patient-field.js";
import { callout, empty, faint, folded, panel, row, rows, table, tag } from "../../parts.js";
import { go } from "../../shell.js";
import { moment, t } from "../../texts.js";
import { withdrawingById } from "../../withdrawing.js";
import { ROLES, SPECIALTIES, said } from "../../words.js";

/** @import { Role, Specialty } from "../../model.js" */
/** @import { Colleague, Session } from "../../session.js" */
/** @typedef {Awaited<ReturnType<Session["portal"]["member"]>>} Member */

/** @param {Session} me */
export async function page(me) {
  // Staff request an account at their own organisation's portal.
  const isOwnPortal = me.person.org === me.portal.network.organisation;
  /** @type {[Member[], unknown]} */
  const [applicants] = await Promise.all([isOwnPortal ? me.ask("applicants") : [], me.learnNames()]);
  const own = me.directory.staff.filter((it) => it.org === me.person.org && it.role && it.role !== "hospital-admin");
  const states = own.map((it) =>
    me.contracts.identity.get(it.id).then(
      ({ active }) => [{ ...it, active }],
      (error) => (error.code === "CR-CC-030" ? [] : Promise.reject(error)),
    ),
  );
  const staff = (await Promise.all(states)).flat();
  const clinicians = staff.filter((it) => it.role === "practitioner");
  return {
    title: t("People"),
    content: [
      isOwnPortal && panel({ icon: "inbox", title: t("Account requests") }, requests(me, applicants)),
      panel({ icon: "people", title: t("Staff") }, staffTable(me, staff)),
      clinicians.length > 0 && folded(t("Certify a clinician's specialty"), certifying(me, clinicians)),
      folded(t("Suspend or reactivate a patient account"), suspending(me)),
      withdrawingById(me),
    ],
  };
}

/** @param {Session} me @param {Member[]} applicants */
function requests(me, applicants) {
  if (!applicants.length)
    return empty(
      "check",
      t("No pending requests"),
      t("When staff sign up at this portal, their requests appear here for you to approve."),
    );
  return [
    callout(
      undefined,
      t(
        "Anyone can sign up under any name. Before you approve, ask the person for their request code and check that it matches.",
      ),
    ),
    rows(applicants, (it) => applicantRow(me, it), ""),
  ];
}

/** @param {Session} me @param {Member} applicant */
function applicantRow(me, { id, key, name, role, since }) {
  const { identity } = me.contracts;
  const admit = async () => {
    const entering =
      role === "practitioner"
        ? identity.registerPractitioner(id, key)
        : identity.registerMember(id, key, /** @type {Role} */ (role));
    await entering.catch((error) => error.class === "ALREADY_EXISTS" || Promise.reject(error));
    await me.ask("decide", { key, admit: true });
    go(t("{name} can now sign in.", { name: name ?? "" }));
  };
  const refuse = () => me.ask("decide", { key, admit: false }).then(() => go(t("Request declined.")));
  const beneath = [said(ROLES, role), moment(since), t("Request code {check}", { check: key.slice(0, 8) })];
  return row(
    h("strong", { dir: "auto" }, name),
    beneath,
    button(t("Approve"), admit, { main: true }),
    button(t("Decline"), refuse),
  );
}

/** @param {Session} me @param {(Colleague & { active: boolean })[]} staff */
function staffTable(me, staff) {
  if (!staff.length)
    return empty("people", t("No staff yet"), t("Ask your colleagues to sign up for a staff account at this portal."));
  const cells = staff
    .sort((a, b) => a.name.localeCompare(b.name))
    .map(({ id, name, role, active }) => [
      h("strong", { dir: "auto" }, name),
      said(ROLES, role),
      active ? tag(t("Active"), "good") : tag(t("Suspended"), "warn"),
      button(active ? t("Suspend") : t("Reactivate"), () => setActive(me, id, !active)),
    ]);
  return table(t("Staff"), [t("Name"), t("Role"), t("Status"), t("Actions")], cells);
}

/** @param {Session} me @param {string} id @param {boolean} isActive */
async function setActive({ contracts: { identity } }, id, isActive) {
  await (isActive ? identity.reinstate : identity.suspend)(id);
  go(isActive ? t("Account reactivated.") : t("Account suspended."));
}

/** @param {Session} me @param {Colleague[]} clinicians */
function certifying(me, clinicians) {
  const fields = [
    person(
      t("Clinician"),
      "who",
      clinicians.map((it) => [it.id, it.name]),
    ),
    choice(t("Specialty"), "specialty", Object.entries(SPECIALTIES)),
    faint(t("This replaces any specialties certified before.")),
  ];
  return form(fields, t("Certify"), (typed) =>
    me.contracts.appointments
      .qualify(typed.text("who"), [/** @type {Specialty} */ (typed.text("specialty"))])
      .then(() => go(t("Specialty certified."))),
  );
}

/** @param {Session} me */
function suspending(me) {
  const help = t(
    "Nobody can use a suspended account. If its recovery phrase was stolen, do not reactivate it. The patient needs a new account, which the records office can link to the old one.",
  );
  const fields = [
    faint(help),
    patientField(me, t("Patient"), "id"),
    choice(t("Action"), "step", [
      ["suspend", t("Suspend")],
      ["reactivate", t("Reactivate")],
    ]),
  ];
  return form(fields, t("Update account"), async ({ text }) =>
    setActive(me, accountIn(text("id")) ?? (await patientFrom(me, text("id"))), text("step") === "reactivate"),
  );
}
