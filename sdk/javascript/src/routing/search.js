// Asks the channels which of them has an object. A record's id is refused if two channels have it (decision 71).

import { hex } from "../bytes.js";
import { sha256 } from "../crypto/hash.js";
import { untrusted } from "../error.js";
import { call, parsed } from "../health/contracts.js";
import { attempt, pause } from "../wire/patience.js";
import { incomplete, unlessMissing } from "./missing.js";

/** @import { Gateway } from "../gateway.js" */
/** @import { Home } from "../health/model.js" */
/** @import { MissingHome } from "./missing.js" */
/** @typedef {{ kind: string, id: string }} Wanted */
/**
 * @typedef {object} Search
 * @property {Gateway} main does not route
 * @property {Home[]} homes
 * @property {Wanted} wanted
 * @property {string} caller
 * @property {Set<string>} visited the home channels that are asked first
 * @property {Home} [own] a calling patient's home channel
 * @property {string} [refusedBy] a channel that has refused the object
 */

/** The hex digits of an id that a probe shows. */
const PREFIX_DIGITS = 8;
/** How long the other channels may take once one has the record. Their outage must not stop its patient's care. */
const OTHERS_WAIT_MS = 2_000;
/** A moving patient's records are on two channels until all holders have committed the move. */
const MOVE_WAIT_MS = 1_000;

/** @param {Search} search @returns {Promise<string | undefined>} */
export async function channelWith(search) {
  // Anybody who knows a patient's ids could reuse them on another channel. The patient's channel answers first.
  const [atHome] = search.own ? await inRounds(search, [[search.own]], []) : [];
  if (atHome) return atHome;
  let found = await elsewhere(search);
  if (found.length > 1) found = await pause(MOVE_WAIT_MS).then(() => elsewhere(search));
  if (found.length > 1)
    throw untrusted("two patients on different channels have a record with this id: use forPatient");
  return found[0];
}

/** The channels that have the object, other than the caller's own home channel. @param {Search} search */
async function elsewhere(search) {
  const { main, homes, wanted, own, visited, refusedBy } = search;
  const [{ channel }, isRecord] = [main.transport, wanted.kind === "record"];
  const found = channel !== refusedBy && (await has(main, wanted)) ? [channel] : [];
  if (found.length && (!isRecord || (!own && (await isForPatient(search))))) return found;
  const others = homes.filter((it) => it.channel !== own?.channel);
  const first = others.filter((it) => isRecord || visited.has(it.channel));
  return inRounds(search, [first, others.filter((it) => !first.includes(it))], found);
}

/** Adds to `found` the channels of the first round that has the object. @param {Search} search @param {Home[][]} rounds @param {string[]} found */
async function inRounds({ main, wanted, refusedBy }, rounds, found) {
  /** @type {MissingHome[]} */
  const missing = [];
  const ask = async (/** @type {Home} */ home) =>
    (await unlessMissing(main, home, missing, (it) => has(it, wanted))) ? found.push(home.channel) : Promise.reject();
  for (const round of rounds) {
    const answers = round.filter((it) => it.channel !== refusedBy).map(ask);
    if (!found.length) await attempt(() => Promise.any(answers));
    if (wanted.kind === "record") await within(OTHERS_WAIT_MS, Promise.allSettled(answers));
    if (found.length) return found.slice(0, wanted.kind === "record" ? undefined : 1);
  }
  if (missing.length) throw incomplete(missing);
  return [];
}

/** @param {number} ms @param {Promise<unknown>} work @returns {Promise<unknown>} */
const within = (ms, work) =>
  new Promise((done) => {
    const timer = setTimeout(done, ms);
    work.then(done).finally(() => clearTimeout(timer));
  });

/** @param {Search} search */
const isForPatient = async ({ main, caller }) =>
  (await attempt(() => main.evaluate(call("identity:Get", [caller])).then(parsed)))?.role === "patient";

/** A channel that lacks the object does not learn its id. @param {Gateway} gateway @param {Wanted} wanted */
export async function has(gateway, { kind, id }, ask = gateway.evaluate) {
  const hash = async (/** @type {string} */ label) =>
    hex(await sha256([`${label}:${gateway.transport.channel}:${id}`]));
  const answer = await ask(call("homes:Find", [kind, id.slice(0, PREFIX_DIGITS), await hash("probe")]));
  return parsed(answer) === (await hash("found"));
}
