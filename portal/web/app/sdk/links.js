export { qr } from "../../../../sdk/javascript/src/formats/qr.js";
export * from "../../../../sdk/javascript/src/link/index.js";
