// Who acts for the patient, and what she can do about that.

import { button } from "../../forms.js";
import { faint, panel, row, rows } from "../../parts.js";
import { go } from "../../shell.js";
import { day, t } from "../../texts.js";

/** @import { Guardian } from "../../model.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me */
export async function guardiansInForce(me) {
  const guardians = await me.contracts.identity.guardians(me.id);
  return guardians.filter(({ accepted, ended, until }) => accepted && !ended && me.now() < until);
}

/** @param {Session} me */
export async function guardiansPanel(me) {
  const [guardians] = await Promise.all([guardiansInForce(me), me.learnLabels()]);
  return (
    guardians.length > 0 &&
    panel(
      { icon: "shield", title: t("Your guardians") },
      rows(guardians, (guardian) => guardianRow(me, guardian), ""),
      faint(
        t(
          "A guardian can read your records that are not hidden, and act for you. If you contest a guardianship, a registrar decides. Until then, you can hide records. A guardian who may read your log sees the contest there.",
        ),
      ),
    )
  );
}

/** @param {Session} me @param {Guardian} guardianship */
function guardianRow(me, { guardian, until, basis }) {
  const end = () => me.contracts.identity.endGuardian(me.id, guardian).then(() => go(t("Guardianship ended.")));
  return row(
    t("{name} is your guardian until {day}", { name: me.nameOf(guardian), day: day(until) }),
    [],
    basis === "poa" ? button(t("End guardianship"), end) : button(t("Contest"), () => contest(me, guardian)),
  );
}

/** The ledger has no names, so the patient states them for her hospital's registrar. @param {Session} me @param {string} guardian */
async function contest(me, guardian) {
  const { attach, withNotice } = await import("../../sdk/office.js");
  const names = { [me.id]: me.name, [guardian]: me.labels[guardian] ?? "" };
  const evidence = { names, proposer: me.name, document: new Uint8Array() };
  // A vault that is down must not keep her from contesting. The registrar still sees her record number.
  const attachment = await attach(me.person, "contestGuardian", me.id, evidence).catch(() => undefined);
  await me.contracts.approvals.contestGuardian(guardian, withNotice({ attachment }));
  go(t("A registrar will now review the guardianship."));
}
