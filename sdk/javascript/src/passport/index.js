// `carecord/passports`: anybody verifies; an issuer makes and revokes.

export { qr } from "../formats/qr.js";
export { issuePassport, issuerOf, PASSPORT, revokePassport, revokePassportsOf } from "../health/passports.js";
export { certifiable } from "./bundle.js";
export { isForEu } from "./eu-content.js";
export { qrCodesOf, verifyPassports } from "./passport.js";
export { Trust } from "./trust.js";

/** @typedef {import("./passport.js").Verified} Verified */
