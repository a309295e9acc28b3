// Describes a grant or an access request.

import { day, t } from "./texts.js";
import { PURPOSES, said } from "./words.js";

/** @import { Grant } from "./model.js" */
/** @import { Session } from "./session.js" */

/** Its terms other than the expiry date. @param {Session} me @param {Grant} grant */
export const termsOf = (me, { purposes, from, scope, verbs, delegate }) => [
  ...purposes.map((it) => said(PURPOSES, it)),
  from > me.now() + 60 && t("starting {day}", { day: day(from) }),
  Object.values(scope).some((part) => (Array.isArray(part) ? part.length : part)) && t("selected records only"),
  verbs.includes("read") && verbs.includes("submit") && t("can add records"),
  Boolean(delegate) && t("can make referrals"),
];

/** The confirmation after granting access. @param {unknown[]} keyless the records whose keys could not be sent */
export const given = (keyless) =>
  keyless.length
    ? t(
        "Access granted, but they cannot open {count} of your records yet. This is tried again whenever you open Sharing.",
        {
          count: keyless.length,
        },
      )
    : t("Access granted.");

/** An exception is not counted, because a reader is not told what a patient withholds. @param {Grant} grant */
export const isSelection = ({ scope }) =>
  Boolean(scope.records.length || scope.tags.length || scope.createdFrom || scope.createdUntil);
