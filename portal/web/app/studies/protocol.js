// A study's protocol as its ethics board reads it. Only a file whose hash is in the information sheet is shown.

import { attempt } from "../../../../sdk/javascript/src/wire/patience.js";
import { bytesOf } from "../chart.js";
import { filled, h } from "../dom.js";
import { fileShown, noteText, plainText, saveFile } from "../files.js";
import { button, fileField, form } from "../forms.js";
import { actions, callout, download, faint } from "../parts.js";
import { readPrivate, updatePrivate } from "../private-store.js";
import { base64, hex, sha256, unbase64 } from "../sdk.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";

/** @import { Bytes } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @import { Sheet } from "./sheet.js" */

/** A larger protocol is sent and opened by itself. */
const PROTOCOL_BYTES_MAX = 4 << 20;
/** Base64 characters that fit into one value of the private store. */
const PART_CHARS = 500_000;

/** @param {Sheet} sheet @param {number} at */
const nameOf = (sheet, at) => `protocol/${sheet.protocol}/${at}`;

/** @param {Bytes} bytes */
export const protocolHash = async (bytes) => hex(await sha256([bytes]));

/** @param {import("../forms.js").Typed} typed */
export const protocolIn = (typed) => bytesOf(typed.file("protocol") ?? new File([], ""));

/** One file for the ethics board: the sheet with the protocol. @param {Sheet} sheet @param {Bytes} protocol */
export const downloadSubmission = (sheet, protocol) =>
  download(
    `submission-${sheet.salt.slice(0, 8)}.json`,
    JSON.stringify({ ...sheet, protocolFile: protocol.length <= PROTOCOL_BYTES_MAX ? base64(protocol) : undefined }),
  );

/** Keeps it in the account, encrypted. @param {Session} me @param {Sheet} sheet @param {string} encoded */
export async function keepProtocol(me, sheet, encoded) {
  const bytes = await Promise.resolve(encoded)
    .then(unbase64)
    .catch(() => undefined);
  if (!bytes || (await protocolHash(bytes)) !== sheet.protocol)
    throw new Mistake(t("This is not the protocol that was submitted."));
  if (bytes.length > PROTOCOL_BYTES_MAX) return;
  // If the account is full, the page asks for the file.
  await attempt(async () => {
    for (let at = 0; at * PART_CHARS < encoded.length; at++)
      await updatePrivate(me, nameOf(sheet, at), () => encoded.slice(at * PART_CHARS, (at + 1) * PART_CHARS));
  });
}

/** @param {Session} me @param {Sheet} sheet @returns {Promise<string[]>} */
async function partsOf(me, sheet) {
  const parts = [];
  for (
    let part = await readPrivate(me, nameOf(sheet, 0));
    part;
    part = await readPrivate(me, nameOf(sheet, parts.length))
  )
    parts.push(part);
  return parts;
}

/** Makes room for the next study. @param {Session} me @param {Sheet} sheet */
export async function dropProtocol(me, sheet) {
  for (let at = (await partsOf(me, sheet)).length; at--;) await updatePrivate(me, nameOf(sheet, at), () => undefined);
}

/** @param {Bytes} bytes */
function shown(bytes) {
  const [title, text] = [t("Study protocol"), plainText(bytes)];
  const verified = callout("good", t("This is the protocol that was submitted."));
  if (text === undefined) return [verified, ...fileShown(bytes, title)];
  return [verified, noteText(text), actions(button(t("Download"), () => saveFile(bytes, title)))];
}

/** The protocol, or else a form that asks for its file. @param {Session} me @param {Sheet} sheet */
export async function protocolView(me, sheet) {
  const kept = unbase64((await partsOf(me, sheet)).join(""));
  if ((await protocolHash(kept)) === sheet.protocol) return shown(kept);
  const place = h("div", { class: "stack" });
  const open = async (/** @type {import("../forms.js").Typed} */ typed) => {
    const bytes = await protocolIn(typed);
    if ((await protocolHash(bytes)) !== sheet.protocol)
      throw new Mistake(t("This is not the protocol that was submitted."));
    filled(place, shown(bytes));
  };
  const fields = [
    faint(t("Your account has no copy of the protocol. Choose the file from the research team.")),
    fileField(t("Study protocol"), "protocol"),
  ];
  return filled(place, form(fields, t("Open"), open, sheet.title));
}
