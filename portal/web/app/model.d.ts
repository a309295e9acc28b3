export type * from "../../../sdk/javascript/src/health/model.js";
