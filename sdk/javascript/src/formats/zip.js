// DEFLATE, by the platform. What is unpacked has a limit: a few bytes can stand for very many.

import { joined } from "../bytes.js";

/** @import { Bytes } from "../bytes.js" */
/** @typedef {"deflate" | "deflate-raw"} Wrapping with zlib's header, or without */

/** @param {Bytes} bytes @param {Wrapping} wrapping */
export const packed = (bytes, wrapping) => through(bytes, new CompressionStream(wrapping), Number.POSITIVE_INFINITY);

/** @param {Bytes} bytes @param {Wrapping} wrapping @param {number} most */
export const unpacked = (bytes, wrapping, most) => through(bytes, new DecompressionStream(wrapping), most);

/** @param {Bytes} bytes @param {CompressionStream} change @param {number} most */
const through = (bytes, change, most) => readAtMost(new Blob([bytes]).stream().pipeThrough(change), most);

/** Throws a `RangeError` if the stream is longer. @param {ReadableStream<Bytes>} stream @param {number} most */
export async function readAtMost(stream, most) {
  const [reader, parts] = [stream.getReader(), /** @type {Bytes[]} */ ([])];
  for (let length = 0; length <= most;) {
    const { done, value } = await reader.read();
    if (done) return joined(parts);
    parts.push(value);
    length += value.length;
  }
  await reader.cancel();
  throw new RangeError(`it unpacks to more than ${most} bytes`);
}
