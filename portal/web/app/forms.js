// Forms and buttons: each does its work once at a time, and says beside itself what went wrong.

import { savedText } from "../../../sdk/javascript/src/bytes.js";
import { confirmed } from "./confirm.js";
import { filled, h } from "./dom.js";
import { actions } from "./parts.js";
import { t } from "./texts.js";
import { Mistake, told } from "./trouble.js";

/** @import { Attributes, Child } from "./dom.js" */
/** @typedef {{ text(name: string): string, has(name: string): boolean, file(name: string): File | undefined }} Typed */

const TEXT_FILE_BYTES_MAX = 16 << 20;

/** @param {Child[]} fields @param {string} verb @param {(typed: Typed) => unknown} work @param {string} [name] if others have the same verb */
export function form(fields, verb, work, name = verb) {
  const [button, trouble] = [h("button", { type: "submit", class: "main" }, verb), alarm()];
  const submit = (/** @type {Event} */ event) => {
    event.preventDefault();
    run(button, trouble, () => work(typedIn(whole)));
  };
  const whole = h("form", { submit, "aria-label": name }, ...fields, trouble, actions(button));
  return whole;
}

/** @param {string} verb @param {() => unknown} work @param {{ main?: boolean, sure?: string, danger?: boolean }} [how] `sure` is asked first; `danger` is for what destroys data */
export function button(verb, work, { main, sure, danger } = {}) {
  const trouble = alarm();
  const element = h("button", { type: "button", class: danger ? "bad" : main && "main" }, verb);
  element.addEventListener("click", async () => {
    if (!element.ariaDisabled && (!sure || (await confirmed(sure, verb, danger)))) run(element, trouble, work);
  });
  return [element, trouble];
}

/** @param {string} label @param {string} name @param {Attributes} [attributes] @param {string} [help] */
export const field = (label, name, attributes = {}, help) =>
  labelled(
    label,
    help,
    h("input", {
      name,
      type: "text",
      required: true,
      autocomplete: attributes.type !== "file" && "off",
      ...attributes,
    }),
  );

/** @param {string} label @param {string} name @param {Attributes} [attributes] */
export const lines = (label, name, attributes = {}) =>
  labelled(
    label,
    undefined,
    h("textarea", { name, required: true, rows: 3, dir: "auto", autocomplete: "off", ...attributes }),
  );

/** @param {string} label @param {string} name @param {[string, string][]} options value and text @param {string} [chosen] */
export const choice = (label, name, options, chosen) =>
  labelled(
    label,
    undefined,
    h(
      "select",
      { name, required: chosen === "" },
      options.map(([value, text]) => h("option", { value, selected: value === chosen }, text)),
    ),
  );

/** Nobody is chosen by not looking. @param {string} label @param {string} name @param {[string, string][]} people */
export const person = (label, name, people) => choice(label, name, [["", t("Choose")], ...people], "");

/** @param {string} label @param {string} name @param {boolean} [checked] */
export const box = (label, name, checked) =>
  h("label", { class: "choice" }, h("input", { type: "checkbox", name, checked }), label);

/** @param {string} label @param {string} name */
export const fileField = (label, name, required = true) => field(label, name, { type: "file", required });

/** @param {string} label @param {string} name @param {number} value @param {number} min @param {number} max */
export const countField = (label, name, value, min, max) => field(label, name, { type: "number", value, min, max });

/** @param {string} label @param {string} name @param {string} [value] */
export const amountField = (label, name, value) => field(label, name, { inputmode: "decimal", value });

/** The text of a file that was chosen, as Windows saves it too. @param {Typed} typed @param {string} name */
export async function fileText(typed, name) {
  const file = typed.file(name);
  if (file && file.size > TEXT_FILE_BYTES_MAX)
    throw new Mistake(t("The file is too large. The limit is {size} MB.", { size: TEXT_FILE_BYTES_MAX >> 20 }));
  return savedText(new Uint8Array((await file?.arrayBuffer()) ?? []));
}

/** In minor units. Nothing is guessed of "1,000". @param {string} typed */
export function amount(typed, decimals = 2) {
  const [, whole, cents = ""] = /^(\d{1,12})(?:[.,](\d+))?$/.exec(typed) ?? [];
  if (!whole || cents.length > decimals)
    throw new Mistake(t("Enter an amount such as 12.50, without thousands separators."));
  return `${BigInt(whole + cents.padEnd(decimals, "0"))}`;
}

/** A person's number, as it is shown or not. @param {string} typed */
export function personNumber(typed) {
  const id = typed.toLowerCase().replace(/[\s-]/g, "");
  if (!/^[0-9a-f]{32}$/.test(id))
    throw new Mistake(t("An account ID has 32 digits and letters. It is shown under Account, Technical details."));
  return id;
}

/** @param {string} label @param {string | undefined} help @param {HTMLElement} control */
const labelled = (label, help, control) => h("label", {}, label, help && h("small", {}, help), control);

const alarm = () => h("p", { class: "notice bad", role: "alert" });

/** @param {HTMLButtonElement} button @param {HTMLElement} trouble @param {() => unknown} work */
async function run(button, trouble, work) {
  if (button.ariaDisabled) return;
  const hold = (/** @type {Event} */ leaving) => leaving.preventDefault();
  button.ariaDisabled = "true";
  addEventListener("beforeunload", hold);
  filled(trouble);
  try {
    await work();
  } catch (error) {
    // An earlier success must not stand beside this failure.
    document.querySelector(".notice[role=status]:not(.bad)")?.replaceChildren();
    filled(trouble, told(error));
    if (!trouble.isConnected) document.querySelector("h1")?.after(trouble);
  } finally {
    button.ariaDisabled = null;
    removeEventListener("beforeunload", hold);
  }
}

/** @param {HTMLFormElement} form @returns {Typed} */
export function typedIn(form) {
  const data = new FormData(form);
  return {
    text: (name) => `${data.get(name) ?? ""}`.trim(),
    has: (name) => data.has(name),
    file: (name) => data.getAll(name).flatMap((it) => (it instanceof File && it.name ? [it] : []))[0],
  };
}
