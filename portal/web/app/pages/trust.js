// What it means when the pinned certificates no longer fit, and the way out after a network was set up again.

import { h } from "../dom.js";
import { button } from "../forms.js";
import { actions } from "../parts.js";
import { pins } from "../portal.js";
import { signOut } from "../session.js";
import { t } from "../texts.js";

export function page() {
  const forget = () => {
    pins.delete();
    setTimeout(signOut);
  };
  const sentences = [
    t(
      "This browser remembered the organisations' certificates when you first signed in. It accepts new ones only if two of those organisations confirm them.",
    ),
    t(
      "If they do not, either the network was set up again or somebody is trying to deceive you. Ask your hospital, by telephone or in person, before you continue.",
    ),
  ];
  const sure = t("Has your hospital confirmed that its certificates have changed? You will be signed out.");
  return {
    title: t("Remembered certificates"),
    content: [
      h(
        "div",
        { class: "card" },
        sentences.map((it) => h("p", {}, it)),
        actions(button(t("Forget the certificates"), forget, { sure })),
      ),
    ],
  };
}
