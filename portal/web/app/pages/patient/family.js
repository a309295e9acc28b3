// Those for whom one acts as a parent or guardian, and their records.

import { addForm, chartOf, nameIn, timeline } from "../../chart.js";
import { h } from "../../dom.js";
import { button, field, form, personNumber } from "../../forms.js";
import { card, faint, folded, link, row, rows } from "../../parts.js";
import { go } from "../../shell.js";
import { day, t } from "../../texts.js";

/** @import { Guardian } from "../../model.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me @param {string} [chosen] */
export async function page(me, chosen) {
  const { identity } = me.contracts;
  const wards = await identity.wards();
  if (chosen && wards.some((it) => it.patient === chosen)) return wardPage(me, chosen);
  const accepting = form(
    [
      field(t("Their number"), "id"),
      faint(t("Their hospital has to propose you first, and a second organisation to agree.")),
    ],
    t("Accept"),
    (typed) => identity.acceptGuardian(personNumber(typed.text("id"))).then(() => go(t("Done."))),
  );
  return {
    title: t("Family"),
    content: [
      card(
        t("You act for"),
        rows(wards, (it) => wardRow(me, it), t("Nobody.")),
      ),
      folded(t("Act for somebody"), accepting),
    ],
  };
}

/** @param {Session} me @param {Guardian} ward */
function wardRow(me, { patient, until }) {
  const end = () => me.contracts.identity.endGuardian(patient, me.id).then(() => go(t("Done.")));
  return row(
    link(`#/family/${patient}`, me.nameOf(patient)),
    [t("until {day}", { day: day(until) })],
    button(t("End it"), end, { sure: t("Act for them no more?") }),
  );
}

/** @param {Session} me @param {string} ward */
async function wardPage(me, ward) {
  const chart = await chartOf(me, ward);
  if (nameIn(chart)) await me.remember({ patients: { ...me.kept.patients, [ward]: nameIn(chart) } });
  return {
    title: me.nameOf(ward),
    content: [
      h(
        "p",
        { class: "notice" },
        t("You are acting for {name}. Their trail says so. They send you the keys to older records under Sharing.", {
          name: me.nameOf(ward),
        }),
      ),
      folded(t("Add a record"), addForm(me, ward)),
      ...timeline(me, chart, t("There are no records that you may open.")),
    ],
  };
}
