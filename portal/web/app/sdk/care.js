export * from "../../../../sdk/javascript/src/care/index.js";
export { prepareInput } from "../../../../sdk/javascript/src/care/input.js";
