// Anybody verifies a passport. It does not leave the browser.

import { filled, h } from "../dom.js";
import { button, fileField, fileText, form } from "../forms.js";
import { actions, faint, folded } from "../parts.js";
import { OWN_LIST, passportFields, passportIn, trust, verdictOn } from "../passport.js";
import { Trust } from "../sdk/passports.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";

export async function page() {
  // Now, while there may be network.
  await trust().catch(() => {});
  const verdict = h("div", { class: "card", role: "status" });
  const verifying = form(passportFields(), t("Verify"), async (typed) => {
    filled(verdict);
    filled(verdict, ...(await verdictOn(await passportIn(typed)))).scrollIntoView({ block: "nearest" });
  });
  return {
    title: t("Verify a passport"),
    content: [
      faint(
        t(
          "A SMART Health Card or an EU certificate. It stays on this device, and this page works without network once it was shown.",
        ),
      ),
      h("div", { class: "card" }, verifying),
      verdict,
      folded(t("Trust other issuers"), h("div", { class: "stack" }, ownList())),
    ],
  };
}

function ownList() {
  const forget = () => {
    localStorage.removeItem(OWN_LIST);
    go(t("Done."));
  };
  const adding = form(
    [fileField(t("Their directory or their certificates"), "list")],
    t("Trust them"),
    async (typed) => {
      const list = await fileText(typed, "list");
      new Trust(list);
      try {
        localStorage.setItem(OWN_LIST, list);
      } catch {
        throw new Mistake(t("This browser cannot keep so long a list."));
      }
      go(t("This device trusts them now, in place of those that you added before."));
    },
  );
  return [adding, localStorage.getItem(OWN_LIST) && actions(button(t("Trust them no more"), forget))];
}
