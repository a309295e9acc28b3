// Browser notifications while a tab is open. They need the account's setting and this browser's permission.

import { pause } from "../../../../sdk/javascript/src/wire/patience.js";
import { button } from "../forms.js";
import { actions, faint } from "../parts.js";
import { readPrivate, updatePrivate } from "../private-store.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { newsOf } from "./news.js";
import { setting } from "./setting.js";

/** @import { Session } from "../session.js" */

const SETTING = "browser-notifications";
const POLL_MS_MIN = 60_000;
const POLL_MS_MAX = 10 * 60_000;
/** The pause is this many times as long as the last poll took, so long lists and a busy network are polled less often. */
const POLL_PAUSE_FACTOR = 30;

/** @type {{ me: Session } | undefined} */
let watched;

const isPermitted = () => globalThis.Notification?.permission === "granted";
/** @param {Session} me */
const isOn = async (me) => isPermitted() && (await readPrivate(me, SETTING)) === true;

/** Starts polling, unless that runs already. Polling is not input, so an idle session still ends. @param {Session} me */
export function watch(me) {
  if (watched?.me === me) return;
  watched = isPermitted() && ["patient", "practitioner", "auditor"].includes(me.role) ? { me } : undefined;
  if (watched) poll(watched);
}

/** @param {{ me: Session }} run */
async function poll(run) {
  let hasNews = newsOf(run.me);
  while (watched === run) {
    const start = performance.now();
    try {
      if (!(await isOn(run.me))) hasNews = newsOf(run.me);
      else if ((await hasNews()) && watched === run) await notify();
    } catch {
      // The next poll finds what this one missed.
    }
    await pause(Math.min(POLL_MS_MAX, Math.max(POLL_MS_MIN, POLL_PAUSE_FACTOR * (performance.now() - start))));
  }
}

/** The tag makes each notification replace the last one, also that of another tab. */
async function notify() {
  const options = { body: t("There is something new in your portal."), tag: "news", renotify: true };
  try {
    new Notification("Carecord", options).addEventListener("click", () => focus());
  } catch {
    // Mobile browsers allow notifications only through a service worker.
    await (await navigator.serviceWorker.getRegistration())?.showNotification("Carecord", options);
  }
}

/** @param {Session} me */
export async function browserSettings(me) {
  const show = setting(t("Browser notifications"));
  if (!globalThis.Notification) return show(false, faint(t("This browser cannot show notifications.")));
  /** @param {boolean} on @returns {HTMLElement} */
  const showState = (on) =>
    show(
      on,
      faint(t("They appear only while you are signed in with the portal open, and can take a few minutes.")),
      actions(
        button(on ? t("Turn off browser notifications") : t("Turn on browser notifications"), async () => {
          await turn(me, !on);
          showState(!on);
        }),
      ),
    );
  return showState(await isOn(me));
}

/** @param {Session} me @param {boolean} on */
async function turn(me, on) {
  if (on && (await Notification.requestPermission()) !== "granted")
    throw new Mistake(t("Allow notifications for this site in your browser's settings, then try again."));
  await updatePrivate(me, SETTING, () => on || undefined);
  watched = undefined;
  watch(me);
}
