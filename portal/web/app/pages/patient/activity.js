// The whole list of who looked.

import { accountChanges, whoLooked } from "../../access-log.js";
import { chartOf } from "../../chart.js";
import { h } from "../../dom.js";
import { deferred, faint, onDemand } from "../../parts.js";
import { t } from "../../texts.js";

/** @param {import("../../session.js").Session} me */
export async function page(me) {
  const records = await chartOf(me, me.id);
  return {
    title: t("Who looked"),
    content: [
      faint(t("No single hospital can change this access log. Select a line to see which records were opened.")),
      h("div", { class: "card" }, await whoLooked(me, records)),
      onDemand(t("Changes to your account"), () => deferred(accountChanges(me, records)), "card"),
    ],
  };
}
