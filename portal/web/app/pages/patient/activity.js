// The whole list of who looked.

import { accountChanges, whoLooked } from "../../access-log.js";
import { chartOf } from "../../chart.js";
import { h } from "../../dom.js";
import { deferred, faint, onDemand } from "../../parts.js";
import { t } from "../../texts.js";

/** @param {import("../../session.js").Session} me */
export const page = async (me) => ({
  title: t("Who looked"),
  content: [
    faint(t("No single hospital can change this access log. Select a line to see which records were opened.")),
    h("div", { class: "card" }, await whoLooked(me, await chartOf(me, me.id))),
    onDemand(t("Changes to your account"), () => deferred(accountChanges(me)), "card"),
  ],
});
