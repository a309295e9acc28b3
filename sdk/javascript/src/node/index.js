// What needs Node: files, and gRPC without a portal between.

export { fromFolder } from "./folder.js";
export { direct } from "./grpc.js";
