// A study's information sheet: its title and description, in a file to which the ledger commits.
// `sdk/client/src/commands/study/sheet.rs` reads and writes the same format.

import { fileField, fileText, form } from "../forms.js";
import { download, faint } from "../parts.js";
import { readPrivate, updatePrivate } from "../private-store.js";
import { hex, jsonIn, list, object, randomId, sha256, text, utf8 } from "../sdk.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";

/** @import { Study } from "../model.js" */
/** @import { Session } from "../session.js" */
/** @typedef {{ schema: string, salt: string, protocol: string, title: string, description: string }} Sheet `protocol` is the SHA-256 of the protocol file */
/** @typedef {Study & { sheet?: Sheet }} Described */

const SCHEMA = "carecord.study-sheet/v1";
const STORE = "study-sheets";
/** The kind of the record in which an invited patient gets the sheet. */
export const SHEET_KIND = "study";
export const TITLE_MAX = 120;
export const DESCRIPTION_MAX = 2000;
/** Bytes of the sheets that a staff account keeps. Beyond this, the oldest has to be imported again. */
const SAVED_BYTES_MAX = 500_000;

/** @param {string} title @param {string} description @param {string} protocol */
export const newSheet = (title, description, protocol) =>
  checked({ schema: SCHEMA, salt: randomId(), protocol, title, description });

/** @param {unknown} value @returns {Sheet | undefined} */
function checked(value) {
  const [schema, salt, protocol, title, description] = ["schema", "salt", "protocol", "title", "description"].map(
    (it) => text(object(value)[it]),
  );
  const isSheet = schema === SCHEMA && /^[0-9a-f]{32} [0-9a-f]{64}$/.test(`${salt} ${protocol}`);
  const hasTexts = fits(title, TITLE_MAX) && fits(description.replace(/[\n\r\t]/g, " "), DESCRIPTION_MAX);
  return isSheet && hasTexts ? { schema, salt, protocol, title, description } : undefined;
}

/** @param {string} words @param {number} most */
const fits = (words, most) => words.trim() !== "" && [...words].length <= most && !/\p{Cc}/u.test(words);

/** What the ledger stores as the study's `protocol`. Its first half is the study's id. @param {Sheet} sheet */
export const commitmentOf = async ({ schema, salt, protocol, title, description }) =>
  hex(await sha256([[schema, salt, protocol, title, description].join("\n")]));

/** Whether the study was published with a sheet that the user does not have. @param {Described} study */
export const lacksSheet = ({ id, protocol, sheet }) => !sheet && protocol.startsWith(id);

/** Gives each study the candidate that matches its commitment. @param {Study[]} studies @param {unknown[]} candidates @returns {Promise<Described[]>} */
export async function described(studies, candidates) {
  const sheets = candidates.flatMap((it) => checked(it) ?? []);
  const commitments = await Promise.all(sheets.map(commitmentOf));
  // A study with any other id could have been approved without its sheet.
  return studies.map((it) => (lacksSheet(it) ? { ...it, sheet: sheets[commitments.indexOf(it.protocol)] } : it));
}

/** @param {Session} me @param {Study[]} studies */
export const withSavedSheets = async (me, studies) =>
  described(studies, studies.some(lacksSheet) ? list(await readPrivate(me, STORE)) : []);

/** @param {Session} me @param {Sheet} sheet */
export const saveSheet = (me, sheet) =>
  updatePrivate(me, STORE, (stored) => {
    const sheets = [sheet, ...list(stored).filter((it) => JSON.stringify(it) !== JSON.stringify(sheet))];
    while (utf8(JSON.stringify(sheets)).length > SAVED_BYTES_MAX) sheets.pop();
    return sheets;
  });

/** @param {Sheet} sheet */
export const downloadSheet = (sheet) =>
  download(`information-sheet-${sheet.salt.slice(0, 8)}.json`, JSON.stringify(sheet, null, 2));

/** @param {Study[]} studies @param {(sheet: Sheet, protocol: string) => Promise<unknown>} keep `protocol` is in base64, or empty */
export function sheetForm(studies, keep) {
  const fields = [
    faint(t("The research team provides this file. It is checked against the study, so its text cannot be changed.")),
    fileField(t("Information sheet"), "sheet"),
  ];
  return form(fields, t("Import sheet"), async (typed) => {
    const file = jsonIn(await fileText(typed, "sheet"));
    const sheet = (await described(studies, [file])).find((it) => it.sheet)?.sheet;
    if (!sheet)
      throw new Mistake(
        t("This file does not match any of these studies. Ask the research team for the original information sheet."),
      );
    await keep(sheet, text(object(file).protocolFile));
  });
}
