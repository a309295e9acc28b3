// The twelve words open the account on any device.

import { chartOf } from "../chart.js";
import { h } from "../dom.js";
import { box, form, lines } from "../forms.js";
import { faint, link } from "../parts.js";
import { portal } from "../portal.js";
import { readWords, secretsOf } from "../sdk.js";
import { signInMember } from "../session.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";

/** @import { Typed } from "../forms.js" */
/** @import { CarecordError } from "../sdk.js" */

export function page() {
  const fields = [
    lines(t("Your twelve words"), "words", {
      rows: 4,
      autocomplete: "off",
      autocapitalize: "none",
      spellcheck: "false",
    }),
    box(t("This is my own device: stay signed in"), "stays"),
    faint(
      t(
        "Otherwise your key is not stored: closing or reloading the page signs you out, and so do ten minutes without input.",
      ),
    ),
  ];
  return {
    title: t("Sign in"),
    content: [
      h("div", { class: "card" }, form(fields, t("Sign in"), enter)),
      h("p", {}, link("#/sign-up", t("I have no account yet"))),
    ],
  };
}

/** @param {Typed} typed */
async function enter(typed) {
  // People copy their paper with its numbers and commas.
  const secrets = await secretsOf(await readWords(typed.text("words").replace(/[^\p{L}]+/gu, " ")).catch(misread));
  const member = await (await portal()).member(secrets);
  if (member.state === "waiting")
    throw new Mistake(
      t("Read the check {check} to a registrar. Sign in once they have admitted you.", {
        check: member.key.slice(0, 8),
      }),
    );
  if (member.state === "refused") throw new Mistake(t("A registrar has turned your request down."));
  const me = await signInMember(member, secrets, typed.has("stays"));
  if (me.role === "patient") await chartOf(me, me.id);
  go(undefined, location.hash === "#/sign-in" ? "#/" : location.hash);
}

/** @param {CarecordError} error @returns {never} */
function misread({ pointer = "" }) {
  if (pointer === "/count") throw new Mistake(t("There must be twelve words."));
  if (pointer === "/checksum") throw new Mistake(t("One word is wrong, or two have changed places."));
  throw new Mistake(t("Word number {number} is misspelt.", { number: Number(pointer.slice(1)) + 1 }));
}
