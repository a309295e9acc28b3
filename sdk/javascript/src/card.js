// What a list shows of a record, sealed under the first half of its data key (decision 32).

import { joined, random, textOf, utf8 } from "./bytes.js";
import { aesKey, decrypt, encrypt, NONCE_BYTES } from "./crypto/aes.js";
import { hmac } from "./crypto/hash.js";
import { invalid, notAuthentic } from "./error.js";
import { isDay } from "./formats/date.js";
import { associatedData } from "./seal.js";

/** @import { Bytes } from "./bytes.js" */
/** @import { Binding } from "./seal.js" */
/**
 * @typedef {object} Card
 * @property {string} title
 * @property {string} [kind] such as `result`, `letter` or `message`
 * @property {string} [date] of what it is about, `YYYY-MM-DD`
 * @property {string} [source] where it comes from
 */

export const CARD_LETTERS_MAX = 200;
const FORMAT = 1;
const KEY_BYTES = 16;
/** A card is filled up with blanks to a multiple of this, so that its length tells little. */
const STEP_BYTES = 256;

/** Refuses what no card can hold. @param {Card} card */
export function checkCard({ title, kind, date, source }) {
  if (!title.trim()) throw invalid("a card needs a title");
  if ([title, kind, source].some((text = "") => [...text].length > CARD_LETTERS_MAX || /\p{Cc}/u.test(text))) {
    throw invalid(`a card's texts have one line of at most ${CARD_LETTERS_MAX} letters`);
  }
  if (date !== undefined && !isDay(date)) throw invalid("a record's date must be a day, written YYYY-MM-DD");
}

/** @param {Bytes} dataKey @param {Binding} binding @param {Card} card */
export async function sealCard(dataKey, binding, card) {
  checkCard(card);
  const text = utf8(JSON.stringify(card, ["title", "kind", "date", "source"]));
  const filled = joined([text, " ".repeat(Math.ceil(text.length / STEP_BYTES) * STEP_BYTES - text.length)]);
  const nonce = random(NONCE_BYTES);
  return joined([
    Uint8Array.of(FORMAT),
    nonce,
    await encrypt(await keyOf(dataKey), nonce, associatedData(binding), filled),
  ]);
}

/** @param {Bytes} dataKey or its first half @param {Binding} binding @param {Bytes} sealed @returns {Promise<Card>} */
export async function openCard(dataKey, binding, sealed) {
  if (sealed[0] !== FORMAT) throw notAuthentic("the card");
  const [nonce, body] = [sealed.subarray(1, 1 + NONCE_BYTES), sealed.subarray(1 + NONCE_BYTES)];
  const card = JSON.parse(textOf(await decrypt(await keyOf(dataKey), nonce, associatedData(binding), body)));
  if (!Object.values(card).every((value) => typeof value === "string")) throw notAuthentic("the card");
  checkCard(card);
  return card;
}

/** @param {Bytes} dataKey */
const keyOf = async (dataKey) => aesKey(await hmac(dataKey.subarray(0, KEY_BYTES), ["carecord-card-v1"]));
