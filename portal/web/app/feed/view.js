// The feed on Home: what is to do, then what is new, and what could not be read.

import { h } from "../dom.js";
import { button } from "../forms.js";
import { gapsIn } from "../health/notices.js";
import { actions, buttonLink, callout, faint, icon, link, panel, rows } from "../parts.js";
import { go } from "../shell.js";
import { moment, t } from "../texts.js";
import { markAsSeen } from "./index.js";
import { rowsOf } from "./items.js";

/** @import { Health } from "../health/load.js" */
/** @import { Action, Feed, Item } from "./items.js" */

const NAMES_SHOWN = 4;
const NEWS_AT_ONCE = 10;

/** @param {Health} health @param {Feed & { isComplete: boolean }} feed */
export function feedPanels(health, { tasks, news, unread, isComplete }) {
  const pages = unread.flatMap(({ name, href }, index) => [index > 0 && ", ", link(href, name)]);
  const markAll = () => markAsSeen(health.me, news).then(() => go());
  // The page does not update itself, and may stay open for hours.
  const checked = t("Last checked: {moment}", { moment: moment(health.me.now()) });
  const parts = [
    unread.length > 0 && callout("warn", t("These could not be read in full, so news may be missing:"), " ", pages),
    tasks.length > 0 && panel({ icon: "bell", title: t("Needs your attention") }, rows(rowsOf(tasks), itemRow, "")),
    news.length > 0 &&
      panel(
        { icon: "clock", title: t("New since you last looked") },
        rows(rowsOf(news), itemRow, "", NEWS_AT_ONCE),
        actions(button(t("Mark all as seen"), markAll)),
      ),
    isComplete && tasks.length + news.length === 0 && faint([nothingNew(health), " ", checked]),
    faint(link("#/account/notifications", t("Notifications by text message or in this browser"))),
  ];
  return h("div", { class: "feed stack" }, parts);
}

/** @param {Health} health */
const nothingNew = (health) =>
  gapsIn(health).length
    ? [t("Nothing is new in the available records."), " ", link("#/health", t("See what your chart lacks"))]
    : t("Nothing is new since you last looked.");

/** @param {Item} item */
function itemRow({ icon: symbol, title, href, details = [], group, isUrgent, actions: steps = [] }) {
  const known = details.filter(Boolean);
  const rest = group ? known.length - NAMES_SHOWN : 0;
  const beneath = rest > 0 ? [...known.slice(0, NAMES_SHOWN), t("and {count} more", { count: rest })] : known;
  const text = h("div", {}, href ? link(href, title) : h("span", {}, title), h("small", {}, beneath.join(" · ")));
  return h(
    "li",
    {},
    h("div", { class: isUrgent ? "lead-icon urgent" : "lead-icon" }, icon(symbol), text),
    actions(...steps.map(actionButton)),
  );
}

/** @param {Action} action */
const actionButton = (action) =>
  "href" in action
    ? buttonLink(action.href, action.label, { main: action.isMain })
    : button(action.label, action.run, { main: action.isMain, sure: action.question });
