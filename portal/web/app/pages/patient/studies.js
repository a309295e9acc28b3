// The studies that a patient was offered a place in.

import { h } from "../../dom.js";
import { button } from "../../forms.js";
import { faint, row, rows, tag } from "../../parts.js";
import { all, randomId } from "../../sdk.js";
import { go } from "../../shell.js";
import { day, money, t } from "../../texts.js";

/** @import { Party, Study } from "../../model.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me */
export async function page(me) {
  const { research } = me.contracts;
  const offers = await Promise.all(
    (await all(research.listMine)).map(async (party) => ({ party, study: await research.get(party.study) })),
  );
  return {
    title: t("Studies"),
    content: [
      faint(
        t(
          "Who takes part is paid at once, and can leave at any time. A study gets only what is given to it, without your name.",
        ),
      ),
      h(
        "div",
        { class: "card" },
        rows(offers, (it) => offerRow(me, it.party, it.study), t("Nobody has offered you a place in a study.")),
      ),
    ],
  };
}

/** Who joins consents to exactly what the study states. @param {Session} me @param {Party} party @param {Study} study */
function offerRow(me, { status }, { id, use, reward, currency, sponsor, until }) {
  const { research } = me.contracts;
  const terms = { permission: use.purpose, diseases: use.disease ? [use.disease] : [], conditions: use.keeps };
  const purpose = {
    "DUO:0000004": t("any use"),
    "DUO:0000042": t("any research"),
    "DUO:0000006": t("research on health"),
    "DUO:0000007": t("research on one disease"),
    "DUO:0000011": t("research on ancestry"),
  }[use.purpose];
  const act = (/** @type {string} */ verb, /** @type {() => Promise<unknown>} */ work, main = false) =>
    button(verb, () => work().then(() => go(t("Done."))), { main });
  /** @type {Partial<Record<Party["status"], import("../../dom.js").Child>>} */
  const steps = {
    offered: [
      ...act(t("Take part"), () => research.accept({ study: id, use: terms, grant: randomId() }), true),
      ...act(t("Decline"), () => research.decline(id)),
    ],
    accepted: [tag(t("You take part")), ...act(t("Leave"), () => research.withdraw(id))],
  };
  const beneath = [
    me.organisation(sponsor),
    purpose,
    t("reward {amount}", { amount: money(reward, currency) }),
    t("until {day}", { day: day(until) }),
  ];
  return row(
    h("strong", {}, t("Study {number}", { number: id.slice(0, 8) })),
    beneath,
    steps[status] ?? tag(t("Ended")),
  );
}
