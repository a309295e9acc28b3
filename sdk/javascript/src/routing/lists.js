// A list that spans channels. One page joins a page of each channel, and its bookmark holds the bookmarks of the unfinished ones.

import { utf8 } from "../bytes.js";
import { jsonIn, object, text } from "../formats/json.js";
import { parsed } from "../health/contracts.js";
import { unlessWrongChannel } from "../health/refusals.js";
import { incomplete, unlessMissing } from "./missing.js";
import { caughtUp, lastMove, settled } from "./settled.js";
import { mainOnly, textsOf } from "./target.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Gateway } from "../gateway.js" */
/** @import { Home, Page } from "../health/model.js" */
/** @import { Call } from "../proposal.js" */
/** @import { MissingHome } from "./missing.js" */
/** @import { Router, Send } from "./router.js" */
/** @import { List } from "./target.js" */
/** @typedef {{ router: Router, main: Gateway, call: Call, list: List, send: Send<Bytes> }} Query */

/** The entry of a bookmark that has the result of `moves:LastEnded` from before the first page. No channel has this name. */
const LAST_MOVE = "_move";

/** @param {Query} query @param {Gateway["skippedHomes"]} [skipped] @returns {Promise<Bytes>} */
export async function spanning(query, skipped = {}) {
  const { router, main, call, list, send } = query;
  const { locator } = router;
  const after = list.bookmark === undefined ? "" : (textsOf(call)[list.bookmark + 1] ?? "");
  if (after.startsWith("{")) return encoded(await joined(query, await locator.homes(main), object(jsonIn(after))));
  if (!locator.knowsHomes()) {
    // The main channel answers only if it has the whole list.
    const whole = await send(main, call).catch(unlessWrongChannel);
    if (whole) return whole;
  }
  const homes = await locator.homes(main, true);
  const only = list.object && (await locator.locate(main, list.object, { reload: true }));
  if (only) return send(main.on(only), call);
  const own = list.isOwn ? await locator.ofOwnHospital(main, homes) : undefined;
  const { items, next } = await settled(async () => {
    const move = await lastMove(main);
    const asked = homes.filter(({ channel }) => (list.isOwn ? channel === own?.channel : skipped[channel] !== move));
    const starts = [main.transport, ...asked].map(({ channel }) => [channel, after]);
    return joined(query, asked, { ...Object.fromEntries(starts), [LAST_MOVE]: move }, true);
  });
  return encoded(list.bookmark === undefined ? items : { items, next });
}

/** @param {unknown} value */
const encoded = (value) => utf8(JSON.stringify(value));

/** @param {Query} query @param {Home[]} homes @param {ReturnType<typeof object>} bookmarks of the channels to ask */
async function joined(query, homes, bookmarks, isFirst = false) {
  const { router, main } = query;
  /** @type {MissingHome[]} */
  const missing = [];
  const ask = async (/** @type {Gateway} */ there) => {
    const { channel } = there.transport;
    if (there.home && isFirst && channel in bookmarks) await caughtUp(text(bookmarks[LAST_MOVE]), main, there);
    return channel in bookmarks ? { channel, ...(await pageOf(query, there, text(bookmarks[channel]))) } : undefined;
  };
  const answers = await Promise.all([ask(main), ...homes.map((home) => unlessMissing(main, home, missing, ask))]);
  if (missing.length && !router.onMissingHome) throw incomplete(missing);
  for (const home of missing) router.onMissingHome?.(home);
  const pages = answers.filter((it) => it !== undefined);
  for (const { channel, items } of pages) router.locator.noteListed(channel, items);
  const [items, unfinished] = [pages.flatMap((it) => it.items), pages.filter((it) => it.next)];
  const began = bookmarks[LAST_MOVE];
  if (!unfinished.length) return { items, next: "", moved: began !== (await lastMove(main)) };
  const next = { ...Object.fromEntries(unfinished.map((it) => [it.channel, it.next])), [LAST_MOVE]: began };
  return { items, next: JSON.stringify(next) };
}

/** @param {Query} query @param {Gateway} there @param {string} after @returns {Promise<Page<object>>} */
async function pageOf({ call, list: { bookmark }, send }, there, after) {
  const resumed = { ...call, args: call.args.map((it, at) => (at - 1 === bookmark ? after : it)) };
  const answer = parsed(await send(there, there.home ? resumed : mainOnly(resumed)));
  return bookmark === undefined ? { items: answer, next: "" } : answer;
}
