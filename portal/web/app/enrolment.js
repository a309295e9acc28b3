// Enrols this browser as a device of an account, after the user has shown the recovery phrase or a passkey.

import { browserName } from "./browser.js";
import { succeedsSoon, unlessCutOff } from "./cut-off.js";
import { unlessOutage } from "./outage.js";
import { portal } from "./portal.js";
import { base64, enrolDevice, newDeviceToken, secretsOf } from "./sdk.js";
import { connected } from "./session.js";
import { t } from "./texts.js";
import { Mistake } from "./trouble.js";

/** @import { Proof } from "../../../sdk/javascript/src/devices.js" */
/** @import { Bytes } from "./sdk.js" */
/** @typedef {{ signing: Bytes, spki: Bytes, encryption: string[], proof: Proof }} Credentials the encryption keys are in base64 */

/** @param {string[]} words @returns {Promise<Credentials>} */
export async function credentialsOf(words) {
  const { signing, spki, encryption, recovery } = await secretsOf(words);
  return { signing, spki, encryption: [base64(await encryption(0))], proof: { recovery: await recovery() } };
}

/** Returns a session whose `kept` can be passed to `signIn`. @param {Credentials} credentials @param {boolean} stays */
export async function enrol(credentials, stays, token = newDeviceToken()) {
  const [at, device] = [await portal(), { token, name: browserName(), temporary: !stays }];
  const { member, secret, passkeys } = await enrolDevice(at, credentials, credentials.proof, device);
  if (member.state === "waiting") throw new Mistake(awaitingApproval(member.key));
  if (!secret) throw new Mistake(t("Your request for an account was declined. Please contact your registrar."));
  const me = await connected({
    id: member.id,
    role: member.role,
    name: member.name ?? "",
    mspId: at.network.organisation,
    certificate: member.certificate?.[0] ?? "",
    signing: base64(credentials.signing),
    encryption: credentials.encryption,
    device: { account: member.key, token, secret },
    joined: true,
    stays,
  });
  // The id comes from the portal, which could name somebody else's.
  const asking = unlessOutage(me, me.person.agreed.identity.me(), (it) => it.person.agreed.identity.me());
  const mayReadCopies = member.role === "practitioner" && at.network.downtime;
  const registered = await (mayReadCopies ? unlessCutOff(asking) : asking);
  if (!registered) {
    // Nobody can confirm the account, so this session ends with the browser's tabs.
    me.kept.stays = false;
    return { me, hasPasskey: true };
  }
  if (registered.id !== member.id)
    throw new Mistake(t("The hospitals could not confirm that this account is yours. Please contact your hospital."));
  if (!registered.encryptionKey) {
    const registering = me.person.registerKey();
    // Without orderers the key cannot be registered. The session is then temporary, and the next sign-in tries again.
    if (!mayReadCopies) await registering;
    else if (!(await succeedsSoon(registering))) me.kept.stays = false;
  }
  return { me, hasPasskey: Boolean(passkeys) };
}

/** @param {string} key the hash of the applicant's signing key */
export const awaitingApproval = (key) =>
  t("Your account is waiting for approval. Give your registrar the request code {check}, then sign in.", {
    check: key.slice(0, 8),
  });
