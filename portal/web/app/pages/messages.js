// The conversation of a patient with those who care for them.

import { chartOf, isMessage, marksOf } from "../chart.js";
import { h } from "../dom.js";
import { field, form, lines } from "../forms.js";
import { readersOf, send, whyNotWrite } from "../message.js";
import { card, faint, link } from "../parts.js";
import { go } from "../shell.js";
import { apart, moment, t } from "../texts.js";

/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */

/** @param {Session} me @param {string} [patient] */
export async function page(me, patient = me.id) {
  const [chart, refusal] = await Promise.all([chartOf(me, patient), whyNotWrite(me, patient)]);
  const composing = refusal ? faint(refusal) : writing(me, patient, await readersOf(me, patient));
  const messages = chart.filter(isMessage).sort((a, b) => a.created - b.created);
  const thread = messages.length
    ? h(
        "ol",
        { class: "thread" },
        messages.map((it) => bubble(me, it)),
      )
    : faint(t("There are no messages yet."));
  return {
    title: patient === me.id ? t("Messages") : t("Messages with {name}", { name: me.nameOf(patient) }),
    content: [h("div", { class: "card" }, thread), card(t("Write"), composing)],
  };
}

/** @param {Session} me @param {Listed} message */
function bubble(me, message) {
  const { id, author, created, card } = message;
  const beneath = h(
    "small",
    {},
    `${me.authorOf(message)} · ${moment(created)} · `,
    link(`#/record/${id}`, card?.source ?? t("Open")),
  );
  return h("li", { class: author === me.id && "own" }, marksOf(message), h("p", { dir: "auto" }, card?.title), beneath);
}

/** @param {Session} me @param {string} patient @param {string[]} readers */
function writing(me, patient, readers) {
  if (!readers.length) return faint(t("Nobody would read this: first let a clinician read, under Sharing."));
  const names = [patient, ...readers]
    .filter((id) => id !== me.id)
    .map((id) => apart(me.nameOf(id)))
    .join(", ");
  const fields = [
    lines(t("Your message"), "text", { maxlength: 5000 }),
    field(t("Attach a file"), "file", { type: "file", required: false }),
  ];
  return [
    faint(
      t("To {names}. Messages are part of the records: who is let in later can read them too. Not for emergencies.", {
        names,
      }),
    ),
    form(fields, t("Send"), (typed) =>
      send(me, patient, typed.text("text"), typed.file("file")).then(() => go(t("Sent."))),
    ),
  ];
}
