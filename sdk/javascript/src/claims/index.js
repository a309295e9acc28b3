// `carecord/claims`: plans, and both sides of a claim.

export { services } from "./adjudication.js";
export { Desk, isDue } from "./desk.js";
export { askAuthorisation, handIn, readRequests } from "./hospital.js";
export { atPlan, enroll, makePlan, readPlans } from "./plan.js";

/** @typedef {import("./plan.js").Paper} Paper */
