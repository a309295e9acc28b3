export * from "../../../../sdk/javascript/src/formats/decimals.js";
