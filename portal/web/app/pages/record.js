// One record. Showing this page is an access, and stands in the patient's trail.

import { isMessage, marksOf, titleOf } from "../chart.js";
import { shownOf } from "../content.js";
import { h } from "../dom.js";
import { button, choice, field, form, lines } from "../forms.js";
import { messageIn, send } from "../message.js";
import { actions, card, download, facts, faint, folded, link } from "../parts.js";
import { go } from "../shell.js";
import { day, moment, t } from "../texts.js";
import { withdrawing } from "../withdrawing.js";
import { ALL_KINDS, KINDS, said } from "../words.js";

/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */

/** @param {Session} me @param {string} id @param {string} [how] */
export async function page(me, id, how) {
  const purpose = how === "emergency" ? "ETREAT" : me.purpose;
  // Who is permitted and gets no key still sees what it is, and its patient can hide or erase it.
  const { record: entry, content } = await me.person.records.open(id, purpose).catch(async (error) => {
    if (error.code !== "CR-VLT-031" || error.class !== "NOT_FOUND") throw error;
    return { record: await me.contracts.records.get(id, purpose), content: undefined };
  });
  /** @type {Listed[]} */
  const [record] = how === "emergency" ? [entry] : await me.withCards([entry]);
  const changed = record.version > 1 ? (await me.contracts.records.history(id, purpose)).at(-1) : undefined;
  const about = facts([
    [t("Patient"), record.owner !== me.id && patientLink(me, record.owner)],
    [t("Kind"), !isMessage(record) && said(ALL_KINDS, record.card?.kind)],
    [t("Date"), record.card?.date && day(record.card.date)],
    [t("Source"), !isMessage(record) && record.card?.source],
    [t("Added"), `${moment(record.created)} · ${me.authorOf(record)}`],
    [t("Changed later"), changed && `${moment(changed.at)} · ${me.authorOf({ ...record, author: changed.author })}`],
  ]);
  const keyless = h(
    "p",
    { class: "notice bad" },
    t("The key to this record cannot be had now. A hospital may be out of reach, or storing it was broken off."),
  );
  return {
    title: isMessage(record) ? t("Message") : titleOf(record),
    content: [
      marksOf(record).some(Boolean) && actions(marksOf(record)),
      content ? await opened(me, record, content) : keyless,
      h("div", { class: "card" }, about),
      content && purpose === "TREAT" && (await (await import("./clinician/issuing.js")).issuing(me, record, content)),
      record.owner === me.id && owners(me, record),
      me.role === "practitioner" && record.author === me.id && withdrawing(me, record.id),
    ],
  };
}

/** A file that was added here is saved under the name that it had. @param {Session} me @param {Listed} record @param {import("../sdk.js").Bytes} content */
async function opened(me, record, content) {
  const { shown, ending } = await shownOf(content, titleOf(record));
  const [message, source] = [isMessage(record) ? messageIn(me, record, content) : [], record.card?.source ?? ""];
  const name = !message.length && /^[^/\\]+\.\w{2,5}$/.test(source) ? source : `${titleOf(record)}.${ending}`;
  return h(
    "div",
    { class: "card" },
    message.length ? message : shown,
    actions(button(t("Save as a file"), () => download(name, content))),
  );
}

/** What only its patient does with it. @param {Session} me @param {Listed} record */
function owners(me, record) {
  const { records } = me.person;
  const done = (/** @type {string} */ text) => () => go(text, "#/records");
  const hide = record.hidden
    ? button(t("Show it again"), () =>
        records.unhide(record).then(done(t("Those whom you let read can open it again."))),
      )
    : button(t("Hide it"), () => records.hide(record).then(done(t("The record is hidden from everybody but you."))));
  const erase = button(t("Erase it"), () => records.erase(record.id).then(done(t("The record is erased."))), {
    sure: t("Erase this record for good? Nobody can bring it back."),
  });
  const wrong = form(
    [
      lines(t("What is wrong?"), "text", { maxlength: 5000 }),
      faint(t("Your clinicians get this as a message. It says when the record was added, and not its title.")),
    ],
    t("Tell my clinicians"),
    async (typed) => {
      await send(
        me,
        me.id,
        `${t("About the record added on {moment}:", { moment: moment(record.created) })} ${typed.text("text")}`,
      );
      go(t("Sent. The answer will be here."), "#/messages");
    },
  );
  const state =
    record.hidden || record.status !== "active"
      ? t("Only you can open it.")
      : t("Those whom you let read can open it.");
  const sharing =
    !record.hidden &&
    record.status === "active" &&
    !isMessage(record) &&
    h("a", { class: "button", href: `#/links/${record.id}` }, t("Share by a link"));
  return [
    card(t("Who can open it"), faint(state), actions(sharing, hide, erase)),
    !isMessage(record) && folded(t("Change its title"), retitle(me, record)),
    folded(t("Something here is wrong"), wrong),
  ];
}

/** @param {Session} me @param {Listed} record */
function retitle(me, { id, card }) {
  const kinds = Object.entries({ ...(card?.kind ? { [card.kind]: said(ALL_KINDS, card.kind) } : {}), ...KINDS });
  const fields = [
    field(t("Title"), "title", { maxlength: 200, dir: "auto", value: card?.title }),
    choice(t("Kind"), "kind", kinds, card?.kind),
  ];
  return form(fields, t("Save"), async (typed) => {
    await me.person.records.setCard(id, { ...card, title: typed.text("title"), kind: typed.text("kind") }, me.purpose);
    me.forgetCards();
    go(t("Saved."), "#/records");
  });
}

/** @param {Session} me @param {string} id */
function patientLink(me, id) {
  const page = { practitioner: "patient", patient: "family" }[me.role];
  return page && link(`#/${page}/${id}`, me.nameOf(id));
}
