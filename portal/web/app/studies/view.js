// A study as every role sees it.

import { h } from "../dom.js";
import { callout, facts, faint } from "../parts.js";
import { day, moment, money, t } from "../texts.js";
import { lacksSheet } from "./sheet.js";

/** @import { Child } from "../dom.js" */
/** @import { Session } from "../session.js" */
/** @import { Described } from "./sheet.js" */

/** Terms of the Data Use Ontology. */
const TERMS = {
  "DUO:0000004": t("Any purpose"),
  "DUO:0000042": t("Any kind of research"),
  "DUO:0000006": t("Health and medical research"),
  "DUO:0000007": t("Research on one disease"),
  "DUO:0000011": t("Ancestry research"),
  "DUO:0000015": t("No general methods research"),
  "DUO:0000018": t("Non-profit, non-commercial use only"),
  "DUO:0000019": t("Results will be published"),
  "DUO:0000020": t("Only together with the study's investigators"),
  "DUO:0000021": t("Ethics approval required"),
  "DUO:0000029": t("Results are returned to the data source"),
  "DUO:0000044": t("No ancestry research"),
  "DUO:0000045": t("Non-profit organisations only"),
  "DUO:0000046": t("No commercial use"),
};

/** @param {Session} me @param {Described} study */
export const studyTitle = (me, { sheet, sponsor, published }) =>
  sheet?.title ??
  t("Study by {organisation}, {moment}", { organisation: me.organisation(sponsor), moment: moment(published) });

/** @param {Session} me @param {Described} study @param {Child} status @param {Child[]} more */
export const studyCard = (me, study, status, ...more) =>
  h(
    "section",
    { class: "card" },
    h("div", { class: "bar" }, h("h2", { dir: "auto" }, studyTitle(me, study)), status),
    studyDetails(me, study),
    ...more,
  );

/** @param {Session} me @param {Described} study */
export const studyDetails = (me, study) => [
  description(study),
  facts([
    [t("Run by"), `${me.nameOf(study.researcher)} · ${me.organisation(study.sponsor)}`],
    [t("Ethics board"), me.organisation(study.ethics)],
    [t("Use of data"), [study.use.purpose, ...study.use.keeps].map((it) => TERMS[it]).join(" · ")],
    [t("Participants"), t("Up to {count}", { count: study.places })],
    [t("Reward"), money(study.reward, study.currency)],
    [t("End date"), day(study.until)],
  ]),
];

/** @param {Described} study */
function description(study) {
  if (study.sheet) return h("p", { class: "written", dir: "auto" }, study.sheet.description);
  return lacksSheet(study)
    ? callout(
        "warn",
        t(
          "The information sheet with this study's title and description is not available. Ask the research team for it, and import it below.",
        ),
      )
    : faint(t("This study was published without a description. Ask the research team what it involves."));
}
