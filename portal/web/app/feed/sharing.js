// The feed's items about who may read the chart: requests for access, emergency access, and subjects that the patient hides.

import { isBlockOn } from "../../../../sdk/javascript/src/health/consent.js";
import { given, termsOf } from "../grant.js";
import { checkLater } from "../health/subjects.js";
import { isEmergencyGrant } from "../log-pages.js";
import { all } from "../sdk.js";
import { go } from "../shell.js";
import { day, moment, t } from "../texts.js";
import { ROLES, said } from "../words.js";
import { endedByLink } from "./linked.js";
import { noveltyOf } from "./marks.js";

/** @import { Grant } from "../model.js" */
/** @import { Session } from "../session.js" */
/** @import { Item, Reading } from "./items.js" */

/** @param {Reading} reading @returns {Promise<Item[]>} */
export async function access({ health: { me } }) {
  const [requests, grants] = await Promise.all([
    all(me.person.agreed.consent.listRequests),
    all(me.contracts.consent.listMine),
  ]);
  const emergencies = grants.filter(isEmergencyGrant);
  const asked = await Promise.all(requests.map((request) => accessRequest(me, request, grants)));
  return [...(await endedByLink(me, grants)), ...asked, ...emergencies.map(emergencyAccess)];
}

/** Anybody can ask, so the row says what they are, and where. @param {Session} me @param {Grant} asked @param {Grant[]} grants @returns {Promise<Item>} */
async function accessRequest(me, asked, grants) {
  const { id, grantee, until, verbs } = asked;
  const { role, msp, id: asker } = await me.contracts.identity.get("subject" in grantee ? grantee.subject : "");
  const isBlocked = grants.some((grant) => isBlockOn(grant, asker) && !grant.revoked && me.now() < grant.until);
  const question = isBlocked
    ? t("You blocked this person earlier. Giving access lifts that block, even after the access has ended.")
    : undefined;
  const who = { name: me.nameOf(asker), day: day(until) };
  const allow = () => me.person.consent.approve(id).then(({ keyless }) => go(given(keyless)));
  const decline = () => me.contracts.consent.reject(id).then(() => go(t("You declined the request.")));
  return {
    id: `access ${id}`,
    icon: "shield",
    menu: "",
    title: verbs.includes("read")
      ? t("{name} asks to read your records until {day}", who)
      : t("{name} asks to add records until {day}", who),
    details: [said(ROLES, role), me.organisation(msp), ...termsOf(me, asked)],
    actions: [
      { label: t("Allow"), run: allow, isMain: true, question },
      { label: t("Decline"), run: decline },
    ],
  };
}

/** @param {Grant} grant @returns {Item} */
const emergencyAccess = ({ id, created }) => ({
  id: `emergency ${id}`,
  state: "used",
  icon: "alert",
  isUrgent: true,
  title: t("A clinician used emergency access on {moment}", { moment: moment(created) }),
  href: "#/activity",
  menu: "sharing",
});

/** The feed is also read in the background, so what a check has hidden is kept until it was seen. @type {WeakMap<Session, string[]>} */
const hiddenUnasked = new WeakMap();

/** @param {Reading} reading @returns {Promise<Item[]>} */
export async function hiddenSubjects({ health, seen }) {
  const checked = await checkLater(health);
  const { left, isWithheld } = checked;
  const markFor = (/** @type {string[]} */ ids) => ({ id: "hidden", state: ids.join() });
  const earlier = hiddenUnasked.get(health.me) ?? [];
  const unseen = noveltyOf(seen, markFor(earlier)) === "seen" ? [] : earlier;
  const hidden = [...new Set([...unseen, ...checked.hidden.map(({ id }) => id)])];
  hiddenUnasked.set(health.me, hidden);
  const shared = /** @type {const} */ ({ icon: "hidden", href: "#/privacy", menu: "sharing" });
  /** @type {Item[]} */
  const items = [];
  if (hidden.length) {
    const details = [t("Records hidden: {count}", { count: hidden.length })];
    items.push({ ...shared, ...markFor(hidden), title: t("New records about a hidden subject were hidden"), details });
  }
  if (left.length) {
    const title = isWithheld
      ? t("Your doctors cannot read new records until you check them")
      : t("A subject that you hid appears in visible records");
    items.push({
      ...shared,
      id: "to review",
      title,
      details: [t("Records to review: {count}", { count: left.length })],
    });
  }
  return items;
}
