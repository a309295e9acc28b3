// The JavaScript SDK. The path is the same in the sources and at the portal.

export { joined, random, same, unpem } from "../../../sdk/javascript/src/bytes.js";
export { aesKey, decrypt, encrypt, NONCE_BYTES } from "../../../sdk/javascript/src/crypto/aes.js";
export { element, integer, SEQUENCE } from "../../../sdk/javascript/src/crypto/der.js";
export { sha256 } from "../../../sdk/javascript/src/crypto/hash.js";
export { isOffice } from "../../../sdk/javascript/src/custody.js";
export { jsonIn, list, object, text } from "../../../sdk/javascript/src/formats/json.js";
export { grantsFrom, PAGE_ENTRIES, readableHere, since } from "../../../sdk/javascript/src/health/listing.js";
export { CONTENT_BYTES_MAX } from "../../../sdk/javascript/src/health/records.js";
export * from "../../../sdk/javascript/src/index.js";
export { Message } from "../../../sdk/javascript/src/wire/protobuf.js";

/** @typedef {import("../../../sdk/javascript/src/bytes.js").Bytes} Bytes */
/** @typedef {import("../../../sdk/javascript/src/card.js").Card} Card */
/** @typedef {import("../../../sdk/javascript/src/health/cards.js").Listed} Listed */
/** @typedef {import("../../../sdk/javascript/src/formats/json.js").Json} Json */
