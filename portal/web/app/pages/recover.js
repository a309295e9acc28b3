// For a patient who has lost every way to sign in. The hospital links the old account to a new one (decision 89).

import { hasEarlierAccount } from "../closure.js";
import { filled, h } from "../dom.js";
import { button } from "../forms.js";
import { shortCode } from "../identity/short-code.js";
import { actions, buttonLink, callout, card, faint, link, row, rows } from "../parts.js";
import { rememberDestination } from "../return-to.js";
import { resume } from "../session.js";
import { go } from "../shell.js";
import { t } from "../texts.js";

/** @import { Session } from "../session.js" */

export async function page() {
  const me = localStorage.getItem("signed-in") ? await resume() : undefined;
  const content =
    me?.role === "patient" ? await progress(me) : [me ? undefined : quickerWays(), steps(), me ? undefined : start()];
  return { title: t("Get your records back"), content: [h("div", { class: "stack entrance" }, content)] };
}

const quickerWays = () =>
  card(
    t("Try these first"),
    h(
      "ul",
      { class: "points" },
      h(
        "li",
        {},
        t(
          "Your passkey may also be on your computer or new phone, if they share an Apple or Google account or a password manager.",
        ),
      ),
      h("li", {}, t("Your recovery phrase works on any device. It is the 12 words that you wrote down.")),
    ),
    actions(buttonLink("#/sign-in", t("Sign in"))),
  );

function leftToDo() {
  const changes = [
    [
      "#/sharing",
      t("Share your chart"),
      t("Earlier permissions have ended, so share your chart with your doctors again."),
    ],
    [
      "#/card",
      t("Your hospitals"),
      t("Let each hospital add records again. Its desk moves your record number to this account."),
    ],
    [
      "#/insurance",
      t("Bills"),
      t("Earlier bills are listed without their amounts. Ask your insurer to enrol this account."),
    ],
    [
      "#/family",
      t("Family"),
      t("Carers, guardianships and shared links have ended. Set up again those that you need."),
    ],
    [
      "#/monitoring",
      t("Remote monitoring"),
      t("Devices and study invitations were not moved. If you had any, tell your doctor."),
    ],
  ];
  return card(
    t("What you need to set up again"),
    rows(changes, ([href, title, words]) => row(link(href, title), [words]), ""),
  );
}

const steps = () =>
  card(
    t("Your hospital can restore your records"),
    h(
      "ol",
      { class: "points" },
      h("li", {}, t("Create a new account here. You can use the same mobile number.")),
      h("li", {}, t("Take your phone and photo ID to your hospital's desk, and ask for account recovery.")),
      h(
        "li",
        {},
        t("Its records office moves your records to the new account, once a second organisation has approved."),
      ),
    ),
    faint(
      t(
        "Afterwards, share your chart with your doctors again. Your bookings are kept. Earlier bills are listed without their amounts.",
      ),
    ),
    faint(t("Staff ask their registrar for a new account instead.")),
  );

const start = () =>
  actions(h("a", { class: "button main", href: "#/sign-up", click: rememberDestination }, t("Create the new account")));

/** @param {Session} me */
async function progress(me) {
  if (await hasEarlierAccount(me)) {
    const count = (await me.person.records.reclaimKeys(me.id)).length;
    return [
      callout("good", t("Your earlier records are now in this account.")),
      count > 0 &&
        callout("warn", t("Older records that stay locked: {count}. Ask the hospital's records office.", { count })),
      actions(buttonLink("#/health", t("Open my chart"), { main: true })),
      leftToDo(),
    ];
  }
  const place = h("div", { role: "status" });
  return [
    card(
      t("Next: go to your hospital's desk"),
      h("p", {}, t("Take your phone and photo ID to your hospital's desk, and ask for account recovery.")),
      faint(t("At the desk, show a short code or your patient card. Your records have not been moved yet.")),
      place,
      actions(
        button(t("Show short code"), async () => filled(place, await shortCode(me)), { main: true }),
        buttonLink("#/card", t("Show my patient card")),
        button(t("Check again"), () => go()),
      ),
    ),
  ];
}
