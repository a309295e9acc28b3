export * from "../../../../sdk/javascript/src/care/index.js";
