// SMART Health Links: an address and a key in one text, and files that are sealed under that key (decision 35).

import { base64url, joined, random, textOf, unbase64, utf8 } from "../bytes.js";
import { aesKey, decrypt, encrypt, NONCE_BYTES, TAG_BYTES } from "../crypto/aes.js";
import { CarecordError, invalid, notAuthentic, unreachable } from "../error.js";
import { jsonIn, list, object, text } from "../formats/json.js";
import { readAtMost, unpacked } from "../formats/zip.js";
import { CALL_MS_MAX } from "../wire/grpc.js";
import { attempt } from "../wire/patience.js";

/** @import { Bytes } from "../bytes.js" */
/** @typedef {{ url: string, key: string, exp?: number, flag?: string, label?: string }} Link `flag` has a P if it needs a passcode, and a U if `url` is that of its one file */
/** @typedef {{ type: string, content: Bytes }} File */

const SCHEME = "shlink:/";
const FILE_BYTES_MAX = 64 << 20;
const RESPONSE_BYTES_MAX = 2 * FILE_BYTES_MAX;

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
  if (link.flag?.includes("U"))
    return [await openDirectFile(link, await answerOf(directAddress(link, asking.recipient), {}))];
  const headers = { "content-type": "application/json" };
  const { files } = object(jsonIn(await answerOf(link.url, { method: "POST", headers, body: JSON.stringify(asking) })));
  return Promise.all(
    list(files).map(async ({ contentType, embedded, location }) => ({
      type: text(contentType),
      content: await openFile(link, text(embedded) || (await answerOf(text(location), {}))),
    })),
  );
}

/** Where the file of a link with the flag U is. An existing query is kept as it is, because it may be signed. @param {Link} link @param {string} recipient */
export function directAddress({ url, flag }, recipient) {
  if (flag?.includes("P")) throw invalid("a link with the flag U cannot have a passcode");
  const [address] = url.split("#");
  return `${address}${address.includes("?") ? "&" : "?"}${new URLSearchParams({ recipient })}`;
}

/** Without a manifest the type comes from the JWE's header, or else from the content. @param {Link} link @param {string} jwe @returns {Promise<File>} */
export async function openDirectFile(link, jwe) {
  const content = await openFile(link, jwe);
  const { cty } = object(jsonIn(textOf(unbase64(jwe.trim().split(".")[0]))));
  return { type: text(cty) || typeOf(content), content };
}

/** @param {Bytes} content */
function typeOf(content) {
  const { verifiableCredential, resourceType } = object(jsonIn(textOf(content)));
  if (verifiableCredential) return "application/smart-health-card";
  return resourceType ? "application/fhir+json" : "application/octet-stream";
}

/** @param {Response} response */
async function bodyOf(response) {
  if (!response.body) return "";
  return textOf(await readAtMost(response.body, RESPONSE_BYTES_MAX));
}

/** @param {string} url @param {RequestInit} request */
async function answerOf(url, request) {
  const { status, body } = await fetch(url, { ...request, signal: AbortSignal.timeout(CALL_MS_MAX) })
    .then(async (it) => ({ status: it.status, body: await bodyOf(it) }))
    .catch((error) => {
      if (error instanceof RangeError)
        throw invalid(`the link's response is larger than ${RESPONSE_BYTES_MAX >> 20} MiB`);
      throw unreachable("the link's server cannot be reached");
    });
  if (status === 200) return body;
  if (status === 404 || status === 410)
    throw new CarecordError("CR-POR-009", "the link does not open", { class: "NOT_FOUND" });
  if (status !== 401) throw unreachable(`the link's server answers with status ${status}`);
  const cause = `the passcode is wrong; tries left: ${text(object(jsonIn(body)).remainingAttempts)}`;
  throw new CarecordError("CR-POR-010", cause, { class: "PERMISSION_DENIED" });
}
