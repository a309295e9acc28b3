// The operator's first page: what needs attention, the verdict on the records, then each node of this host.

import { h } from "../../dom.js";
import { callout, facts, folded, panel, row, rows, table, tag } from "../../parts.js";
import { day, t } from "../../texts.js";
import { verdictPanel, verdictTroubles } from "./verdict.js";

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
  if (me.person.org !== me.portal.network.organisation)
    return {
      title: t("Nodes"),
      content: [callout(undefined, t("Your organisation's nodes are shown in its own portal."))],
    };
  const { nodes: listed, beside, verdict } = await me.ask("status");
  /** @type {Node[]} */
  const nodes = listed.map((/** @type {Node} */ node) => ({ ...node, ...beside[node.name] }));
  const { channel } = me.portal.network;
  const problems = [...verdictTroubles(verdict), ...troubles(nodes, me.now())];
  const list = rows(problems, ([name, what]) => row(h("strong", {}, name), [what]), "");
  const title = t("Nodes on this host");
  const headings = [
    t("Node"),
    t("Status"),
    t("Organisation"),
    t("Block height"),
    t("Memory"),
    t("Certificate expires"),
  ];
  const cells = nodes.map((it) =>
    nodeCells(
      it,
      channel,
      problems.some(([name]) => name === it.name),
    ),
  );
  return {
    title: t("Nodes"),
    wide: true,
    content: [
      problems.length
        ? panel({ icon: "alert", title: t("Needs attention") }, list)
        : callout("good", t("All nodes are healthy and in sync.")),
      verdictPanel(verdict),
      panel({ icon: "server", title }, table(title, headings, cells)),
      folded(t("Related commands and metrics"), commands()),
    ],
  };
}

/** @param {Node} node @param {string} channel @param {boolean} hasWarning */
function nodeCells(node, channel, hasWarning) {
  const running = hasWarning ? tag(t("Warning"), "warn") : tag(t("Healthy"), "good");
  return [
    h("strong", {}, node.name),
    node.problem ? tag(t("Unhealthy"), "danger") : running,
    node.organisation,
    node.channels[channel]?.height.toString(),
    node.memory_bytes !== null && `${Math.round(node.memory_bytes / 2 ** 20)}\u00a0MiB`,
    node.certificate_until !== null && day(node.certificate_until),
  ];
}

const commands = () =>
  facts([
    [t("Status"), h("code", {}, "carecord network status")],
    [t("Block height"), h("code", {}, "ledger_blockchain_height")],
    [t("Memory"), h("code", {}, "process_resident_memory_bytes")],
    [t("Certificates"), h("code", {}, "carecord cert check")],
  ]);

/** @param {Node[]} nodes @param {number} now */
function troubles(nodes, now) {
  const highest = (/** @type {string} */ channel) => Math.max(...nodes.map((it) => it.channels[channel]?.height ?? 0));
  return nodes.flatMap(({ name, problem, certificate_until: until, free_bytes: free, channels }) =>
    [
      problem,
      until &&
        until - now < CERTIFICATE_SECONDS_MIN &&
        t("Renew the certificate. Its expiry date is {day}.", { day: day(until) }),
      free !== null && free < FREE_BYTES_MIN && t("The disk is almost full. Free up space or enlarge it."),
      ...Object.entries(channels).map(
        ([channel, { height }]) =>
          highest(channel) - height > LAG_MAX &&
          t("{blocks} blocks behind on channel {channel}. Check the node's log.", {
            blocks: highest(channel) - height,
            channel,
          }),
      ),
    ].flatMap((what) => (what ? [[name, what]] : [])),
  );
}
