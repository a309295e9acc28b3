// Shows one record or shared file as what it is: clinical entries, a health credential, text, an image or a PDF.

import { extensionOf } from "../../../sdk/javascript/src/formats/file-names.js";
import { h } from "./dom.js";
import { fileShown, noteText, plainText, viewer } from "./files.js";
import { entryRow } from "./health/entry.js";
import { chartFrom } from "./health/model.js";
import { entriesByTopic, isOlderPrescription, mayApply, medicationsOf } from "./health/topics.js";
import { fileLayout } from "./letters/read.js";
import { letter } from "./letters/view.js";
import { callout, facts, faint, onDemand, rows } from "./parts.js";
import { jsonIn, list, object, unbase64 } from "./sdk.js";
import { t, writtenDay } from "./texts.js";

/** @import { Child } from "./dom.js" */
/** @import { Chart } from "./health/model.js" */
/** @import { Bytes } from "./sdk.js" */

const TEXT_LETTERS_MAX = 4 << 20;
const SOURCE_LETTERS_MAX = 200_000;
/** A file that is shown by itself has no ledger ids. */
const NO_ID = "0".repeat(32);

/** @param {Bytes} bytes @param {string} title @returns {Promise<{ shown: Child, ending: string }>} */
export async function shownOf(bytes, title) {
  const [text, ending] = [plainText(bytes), extensionOf(bytes)];
  const layout = fileLayout(bytes);
  if (layout) return { ending, shown: letter(layout) };
  if (text === undefined) return { ending, shown: viewer(bytes, title) };
  if (!text.trim()) return { ending, shown: faint(t("This record is empty.")) };
  const isShort = text.length <= TEXT_LETTERS_MAX;
  if (isShort && /^\s*(HC1:|\{\s*"verifiableCredential")/.test(text)) {
    const { passportOf } = await import("./passport.js");
    return { shown: await passportOf(text), ending: jsonIn(text) ? "smart-health-card" : "txt" };
  }
  const chart = await chartIn(bytes, title);
  const hasUnread = chart.missing.some((gap) => gap.reason === "notFhir");
  const files = hasUnread ? binariesIn(text) : [];
  const hasEntries = entriesByTopic(chart).some(([, entries]) => entries.length);
  if (hasUnread && !hasEntries && !files.length) return { ending, shown: isShort ? noteText(text) : tooLong() };
  return {
    ending,
    shown: h(
      "div",
      { class: "stack" },
      ...clinicalContent(chart),
      files.map((file) => onDemand(t("Attachment"), () => fileShown(file, title))),
      onDemand(t("Source data"), () => sourceData(text)),
    ),
  };
}

/** The contents of a record's Binary resources, to which no entry need lead. @param {string} text */
function binariesIn(text) {
  const root = object(jsonIn(text));
  const resources = [root, ...list(root.entry).map((entry) => object(entry.resource))];
  return resources.flatMap(({ resourceType, data }) => {
    if (resourceType !== "Binary" || typeof data !== "string") return [];
    try {
      return [unbase64(data)];
    } catch {
      return [];
    }
  });
}

/** @param {Bytes} content @param {string} title */
export const chartIn = (content, title) =>
  chartFrom(
    {
      patient: NO_ID,
      records: [
        {
          id: NO_ID,
          content,
          stored: new Date().toISOString(),
          author: { id: NO_ID, organisation: "", role: "practitioner" },
        },
      ],
    },
    { organisation: () => t("its source"), record: () => title },
  );

/** @param {Chart} chart @returns {Child[]} */
function clinicalContent(chart) {
  const topics = entriesByTopic(chart).filter(([, entries]) => entries.length);
  const { name, birthDate } = chart.patient;
  return [
    name &&
      facts([
        [t("Patient"), name],
        [t("Date of birth"), birthDate && writtenDay(birthDate)],
      ]),
    // A document that the chart has not read is shown on this page.
    chart.missing
      .filter((gap) => gap.reason !== "notFhir")
      .map((it) =>
        callout(
          "warn",
          it.reason === "unresolved" ? t("This record refers to entries that it does not contain.") : it.text,
        ),
      ),
    topics.map(([title, entries]) =>
      h(
        "div",
        {},
        h("h2", {}, title),
        entries === chart.medications ? medicationRows(chart) : entryRows(currentFirst(entries)),
      ),
    ),
    !name && !topics.length && faint(t("This record has no medical entries.")),
  ];
}

/** @param {Chart["other"]} entries */
const currentFirst = (entries) => entries.toSorted((one, other) => Number(mayApply(other)) - Number(mayApply(one)));

/** @param {Chart["other"]} entries */
const entryRows = (entries) => rows(entries, (entry) => entryRow({}, entry), "");

/** A medicine that was stopped must not stand among those that are taken. @param {Chart} chart */
function medicationRows(chart) {
  const { current, forbidden, past, supplied } = medicationsOf(chart);
  /** @type {[string, Chart["other"]][]} */
  const groups = [
    [t("Current medications"), current.filter((entry) => !isOlderPrescription(entry))],
    [t("Do not take"), forbidden],
    [t("Older prescriptions"), current.filter(isOlderPrescription)],
    [t("Stopped or completed"), past],
    [t("Dispensed or given"), supplied],
  ];
  return groups.map(([heading, entries]) => entries.length > 0 && [h("h3", {}, heading), entryRows(entries)]);
}

/** The text is shown as it was received, because parsing it would change its decimals. @param {string} text */
const sourceData = (text) => (text.length > SOURCE_LETTERS_MAX ? tooLong() : h("pre", {}, text));

const tooLong = () => faint(t("This is too long to show here. Download it instead."));
