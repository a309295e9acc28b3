export * from "../../../../sdk/javascript/src/passport/index.js";
