// Tells a patient which hospitals keep a downtime copy of her emergency summary (decision 109).

import { unlessOlderPeer } from "../../../../../sdk/javascript/src/health/refusals.js";
import { card, faint, row, rows } from "../../parts.js";
import { day, t } from "../../texts.js";

/** False if there is none. @param {import("../../session.js").Session} me */
export async function downtimeCopies(me) {
  const copies = (await me.contracts.consent.listDowntimeCopies().catch(unlessOlderPeer)) ?? [];
  const shown = (/** @type {(typeof copies)[0]} */ { org, since, until }) =>
    row(t("{organisation} keeps a copy of your emergency summary", { organisation: me.organisation(org) }), [
      t("Since {day}", { day: day(since) }),
      t("Expires on {day} unless it is renewed", { day: day(until) }),
    ]);
  return (
    copies.length > 0 &&
    card(
      t("Copies for outages"),
      rows(copies, shown, ""),
      faint(
        t(
          "Its clinicians can read the copy only while the network is down, and you then see who did. What you hide or erase leaves the copy as soon as that hospital learns of it. A hospital that is cut off learns of it when its connection returns.",
        ),
      ),
    )
  );
}
