// The lists that a page repeats by itself. They skip the home channels on which the user had nothing half a minute ago (decision 119).

import { base64, utf8 } from "./sdk.js";

/** @import { Session } from "./session.js" */

/** The portal asks about a user for so long after their last poll. */
const PERMISSION_SECONDS = 15 * 60;

/** The contracts for one poll. If the portal cannot say what to skip, their lists ask every channel. @param {Session} me */
export async function pollingContracts(me) {
  const skippedHomes = await skippable(me).catch(() => undefined);
  if (!skippedHomes) return me.contracts;
  const { gateway } = me.person;
  return me.person.through(Object.assign(gateway.at(gateway.org), { skippedHomes })).contracts;
}

/** @param {Session} me @returns {Promise<Record<string, string> | undefined>} */
async function skippable(me) {
  const { gateway } = me.person;
  const { mspId, key } = gateway.identity;
  const homes = (await gateway.router?.locator.homes(gateway.on())) ?? [];
  if (homes.every((home) => home.hospital === mspId || home.witnesses.includes(mspId))) return undefined;
  const until = me.now() + PERMISSION_SECONDS;
  const statement = ["carecord-relations-v1", gateway.transport.channel, me.id, until].join("\n");
  return me.ask("skippable", { until, signature: base64(await key.sign(utf8(statement))) });
}
