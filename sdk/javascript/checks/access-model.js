// The JavaScript client of the acceptance check `access-model`: node access-model.js NETWORK-DIRECTORY [PLANTED-FAULT]
// Each line of its input is [number, request, interruption], and each line of its output [number, answer].
// The forms are those of tests/acceptance/src/checks/access_model/clients.rs.

import { createInterface } from "node:readline";
import { unreachable } from "../src/error.js";
import { CarecordError, connect, textOf, utf8 } from "../src/index.js";
import { fromFolder } from "../src/node/index.js";

/** @import { Person } from "../src/index.js" */
/** @import { Transport } from "../src/wire/grpc.js" */
/** @typedef {{ user: string, channel: string, action: { call: string, [argument: string]: any } }} Request */
/** @typedef {{ at: number, kill: boolean, org: string | null }} Interruption at which message it comes; `org` limits it to one peer */

const [dir, plantedFault] = process.argv.slice(2);
/** How long the SDK retries. It is short, because the check itself repeats what fails. */
const RETRY_MS = 600;

/** @type {Record<string, (person: Person, action: Request["action"]) => Promise<unknown>>} */
const CALLS = {
  open: async (person, { record, purpose }) => textOf((await person.records.open(record, purpose)).content),
  add: (person, { id, patient, content, tags }) => person.records.add(utf8(content), { id, patient, tags }),
  give: async (person, { grant }) => {
    const { keyless: _, ...given } = await person.consent.give(grant);
    return given;
  },
  revoke: (person, { grant }) => person.consent.revoke(grant),
  endAccess: (person, { subject }) => person.consent.endAccess(subject),
  refer: async (person, { grant, referral }) => (await person.consent.refer(grant, referral.to)).grant,
  hide: (person, { record }) => person.records.hide(record),
  unhide: (person, { record }) => person.records.unhide(record),
  erase: (person, { record }) => person.records.erase(record).then(() => null),
  withdraw: (person, { record }) => person.contracts.records.withdraw(record),
  deliverKeys: (person) => person.records.mine().then(() => null),
  actFor: (person, action) => person.actFor(action.ward, action.function, action.argument).then(() => null),
  submit: (person, action) => person.noted(action.function, ...action.args).then(() => null),
};

/** By user and channel. @type {Map<string, Promise<Person>>} */
const users = new Map();
/** By organisation and channel: the people of one organisation share their connections. @type {Map<string, Transport>} */
const transports = new Map();

/** @template T @param {Map<string, T>} cache @param {string} key @param {() => T} make @returns {T} */
function cached(cache, key, make) {
  const value = cache.get(key) ?? make();
  cache.set(key, value);
  return value;
}

/**
 * A transport that is cut at one message: a request is not sent, or its response is lost. After that a disconnected client
 * gets errors, and a killed one stops for good.
 * @param {Transport} transport @param {Interruption} interruption @param {() => void} onKill @returns {Transport}
 */
function interrupted(transport, { at, kill, org: only }, onKill) {
  let messages = 0;
  const pass = async (/** @type {string} */ org) => {
    if (++messages < at || (only && only !== org)) return;
    if (kill) await new Promise(onKill);
    throw unreachable("the connection is lost");
  };
  return {
    ...transport,
    async call(org, method, request, headers) {
      await pass(org);
      return transport.call(org, method, request, headers).finally(() => pass(org));
    },
  };
}

/** @param {unknown} error */
function described(error) {
  if (!(error instanceof CarecordError))
    return { code: "exception", cause: `${Object(error).stack}`, kind: "other", effect: null, retryable: false };
  const isNoKey = error.code === "CR-VLT-031" && error.class === "NOT_FOUND";
  const isDecision = /^CR-(CC-|VLT-031)/.test(error.code) && ["PERMISSION_DENIED", "NOT_FOUND"].includes(error.class);
  const kind = isNoKey ? "noKey" : isDecision ? "refused" : "other";
  return { code: error.code, cause: error.message, kind, effect: error.effect, retryable: error.retryable };
}

/** Each request gets a new `Person`, so nothing that an interrupted one kept in memory helps its repetition. @param {Request} request @param {Interruption | null} interruption */
async function answer({ user, channel, action }, interruption) {
  const { id, keys, org, gateway } = await cached(users, `${user} ${channel}`, () =>
    fromFolder(dir, user, { channel }),
  );
  const shared = cached(transports, `${org} ${channel}`, () => gateway.transport);
  return new Promise((resolve) => {
    const transport = interruption ? interrupted(shared, interruption, () => resolve("killed")) : shared;
    connect(transport, { id, keys, identity: gateway.identity }, { patienceMs: RETRY_MS })
      .then((person) => CALLS[action.call](person, action))
      .then(
        (value) => resolve({ done: value ?? null }),
        (error) => resolve({ failed: described(error) }),
      );
  });
}

if (plantedFault === "errors-claim-no-effect")
  Object.defineProperty(CarecordError.prototype, "effect", { get: () => "none", set() {} });

for await (const line of createInterface(process.stdin)) {
  const [number, request, interruption] = JSON.parse(line);
  answer(request, interruption).then((it) => console.log(JSON.stringify([number, it])));
}
