// The operator's first page: what needs attention, then each node of this host.

import { h } from "../../dom.js";
import { card, facts, row, rows, tag } from "../../parts.js";
import { day, t } from "../../texts.js";

/** @import { Session } from "../../session.js" */
/**
 * @typedef {object} Node
 * @property {string} name
 * @property {string} role
 * @property {string} organisation
 * @property {string | null} problem
 * @property {number | null} memory_bytes
 * @property {Record<string, { height: number }>} channels
 * @property {number | null} certificate_until
 * @property {number | null} free_bytes
 */

const CERTIFICATE_SECONDS_MIN = 30 * 86_400;
const FREE_BYTES_MIN = 2 ** 30;
/** The nodes are asked one after the other, while blocks go on coming. */
const LAG_MAX = 100;

/** @param {Session} me */
export async function page(me) {
  const { nodes: listed, beside } = await me.ask("status");
  /** @type {Node[]} */
  const nodes = listed.map((/** @type {Node} */ node) => ({ ...node, ...beside[node.name] }));
  const { channel } = me.portal.network;
  const nodeRow = (/** @type {Node} */ it) =>
    row(
      h("strong", {}, it.name),
      [
        it.organisation,
        it.channels[channel] && `${t("Height")} ${it.channels[channel].height}`,
        it.memory_bytes !== null && `${Math.round(it.memory_bytes / 2 ** 20)}\u00a0MiB`,
        it.certificate_until !== null && `${t("Certificate until")} ${day(it.certificate_until)}`,
      ],
      tag(it.problem ? t("Trouble") : t("Healthy"), Boolean(it.problem)),
    );
  const code = (/** @type {string} */ text) => h("code", {}, text);
  return {
    title: t("Nodes"),
    content: [
      card(
        t("Needs attention"),
        rows(
          troubles(nodes, me.now()),
          ([name, what]) => row(h("strong", {}, name), [what]),
          t("Nothing: all nodes are healthy and agree."),
        ),
      ),
      card(t("On this host"), rows(nodes, nodeRow, "")),
      card(
        t("The same elsewhere"),
        facts([
          [t("State"), code("carecord network status")],
          [t("Height"), code("ledger_blockchain_height")],
          [t("Memory"), code("process_resident_memory_bytes")],
          [t("Certificate until"), code("carecord cert check")],
        ]),
      ),
    ],
  };
}

/** @param {Node[]} nodes @param {number} now */
function troubles(nodes, now) {
  const highest = (/** @type {string} */ channel) => Math.max(...nodes.map((it) => it.channels[channel]?.height ?? 0));
  return nodes.flatMap(({ name, problem, certificate_until: until, free_bytes: free, channels }) =>
    [
      problem,
      until && until - now < CERTIFICATE_SECONDS_MIN && t("Its certificate ends on {day}.", { day: day(until) }),
      free !== null && free < FREE_BYTES_MIN && t("Its disk is nearly full."),
      ...Object.entries(channels).map(
        ([channel, { height }]) =>
          highest(channel) - height > LAG_MAX &&
          t("It is {blocks} blocks behind on {channel}.", { blocks: highest(channel) - height, channel }),
      ),
    ].flatMap((what) => (what ? [[name, what]] : [])),
  );
}
