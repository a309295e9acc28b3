// The form for a new message or a reply, which says who can read it.

import { field, fileField, form, lines, typedIn } from "../forms.js";
import { noReaders, readersOf, send, whyNotWrite } from "../message.js";
import { actions, buttonLink, callout, faint } from "../parts.js";
import { REPLY_DAYS } from "../requests/task.js";
import { go } from "../shell.js";
import { apart, t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { draftOf, saveDrafts, setDraft } from "./drafts.js";
import { addresseeIn, recipientField } from "./recipient.js";

/** @import { Typed } from "../forms.js" */
/** @import { Session } from "../session.js" */
/** @import { Envelope } from "../message.js" */
/**
 * @typedef {object} Purpose
 * @property {Envelope} [envelope] with an id for a reply. Otherwise its subject is only a suggestion
 * @property {(string | undefined)[]} [likely] recipients, the most likely first
 * @property {string} [label] of the text
 * @property {string} [opening] a suggested text
 */

/** Checked on sending: `maxlength` would silently cut pasted text. */
const MESSAGE_CHARS_MAX = 5000;
const SUBJECT_CHARS_MAX = 120;
const DERIVED_SUBJECT_CHARS = 50;

/** @param {Session} me @param {string} patient @param {Purpose} [purpose] */
export async function composer(
  me,
  patient,
  { envelope = {}, likely = [], label = t("Your message"), opening = "" } = {},
) {
  const refusal = await whyNotWrite(me, patient);
  if (refusal) return faint(refusal);
  const topic = envelope.about ? `${envelope.about.record}/${envelope.about.key}` : (envelope.subject ?? "");
  const key = `${patient}/${envelope.id ?? topic}`;
  const [readers, draft] = await Promise.all([readersOf(me, patient), draftOf(me, key)]);
  const names = [patient, ...readers]
    .filter((id) => id !== me.id)
    .map((id) => apart(me.nameOf(id)))
    .join(", ");
  if (patient !== me.id && readers.every(me.isCarer) && me.role === "patient")
    return [
      faint(t("No clinician has access to this chart, so nobody would answer a message.")),
      actions(buttonLink(`#/family/${patient}`, t("Documents and sharing"))),
    ];
  if (readers.every(me.isCarer) && patient === me.id)
    return [faint(noReaders()), actions(buttonLink("#/sharing", t("Share your chart")))];
  const suggested = shortened(envelope.subject ?? "", SUBJECT_CHARS_MAX);
  const fields = [
    recipientField(me, readers, likely),
    callout("plain", t("Visible to {names}, and to anyone who gets access to the chart later.", { names })),
    !envelope.id &&
      field(t("Subject (optional)"), "subject", {
        required: false,
        maxlength: SUBJECT_CHARS_MAX,
        dir: "auto",
        value: draft?.subject || suggested,
      }),
    lines(label, "text", { rows: 5 }),
    fileField(t("Attach a file (optional)"), "file", false),
    me.role === "patient" &&
      faint([
        t("Allow {count} days for a reply.", { count: REPLY_DAYS }),
        " ",
        t("Messages may not be read right away. In an emergency, call your local emergency number."),
      ]),
  ];
  const writing = form(fields, t("Send"), async (typed) => {
    const { subject, text } = draftIn(typed);
    if (text.length > MESSAGE_CHARS_MAX)
      throw new Mistake(
        t("A message can have up to {count} characters. Shorten it, or attach it as a file.", {
          count: MESSAGE_CHARS_MAX,
        }),
      );
    await saveDrafts(me);
    const { id } = await send(me, patient, text, typed.file("file"), {
      ...envelope,
      // Each new message gets a subject, and so a conversation of its own, with its own owner and state.
      subject: envelope.id ? envelope.subject : subject || shortened(text, DERIVED_SUBJECT_CHARS),
      to: addresseeIn(typed.text("to")),
    });
    setDraft(me, key, { subject: "", text: "" });
    await saveDrafts(me);
    if (writing.isConnected) go(t("Message sent."), `#/messages/${patient}/${envelope.id ?? id}`);
  });
  writing.querySelector("textarea")?.append(draft?.text || opening);
  writing.addEventListener("input", () => {
    const typed = draftIn(typedIn(writing));
    // The suggestion changes with the kind of request, and the text stays.
    setDraft(me, key, typed.subject === suggested ? { ...typed, subject: "" } : typed);
  });
  return writing;
}

/** @param {string} text @param {number} most characters */
function shortened(text, most) {
  const characters = [...text.replace(/\s+/g, " ")];
  return characters.length > most ? `${characters.slice(0, most - 1).join("")}…` : characters.join("");
}

/** @param {Typed} typed */
const draftIn = (typed) => ({ subject: typed.text("subject"), text: typed.text("text") });
