// fabric-shim 1.x describes its messages with protobuf.js 5, which @grpc/grpc-js cannot load by itself.
const grpc = require("@grpc/grpc-js");
const protobuf = require("protobufjs");

/**
 * @param {any} service A service in protobuf.js's reflection tree.
 * @returns {Function} The constructor of its clients.
 */
function clientOf(service) {
  const name = service.fqn().slice(1);
  /** @type {Record<string, any>} */
  const methods = {};
  for (const method of service.children) {
    const [Request, Response] = [method.resolvedRequestType.build(), method.resolvedResponseType.build()];
    methods[method.name[0].toLowerCase() + method.name.slice(1)] = {
      path: `/${name}/${method.name}`,
      requestStream: method.requestStream,
      responseStream: method.responseStream,
      requestSerialize: (/** @type {object} */ fields) => new Request(fields).toBuffer(),
      // The shim expects bytes as buffers, and 64-bit integers as strings.
      responseDeserialize: (/** @type {Buffer} */ bytes) => Response.decode(bytes).toRaw(false, true),
    };
  }
  return grpc.makeGenericClientConstructor(methods, name);
}

/**
 * @param {any} node A node of the reflection tree.
 * @returns {any} The classes that it describes.
 */
function classesOf(node) {
  switch (node.className) {
    case "Namespace":
      return Object.fromEntries(node.children.map((/** @type {any} */ child) => [child.name, classesOf(child)]));
    case "Service":
      return clientOf(node);
    default:
      return node.build ? node.build() : node;
  }
}

exports.credentials = grpc.credentials;
exports.loadObject = (/** @type {any} */ builder) => classesOf(builder.ns);
exports.load = (/** @type {string | object} */ file) => classesOf(protobuf.loadProtoFile(file).ns);
