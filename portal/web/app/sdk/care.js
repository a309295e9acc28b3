export * from "../../../../sdk/javascript/src/care/index.js";

/** @typedef {import("../../../../sdk/javascript/src/care/types.js").Attachment} Attachment */
/** @typedef {import("../../../../sdk/javascript/src/care/types.js").Chart} Chart */
/** @typedef {import("../../../../sdk/javascript/src/care/types.js").Component} Component */
/** @typedef {import("../../../../sdk/javascript/src/care/types.js").Entry} Entry */
/** @typedef {import("../../../../sdk/javascript/src/care/types.js").Fhir} Fhir */
/** @typedef {import("../../../../sdk/javascript/src/care/types.js").Series} Series */
/** @typedef {import("../../../../sdk/javascript/src/care/types.js").Source} Source */
