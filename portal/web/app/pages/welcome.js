// The first page. It loads nothing of the SDK.

import { h } from "../dom.js";
import { actions, card, faint, link } from "../parts.js";
import { t } from "../texts.js";

export const page = () => ({
  title: t("Your health records, under your own key"),
  content: [
    h(
      "p",
      { class: "lead" },
      t(
        "Results, letters and messages from all your hospitals in one place. You decide who reads them, and you see who did.",
      ),
    ),
    actions(
      h("a", { class: "button main", href: "#/sign-up" }, t("Sign up")),
      h("a", { class: "button", href: "#/sign-in" }, t("Sign in")),
    ),
    h(
      "div",
      { class: "columns" },
      card(
        t("Opened on your device"),
        faint(t("Your key is made in this browser and stays there. This portal cannot read a word.")),
      ),
      card(
        t("Shared by you"),
        faint(t("Let a doctor read for a week or a year, hide single records, and end it whenever you like.")),
      ),
      card(
        t("No look goes unseen"),
        faint(t("Each attempt to open a record is written down where no single hospital can change it.")),
      ),
    ),
    h("p", {}, link("#/verify", t("Verify a passport"))),
    h("p", {}, link("#/sign-up/staff", t("I work here, and need an account"))),
  ],
});
