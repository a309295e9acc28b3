// Where a portal without a hook puts its one-time codes. Only its own machine gets them.

import { h } from "../dom.js";
import { faint, row, rows } from "../parts.js";
import { t } from "../texts.js";

export async function page() {
  const answer = await fetch("/api/outbox");
  /** @type {{ to: string, code: string }[]} */
  const codes = answer.ok ? await answer.json() : [];
  const list = rows(codes, ({ to, code }) => row(h("span", { class: "figure" }, code), [to]), t("There are no codes."));
  return {
    title: t("Outbox"),
    content: [
      faint(t("For trying out: this page is shown on the portal's own machine only.")),
      h("div", { class: "card" }, list),
    ],
  };
}
