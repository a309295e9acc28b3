// What a hospital confirms about a patient, its commitment on the ledger, and the record that holds it (decision 52).

import { isDay } from "../../../../sdk/javascript/src/formats/date.js";
import { hex, joined, jsonIn, list, object, sha256, text, textOf, utf8 } from "../sdk.js";

/** @import { Bytes, Person } from "../sdk.js" */
/** @typedef {{ name: string, birthDate: string, recordNumber: string }} Details */
/** @typedef {Details & { salt: string }} Salted */

/** The card kind of the record. */
export const CONFIRMATION = "confirmation";
export const NAME_CHARACTERS_MAX = 100;
/** Encrypted details are padded to a multiple of this, which hides the length of the name. */
const PADDING_BYTES = 256;
const SALT_URL = "urn:carecord:confirmation-salt";

/** @param {Salted} details */
const encoded = ({ name, birthDate, recordNumber, salt }) =>
  utf8(JSON.stringify([salt, name, birthDate, recordNumber]));

/** @param {Salted} details */
export const commitmentTo = async (details) => hex(await sha256(["carecord-confirmation-v1", encoded(details)]));

/** Readers find the record by the commitment, without opening any other. @param {string} commitment */
export const recordIdOf = (commitment) => commitment.slice(0, 32);

/** @param {Bytes} bytes */
export const padded = (bytes) => joined([bytes, " ".repeat(PADDING_BYTES - (bytes.length % PADDING_BYTES))]);

/** @param {Salted} details */
export const packed = (details) => padded(encoded(details));

/** @param {Bytes} bytes @returns {Salted} */
export function unpacked(bytes) {
  const [salt, name, birthDate, recordNumber] = JSON.parse(textOf(bytes)).map(text);
  return { name, birthDate, recordNumber, salt };
}

/**
 * Idempotent. The content is a FHIR Person: a Patient would stay part of the chart after the confirmation is undone.
 * @param {Person} author @param {string} patient @param {Salted} details
 */
export async function storeDetails(author, patient, details) {
  const content = {
    resourceType: "Person",
    extension: [{ url: SALT_URL, valueString: details.salt }],
    identifier: [{ value: details.recordNumber }],
    name: [{ text: details.name }],
    birthDate: details.birthDate,
  };
  const [id, card] = [recordIdOf(await commitmentTo(details)), { title: "Identity confirmation", kind: CONFIRMATION }];
  await author.records.add(utf8(JSON.stringify(content)), { id, patient, card });
}

/** The details in a record, if they are those that the hospital committed to. @param {Bytes} content @param {string} commitment */
export async function verifiedDetails(content, commitment) {
  const person = object(jsonIn(textOf(content)));
  const details = {
    name: text(list(person.name)[0]?.text),
    birthDate: text(person.birthDate),
    recordNumber: text(list(person.identifier)[0]?.value),
  };
  const salt = text(list(person.extension).find((it) => it.url === SALT_URL)?.valueString);
  return isDay(details.birthDate) && (await commitmentTo({ ...details, salt })) === commitment ? details : undefined;
}
