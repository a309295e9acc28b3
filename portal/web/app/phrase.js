// The recovery phrase: writing it down, and keeping it for a patient who does that later (decision 51).

import { filled, h } from "./dom.js";
import { field } from "./forms.js";
import { actions, buttonLink, callout, faint } from "./parts.js";
import { readPrivate, updatePrivate } from "./private-store.js";
import { t } from "./texts.js";
import { Mistake } from "./trouble.js";

/** @import { Session } from "./session.js" */

const STORE = "unsaved-phrase";
/** The positions of the words that the user has to repeat. */
const ASKED = [2, 6, 10];

/** Part of a form: first the words, and then a question about three of them. @param {string[]} words */
export function phraseFields(words) {
  const place = h("div", { class: "stack", tabindex: -1 });
  /** @returns {HTMLElement} */
  const turn = (/** @type {string} */ verb, /** @type {() => HTMLElement} */ next) =>
    actions(h("button", { type: "button", class: next === asking && "main", click: () => next().focus() }, verb));
  const wordField = (/** @type {number} */ at) =>
    field(t("Word {number}", { number: at + 1 }), `word${at}`, { autocapitalize: "none", spellcheck: "false" });
  const asking = () =>
    filled(
      place,
      h(
        "fieldset",
        {},
        h("legend", {}, t("Confirm your recovery phrase")),
        h("div", { class: "asked-words" }, ASKED.map(wordField)),
      ),
      turn(t("Show the words again"), showing),
    );
  /** @returns {HTMLElement} */
  const showing = () =>
    filled(
      place,
      h("strong", {}, t("Write down your recovery phrase")),
      faint(
        t(
          "These 12 words get you back into your account on any device. Write them on paper, in order, and keep them safe.",
        ),
      ),
      h(
        "ol",
        { class: "words", lang: "en", translate: "no" },
        words.map((word) => h("li", {}, word)),
      ),
      callout(
        "warn",
        t(
          "Anyone who has these words can open your account. Nobody can send them to you again, not even your hospital.",
        ),
      ),
      turn(t("I have written them down"), asking),
    );
  return showing();
}

/** @param {string[]} words @param {import("./forms.js").Typed} typed */
export function checkPhrase(words, typed) {
  if (!typed.has(`word${ASKED[0]}`)) throw new Mistake(t("Write down your recovery phrase first, and confirm it."));
  const wrong = ASKED.find((at) => typed.text(`word${at}`).toLowerCase() !== words[at]);
  if (wrong !== undefined)
    throw new Mistake(t("Word {number} does not match. Look at the words again.", { number: wrong + 1 }));
}

/** Without `words`, it is deleted for good. @param {Session} me @param {string[]} [words] */
export const keepPhrase = (me, words) => updatePrivate(me, STORE, () => words);

/** Nothing once it was written down. @param {Session} me @returns {Promise<string[] | undefined>} */
export async function unsavedPhrase(me) {
  const words = me.kept.joined && me.role === "patient" ? await readPrivate(me, STORE) : undefined;
  if (Boolean(words) !== Boolean(me.kept.hasUnsavedPhrase)) await me.remember({ hasUnsavedPhrase: Boolean(words) });
  return words;
}

/** Home and Account both show it. */
export const REMINDER = {
  text: t(
    "You have not saved your recovery phrase yet. Without it, signing out or losing this device can lock you out.",
  ),
  label: t("Save my recovery phrase"),
  href: "#/account/phrase",
};

/** @param {Session} me */
export async function phraseReminder(me) {
  if (!(await unsavedPhrase(me))) return undefined;
  const { text, label, href } = REMINDER;
  return callout(
    "warn",
    h("div", { class: "stack" }, h("p", {}, text), actions(buttonLink(href, label, { main: true }))),
  );
}
