// A guardian's calls in a ward's name. See `sdk/rust/src/health/guardians.rs`.

import { CarecordError } from "../error.js";
import { Gateway } from "../gateway.js";
import { parentOfCircle } from "../routing/names.js";
import { call, parsed } from "./contracts.js";

/** @import { Caller } from "./caller.js" */
/** @import { Acted, Guardian, Home, WardCall } from "./model.js" */

/**
 * A circle may first need a copy of the guardianship from the ward's home channel.
 * @param {Caller} me @param {string} ward @param {WardCall} wardCall @returns {Promise<Acted>}
 */
export async function actFor(me, ward, wardCall) {
  const act = () => me.contracts.identity.actFor(ward, wardCall);
  try {
    return await act();
  } catch (error) {
    const isAbsent = error instanceof CarecordError && error.code === "CR-CC-030";
    const guardianship = isAbsent && (await guardianshipAtHome(me.gateway, ward));
    if (!guardianship) throw error;
    await me.aside().contracts.identity.proveGuardianship(guardianship);
    return act();
  }
}

/** @param {Gateway} circle @param {string} ward @returns {Promise<Guardian | undefined>} */
async function guardianshipAtHome({ transport, identity, patienceMs }, ward) {
  const channel = parentOfCircle(transport.channel);
  if (!channel) return undefined;
  const main = new Gateway({ ...transport, channel }, identity, patienceMs);
  const name = parsed(await main.evaluate(call("homes:ChannelOf", [ward])));
  /** @type {Home[]} */
  const homes = parsed(await main.evaluate(call("homes:List", [])));
  const home = homes.find((it) => it.channel === name);
  if (!home) return undefined;
  /** @type {Guardian[]} */
  const wards = parsed(await main.on(home).evaluate(call("identity:Wards", [])));
  return wards.find((it) => it.patient === ward);
}
