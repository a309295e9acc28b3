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
        faint(t("Your key is made in this browser and stays there. Records leave it only in encrypted form.")),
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
    card(t("What you still have to trust"), trusted()),
    h("p", {}, link("#/verify", t("Verify a passport"))),
    h("p", {}, link("#/shared", t("Open a shared link"))),
    h("p", {}, link("#/sign-up/staff", t("I work here, and need an account"))),
  ],
});

function trusted() {
  const points = [
    [
      t("Whoever runs this portal."),
      t(
        "They deliver these pages, and changed pages could steal your key. They also tell you which clinician is behind a name.",
      ),
    ],
    [
      t("Your first sign-in on a device."),
      t(
        "The browser then remembers the organisations' certificates. From then on it accepts a reader's key and the list of who looked only if two organisations have signed them.",
      ),
    ],
    [
      t("That no two organisations work together against you."),
      t("Two of them together could open your records and hide that they did."),
    ],
    [
      t("Those who read."),
      t("They can keep a copy. In an emergency a named clinician can read without asking, and you see it afterwards."),
    ],
    [
      t("The organisations' administrators."),
      t("They see who stored and opened records under your number, and when. They do not see titles or contents."),
    ],
    [t("Your device and your twelve words."), t("Whoever controls one of them can act as you.")],
  ];
  return h(
    "ul",
    { class: "points" },
    points.map(([what, why]) => h("li", {}, h("strong", {}, what), " ", why)),
  );
}
