// The public first page. It does not import the SDK, so that it loads quickly.

import { h } from "../dom.js";
import { icon } from "../icons.js";
import { actions, buttonLink, faint, folded, link } from "../parts.js";
import { t } from "../texts.js";

/** @import { IconName } from "../icons.js" */

export const page = () => ({
  title: t("Your health, from all your hospitals, in one place"),
  banner: h(
    "div",
    { class: "welcome" },
    h("p", { class: "lead" }, t("See your results and medications, message your doctors and book visits.")),
    actions(buttonLink("#/sign-up", t("Sign up"), { main: true }), buttonLink("#/sign-in", t("Sign in"))),
    h("p", { class: "promise" }, icon("lock"), t("Your records are stored encrypted. Your device decrypts them.")),
  ),
  content: [
    benefits(),
    faint(
      t(
        "A hospital keeps what it wrote. Two of its records officers can open that without asking you, for example for a court. You see it afterwards.",
      ),
    ),
    shortcuts(),
    folded(t("What you still have to trust"), limits()),
  ],
});

function benefits() {
  /** @type {[IconName, string, string][]} */
  const all = [
    ["pulse", t("One chart"), t("Follow your results over the years, at every hospital in this network.")],
    [
      "shield",
      t("You choose who sees it"),
      t("Share with a doctor for a week or a year, hide what is private, and stop at any time."),
    ],
    [
      "eye",
      t("You see who looked"),
      t("Every access is logged, even in an emergency. No single hospital can change the log."),
    ],
  ];
  return h(
    "div",
    { class: "columns" },
    all.map(([symbol, title, text]) =>
      h("section", { class: "card benefit" }, icon(symbol), h("h2", {}, title), faint(text)),
    ),
  );
}

const shortcuts = () =>
  h(
    "ul",
    { class: "welcome-links" },
    h("li", {}, icon("link"), link("#/shared", t("Open a shared link"))),
    h("li", {}, icon("badge"), link("#/verify", t("Verify a health credential"))),
    h("li", {}, icon("people"), link("#/sign-up/staff", t("Request a staff account"))),
  );

function limits() {
  const points = [
    [
      t("The organisation that runs this portal."),
      t(
        "It delivers these pages, and altered pages could steal your key. It also tells you which account belongs to which clinician.",
      ),
    ],
    [
      t("Your first sign-in on a device."),
      t(
        "That is when your browser saves the organisations' certificates. Afterwards, it accepts a clinician's key or your access log only if two organisations have signed it.",
      ),
    ],
    [
      t("That no two organisations work together against you."),
      t("Together, two of them could open your records and conceal it."),
    ],
    [
      t("The people who read your records."),
      t(
        "They can keep a copy. In an emergency, an authorised clinician can read your records without asking, and you see it afterwards.",
      ),
    ],
    [
      t("The organisations' administrators."),
      t("They can see who stored or opened records in your account, and when. They cannot see titles or contents."),
    ],
    [t("Your devices and your recovery phrase."), t("Anyone who controls one of them can act as you.")],
  ];
  return h(
    "ul",
    { class: "points" },
    points.map(([what, why]) => h("li", {}, h("strong", {}, what), " ", why)),
  );
}
