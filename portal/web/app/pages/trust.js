// Explains a mismatch of the pinned certificates, and lets the user reset them.

import { h } from "../dom.js";
import { button } from "../forms.js";
import { actions, callout } from "../parts.js";
import { pins } from "../portal.js";
import { signOut } from "../session.js";
import { t } from "../texts.js";

export function page() {
  const forget = () => {
    pins.delete();
    setTimeout(signOut);
  };
  const [explanation, warning] = [
    t(
      "This browser saved the organisations' security certificates when you first signed in. It accepts new ones only if two of those organisations confirm them.",
    ),
    t(
      "A certificate warning can mean that the network was reinstalled, or that someone is impersonating your hospital. Check with your hospital by phone or in person before you continue.",
    ),
  ];
  const sure = t("Has your hospital confirmed that its certificates have changed? You will be signed out.");
  return {
    title: t("Security certificates"),
    content: [
      h(
        "div",
        { class: "card" },
        h("p", {}, explanation),
        callout("warn", warning),
        actions(button(t("Reset saved certificates"), forget, { sure, danger: true })),
      ),
    ],
  };
}
