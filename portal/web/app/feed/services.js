// Monitoring, research, health credentials and the wallet: their items in the feed, and whether the patient uses them at all.

import { oncePerPage } from "../health/once-per-page.js";
import { all } from "../sdk.js";
import { hasCohorts } from "../studies/cohorts.js";
import { day, moment, t } from "../texts.js";

/** @import { Health } from "../health/load.js" */
/** @import { Group, Item, Reading } from "./items.js" */

/** An older alert is in the history under Monitoring, but is no longer news. */
const ALERT_SECONDS = 30 * 86_400;

const devicesOf = oncePerPage(({ me }) => all(me.contracts.telemetry.listLinks));
const invitationsOf = oncePerPage(({ me }) => all(me.contracts.research.listMine));

/** @type {Group} */
const ALERTS = { href: "#/monitoring", title: () => t("Alerts from your monitoring device") };

/** @param {Reading} reading @returns {Promise<Item[]>} */
export async function deviceAlerts({ health }) {
  const { me } = health;
  const since = me.now() - ALERT_SECONDS;
  const devices = (await devicesOf(health)).filter((device) => device.until > since);
  const alerts = await Promise.all(devices.map((device) => all(me.contracts.telemetry.listAlerts, device.id)));
  return alerts
    .flat()
    .filter((alert) => alert.at > since)
    .sort((a, b) => b.at - a.at)
    .map((alert) => ({
      id: `alert ${alert.id}`,
      state: alert.severity,
      icon: "pulse",
      title: moment(alert.at),
      isUrgent: alert.severity === "critical",
      group: ALERTS,
    }));
}

/** Research is voluntary, so an invitation is news and not a task. @param {Reading} reading @returns {Promise<Item[]>} */
export async function studyInvitations({ health }) {
  const open = (await invitationsOf(health)).filter(
    ({ status, until }) => status === "offered" && health.me.now() < until,
  );
  return open.map(({ study, status, until }) => ({
    id: `study ${study}`,
    state: status,
    icon: "study",
    title: t("You are invited to take part in a study"),
    details: [t("Reply by {day}", { day: day(until) })],
    href: "#/studies",
  }));
}

/** The routes of the services that are in use. One that cannot be asked may be. @param {Health} health */
export async function servicesInUse(health) {
  const { me, records } = health;
  const answers = {
    monitoring: devicesOf(health).then((devices) => devices.length > 0),
    passports: records.some((record) => record.card?.kind === "passport"),
    studies: invitationsOf(health).then((invitations) => invitations.length > 0 || hasCohorts(me)),
    money: me.usesToken(),
  };
  const isUsed = await Promise.all(Object.values(answers).map((answer) => Promise.resolve(answer).catch(() => true)));
  return Object.keys(answers).filter((_, index) => isUsed[index]);
}
