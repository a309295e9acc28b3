// Which insurers may read a patient's bills. This access does not include the chart.

import { circlesOf, enterWith, ifEntered } from "../circles.js";
import { explained } from "../explained.js";
import { button, form } from "../forms.js";
import { card, deferred, faint, folded, onDemand, row, rows } from "../parts.js";
import { ended, inForce } from "../permissions.js";
import { all } from "../sdk.js";
import { go } from "../shell.js";
import { staffPicker } from "../staff.js";
import { day, t } from "../texts.js";
import { trailRow } from "../trail.js";

/** @import { Grant } from "../model.js" */
/** @import { Person } from "../sdk.js" */
/** @import { Session } from "../session.js" */

const YEAR_SECONDS = 365 * 86_400;

/** @param {Session} me */
export async function insurerAccess(me) {
  const grants = await inCircles(me, async (there) => {
    const permits = inForce(me, await all(there.contracts.consent.listMine)).filter((it) => it.effect === "permit");
    return permits.map((it) => grantRow(me, there, it, permits));
  });
  return [
    card(
      t("Insurer access"),
      rows(grants, (it) => it, t("No insurer can see your bills. Your insurer needs access to process claims.")),
    ),
    folded(t("Connect your insurer"), allowing(me)),
    // The audit log needs the insurer's signature. While its peer is down, the rest of the page has to work.
    circlesOf(me).length > 0 && onDemand(t("Who viewed your bills"), () => deferred(accessLog(me)), "card"),
  ];
}

/** @template T @param {Session} me @param {(there: Person) => Promise<T[]>} list */
const inCircles = async (me, list) => (await Promise.all(circlesOf(me).map((it) => ifEntered(list(it.person))))).flat();

/** @param {Session} me */
async function accessLog(me) {
  const log = await inCircles(me, (there) => all(there.contracts.audit.listMine));
  const views = log.filter((it) => it.actor !== me.id && it.act === "open").sort((a, b) => b.at - a.at);
  return rows(views, (it) => trailRow(me, it), t("Nobody has viewed your bills."));
}

/** Ends all of a clerk's permissions. If the insurer's peer is down, the main channel takes the revocations. @param {Session} me @param {Person} there @param {Grant} grant @param {Grant[]} permits */
async function endAll(me, there, { grantee }, permits) {
  const alike = permits.filter((it) => JSON.stringify(it.grantee) === JSON.stringify(grantee));
  try {
    for (const one of alike) await there.consent.revoke(one);
  } catch {
    for (const one of alike) await me.contracts.consent.revokeInCircles(one.id);
  }
}

/** @param {Session} me @param {Person} there @param {Grant} grant @param {Grant[]} permits */
function grantRow(me, there, grant, permits) {
  const name = "subject" in grant.grantee ? me.nameOf(grant.grantee.subject) : "";
  const end = () => endAll(me, there, grant, permits).then(() => go(ended()));
  return row(
    t("{name} can see your bills until {day}", { name, day: day(grant.until) }),
    [],
    button(t("Remove access"), end),
  );
}

/** @param {Session} me */
function allowing(me) {
  const { names } = me.portal.network;
  const insurers = Object.keys(names).filter((org) => me.directory.partners.includes(names[org]));
  const clerks = () =>
    insurers.flatMap((org) =>
      me
        .staff("insurer", org)
        .map(([id, name]) => /** @type {[string, string]} */ ([`${org} ${id}`, `${name} (${me.organisation(org)})`])),
    );
  if (!insurers.length) return faint(t("Your hospital is not connected to an insurer in Carecord yet."));
  const fields = [
    ...staffPicker(me, t("Your contact at the insurer"), clerks),
    faint(
      t(
        "For one year, they can see your hospital's bills, including service and diagnosis codes. They cannot see your chart.",
      ),
    ),
  ];
  return form(fields, t("Give access"), async (typed) => {
    const [org, subject] = typed.text("who").split(" ");
    await (await enterWith(me, org)).consent
      .give({
        grantee: { subject },
        verbs: ["read"],
        purposes: ["HPAYMT"],
        until: me.now() + YEAR_SECONDS,
      })
      .catch(
        // A clerk is registered in a circle when they first create or import one of its plans.
        explained(
          "CR-CC-030",
          t("This person does not handle your hospital's bills yet. Ask your insurer whom to choose."),
        ),
      );
    go(t("Your insurer now has access."));
  });
}
