// A certificate and its key, which cannot be replaced in one step.

import { createPrivateKey, X509Certificate } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** @typedef {{ cert: string, key: string }} Pair both in PEM */

/**
 * Reads both files. During or after an interrupted renewal, the missing half of the pair is in a file beside them.
 * @param {string} certificateFile @param {string} keyFile @returns {Pair}
 */
export function readPair(certificateFile, keyFile) {
  const pair = { cert: readFileSync(certificateFile, "utf8"), key: readFileSync(keyFile, "utf8") };
  if (matches(pair)) return pair;
  const candidates = [];
  if (existsSync(`${certificateFile}.new`))
    candidates.push({ ...pair, cert: readFileSync(`${certificateFile}.new`, "utf8") });
  for (const name of readdirSync(dirname(keyFile)))
    if (/^next(-\w+)?_sk$/.test(name))
      candidates.push({ ...pair, key: readFileSync(join(dirname(keyFile), name), "utf8") });
  return candidates.find(matches) ?? pair;
}

/** @param {Pair} pair */
function matches({ cert, key }) {
  try {
    return new X509Certificate(cert).checkPrivateKey(createPrivateKey(key));
  } catch {
    return false;
  }
}
