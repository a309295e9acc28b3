// The reminder on a patient's home page.

import { ownEvidence } from "../identity.js";
import { callout, link } from "../parts.js";
import { t } from "../texts.js";
import { openFromDesk } from "./confirming.js";

/** Nothing if there is nothing to do. @param {import("../session.js").Session} me @param {import("../sdk.js").Listed[]} records */
export async function confirmationNotice(me, records) {
  const [offer, evidence] = await Promise.all([openFromDesk(me), ownEvidence(me, records).catch(() => undefined)]);
  if (offer) {
    const text = t("{hospital} has checked your identity.", { hospital: me.organisation(offer.org) });
    return callout(undefined, text, " ", link("#/card", t("Review and finish")));
  }
  if (!evidence || evidence.confirmed.length || evidence.isIncomplete) return undefined;
  return callout(undefined, t("No hospital has confirmed your account yet."), " ", link("#/card", t("Get confirmed")));
}
