// Passkeys (decision 51). WebAuthn's PRF extension gives a secret, from which come a token for the portal and a key that encrypts
// the account's keys. The portal stores that ciphertext, so a synced passkey works in a browser that has never seen the account.

import { hkdf } from "../../../sdk/javascript/src/crypto/hash.js";
import { SIGNED_OUT } from "../../../sdk/javascript/src/portal.js";
import { browserName } from "./browser.js";
import { decryptJson, encryptJson } from "./encrypted.js";
import { explained } from "./explained.js";
import { link } from "./parts.js";
import { portal } from "./portal.js";
import { aesKey, base64, hex, random, spkiOf, unbase64, unhex, utf8 } from "./sdk.js";
import { t } from "./texts.js";
import { Mistake } from "./trouble.js";

/** @import { Session } from "./session.js" */
/** @typedef {{ id: string, name: string, added: number, lastUsed: number | null, credential: string }} Passkey */

const extensions = { prf: { eval: { first: utf8("carecord/passkey/1") } } };
/** COSE's numbers for ES256, EdDSA and RS256. */
const ALGORITHMS = [-7, -8, -257];
const type = "public-key";

/** Why passkeys cannot work here, as far as that is known before trying. @returns {Promise<(Node | string)[] | undefined>} */
export async function passkeyProblem() {
  if (["127.0.0.1", "[::1]"].includes(location.hostname)) {
    const named = Object.assign(new URL(location.origin), { hostname: "localhost" });
    return [t("Passkeys do not work at an IP address. To use one, open:"), " ", link(`${named}#/sign-in`, named.host)];
  }
  if (/^[\d.]+$|^\[/.test(location.hostname))
    return [t("Passkeys do not work at an IP address. Open the portal by its name, or use your recovery phrase.")];
  const capabilities = await window.PublicKeyCredential?.getClientCapabilities?.().catch(() => undefined);
  if (!window.PublicKeyCredential || capabilities?.["extension:prf"] === false)
    return [t("This browser does not support the passkeys that Carecord needs. Use your recovery phrase to sign in.")];
  return undefined;
}

/** @param {Session} me on an enrolled device @param {Passkey[]} existing */
export async function addPasskey(me, existing) {
  const credential = await create(me, existing);
  // Providers differ in whether they evaluate the PRF at creation. Only what a sign-in returns can open the account later.
  const { token, key } = await derive(await choose(credential.rawId));
  const { signing, encryption, certificate } = me.kept;
  const keys = base64(await encryptJson(key, { signing, encryption, spki: base64(spkiOf(certificate)) }));
  await me
    .ask("passkeys/add", { token, keys, name: browserName(), credential: base64(new Uint8Array(credential.rawId)) })
    .catch(explained("CR-POR-004", t("You have too many passkeys. Remove one, then try again.")));
}

/** Asks the user for a passkey of this portal. @returns {Promise<import("./enrolment.js").Credentials>} */
export async function passkeyCredentials() {
  const credential = await choose();
  const { token, key } = await derive(credential);
  const { userHandle } = /** @type {AuthenticatorAssertionResponse} */ (credential.response);
  const { keys } = await (await portal())
    .ask("passkeys/open", { account: hex(new Uint8Array(userHandle ?? [])), token })
    .catch(
      explained(
        SIGNED_OUT,
        t("This passkey no longer works. Sign in with your recovery phrase, then add a new passkey."),
      ),
    );
  const { signing, spki, encryption } = await decryptJson(key, unbase64(keys));
  return { signing: unbase64(signing), spki: unbase64(spki), encryption, proof: { passkey: token } };
}

/** @param {Session} me @param {Passkey[]} existing */
function create(me, existing) {
  const name = me.name || me.organisation(me.kept.mspId);
  /** @type {PublicKeyCredentialCreationOptions} */
  const publicKey = {
    rp: { name: "Carecord" },
    user: { id: unhex(me.kept.device?.account ?? ""), name, displayName: name },
    challenge: random(32),
    pubKeyCredParams: ALGORITHMS.map((alg) => ({ type, alg })),
    authenticatorSelection: { residentKey: "required", requireResidentKey: true, userVerification: "required" },
    excludeCredentials: existing.map((it) => ({ type, id: unbase64(it.credential) })),
    extensions,
  };
  return answerTo(navigator.credentials.create({ publicKey }));
}

/** @param {ArrayBuffer} [id] the only passkey that will do */
const choose = (id) =>
  answerTo(
    navigator.credentials.get({
      publicKey: {
        challenge: random(32),
        userVerification: "required",
        allowCredentials: id ? [{ type, id }] : [],
        extensions,
      },
    }),
  );

/** @param {Promise<Credential | null>} prompt */
async function answerTo(prompt) {
  const answer = await prompt.catch((error) => error);
  if (answer?.type === type) return /** @type {PublicKeyCredential} */ (answer);
  throw new Mistake(
    answer?.name === "InvalidStateError"
      ? t("This device already has a passkey for your account.")
      : t("The passkey request was cancelled or did not work. Try again, or use your recovery phrase to sign in."),
  );
}

/** @param {PublicKeyCredential} credential */
async function derive(credential) {
  const output = credential.getClientExtensionResults().prf?.results?.first;
  const secret = new Uint8Array(/** @type {ArrayBuffer} */ (output ?? []));
  if (secret.length !== 32)
    throw new Mistake(
      t(
        "This passkey cannot encrypt data, so Carecord cannot use it. Try another device or password manager, or use your recovery phrase to sign in.",
      ),
    );
  const expand = await hkdf(secret);
  return { token: hex(await expand(["token"], 32)), key: await aesKey(await expand(["key"], 32)) };
}
