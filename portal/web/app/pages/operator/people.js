// The membership site: who asks to join, and the organisation's staff. The registrar's own key enters them on the ledger.

import { h } from "../../dom.js";
import { button, choice, field, form, person, personNumber } from "../../forms.js";
import { card, faint, folded, row, rows, tag } from "../../parts.js";
import { go } from "../../shell.js";
import { moment, t } from "../../texts.js";
import { withdrawingById } from "../../withdrawing.js";
import { ROLES, SPECIALTIES, said } from "../../words.js";

/** @import { Role, Specialty } from "../../model.js" */
/** @import { Colleague, Session } from "../../session.js" */
/** @typedef {Awaited<ReturnType<Session["portal"]["member"]>>} Member */

/** @param {Session} me */
export async function page(me) {
  /** @type {[Member[], unknown]} */
  const [applicants] = await Promise.all([me.ask("applicants"), me.learnNames()]);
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
      card(
        t("Asking to join"),
        faint(t("Admit only somebody who has read you the check of their request: anybody can type a name.")),
        rows(applicants, (it) => applicantRow(me, it), t("Nobody is waiting.")),
      ),
      card(
        t("Staff"),
        rows(staff, (it) => staffRow(me, it), t("There are none.")),
      ),
      clinicians.length > 0 && folded(t("Vouch for a specialty"), vouching(me, clinicians)),
      folded(t("Somebody's words were stolen"), suspending(me)),
      withdrawingById(me),
    ],
  };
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
    go(t("{name} can sign in now.", { name: name ?? "" }));
  };
  const refuse = () => me.ask("decide", { key, admit: false }).then(() => go(t("Done.")));
  const beneath = [said(ROLES, role), moment(since), t("check {check}", { check: key.slice(0, 8) })];
  return row(
    h("strong", { dir: "auto" }, name),
    beneath,
    button(t("Admit"), admit, { main: true }),
    button(t("Refuse"), refuse),
  );
}

/** @param {Session} me @param {Colleague & { active: boolean }} colleague */
function staffRow(me, { id, name, role, active }) {
  const { suspend, reinstate } = me.contracts.identity;
  const change = button(active ? t("Suspend") : t("Reinstate"), () =>
    (active ? suspend : reinstate)(id).then(() => go(t("Done."))),
  );
  return row(h("strong", { dir: "auto" }, name), [said(ROLES, role)], !active && tag(t("Suspended"), true), change);
}

/** @param {Session} me @param {Colleague[]} clinicians */
function vouching(me, clinicians) {
  const fields = [
    person(
      t("Clinician"),
      "who",
      clinicians.map((it) => [it.id, it.name]),
    ),
    choice(t("Specialty"), "specialty", Object.entries(SPECIALTIES)),
    faint(t("It takes the place of what you vouched for before.")),
  ];
  return form(fields, t("Vouch"), (typed) =>
    me.contracts.appointments
      .qualify(typed.text("who"), [/** @type {Specialty} */ (typed.text("specialty"))])
      .then(() => go(t("Done."))),
  );
}

/** @param {Session} me */
const suspending = (me) =>
  form(
    [
      field(t("Their number"), "id"),
      faint([t("Nobody can act with them from then on. A new key:"), " ", h("code", {}, "carecord key recover")]),
    ],
    t("Suspend them"),
    (typed) => me.contracts.identity.suspend(personNumber(typed.text("id"))).then(() => go(t("Done."))),
  );
