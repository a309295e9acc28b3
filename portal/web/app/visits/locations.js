// Addresses and video links. The clinician's portal holds them, and the ledger only their ids.

import { h } from "../dom.js";
import { icon } from "../parts.js";
import { t } from "../texts.js";
import { MODES, said } from "../words.js";

/** @import { Slot } from "../model.js" */
/** @import { Session } from "../session.js" */
/** @typedef {{ mode: Slot["mode"], text: string }} Location */
/** @typedef {{ practitioner: string, org: string, mode: Slot["mode"], location?: string | null, id?: string, patient?: string }} Located */

/** A clinician's own locations by id, after saving `save`. @param {Session} me @param {Record<string, Location>} [save] @returns {Promise<Record<string, Location>>} */
export const ownLocations = async (me, save) =>
  (await me.ask("directory", { locations: { of: me.id, save } })).locations;

/** Empty if this portal does not have it. A video link leads to a room for this visit only. @param {Session} me @param {Located} visit @returns {Promise<string>} */
export async function locationText(me, { practitioner, location, id, patient }) {
  if (!location) return "";
  const { locations } = await me.ask("directory", {
    locations: { of: practitioner, ids: [location], visit: patient && { id, patient } },
  });
  return locations[location]?.text ?? "";
}

/** The address, if the whole text is an https link. A user name in it could disguise the host. @param {string} text */
export function httpsLink(text) {
  const url = /^https:\/\/\S+$/i.test(text) && URL.canParse(text) ? new URL(text) : undefined;
  return url?.username || url?.password ? undefined : url;
}

/** @param {Session} me @param {Located} visit */
export async function locationLine(me, visit) {
  const text = await locationText(me, visit);
  const url = visit.mode === "video" && httpsLink(text);
  const unknown = t("{mode}. Ask {organisation} for the details.", {
    mode: said(MODES, visit.mode),
    organisation: me.organisation(visit.org),
  });
  const shown = url
    ? h(
        "a",
        { href: url.href, target: "_blank", rel: "noopener noreferrer" },
        t("Join the video call at {host}", { host: url.host }),
      )
    : h("bdi", {}, text || unknown);
  return h("p", {}, icon(visit.mode === "video" ? "video" : visit.mode === "phone" ? "device" : "place"), " ", shown);
}
