// The names of home channels. See `chaincode/health/src/home.rs`.

import { hex } from "../bytes.js";
import { sha256 } from "../crypto/hash.js";

/** @param {string} main @param {string} hospital its MSP id */
export const homeName = async (main, hospital) => `${main}-home-${hex((await sha256([hospital])).subarray(0, 16))}`;

/** The main channel of a home channel. Any other name is returned unchanged. @param {string} channel */
export const mainOf = (channel) => channel.replace(/-home-[0-9a-f]{32}$/, "");

/** @param {string} channel */
export const isMain = (channel) => !/-(home|circle)-[0-9a-f]{32}$/.test(channel);

/** The main channel, if `channel` is a circle. @param {string} channel */
export const parentOfCircle = (channel) => /^(.+)-circle-[0-9a-f]{32}$/.exec(channel)?.[1];
