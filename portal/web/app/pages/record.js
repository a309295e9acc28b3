// One record. Showing this page is an access, and stands in the patient's trail.

import { MESSAGE, titleOf } from "../chart.js";
import { contentOf } from "../content.js";
import { h } from "../dom.js";
import { button, choice, field, form, lines } from "../forms.js";
import { messageIn, send } from "../message.js";
import { actions, card, download, facts, faint, folded } from "../parts.js";
import { go } from "../shell.js";
import { day, moment, t } from "../texts.js";
import { KINDS, said } from "../words.js";

/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */

/** @param {Session} me @param {string} id @param {string} [how] */
export async function page(me, id, how) {
  const { record: entry, content } = await me.person.records.open(id, how === "emergency" ? "ETREAT" : me.purpose);
  /** @type {Listed[]} */
  const [record] = how === "emergency" ? [entry] : await me.withCards([entry]);
  const [title, isMessage] = [titleOf(record), record.card?.kind === MESSAGE];
  const { shown, ending } = contentOf(content, title);
  const about = facts([
    [t("Kind"), !isMessage && said(KINDS, record.card?.kind)],
    [t("Date"), record.card?.date && day(record.card.date)],
    [t("Source"), !isMessage && record.card?.source],
    [t("Added"), `${moment(record.created)} · ${me.nameOf(record.author, record.org)}`],
  ]);
  const save = button(t("Save as a file"), () => download(`${title}.${ending}`, content));
  return {
    title: isMessage ? t("Message") : title,
    content: [
      h("div", { class: "card" }, isMessage ? messageIn(me, record, content) : shown),
      h("div", { class: "card" }, about, actions(save)),
      record.owner === me.id && owners(me, record),
    ],
  };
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
    [lines(t("What is wrong?"), "text", { maxlength: 5000 })],
    t("Tell my clinicians"),
    async (typed) => {
      await send(me, me.id, `${t("About “{title}”:", { title: titleOf(record) })} ${typed.text("text")}`);
      go(t("Sent. The answer will be here."), "#/messages");
    },
  );
  const state = record.hidden ? t("Hidden: only you can open it.") : t("Those whom you let read can open it.");
  return [
    card(t("Who can open it"), faint(state), actions(hide, erase)),
    folded(t("Change its title"), retitle(me, record)),
    folded(t("Something here is wrong"), wrong),
  ];
}

/** @param {Session} me @param {Listed} record */
function retitle(me, { id, card }) {
  const kinds = Object.entries({ ...(card?.kind ? { [card.kind]: card.kind } : {}), ...KINDS });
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
