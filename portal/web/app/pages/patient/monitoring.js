// Remote monitoring: the alerts of all of a patient's devices, and the readings of one.

import { h } from "../../dom.js";
import { longTable } from "../../long-table.js";
import { deviceCards, deviceName, isCurrent } from "../../monitoring/devices.js";
import { BATCHES_AT_ONCE, readingsOf } from "../../monitoring/readings.js";
import { alertReading, readingCards } from "../../monitoring/view.js";
import { actions, buttonLink, callout, deferred, empty, link, panel, tag } from "../../parts.js";
import { all } from "../../sdk.js";
import { moment, t } from "../../texts.js";

/** @import { Alert, Link } from "../../model.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me @param {string} [id] of the link to show @param {string} [upTo] the number of the newest batch to show */
export async function page(me, id, upTo) {
  const { listLinks, listAlerts } = me.contracts.telemetry;
  const links = (await all(listLinks)).sort(
    (a, b) => Number(isCurrent(me, b)) - Number(isCurrent(me, a)) || b.from - a.from,
  );
  const alerts = (await Promise.all(links.map((it) => all(listAlerts, it.id)))).flat();
  await me.lookUp([...new Set([...links.map((it) => it.device), ...alerts.flatMap((it) => it.by ?? [])])]);
  const chosen = links.find((it) => (id ? it.id === id : it.status !== "proposed"));
  return {
    title: t("Remote monitoring"),
    content: [
      links.length > 0 &&
        callout(
          undefined,
          t(
            "This page is not an emergency service. If you feel unwell, contact your doctor or call your emergency number.",
          ),
        ),
      alerts.length > 0 && alertCard(me, links, alerts),
      chosen && deferred(readings(me, chosen, Number(upTo), alerts)),
      deviceCards(me, links),
    ],
  };
}

/** @param {Session} me @param {Link} chosen @param {number} upTo @param {Alert[]} alerts */
async function readings(me, chosen, upTo, alerts) {
  const heading = h("h2", {}, t("Readings from {name}", { name: deviceName(me, chosen) }));
  const newest = (await me.contracts.telemetry.getLink(chosen.id)).tip?.seq;
  if (!newest)
    return [heading, empty("pulse", t("No readings yet"), t("Readings appear here after the device has sent them."))];
  const last = Number.isInteger(upTo) && upTo > 0 ? Math.min(upTo, newest) : newest;
  const turn = (/** @type {number} */ pages) => `#/monitoring/${chosen.id}/${last + pages * BATCHES_AT_ONCE}`;
  const paging = actions(
    last > BATCHES_AT_ONCE && buttonLink(turn(-1), t("Earlier readings")),
    last < newest && buttonLink(turn(1), t("Later readings")),
  );
  const own = alerts.filter((it) => it.link === chosen.id);
  return [h("div", { class: "bar" }, heading, paging), readingCards(await readingsOf(me, chosen.id, last, own))];
}

/** Unacknowledged alerts come first. @param {Session} me @param {Link[]} links @param {Alert[]} alerts */
function alertCard(me, links, alerts) {
  const names = new Map(links.map((it) => [it.id, deviceName(me, it)]));
  const chart = all(me.contracts.records.listMine);
  const sorted = alerts.toSorted((a, b) => Number(!b.by) - Number(!a.by) || b.at - a.at);
  return panel(
    { icon: "bell", title: t("Alerts") },
    longTable(t("Alerts"), [t("Time"), t("Reading"), t("Severity"), t("Status")], sorted, (it) => [
      [link(`#/monitoring/${it.link}/${it.seq}`, moment(it.at)), h("small", {}, names.get(it.link))],
      alertReading(me, it, chart),
      { notice: tag(t("Notice")), warning: tag(t("Warning"), "warn"), critical: tag(t("Critical"), "danger") }[
        it.severity
      ],
      it.by
        ? t("Acknowledged by {name}, {moment}", { name: me.nameOf(it.by), moment: moment(it.acknowledged ?? it.at) })
        : h("strong", {}, t("Not yet acknowledged by your care team")),
    ]),
  );
}
