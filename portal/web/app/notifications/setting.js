// One setting on the notifications card, which changes in place.

import { filled, h } from "../dom.js";
import { tag } from "../parts.js";
import { t } from "../texts.js";

/** @typedef {(isOn: boolean, ...content: import("../dom.js").Child[]) => HTMLElement} Show */

/** Returns the function that shows a state. The focus moves to the heading, so that screen readers announce it. @param {string} title @returns {Show} */
export function setting(title) {
  const whole = h("div", { class: "stack setting" });
  return (isOn, ...content) => {
    const heading = h("h3", { tabindex: -1 }, title, " ", isOn ? tag(t("On"), "good") : tag(t("Off"), "plain"));
    filled(whole, heading, ...content);
    heading.focus();
    return whole;
  };
}
