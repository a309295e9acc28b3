// A patient's records from all hospitals, by date.

import { addForm, chartOf, timeline } from "../../chart.js";
import { button } from "../../forms.js";
import { exportAll } from "../../health/export.js";
import { actions, folded } from "../../parts.js";
import { t } from "../../texts.js";

/** @param {import("../../session.js").Session} me */
export const page = async (me) => ({
  title: t("Documents"),
  content: [
    actions(button(t("Download everything"), () => exportAll(me))),
    folded(t("Add a document"), addForm(me, me.id)),
    timeline(
      me,
      await chartOf(me, me.id),
      t("No documents yet. Letters and results from your hospitals appear here, and you can add your own."),
    ),
  ],
});
