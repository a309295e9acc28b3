// A patient's feed. Home, the menu's badges and the browser's notifications all read it here.

import { healthOf } from "../health/load.js";
import { hasMissingHomes } from "../missing-homes.js";
import { showBadges } from "../shell.js";
import { t } from "../texts.js";
import { accountChanges, accountSetUp } from "./account.js";
import { bills, familyMessages, requests } from "./care.js";
import { chartNews } from "./chart.js";
import { badgesOf, collect, markOf } from "./items.js";
import { readMarks, saveMarks } from "./marks.js";
import { deviceAlerts, studyInvitations } from "./services.js";
import { access, hiddenSubjects } from "./sharing.js";
import { visits } from "./visits.js";

/** @import { Health } from "../health/load.js" */
/** @import { Session } from "../session.js" */
/** @import { Feed, Item, Source } from "./items.js" */

/** Each is named after the page that has the same facts. @type {Source[]} */
export const SOURCES = [
  { name: t("Changes to your account"), href: "#/activity", read: accountChanges },
  { name: t("Messages"), href: "#/messages", read: requests },
  { name: t("Family"), href: "#/family", read: familyMessages },
  { name: t("Health"), href: "#/health", read: chartNews },
  { name: t("Visits"), href: "#/visits", read: visits },
  { name: t("Sharing"), href: "#/sharing", read: access },
  { name: t("Hide by subject"), href: "#/privacy", read: hiddenSubjects },
  { name: t("Monitoring"), href: "#/monitoring", read: deviceAlerts },
  { name: t("Bills"), href: "#/insurance", read: bills },
  { name: t("Research"), href: "#/studies", read: studyInvitations },
  { name: t("Account"), href: "#/account", read: accountSetUp },
];

/** The feed that was asked for last. @type {WeakMap<Session, Promise<Feed>>} */
const latest = new WeakMap();
/**
 * The feed that Home showed last, or else the session's first. A later one may have news that arrived while a page was
 * loading, which the patient has then not seen there.
 * @type {WeakMap<Session, Promise<Feed>>}
 */
const known = new WeakMap();

/** @param {Session} me @param {Health} [health] Home has loaded it already */
export function feedOf(me, health) {
  const reading = read(me, health);
  latest.set(me, reading);
  if (health || !known.has(me)) known.set(me, reading);
  reading.then(
    (feed) => latest.get(me) === reading && showBadges(me, badgesOf(feed)),
    () => known.get(me) === reading && known.delete(me),
  );
  return reading;
}

/** @param {Session} me @param {Health} [loaded] */
async function read(me, loaded) {
  // Without the marks everything counts as unseen, so nothing is missed.
  const [health, seen] = await Promise.all([loaded ?? healthOf(me, me.id), readMarks(me).catch(() => new Map())]);
  const feed = await collect(SOURCES, health, seen);
  return { ...feed, isComplete: feed.unread.length === 0 && !hasMissingHomes() };
}

/** @param {Session} me @param {Item[]} news */
export const markAsSeen = (me, news) => saveMarks(me, news.map(markOf));

/**
 * Marks the news that leads to a page as seen, and brings the badges up to date.
 * @param {Session} me @param {string} address of a page that has been shown @param {string} menu its menu entry
 */
export async function pageShown(me, address, menu) {
  const news = (await known.get(me))?.news ?? [];
  await markAsSeen(
    me,
    news.filter((item) => item.href === address || item.group?.href === address),
  );
  const feed = await latest.get(me)?.catch(() => undefined);
  if (!feed || badgesOf(feed).has(menu)) await feedOf(me);
}
