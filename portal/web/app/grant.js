// A permission, or the wish for one, in words.

import { day, t } from "./texts.js";
import { PURPOSES, said } from "./words.js";

/** @import { Grant } from "./model.js" */
/** @import { Session } from "./session.js" */

/** What it holds beside reading until a day. @param {Session} me @param {Grant} grant */
export const termsOf = (me, { purposes, from, scope, verbs, delegate }) => [
  ...purposes.map((it) => said(PURPOSES, it)),
  from > me.now() + 60 && t("from {day} on", { day: day(from) }),
  Object.values(scope).some((part) => (Array.isArray(part) ? part.length : part)) && t("some records only"),
  verbs.includes("read") && verbs.includes("submit") && t("may add records"),
  Boolean(delegate) && t("may refer you on"),
];

/** What is said when it is given. @param {unknown[]} keyless the records whose keys could not be sent */
export const given = (keyless) =>
  keyless.length
    ? t("Allowed, but the keys to {count} of your records could not be sent. Send them again later, under Sharing.", {
        count: keyless.length,
      })
    : t("Allowed.");
