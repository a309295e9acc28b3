// How to reach the hospital that runs this portal. Its operator gives the details in `[help]` of `portal.toml`.

import { h } from "./dom.js";

/** @typedef {NonNullable<import("./sdk.js").Portal["network"]["help"]>} Help */

/** @param {Help} help */
export const phoneLink = ({ phone }) => h("a", { href: `tel:${phone.replace(/[^+\d]/g, "")}`, class: "phone" }, phone);
