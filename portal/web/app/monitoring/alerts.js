// The remote-monitoring alerts that wait for a clinician.

import { deferred, row, tag } from "../parts.js";
import { patientLabel } from "../patient-label.js";
import { all } from "../sdk.js";
import { moment, t } from "../texts.js";
import { step } from "../visits/row.js";
import { alertReading } from "./view.js";

/** @import { OpenAlert } from "../model.js" */
/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */

const rank = (/** @type {OpenAlert} */ { alert }) => ["critical", "warning", "notice"].indexOf(alert.severity);

/** The most severe first. @param {Session} me @param {(patient: string) => Promise<Listed[]>} readable */
export async function alertRows(me, readable) {
  const open = await all(me.contracts.telemetry.listOpenAlerts);
  return open
    .sort((a, b) => rank(a) - rank(b) || a.alert.at - b.alert.at)
    .map((it) => alertRow(me, it, readable(it.patient)));
}

/** @param {Session} me @param {OpenAlert} open @param {Promise<Listed[]>} records */
function alertRow(me, { patient, alert }, records) {
  const tags = { notice: tag(t("Notice")), warning: tag(t("Warning"), "warn"), critical: tag(t("Critical"), "danger") };
  const chart = records.then((readable) => readable.filter((it) => it.owner === patient));
  return row(
    [deferred(patientLabel(me, patient, records)), alertReading(me, alert, chart)],
    [moment(alert.at), alert.level > 0 && t("Escalated")],
    tags[alert.severity],
    step(t("Acknowledge"), () => me.contracts.telemetry.ack(alert.id), false),
  );
}
