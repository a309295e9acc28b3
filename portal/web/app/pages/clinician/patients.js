// A clinician's patients: those who let them read, those who were referred to them, and the way to others.

import { rememberNames } from "../../chart.js";
import { h } from "../../dom.js";
import { button, field, form, personNumber } from "../../forms.js";
import { card, folded, link, row, rows, tag } from "../../parts.js";
import { all } from "../../sdk.js";
import { go } from "../../shell.js";
import { day, moment, t } from "../../texts.js";
import { withdrawingById } from "../../withdrawing.js";

/** @import { Grant, Referral } from "../../model.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me */
export async function page(me) {
  const { consent } = me.contracts;
  const [grants, referrals, records] = await Promise.all([
    all(consent.listForMe),
    all(consent.listReferrals),
    me.readable(),
  ]);
  const permits = grants.filter((it) => it.effect === "permit");
  const patients = [...new Set([...permits.map((it) => it.patient), ...records.map((it) => it.owner)])];
  const wrote = new Map(
    records
      .filter((it) => it.author === it.owner)
      .sort((a, b) => a.created - b.created)
      .map((it) => [it.owner, it.created]),
  );
  patients.sort((a, b) => (wrote.get(b) ?? 0) - (wrote.get(a) ?? 0));
  await learnNames(me, records);
  const offered = referrals.filter((it) => it.status === "offered" && me.now() < it.grant.until);
  const finding = form([field(t("The patient's number"), "id")], t("Go to the patient"), (typed) =>
    go(undefined, `#/patient/${personNumber(typed.text("id"))}`),
  );
  return {
    title: t("Patients"),
    content: [
      offered.length > 0 &&
        card(
          t("Referred to you"),
          rows(offered, (it) => referralRow(me, it), ""),
        ),
      h(
        "div",
        { class: "card" },
        rows(
          patients,
          (id) =>
            patientRow(
              me,
              id,
              permits.filter((it) => it.patient === id),
              wrote.get(id),
            ),
          t("No patient lets you read yet."),
        ),
      ),
      folded(t("Another patient"), finding),
      withdrawingById(me),
    ],
  };
}

/** A name costs its patient a line in the trail, so the device keeps it. @param {Session} me @param {import("../../sdk.js").Listed[]} records */
async function learnNames(me, records) {
  const unknown = records.filter((it) => it.author === it.owner && !me.kept.names?.[it.owner]);
  await rememberNames(me, await me.withCards(unknown.sort((a, b) => b.created - a.created)));
}

/** @param {Session} me @param {string} id @param {Grant[]} grants @param {number} [wrote] */
const patientRow = (me, id, grants, wrote) =>
  row(
    link(`#/patient/${id}`, me.nameOf(id)),
    [
      wrote !== undefined && t("last wrote or added something on {moment}", { moment: moment(wrote) }),
      grants.length > 0 && t("until {day}", { day: day(Math.max(...grants.map((it) => it.until))) }),
    ],
    grants.some((it) => it.purposes.includes("ETREAT")) && tag(t("Emergency"), true),
    link(`#/messages/${id}`, t("Messages")),
  );

/** @param {Session} me @param {Referral} referral */
const referralRow = (me, { from, grant }) =>
  row(
    me.nameOf(grant.patient),
    [t("from {name}", { name: me.nameOf(from) })],
    button(t("Accept"), () => me.contracts.consent.acceptReferral(grant.id).then(() => go(t("Done."))), { main: true }),
    button(t("Decline"), () => me.contracts.consent.endReferral(grant.id).then(() => go(t("Done.")))),
  );
