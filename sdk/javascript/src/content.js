// The name of a ciphertext: its CIDv1, as `ipfs add --cid-version=1 --raw-leaves` gives it above 1 MiB, one raw block below.

import { joined, pieces } from "./bytes.js";
import { sha256 } from "./crypto/hash.js";
import { encode } from "./wire/protobuf.js";

/** @import { Bytes } from "./bytes.js" */
/** @typedef {{ cid: Bytes, fileBytes: number, totalBytes: number }} Node */

const SINGLE_BYTES_MAX = 1 << 20;
const LEAF_BYTES = 256 << 10;
const LINKS_MAX = 174;
const [RAW, DAG_PB, SHA2_256, UNIXFS_FILE] = [0x55, 0x70, 0x12, 2];
const BASE32 = "abcdefghijklmnopqrstuvwxyz234567";

/** @param {Bytes} bytes */
export async function contentId(bytes) {
  let level = await Promise.all((bytes.length > SINGLE_BYTES_MAX ? pieces(bytes, LEAF_BYTES) : [bytes]).map(leaf));
  while (level.length > 1) level = await Promise.all(pieces(level, LINKS_MAX).map(parent));
  const bits = Array.from(level[0].cid, (byte) => byte.toString(2).padStart(8, "0")).join("");
  return `b${bits.replace(/.{1,5}/g, (five) => BASE32[Number.parseInt(five.padEnd(5, "0"), 2)])}`;
}

/** @param {Bytes} bytes @returns {Promise<Node>} */
const leaf = async (bytes) => ({ cid: await cid(RAW, bytes), fileBytes: bytes.length, totalBytes: bytes.length });

/** Links come first, then the data. @param {Node[]} children @returns {Promise<Node>} */
async function parent(children) {
  /** @param {"fileBytes" | "totalBytes"} size */
  const sum = (size) => children.reduce((all, child) => all + child[size], 0);
  const links = encode({ 2: children.map((child) => encode({ 1: child.cid, 2: "", 3: child.totalBytes })) });
  const data = encode({ 1: UNIXFS_FILE, 3: sum("fileBytes"), 4: children.map((child) => child.fileBytes) });
  const node = joined([links, encode({ 1: data })]);
  return { cid: await cid(DAG_PB, node), fileBytes: sum("fileBytes"), totalBytes: sum("totalBytes") + node.length };
}

/** @param {number} codec @param {Bytes} bytes */
const cid = async (codec, bytes) => joined([Uint8Array.of(1, codec, SHA2_256, 32), await sha256([bytes])]);
