// Writes a ZIP archive without compression. Browsers have no API for that.

import { joined, utf8 } from "../bytes.js";

/** @import { Bytes } from "../bytes.js" */

const [FILE_HEADER, DIRECTORY_HEADER, DIRECTORY_END] = [0x04034b50, 0x02014b50, 0x06054b50];
const [VERSION, UTF8_NAMES, STORED] = [20, 0x0800, 0];
/** 1 January 1980, the format's earliest date. */
const DATE = 0x21;

const CRC_TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  return crc;
});

/** For fewer than 65,535 files and less than 4 GiB. @param {{ name: string, content: Bytes }[]} files */
export function zipArchive(files) {
  const [parts, entries] = [/** @type {Bytes[]} */ ([]), /** @type {Bytes[]} */ ([])];
  let offset = 0;
  for (const { name, content } of files) {
    const about = joined([
      shorts(VERSION, UTF8_NAMES, STORED, 0, DATE),
      longs(crc32(content), content.length, content.length),
      shorts(utf8(name).length, 0),
    ]);
    const header = joined([longs(FILE_HEADER), about, name]);
    entries.push(joined([longs(DIRECTORY_HEADER), shorts(VERSION), about, shorts(0, 0, 0), longs(0, offset), name]));
    parts.push(header, content);
    offset += header.length + content.length;
  }
  const directory = joined(entries);
  return new Blob([
    ...parts,
    directory,
    longs(DIRECTORY_END),
    shorts(0, 0, files.length, files.length),
    longs(directory.length, offset),
    shorts(0),
  ]);
}

/** @param {Bytes} bytes */
function crc32(bytes) {
  let crc = -1;
  for (const byte of bytes) crc = (crc >>> 8) ^ CRC_TABLE[(crc ^ byte) & 0xff];
  return ~crc;
}

/** Little-endian, 16 bits each. @param {number[]} values */
const shorts = (...values) => Uint8Array.from(values.flatMap((it) => [it, it >>> 8]));

/** Little-endian, 32 bits each. @param {number[]} values */
const longs = (...values) => shorts(...values.flatMap((it) => [it, it >>> 16]));
