// What decides the channel of a call. A port of `chaincode/health/src/homes/route.rs`, whose table is in `functions.js`.

import { textOf } from "../bytes.js";
import { jsonIn, object, text, texts } from "../formats/json.js";
import { ROUTES } from "../health/functions.js";

/** @import { Call } from "../proposal.js" */
/** @typedef {{ by: string, kind?: string, argument?: number, field?: string, bookmark?: number }} Route */
/** @typedef {{ by: "patient" | "hospital", id: string } | { by: "object", kind: string, id: string }} Located something that one channel has */
/**
 * @typedef {object} List a list that spans channels
 * @property {"list"} by
 * @property {number} [bookmark] the position of the bookmark among the arguments. Without one, the answer is an array
 * @property {boolean} isOwn whether only the main channel and that of the caller's hospital have entries
 * @property {Located} [object] if this is on a home channel, that channel has the whole list
 */
/** @typedef {{ by: "main" } | { by: "any" } | Located | List} Target */

const ID = /^([0-9a-f]{32}){1,2}$/;
/** @type {Map<string, Route>} */
const BY_NAME = new Map(ROUTES.flatMap(({ route, names }) => names.split(" ").map((name) => [name, route])));

/** @param {Call} call @param {string} caller the caller's id @returns {Target} */
export const targetOf = (call, caller) => (call.chaincode === "health" ? parse(textsOf(call), caller) : { by: "any" });

/** The function's name, then its arguments. @param {Call} call */
export const textsOf = ({ args }) => args.map((it) => (typeof it === "string" ? it : textOf(it)));

/** The call that asks the main channel for its own answer, whatever the home channels have. @param {Call} call @returns {Call} */
export const mainOnly = (call) => ({ ...call, args: [`main:${textsOf(call)[0]}`, ...call.args.slice(1)] });

/** A malformed call can go to any channel, where its function reports the fault. @param {string[]} call @param {string} caller @returns {Target} */
function parse([name, ...args], caller) {
  const inBookmark = name === "records:ListForMe" && /^[0-9a-f]{32}(?=~)/.exec(args[1] ?? "");
  if (inBookmark) return { by: "patient", id: inBookmark[0] };
  const route = BY_NAME.get(name) ?? { by: "main" };
  const [{ by, kind, bookmark }, id] = [route, idIn(args, route)];
  /** @type {Located | undefined} */
  const named = kind && id ? { by: "object", kind, id } : undefined;
  switch (by) {
    case "main":
    case "any":
      return { by };
    case "own":
    case "patient":
      return { by: "patient", id: id ?? caller };
    case "object":
      return named ?? { by: "any" };
    case "all":
    case "ownHospital":
    case "objectOrAll":
      return { by: "list", bookmark, isOwn: by === "ownHospital", object: named };
    case "ward":
      return ofWard(name, args);
    default:
      throw new TypeError(`${name} has the unknown route ${by}`);
  }
}

/** @param {string} name @param {string[]} args @returns {Target} */
function ofWard(name, [ward = "", call = ""]) {
  const { function: inner, args } = object(jsonIn(call));
  const target = inner === name ? undefined : parse([text(inner), ...texts(args)], ward);
  return target && ["main", "any", "object"].includes(target.by) ? target : { by: "patient", id: ward };
}

/** @param {string[]} args @param {Route} route */
function idIn(args, { argument = -1, field }) {
  const value = args[argument] ?? "";
  const id = field ? text(object(jsonIn(value))[field]) : value;
  return ID.test(id) ? id : undefined;
}
