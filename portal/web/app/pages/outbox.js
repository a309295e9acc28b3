// The text messages of a portal that has no provider. Only its own machine can read them.

import { h } from "../dom.js";
import { button } from "../forms.js";
import { actions, callout, faint, row, rows } from "../parts.js";
import { t } from "../texts.js";

export async function page() {
  const [title, answer] = [t("Outbox"), await fetch("/api/outbox")];
  if (!answer.ok)
    return {
      title,
      content: [callout("warn", t("The outbox can only be opened on the computer that runs the portal."))],
    };
  /** @type {{ to: string, code: string | null, text: string }[]} */
  const messages = await answer.json();
  const list = rows(
    messages,
    ({ to, code, text }) => row(code ? h("span", { class: "figure" }, code) : text, [to]),
    t("No text messages yet. Request a code, then refresh this page."),
  );
  return {
    title,
    content: [
      faint(t("A test portal shows its text messages here instead of sending them. The newest is at the top.")),
      actions(button(t("Refresh"), () => dispatchEvent(new CustomEvent("show")))),
      h("div", { class: "card" }, list),
    ],
  };
}
