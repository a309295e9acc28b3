// A patient's monitoring devices. The patient proposes a link, and the device accepts it.

import { h } from "../dom.js";
import { button, countField, field, form } from "../forms.js";
import { empty, folded, link, panel, row, rows, tag } from "../parts.js";
import { randomId } from "../sdk.js";
import { go } from "../shell.js";
import { day, t } from "../texts.js";
import { Mistake } from "../trouble.js";

/** @import { Link } from "../model.js" */
/** @import { Session } from "../session.js" */

const DAY_SECONDS = 86_400;
const LINK_DAYS_MAX = 365;

/** @param {Session} me @param {Link} device */
export const isCurrent = (me, { status, until }) => status !== "ended" && me.now() < until;

/** @param {Session} me @param {Link} linked */
export const deviceName = (me, { device }) =>
  me.directory.staff.find((it) => it.id === device)?.name ?? t("Monitoring device");

/** @param {Session} me @param {Link[]} links */
export const deviceCards = (me, links) => [
  panel(
    { icon: "device", title: t("Your monitoring devices") },
    links.length
      ? rows(links, (it) => deviceRow(me, it), "")
      : empty("pulse", t("No devices linked"), t("If your hospital gave you a monitoring device, link it below.")),
  ),
  folded(t("Link a device"), linking(me, links)),
];

/** @param {Session} me @param {Link} it */
function deviceRow(me, it) {
  const name =
    it.status === "proposed" ? h("strong", {}, deviceName(me, it)) : link(`#/monitoring/${it.id}`, deviceName(me, it));
  if (!isCurrent(me, it))
    return row(name, [t("Linked on {day}", { day: day(it.from) })], tag(t("No longer linked"), "plain"));
  const unlink = () =>
    me.contracts.telemetry.unlinkDevice(it.id).then(() => go(t("Device unlinked. Your earlier readings are kept.")));
  return row(
    name,
    [`${day(it.from)} – ${day(it.until)}`],
    it.status === "active" ? tag(t("Linked"), "good") : tag(t("Waiting for the device")),
    button(t("Unlink"), unlink, { sure: t("Unlink this device? Your care team will get no new readings from it.") }),
  );
}

/** @param {Session} me @param {Link[]} links */
function linking(me, links) {
  const fields = [
    field(t("Device name"), "device", {}, t("Enter the name exactly as your hospital gave it to you.")),
    countField(t("Duration in days"), "days", 30, 1, LINK_DAYS_MAX),
  ];
  return form(fields, t("Link device"), async ({ text }) => {
    const search = text("device").toLowerCase();
    const device = (await me.findStaff({ search })).find(
      (it) => it.role === "device" && it.org === me.person.org && it.name.toLowerCase() === search,
    )?.id;
    if (!device) throw new Mistake(t("Your hospital has no device with this name."));
    if (links.some((it) => it.device === device && isCurrent(me, it)))
      throw new Mistake(t("You have already linked this device. To change the duration, unlink it first."));
    await me.contracts.telemetry.linkDevice({
      id: randomId(),
      device,
      until: me.now() + DAY_SECONDS * Number(text("days")),
    });
    go(t("Monitoring starts when the device confirms the link."));
  });
}
