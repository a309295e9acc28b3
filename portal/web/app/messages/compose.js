// The form for a new message or a reply, which says who can read it.

import { field, fileField, form, lines, typedIn } from "../forms.js";
import { noReaders, readersOf, send, whyNotWrite } from "../message.js";
import { actions, buttonLink, callout, faint } from "../parts.js";
import { go } from "../shell.js";
import { apart, t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { draftOf, saveDrafts, setDraft } from "./drafts.js";
import { GENERAL } from "./format.js";
import { addresseeIn, recipientField } from "./recipient.js";

/** @import { Typed } from "../forms.js" */
/** @import { Session } from "../session.js" */
/** @import { Conversation } from "./format.js" */

/** Checked on sending: `maxlength` would silently cut pasted text. */
const MESSAGE_CHARS_MAX = 5000;
const SUBJECT_CHARS_MAX = 120;

/** @param {Session} me @param {string} patient @param {Conversation} [conversation] to reply to */
export async function composer(me, patient, conversation) {
  const refusal = await whyNotWrite(me, patient);
  if (refusal) return faint(refusal);
  const key = `${patient}/${conversation?.id ?? ""}`;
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
  const partners = conversation?.messages.map((it) => it.to ?? it.record.author).reverse() ?? [];
  const fields = [
    recipientField(me, readers, partners),
    callout("plain", t("Visible to {names}, and to anyone who gets access to the chart later.", { names })),
    !conversation &&
      field(t("Subject (optional)"), "subject", {
        required: false,
        maxlength: SUBJECT_CHARS_MAX,
        dir: "auto",
        value: draft?.subject,
      }),
    lines(t("Your message"), "text", { rows: 5 }),
    fileField(t("Attach a file (optional)"), "file", false),
    me.role === "patient" &&
      faint(t("Messages may not be read right away. In an emergency, call your local emergency number.")),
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
      ...(conversation ?? { subject }),
      to: addresseeIn(typed.text("to")),
    });
    setDraft(me, key, { subject: "", text: "" });
    await saveDrafts(me);
    if (writing.isConnected)
      go(t("Message sent."), `#/messages/${patient}/${conversation?.id ?? (subject ? id : GENERAL)}`);
  });
  writing.querySelector("textarea")?.append(draft?.text ?? "");
  writing.addEventListener("input", () => setDraft(me, key, draftIn(typedIn(writing))));
  return writing;
}

/** @param {Typed} typed */
const draftIn = (typed) => ({ subject: typed.text("subject"), text: typed.text("text") });
