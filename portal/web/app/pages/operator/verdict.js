// Shows the verdict of `carecord network status`. The server judges; this file only words it.

import { facts, panel, table, tag } from "../../parts.js";
import { moment, t } from "../../texts.js";

/**
 * @typedef {object} Verdict
 * @property {{ channel: string, available: boolean, survives_failure: boolean, down: string[] }[]} channels
 * @property {number | null} short_records
 * @property {number} unrepairable_records
 * @property {number} damaged_files
 * @property {{ last_unix_s: number | null, overdue: boolean } | null} backup
 */

/** What needs attention, each with its subject. @param {Verdict} verdict @returns {string[][]} */
export function verdictTroubles({ channels, unrepairable_records: lost, damaged_files: damaged, backup }) {
  return [
    ...channels.filter((it) => !it.available).map((it) => [it.channel, t("Records cannot be stored or opened.")]),
    ...(damaged > 0 || lost > 0 ? [[t("Damaged files"), t("Stored data is damaged. Check the nodes' logs.")]] : []),
    ...(backup?.overdue ? [[t("Last backup"), t("A backup is overdue.")]] : []),
  ];
}

/** @param {Verdict} verdict */
export function verdictPanel({ channels, short_records: short, damaged_files: damaged, backup }) {
  const title = t("Availability of records");
  const headings = [t("Channel"), t("Store and open"), t("After one more failure"), t("Not serving")];
  const cells = channels.map((it) => [
    it.channel,
    it.available ? tag(t("Available"), "good") : tag(t("Unavailable"), "danger"),
    it.survives_failure ? tag(t("Available"), "good") : tag(t("Unavailable"), "warn"),
    it.down.join(", "),
  ]);
  return panel(
    { icon: "lock", title },
    table(title, headings, cells),
    facts([
      [t("Records with too few copies"), short === null ? t("Not known yet") : `${short}`],
      [t("Damaged files"), `${damaged}`],
      [t("Last backup"), backup && (backup.last_unix_s === null ? t("No backup yet") : moment(backup.last_unix_s))],
    ]),
  );
}
