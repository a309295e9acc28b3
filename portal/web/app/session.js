// Starts, resumes and ends this browser's session.

import { SIGNED_OUT } from "../../../sdk/javascript/src/portal.js";
import { pause } from "../../../sdk/javascript/src/wire/patience.js";
import { forget, keep, recall } from "./device.js";
import { watchingMentions } from "./mentions.js";
import { nameHospitals, showMissingHome } from "./missing-homes.js";
import { PATIENCE_MS, portal, resumeDevice } from "./portal.js";
import { CarecordError, connect, encryptionKey, randomId, signingKey, unbase64 } from "./sdk.js";
import { fromOpenTab, hold, isIdle, touch } from "./tabs.js";
import { MARK, Session } from "./user.js";

export { Session };

/** @import { Kept } from "./device.js" */
/** @typedef {import("./user.js").Colleague} Colleague */
/** @typedef {import("./user.js").Directory} Directory */

const IDLE_CHECK_MS = 15_000;
/** How often a visible tab asks whether its device is still signed in. */
const DEVICE_CHECK_MS = 60_000;
/** How long a sign-out waits for the portal to take note of it. */
const LEAVE_MS = 2_000;
/** The search for missing keys reads the whole list of records, so it lets the first page load first. */
const DELIVERY_DELAY_MS = 3_000;
/** The device was signed out, or the account was revoked. */
const ENDED = [SIGNED_OUT, "CR-POR-012"];

/** @type {Session | undefined} */
let current;
/** @type {Promise<void> | undefined} */
let restoring;

/** Who this browser is signed in as. */
export async function resume() {
  if (lockIfIdle()) return undefined;
  if (!current) {
    restoring ??= restore().finally(() => {
      restoring = undefined;
    });
    await restoring;
  }
  await Promise.all([
    current && !current.knowsNames() && current.learnNames().catch(unlessRefused),
    // Names that the ledger does not confirm are not kept.
    current?.hasStaleNames() && current.checkNames(),
  ]);
  return current;
}

/** A suspended person gets no names, and nobody does while the ledger is away. Both must still be able to sign out. @param {unknown} error */
function unlessRefused(error) {
  if (!hasCode(error, ["CR-POR-006", "CR-POR-007"])) throw error;
}

/** @param {unknown} error @param {string[]} codes */
const hasCode = (error, codes) => error instanceof CarecordError && codes.includes(error.code);

async function restore() {
  const mark = localStorage.getItem(MARK) ?? "";
  // Started now, so that it shares a round trip with the device's request. `connected` reports a failure.
  portal().catch(() => {});
  const kept = await (mark.startsWith("memory") ? fromOpenTab(mark) : recall(resumeDevice)).catch((error) =>
    hasCode(error, ENDED) ? endRefused(mark) : Promise.reject(error),
  );
  if (current) return;
  if (!kept) return localStorage.removeItem(MARK);
  await begin(await connected(kept), mark);
  if (!kept.device) await checkDevice();
}

/** Replaces any earlier session of this browser. @param {Kept} kept */
export async function signIn(kept) {
  const earlier = current;
  const session = await connected(earlier?.id === kept.id ? { plans: earlier.kept.plans, ...kept } : kept);
  await forget();
  if (kept.stays) await keep(session.kept);
  await begin(session, `${kept.stays ? "device" : "memory"} ${randomId()}`);
  localStorage.setItem(MARK, session.mark);
  await leave(earlier);
  return session;
}

/** @param {Session} session @param {string} mark */
async function begin(session, mark) {
  if (!session.kept.stays) await hold(session.kept, mark);
  session.mark = mark;
  // In the background: readers get the keys that an interrupted step did not send. The next sign-in tries again.
  if (session.role === "patient")
    setTimeout(() => current === session && session.person.records.deliverKeys().catch(() => {}), DELIVERY_DELAY_MS);
  current = session;
}

export async function signOut() {
  await Promise.allSettled([leave(current), wipe()]);
  location.replace("/");
}

/** Takes the device off the account's list, if the portal can be reached. @param {Session | undefined} session */
const leave = (session) =>
  session?.kept.device && Promise.race([session.ask("devices/leave").catch(() => {}), pause(LEAVE_MS)]);

/** Ends a session that the portal refuses, unless another has replaced it. @param {string} mark @returns {Promise<undefined>} */
async function endRefused(mark) {
  if (localStorage.getItem(MARK) !== mark) return;
  await wipe().finally(() => {
    history.replaceState(null, "", "#/sign-in/signed-out");
    location.reload();
  });
  // The caller must not draw another page before the reload.
  return new Promise(() => {});
}

function wipe() {
  current = undefined;
  localStorage.removeItem(MARK);
  // A form that is at work must not hold the page back.
  addEventListener("beforeunload", (event) => event.stopImmediatePropagation(), { capture: true });
  document.querySelector("main")?.replaceChildren();
  return forget();
}

/** A session for these keys, which the browser has not switched to. @param {Kept} kept @param {string} [org] whose gateway it uses */
export async function connected(kept, org = kept.mspId) {
  const identity = { mspId: kept.mspId, certificate: kept.certificate, key: await signingKey(unbase64(kept.signing)) };
  const keys = await Promise.all(kept.encryption.map((it) => encryptionKey(unbase64(it))));
  const at = (await portal()).asDevice(kept.device?.token, () => endRefused(session.mark));
  const person = await connect(
    kept.role === "patient" ? watchingMentions(at.transport, (ids) => session.lookUp(ids)) : at.transport,
    { id: kept.id, identity, keys, decisions: kept.decisions ? unbase64(kept.decisions) : undefined },
    { patienceMs: PATIENCE_MS, onMissingHome: showMissingHome },
  );
  nameHospitals(at.network.titles ?? {});
  /** @type {Session} */
  const session = new Session(kept, person.through(person.gateway.at(org)), at);
  return session;
}

/** Ends the session if the device was signed out, and takes up a new certificate. */
export async function checkDevice() {
  const session = current;
  if (!session?.kept.joined) return;
  const certificate = await currentCertificate(session).catch((error) =>
    hasCode(error, ENDED) ? endRefused(session.mark) : undefined,
  );
  if (!certificate || certificate === session.kept.certificate) return;
  await session.remember({ certificate });
  const renewed = await connected(session.kept);
  if (current === session) await begin(renewed, session.mark);
}

/** @param {Session} session @returns {Promise<string | undefined>} */
const currentCertificate = async (session) =>
  session.kept.device
    ? (await resumeDevice(session.kept.device)).certificate
    : (await session.ask("me")).certificate?.[0];

function lockIfIdle() {
  const isOver = current !== undefined && !current.kept.stays && isIdle();
  if (isOver) signOut();
  return isOver;
}

const checkIfVisible = () => lockIfIdle() || document.hidden || checkDevice();

for (const event of ["pointerdown", "keydown"]) addEventListener(event, () => lockIfIdle() || touch());
for (const event of ["pageshow", "visibilitychange", "online"]) addEventListener(event, checkIfVisible);
setInterval(lockIfIdle, IDLE_CHECK_MS);
setInterval(checkIfVisible, DEVICE_CHECK_MS);
