// A message is a record in the patient's chart that holds a FHIR Communication: sealed like any, and read by those whom they let read.

import { bytesOf, MESSAGE, oneLine } from "./chart.js";
import { h } from "./dom.js";
import { button } from "./forms.js";
import { actions, download, faint } from "./parts.js";
import { base64, jsonIn, list, object, text, textOf, unbase64, utf8 } from "./sdk.js";
import { go } from "./shell.js";
import { t } from "./texts.js";
import { Mistake } from "./trouble.js";

/** @import { Bytes, Listed } from "./sdk.js" */
/** @import { Session } from "./session.js" */

const ATTACHMENT_BYTES_MAX = 16 << 20;
const SYSTEM = "urn:carecord:person";

/** Who reads what is written now, apart from the patient. @param {Session} me @param {string} patient */
export const readersOf = async (me, patient) =>
  (await me.contracts.consent.recipients(patient, [])).map((it) => it.subject).filter((id) => id !== patient);

/** Why the caller may not write to this patient, if they may not. @param {Session} me @param {string} patient */
export async function whyNotWrite(me, patient) {
  if (patient === me.id || (await me.contracts.consent.mayMessage(patient)).decision === "permit") return undefined;
  return t("You cannot write to this patient: they have not allowed messages from you, or have ended your access.");
}

/** @param {Session} me @param {string} patient @param {string} words @param {File} [file] */
export async function send(me, patient, words, file) {
  const refusal = await whyNotWrite(me, patient);
  if (refusal) throw new Mistake(refusal);
  const readers = await readersOf(me, patient);
  if (!words) throw new Mistake(t("Write something first."));
  if (!readers.length) throw new Mistake(t("Nobody would read this: first let a clinician read, under Sharing."));
  const person = (/** @type {string} */ value) => ({ identifier: { system: SYSTEM, value } });
  const attachment = file && {
    title: file.name,
    contentType: file.type || "application/octet-stream",
    data: base64(await bytesOf(file, ATTACHMENT_BYTES_MAX)),
  };
  const communication = {
    resourceType: "Communication",
    status: "completed",
    subject: person(patient),
    sent: new Date(me.portal.transport.now()).toISOString(),
    sender: person(me.id),
    recipient: [patient, ...readers].filter((id) => id !== me.id).map(person),
    payload: [{ contentString: words }, ...(attachment ? [{ contentAttachment: attachment }] : [])],
  };
  const card = { title: oneLine(words), kind: MESSAGE, source: file && oneLine(file.name) };
  await me.person.records.add(utf8(JSON.stringify(communication)), { patient, card });
}

/** All of a message, with what is attached. @param {Session} me @param {Listed} record @param {Bytes} content */
export function messageIn(me, record, content) {
  return list(object(jsonIn(textOf(content))).payload).map(({ contentString, contentAttachment }) => {
    if (!contentAttachment) return h("p", { class: "written", dir: "auto" }, text(contentString));
    const [name, bytes] = [
      text(object(contentAttachment).title) || "file",
      () => unbase64(text(object(contentAttachment).data)),
    ];
    const keep = async () => {
      await me.person.records.add(bytes(), { patient: record.owner, card: { title: oneLine(name) } });
      go(t("The record is stored."), record.owner === me.id ? "#/records" : `#/patient/${record.owner}`);
    };
    return h(
      "div",
      {},
      faint(h("bdi", {}, name)),
      actions(
        button(t("Save the attachment"), () => download(name, bytes())),
        button(t("Keep it as a record"), keep),
      ),
    );
  });
}
