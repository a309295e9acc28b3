// A patient's records from all hospitals, by date.

import { addForm, chartOf, timeline } from "../../chart.js";
import { folded } from "../../parts.js";
import { t } from "../../texts.js";

/** @param {import("../../session.js").Session} me */
export const page = async (me) => ({
  title: t("Records"),
  content: [
    folded(t("Add a record"), addForm(me, me.id)),
    timeline(
      me,
      await chartOf(me, me.id),
      t("There are no records yet. Your hospital stores them under the number on the page Account."),
    ),
  ],
});
