// Verifies a health credential in the browser, without an account.

import { filled, h } from "../dom.js";
import { button, fileField, fileText, form } from "../forms.js";
import { actions, faint, folded } from "../parts.js";
import { OWN_LIST, passportFields, passportIn, trust, verdictOn } from "../passport.js";
import { Trust } from "../sdk/passports.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";

export async function page() {
  // Caches the trust list for offline use.
  await trust().catch(() => {});
  const verdict = h("div", { class: "card", role: "status" });
  const verifying = form(passportFields(), t("Verify"), async (typed) => {
    filled(verdict);
    filled(verdict, ...(await verdictOn(await passportIn(typed)))).scrollIntoView({ block: "nearest" });
  });
  return {
    title: t("Verify a health credential"),
    content: [
      faint(
        t(
          "Check a SMART Health Card or an EU Digital COVID Certificate. The credential never leaves this device, and this page works offline after your first visit.",
        ),
      ),
      h("div", { class: "card" }, verifying),
      verdict,
      folded(t("Additional trusted issuers"), h("div", { class: "stack" }, ownList())),
    ],
  };
}

function ownList() {
  const forget = () => {
    localStorage.removeItem(OWN_LIST);
    go(t("Imported issuers removed."));
  };
  const adding = form(
    [fileField(t("Issuer directory (JSON) or certificates (PEM)"), "list")],
    t("Import and trust"),
    async (typed) => {
      const list = await fileText(typed, "list");
      new Trust(list);
      try {
        localStorage.setItem(OWN_LIST, list);
      } catch {
        throw new Mistake(t("This list is too large for the browser's storage. Import a shorter one."));
      }
      go(t("This device now trusts these issuers. They replace any you imported before."));
    },
  );
  return [adding, localStorage.getItem(OWN_LIST) && actions(button(t("Remove imported issuers"), forget))];
}
