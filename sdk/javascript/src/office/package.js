// A disclosure package. The check `life-events` holds it to the one that `carecord office disclose` writes.

import { hex, same, utf8 } from "../bytes.js";
import { SYSTEM_MARK } from "../care/tables.js";
import { sha256 } from "../crypto/hash.js";
import { extensionOf } from "../formats/file-names.js";
import { printableLine } from "../formats/printable.js";
import { decrypted, sealedOf } from "../health/contents.js";
import { all } from "../health/contracts.js";
import { openVersions } from "./requests.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Caller } from "../health/caller.js" */
/** @import { FiledRecord, LoggedAction, NewOfficeRequest, Record } from "../health/model.js" */
/** @import { Approved } from "./requests.js" */
/** @typedef {{ name: string, content: Bytes }} PackageFile */
/** @typedef {Awaited<ReturnType<typeof entryOf>>} Entry */

const SCOPE =
  "This package has only what this hospital wrote. It omits what the patient or other hospitals wrote, erased records, claims in circles, and withdrawn records that the request does not name.";
const OMITTED =
  "a copy from the hospital's own system that was replaced or hidden. It may be another person's, from a wrong match. That system has the original, and a court order that names this record opens the copy";
const LOG_FILE = "access-log.txt";

/**
 * All of it is held in memory. A version that does not open is listed as missing.
 * @param {Caller} me on the patient's channel @param {Approved} approved @param {FiledRecord[]} records
 * @param {(id: string) => string} chosenName of a person or an organisation
 */
export async function disclosure(me, approved, records, chosenName) {
  const nameOf = (/** @type {string} */ id) => printableLine(chosenName(id));
  /** @type {[Entry[], PackageFile[]]} */
  const [entries, files] = [[], []];
  const omitted = [];
  const lines = [];
  for (const filed of records)
    for (const opened of await openVersions(me, approved, filed.record.id)) {
      const entry = await entryOf(me, filed, opened, files);
      const { id: record, version } = opened.record;
      const content = entry.file ? files.at(-1)?.content : undefined;
      if (content && mayBeAStrangers(opened, content, approved.request.terms)) {
        files.pop();
        omitted.push({ record, version });
        lines.push(`OMITTED ${record}-v${version}: ${OMITTED}\n`);
      } else {
        entries.push(entry);
        lines.push(indexLines(entry, nameOf));
      }
    }
  const [{ request, salt }, missing, made] = [
    approved,
    entries.length - files.length,
    moment(me.gateway.transport.now() / 1000),
  ];
  const index = [
    `Records of ${nameOf(request.terms.patient)}, disclosed by ${nameOf(me.org)} on ${made}`,
    `Ground: ${request.terms.ground}`,
    `Signed by: ${request.signers.map(nameOf).join(", ")}`,
    `Requested: ${request.terms.records.length ? "selected records only" : "all records"}`,
    `Versions: ${files.length} included, ${missing} missing\n`,
    `${SCOPE}\n`,
    ...lines,
  ];
  if (request.terms.ground === "subject-access") {
    const log = await all(me.contracts.office.log, request.terms.patient, request.id);
    files.push({ name: LOG_FILE, content: utf8(logText(log, nameOf)) });
    index.push(`Access log, ${log.length} entries\n  ${LOG_FILE}\n`);
  }
  const manifest = {
    schema: "carecord.disclosure/v1",
    organisation: me.org,
    made,
    request,
    reasonSalt: hex(salt),
    scope: SCOPE,
    incomplete: missing > 0,
    entries,
    omitted,
  };
  files.push(
    { name: "index.txt", content: utf8(index.join("\n")) },
    { name: "manifest.json", content: utf8(`${JSON.stringify(manifest, null, 2)}\n`) },
  );
  return { files: [...files, ...(await signature(me, files))], missing };
}

/** Adds the version's content to `files`. @param {Caller} me @param {FiledRecord} filed @param {Awaited<ReturnType<typeof openVersions>>[number]} opened @param {PackageFile[]} files */
async function entryOf(me, filed, { version, record, dataKey, committed, isCurrent, card, byPatient }, files) {
  const marks = [
    stateOf(filed),
    !isCurrent && "superseded",
    byPatient && "title, date and source set by the patient",
  ].filter(Boolean);
  const entry = { card: card ?? null, marks, version, transaction: committed.txId };
  if (!dataKey) return { ...entry, file: null, missing: "the records office has no key to this version" };
  try {
    const content = await decrypted(dataKey, record, await sealedOf(me, record));
    const name = `${record.id}-v${record.version}.${extensionOf(content)}`;
    files.push({ name, content });
    return { ...entry, file: name, missing: null };
  } catch (error) {
    return { ...entry, file: null, missing: `${Object(error).message}` };
  }
}

/**
 * Releases up to 0.4.0 only emptied a wrong match, and could not even do that with a hidden record. Nothing marks such versions.
 * @param {{ record: Record, isCurrent: boolean }} opened @param {Bytes} content @param {NewOfficeRequest} terms
 */
function mayBeAStrangers({ record, isCurrent }, content, { ground, records }) {
  const isForCourt = ground === "court-order";
  const isUnchecked = !isCurrent || (record.hidden && !isForCourt);
  const isSynchronised = same(content.subarray(0, SYSTEM_MARK.length), utf8(SYSTEM_MARK));
  return isSynchronised && isUnchecked && !(isForCourt && records.includes(record.id));
}

/** @param {LoggedAction[]} log @param {(id: string) => string} nameOf */
function logText(log, nameOf) {
  const row = (/** @type {LoggedAction} */ entry) => {
    const purpose = entry.isByRepresentative && entry.purpose === "PATRQT" ? "representative" : entry.purpose;
    const decision = entry.isUnjustified ? "unjustified" : entry.decision;
    const who = [nameOf(entry.actor), nameOf(entry.org)];
    return [moment(entry.at), entry.kind, entry.object, ...who, entry.ground ?? purpose ?? "", decision, entry.tx];
  };
  const heading = ["WHEN", "ACT", "OBJECT", "WHO", "ORGANISATION", "PURPOSE", "DECISION", "ENTRY"];
  return [heading, ...log.map(row)].map((cells) => `${cells.join("\t")}\n`).join("");
}

/** @param {FiledRecord} filed */
function stateOf({ withdrawn, record }) {
  if (withdrawn) return "withdrawn: filed under the wrong patient";
  return record.status === "retracted" ? "retracted" : record.hidden && "hidden";
}

/** @param {Entry} entry @param {(id: string) => string} nameOf */
const indexLines = ({ card, marks, version, file, missing }, nameOf) =>
  [
    `${printableLine(card?.title ?? "(no title)")}${marks.map((it) => ` [${it}]`).join("")}`,
    `version ${version.version}, stored ${moment(version.at)} by ${nameOf(version.author)}`,
    `${file ?? `MISSING ${version.record}-v${version.version}: ${missing}`}\n`,
  ].join("\n  ");

/** @param {Caller} me @param {PackageFile[]} files @returns {Promise<PackageFile[]>} */
async function signature({ gateway: { identity } }, files) {
  const lines = await Promise.all(files.map(async (it) => `${hex(await sha256([it.content]))}  ${it.name}\n`));
  const checksums = utf8(lines.join(""));
  return [
    { name: "SHA256SUMS", content: checksums },
    { name: "SHA256SUMS.sig", content: await identity.key.sign(checksums) },
    { name: "officer.pem", content: utf8(identity.certificate) },
  ];
}

/** @param {number} seconds */
const moment = (seconds) => `${new Date(seconds * 1000).toISOString().slice(0, 19)}Z`;
