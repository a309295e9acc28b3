// All that runs in browsers and on Node alike; `carecord/node` adds the direct way to the peers.

export { base64, base64url, hex, randomId, savedText, textOf, unbase64, unhex, utf8 } from "./bytes.js";
export { signingKey } from "./crypto/signature.js";
export { encryptionKey } from "./crypto/x25519.js";
export { enrolDevice, newDeviceToken, recoveryProof } from "./devices.js";
export { CarecordError } from "./error.js";
export { Gateway } from "./gateway.js";
export { all } from "./health/contracts.js";
export { connect, Person } from "./health/person.js";
export { Portal, spkiOf } from "./portal.js";
export { Vault } from "./vault.js";
export { makeWords, readWords, secretsOf } from "./words.js";

/** @typedef {import("./words.js").Secrets} Secrets */
