// Reads a patient's audit log from its newest entry, and earlier parts on request.

import { unlessAbsent, unlessOlderPeer } from "../../../sdk/javascript/src/health/refusals.js";
import { filled, h } from "./dom.js";
import { button } from "./forms.js";
import { ownLog } from "./log-reading.js";
import { actions, faint } from "./parts.js";
import { all, PAGE_ENTRIES, since } from "./sdk.js";
import { moment, t } from "./texts.js";

/** @import { Child } from "./dom.js" */
/** @import { LoggedAction } from "./model.js" */
/** @import { Session } from "./session.js" */

const ENTRIES_AT_ONCE = 1000;

/** The oldest first. Reading stops when the person leaves this page. @param {Session} me @param {number} from */
export function entriesBetween(me, from, until = Number.POSITIVE_INFINITY) {
  const address = location.hash;
  return all(
    since(from, async (after, limit) => {
      if (location.hash !== address) throw new Error("the page was left");
      const { items, next } = await ownLog(me)(after, limit);
      const within = items.filter((it) => it.at <= until);
      return { items: within, next: within.length < items.length ? "" : next };
    }),
  );
}

/** Shows what `draw` makes of the entries so far, the newest first. @param {Session} me @param {(entries: LoggedAction[], isWhole: boolean) => Promise<Child>} draw */
export function fromLatest(me, draw) {
  const place = h("div", { class: "stack" });
  /** @type {LoggedAction[]} */
  const entries = [];
  let before = "";
  const more = async () => {
    const enough = entries.length + ENTRIES_AT_ONCE;
    do {
      const page = await ownLog(me, "newestFirst")(before, PAGE_ENTRIES).catch(unlessOlderPeer);
      for (const it of page?.items ?? (await entriesBetween(me, 0)).reverse().slice(entries.length)) entries.push(it);
      before = page?.next ?? "";
    } while (before && entries.length < enough);
    const earlier = before !== "" && [
      faint(t("This covers the time since {moment}.", { moment: moment(entries[entries.length - 1].at) })),
      actions(button(t("Show earlier activity"), more)),
    ];
    filled(place, await draw(entries, !before), earlier);
  };
  return more().then(() => place);
}

/** @param {import("./model.js").Grant} grant */
export const isEmergencyGrant = ({ effect, purposes }) => effect === "permit" && purposes.includes("ETREAT");

/** The entries of all emergency accesses and their reviews. Each has a grant, which tells its time. @param {Session} me */
export async function emergencyEntries(me) {
  const { listMine, getEmergency } = me.contracts.consent;
  const grants = (await all(listMine)).filter(isEmergencyGrant);
  const found = grants.map(async ({ id, until }) => {
    const emergency = await getEmergency(id).catch(unlessAbsent);
    if (!emergency) return [];
    const { at, by, review } = emergency;
    const entries = [
      ...(await entriesBetween(me, at, until)),
      ...(review ? await entriesBetween(me, review.at, review.at) : []),
    ];
    return entries.filter((it) => it.actor === by || it.object === id);
  });
  return (await Promise.all(found)).flat();
}
