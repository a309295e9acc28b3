// A patient's letters, reports, scans and uploads from all hospitals, by date.

import { addForm } from "../../chart.js";
import { button } from "../../forms.js";
import { documentList } from "../../health/document-rows.js";
import { exportAll } from "../../health/export.js";
import { healthOf } from "../../health/load.js";
import { actions, folded } from "../../parts.js";
import { searchBox } from "../../search/box.js";
import { t } from "../../texts.js";
import { ownTopics } from "./health.js";

/** @param {import("../../session.js").Session} me */
export async function page(me) {
  const health = await healthOf(me, me.id);
  return {
    title: t("Documents"),
    content: [
      searchBox(health),
      ownTopics("documents"),
      folded(t("Add a document"), addForm(me, me.id)),
      ...documentList(health),
      actions(button(t("Download everything"), () => exportAll(me))),
    ],
  };
}
