// SMART Health Links: an address and a key in one text, and files that are sealed under that key (decision 35).

import { base64url, joined, random, textOf, unbase64, utf8 } from "../bytes.js";
import { aesKey, decrypt, encrypt, NONCE_BYTES, TAG_BYTES } from "../crypto/aes.js";
import { CarecordError, invalid, notAuthentic, unreachable } from "../error.js";
import { jsonIn, list, object, text } from "../formats/json.js";
import { unpacked } from "../formats/zip.js";
import { CALL_MS_MAX } from "../wire/grpc.js";
import { attempt } from "../wire/patience.js";

/** @import { Bytes } from "../bytes.js" */
/** @typedef {{ url: string, key: string, exp?: number, flag?: string, label?: string }} Link `flag` has a P if it needs a passcode */
/** @typedef {{ type: string, content: Bytes }} File */

const SCHEME = "shlink:/";
const FILE_BYTES_MAX = 64 << 20;

/** @param {Link} link */
export const writeLink = (link) => SCHEME + base64url(utf8(JSON.stringify(link)));

/** With a viewer's address before it, or without. @param {string} written @returns {Link} */
export function readLink(written) {
  const [, payload = ""] = /shlink:\/((?:[\w-]{4})*(?:[\w-]{2,3})?)/.exec(written.replace(/\s/g, "")) ?? [];
  const { url, key, exp, flag, label, v = 1 } = object(jsonIn(textOf(unbase64(payload))));
  if (!/^https?:\/\/\S+$/.test(text(url)) || !/^[\w-]{43}$/.test(text(key)) || v !== 1)
    throw invalid("this is no SMART Health Link of version 1, or not all of it");
  return {
    url: text(url),
    key: text(key),
    exp: typeof exp === "number" ? exp : undefined,
    flag: text(flag),
    label: text(label),
  };
}

/** The same however a keyboard composes its letters. @param {string | undefined} typed */
export const passcodeOf = (typed) => text(typed).trim().normalize() || undefined;

/** As a JWE. @param {Bytes} key @param {File} file */
export async function sealFile(key, { type, content }) {
  const [header, nonce] = [
    base64url(utf8(JSON.stringify({ alg: "dir", enc: "A256GCM", cty: type }))),
    random(NONCE_BYTES),
  ];
  const sealed = await encrypt(await aesKey(key), nonce, utf8(header), content);
  return [header, "", ...[nonce, sealed.subarray(0, -TAG_BYTES), sealed.subarray(-TAG_BYTES)].map(base64url)].join(".");
}

/** @param {Link} link @param {string} jwe @returns {Promise<Bytes>} */
export async function openFile({ key }, jwe) {
  const [header, , nonce, body, tag] = jwe.trim().split(".");
  const opened = await attempt(async () => {
    const sealed = joined([unbase64(body), unbase64(tag)]);
    const content = await decrypt(await aesKey(unbase64(key)), unbase64(nonce), utf8(header), sealed);
    return JSON.parse(textOf(unbase64(header))).zip === "DEF"
      ? unpacked(content, "deflate-raw", FILE_BYTES_MAX)
      : content;
  });
  if (!opened) throw notAuthentic("a file of the link");
  return opened;
}

/** Each call counts as one opening, or as one wrong passcode: it is never repeated here. @param {Link} link @param {{ recipient: string, passcode?: string }} asking @returns {Promise<File[]>} */
export async function openLink(link, { recipient, passcode }) {
  const asking = { recipient: text(recipient), passcode: passcodeOf(passcode) };
  if (link.flag?.includes("U")) throw invalid("links that lead straight to one file are not opened here");
  const headers = { "content-type": "application/json" };
  const { files } = object(jsonIn(await answerOf(link.url, { method: "POST", headers, body: JSON.stringify(asking) })));
  return Promise.all(
    list(files).map(async ({ contentType, embedded, location }) => ({
      type: text(contentType),
      content: await openFile(link, text(embedded) || (await answerOf(text(location), {}))),
    })),
  );
}

/** @param {string} url @param {RequestInit} request */
async function answerOf(url, request) {
  const { status, body } = await fetch(url, { ...request, signal: AbortSignal.timeout(CALL_MS_MAX) })
    .then(async (it) => ({ status: it.status, body: await it.text() }))
    .catch(() => Promise.reject(unreachable("the link's server cannot be reached")));
  if (status === 200) return body;
  if (status === 404) throw new CarecordError("CR-POR-009", "the link does not open", { class: "NOT_FOUND" });
  if (status !== 401) throw unreachable(`the link's server answers with status ${status}`);
  const cause = `the passcode is wrong; tries left: ${text(object(jsonIn(body)).remainingAttempts)}`;
  throw new CarecordError("CR-POR-010", cause, { class: "PERMISSION_DENIED" });
}
