export * from "../../../../sdk/javascript/src/claims/index.js";
