// A patient's request for a visit with any doctor of a specialty.

import { h } from "../dom.js";
import { amount, amountField, box, choice, form } from "../forms.js";
import { faint, link } from "../parts.js";
import { randomId } from "../sdk.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { MODES, SPECIALTIES } from "../words.js";
import { hasOwnPool } from "./pools.js";

/** @import { Typed } from "../forms.js" */
/** @import { AppointmentsTerms, Specialty } from "../model.js" */
/** @import { Session } from "../session.js" */

const WITHIN_SECONDS = 14 * 86_400;
const MINUTES = 20;
const BUDGET = "20";

/** @param {Session} me */
export async function requestPage(me) {
  const fields = [
    faint(
      t(
        "Doctors see your request without your name, and can offer you a time in the next two weeks. In an emergency, call your local emergency number.",
      ),
    ),
    choice(t("Specialty"), "specialty", Object.entries(SPECIALTIES)),
    choice(t("How soon do you need the visit?"), "urgency", Object.entries(URGENCIES).slice(1), "3"),
    choice(t("Type of visit"), "mode", Object.entries(MODES)),
    (await me.usesToken()) && amountField(t("Maximum fee (CARE)"), "budget", BUDGET),
    (await hasOwnPool(me)) &&
      box(
        t(
          "Also ask doctors of other hospitals. Every organisation in the network can then see the request, without your name.",
        ),
        "shared",
        false,
      ),
  ];
  const requesting = form(fields, t("Send request"), (typed) => request(me, typed));
  return {
    title: t("Request any doctor"),
    content: [link("#/visits", t("Back to visits")), h("div", { class: "card" }, requesting)],
  };
}

/** @type {Record<number, string>} */
export const URGENCIES = {
  1: t("As soon as possible"),
  2: t("Within a day"),
  3: t("Within a week"),
  4: t("Not urgent"),
};

/** @param {Session} me @param {Typed} typed */
async function request(me, typed) {
  const send = (/** @type {Session["person"]} */ person) =>
    person.contracts.appointments.request({
      id: randomId(),
      specialty: /** @type {Specialty} */ (typed.text("specialty")),
      urgency: Number(typed.text("urgency")),
      terms: {
        periods: [{ start: me.now() + 60, end: me.now() + WITHIN_SECONDS }],
        languages: [...new Set([document.documentElement.lang, "en"])],
        mode: /** @type {AppointmentsTerms["mode"]} */ (typed.text("mode")),
        minutes: MINUTES,
        pay: { budget: Number(amount(typed.text("budget") || BUDGET)) },
        prefs: [],
        reach: [],
      },
    });
  await (typed.has("shared") ? send(me.person) : me.person.forOwnHospital(send));
  go(t("Your request has been sent."), "#/visits");
}
