// `carecord/claims`: plans, coverage, and each side of a claim.

export { askAuthorisation, authorisations, readRequests, withdrawAuthorisation } from "./authorisations.js";
export { enroll } from "./coverage.js";
export { Desk } from "./desk.js";
export { appealClaim, fileClaim, handIn, voidClaim } from "./hospital.js";
export { isDue } from "./paying.js";
export { atPlan, makePlan, readPlans } from "./plan.js";
export { eligibility, explanation, listClaims, ownExplanation, remittanceAdvice, statedLines } from "./queries.js";
export { reasonText } from "./reasons.js";
export { services } from "./record.js";

/** @typedef {import("./bill.js").Bill} Bill */
/** @typedef {import("./plan.js").Paper} Paper */
