// A Prometheus for each host, on the configuration and the alert rules that `consortium apply` exported, both unchanged.
// It keeps the real time in every run, because Go does not read the clock through the C library.

import { MEMBERS, start } from "./network.js";

const FIRST_PORT = 9100;
/** Longer than any run. */
const RUN = "1d";

const addressOf = (/** @type {string} */ member) => `127.0.0.1:${FIRST_PORT + MEMBERS.indexOf(member)}`;

export function startPrometheus() {
  for (const member of MEMBERS) {
    const files = [`--config.file=prometheus/${member}/prometheus.yml`, `--storage.tsdb.path=series/${member}`];
    start(`prometheus-${member}`, "prometheus", ...files, `--web.listen-address=${addressOf(member)}`);
  }
}

/** The labels of each series in the answer. @param {string} member @param {string} query @returns {Promise<Record<string, string>[]>} */
async function ask(member, query) {
  const answer = await fetch(`http://${addressOf(member)}/api/v1/query?${new URLSearchParams({ query })}`);
  const { data } = await answer.json();
  return data.result.map((series) => series.metric);
}

/** The alerts that fired during the run, and the processes that no Prometheus scraped. @param {import("./network.js").Watched[]} watched */
export async function alertsAndGaps(watched) {
  const found = { critical: new Set(), warning: new Set(), unscraped: [] };
  for (const member of MEMBERS) {
    for (const { alertname, severity } of await ask(member, `max_over_time(ALERTS{alertstate="firing"}[${RUN}])`))
      found[severity].add(alertname);
    const scraped = await ask(member, `avg_over_time(up[${RUN}]) > 0.5`);
    for (const { name, metrics } of watched.filter((process) => process.member === member))
      if (!scraped.some(({ instance }) => metrics?.includes(`/${instance}/`))) found.unscraped.push(name);
  }
  return found;
}
