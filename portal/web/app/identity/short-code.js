// A code that a patient reads out to name their account.

import { h } from "../dom.js";
import { faint } from "../parts.js";
import { moment, t } from "../texts.js";
import { request } from "./confirming.js";

/** @param {import("../session.js").Session} me */
export async function shortCode(me) {
  const { code, until } = await request(me, "code");
  const about = { hospital: me.organisation(me.portal.network.organisation), moment: moment(until) };
  return [
    h("p", { class: "figure short-code" }, `${code.slice(0, 4)}-${code.slice(4)}`),
    faint(t("Works at {hospital} until {moment}.", about)),
  ];
}
