// A method for every function of the health contracts: `contracts.records.listMine(after, limit)`.

import { textOf } from "../bytes.js";
import { settled } from "../routing/settled.js";
import { FUNCTIONS } from "./functions.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Call } from "../proposal.js" */
/** @import { Contracts, Page } from "./model.js" */

const CHAINCODE = "health";
const PAGE = 100;

/** @param {{ [mode in "submit" | "evaluate"]: (call: Call) => Promise<Bytes> }} run @returns {Contracts} */
export function contracts(run) {
  const methods = (/** @type {string} */ contract, /** @type {typeof FUNCTIONS.audit} */ declared) =>
    /** @type {const} */ (["submit", "evaluate"]).flatMap((mode) =>
      declared[mode]
        .split(" ")
        .map((name) => [
          name.replace(/^./, (first) => first.toLowerCase()),
          async (/** @type {unknown[]} */ ...args) => parsed(await run[mode](call(`${contract}:${name}`, args))),
        ]),
    );
  const all = Object.entries(FUNCTIONS).map(([name, declared]) => [name, Object.fromEntries(methods(name, declared))]);
  return Object.fromEntries(all);
}

/** Texts go as they are, all else as JSON; a last argument with `transient` goes beside them, to its `endorsers` alone if it names any. @param {string} name @param {unknown[]} args @returns {Call} */
export function call(name, args) {
  const { transient, endorsers } = Object(args.at(-1));
  const given = transient ? args.slice(0, -1) : [...args];
  while (given.length && given.at(-1) === undefined) given.pop();
  return {
    chaincode: CHAINCODE,
    args: [name, ...given.map((it) => (typeof it === "string" ? it : JSON.stringify(it)))],
    transient,
    endorsers,
  };
}

/** @param {Bytes} result */
export const parsed = (result) => (result.length ? JSON.parse(textOf(result)) : undefined);

/**
 * All entries of a list, page after page: `all(contracts.records.listForMe, "TREAT")`.
 * @template {unknown[]} const A
 * @template T
 * @param {(...args: NoInfer<[...A, string, number]>) => Promise<Page<T>>} list @param {A} args @returns {Promise<T[]>}
 */
export async function all(list, ...args) {
  const pass = async () => {
    /** @type {Page<T> & { moved?: boolean }} */
    let page = { items: [], next: "" };
    const items = [];
    do {
      page = await list(...args, page.next, PAGE);
      items.push(...page.items);
    } while (page.next);
    return { items, moved: page.moved };
  };
  return (await settled(pass)).items;
}
