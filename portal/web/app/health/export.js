// Takes a patient's data out of the portal: the summary on paper or as a web page, and all records as a ZIP archive.

import { zipArchive } from "../../../../sdk/javascript/src/formats/archive.js";
import { safeExtension } from "../../../../sdk/javascript/src/formats/file-names.js";
import { chartOf, recordDay, titleOf } from "../chart.js";
import { h } from "../dom.js";
import { download, faint, panel } from "../parts.js";
import { CONTENT_BYTES_MAX, utf8 } from "../sdk.js";
import { day, t, writtenDay } from "../texts.js";
import { Mistake } from "../trouble.js";
import { wholeList } from "./lists.js";
import { healthOf } from "./load.js";
import { missing, sources } from "./notices.js";
import { readableCopy } from "./readable.js";
import { summary } from "./summary.js";
import { TOPICS } from "./topics.js";

/** @import { Child } from "../dom.js" */
/** @import { Bytes, Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @import { Health } from "./load.js" */
/** @import { Entry } from "./model.js" */

const ARCHIVE_BYTES_MAX = 1 << 30;
const ARCHIVE_FILES_MAX = 60_000;
const NAME_LETTERS_MAX = 50;
/** A saved page has no server to send this header. It runs no script and loads nothing. */
const PAGE_POLICY = "default-src 'none'; style-src 'unsafe-inline'; img-src data:";
const STYLES = ["/style.css", "/styles/health.css"];

/** With the patient's name, and with nothing that needs a click. @param {Health} health @param {Child[]} content */
function printable(health, content) {
  const { name = health.me.name, birthDate } = health.chart.patient;
  const about = [
    birthDate ? t("Born {day}", { day: writtenDay(birthDate) }) : t("Date of birth not recorded"),
    t("Summary of {day}", { day: day(health.me.now()) }),
  ];
  const heading = [h("h2", { dir: "auto" }, name), faint(about.filter(Boolean).join(" · "))];
  const whole = h("div", { class: "stack" }, heading, ...content);
  for (const anchor of whole.querySelectorAll('a[href^="#"]')) anchor.replaceWith(...anchor.childNodes);
  for (const fold of whole.querySelectorAll(".callout.warn details, .more-details")) fold.toggleAttribute("open", true);
  return whole;
}

/** @param {Health} health */
export const printedSummary = (health) => printable(health, [...summary({ health }), vaccinations(health)]);

/** @param {Health} health */
export const printedVaccinations = (health) =>
  printable(health, [missing(health, TOPICS.immunisations.types), vaccinations(health), ...sources(health)]);

/** A dose that was refused or not given must not pass for one that was, so it is listed apart. @param {Health} health */
function vaccinations(health) {
  const all = health.chart.immunizations;
  const isGiven = (/** @type {Entry} */ entry) =>
    entry.type === "Immunization" && entry.statusCode === "completed" && !entry.isDenial;
  const others = all.filter((entry) => !isGiven(entry));
  const none = t("The available records have no vaccination that was given.");
  return [
    panel(TOPICS.immunisations, wholeList({ health }, all.filter(isGiven), none)),
    others.length > 0 && panel({ icon: "info", title: t("Not recorded as given") }, wholeList({ health }, others)),
  ];
}

/** One HTML file that opens without the portal. @param {string} title @param {HTMLElement} content */
async function webPage(title, content) {
  const sheets = [...document.querySelectorAll("link")].filter(({ href }) => STYLES.includes(new URL(href).pathname));
  const styles = await Promise.all(sheets.map(async ({ href }) => (await fetch(href)).text()));
  const head = `<meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="${PAGE_POLICY}"><meta name="viewport" content="width=device-width"><title>${title}</title>`;
  const style = `<style>${styles.join("")}body { display: block; padding: 1rem; } summary::after, button { display: none; }</style>`;
  const body = new XMLSerializer().serializeToString(content);
  return `<!DOCTYPE html><html lang="${document.documentElement.lang}">${head}${style}${body}</html>`;
}

/** @param {string} title @param {HTMLElement} content */
export const downloadPage = async (title, content) => download(`${title}.html`, await webPage(title, content));

/** @param {Session} me @param {Map<string, { name: string, content: Bytes }>} records by id */
async function readableFiles(me, records) {
  const health = await healthOf(me, me.id);
  const { parts, attachments } = await readableCopy(health, records);
  const title = t("My chart");
  const page = printable(health, [
    faint(t("Insurance claims are not in this download. See Bills in the portal.")),
    ...parts,
  ]);
  return [{ name: `${title}.html`, content: utf8(await webPage(title, page)) }, ...attachments];
}

/** Every record as it was stored, with a readable copy and an index. The index also names those that are not in the archive. @param {Session} me */
export async function exportAll(me) {
  const records = await chartOf(me, me.id);
  let total = 0;
  const fitting = records
    .slice(0, ARCHIVE_FILES_MAX)
    .filter((it) => it.size <= 2 * CONTENT_BYTES_MAX)
    .filter(({ size }) => {
      total += size;
      return total <= ARCHIVE_BYTES_MAX;
    });
  /** @type {Map<string, { name: string, content: Bytes }>} */
  const files = new Map();
  const [errors, byId] = [new Map(), new Map(records.map((it) => [it.id, it]))];
  for await (const opened of me.person.records.openMany(fitting, me.purpose)) {
    if (opened.error) errors.set(opened.id, opened.error.code);
    else
      files.set(opened.id, {
        name: fileName(byId.get(opened.id) ?? opened.record, opened.content, files.size + 1),
        content: opened.content,
      });
  }
  const index = records.map(({ id, card, org, created, version, status, hidden }) => ({
    ...(files.has(id) ? { file: files.get(id)?.name } : { missing: errors.get(id) ?? "too large" }),
    ...card,
    ...{ id, organisation: me.organisation(org), stored: new Date(1000 * created), version, status, hidden },
  }));
  download(
    "carecord.zip",
    zipArchive([
      ...(await readableFiles(me, files)),
      { name: "index.json", content: utf8(JSON.stringify(index, null, 2)) },
      ...files.values(),
    ]),
  );
  const count = records.length - files.size;
  if (count)
    throw new Mistake(
      t("The download is incomplete. Records that are missing: {count}. The file index.json lists them.", { count }),
    );
}

/** A unique name that every file system accepts. @param {Listed} record @param {Bytes} content @param {number} number */
function fileName(record, content, number) {
  const title = [...titleOf(record).replace(/[^\p{L}\p{M}\p{N}]+/gu, " ")].slice(0, NAME_LETTERS_MAX).join("").trim();
  const ending = safeExtension(record.card?.source ?? "", content);
  return `${record.status === "active" ? "records" : "replaced or withdrawn"}/${recordDay(record)} ${title} (${number}).${ending}`;
}
