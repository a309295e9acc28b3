// A patient's passports.

import { chartOf, recordRow } from "../../chart.js";
import { h } from "../../dom.js";
import { faint, link, rows } from "../../parts.js";
import { t } from "../../texts.js";

/** @param {import("../../session.js").Session} me */
export async function page(me) {
  const passports = (await chartOf(me, me.id)).filter((it) => it.card?.kind === "passport");
  const none = t("You have none. A clinician whom you let read can make one of a vaccination or a test.");
  return {
    title: t("Passports"),
    content: [
      faint(t("Proof of a vaccination or a test, as a QR code. Save its file, to have it without network.")),
      h(
        "div",
        { class: "card" },
        rows(passports, (it) => recordRow(me, it), none),
      ),
      h("p", {}, link("#/verify", t("Verify a passport"))),
    ],
  };
}
