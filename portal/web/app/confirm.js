// Asks before an action that is hard to undo.

import { h } from "./dom.js";
import { t } from "./texts.js";

/** Escape and leaving the page mean no. @param {string} question @param {string} verb @param {boolean} [isDangerous] @param {HTMLElement} [field] @returns {Promise<boolean>} */
export function confirmed(question, verb, isDangerous = false, field = undefined) {
  return new Promise((resolve) => {
    const answer = (/** @type {boolean} */ isYes) => {
      removeEventListener("hashchange", no);
      dialog.close();
      dialog.remove();
      resolve(isYes);
    };
    const no = () => answer(false);
    const dialog = h(
      "dialog",
      { "aria-labelledby": "question", close: no },
      h("p", { id: "question" }, question),
      field,
      h(
        "div",
        { class: "actions" },
        h("button", { type: "button", click: no }, t("Go back")),
        h(
          "button",
          { type: "button", value: "yes", class: isDangerous ? "bad" : "main", click: () => answer(true) },
          verb,
        ),
      ),
    );
    addEventListener("hashchange", no);
    document.body.appendChild(dialog).showModal();
  });
}
