// One record. Showing this page is an access, and stands in the patient's trail.

import { chartOf, isMessage, marksOf, titleOf } from "../chart.js";
import { shownOf } from "../content.js";
import { h } from "../dom.js";
import { hasEnding, noteText, plainText, saveFile } from "../files.js";
import { button, choice, field, form } from "../forms.js";
import { forgetRecord } from "../health/load.js";
import { announceRename } from "../health/titles.js";
import { messageIn } from "../message.js";
import { composer } from "../messages/compose.js";
import { actions, callout, card, deferred, facts, faint, folded, link, onDemand } from "../parts.js";
import { forgetMessage } from "../requests/conversations.js";
import { WHOLE_RECORD } from "../requests/entry.js";
import { letterIn } from "../requests/referral-task.js";
import { LETTER_BYTES_MAX, referralsOf } from "../requests/referrals.js";
import { stateBox } from "../requests/rows.js";
import { all, jsonIn, object, text } from "../sdk.js";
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
  let isLost = false;
  const {
    record: entry,
    content,
    reading,
  } = await me.person.records.open(id, purpose).catch(async (error) => {
    isLost = error.code === "CR-VLT-029";
    if (!isLost && (error.code !== "CR-VLT-031" || error.class !== "NOT_FOUND")) throw error;
    return { record: await me.contracts.records.get(id, purpose), content: undefined, reading: undefined };
  });
  /** @type {Listed[]} */
  const [record] = how === "emergency" ? [entry] : await me.withCards([entry]);
  if (record.owner !== me.id) await me.learnAuthors([record], purpose);
  const changed = record.version > 1 ? (await me.contracts.records.history(id, purpose)).at(-1) : undefined;
  const isOwnRetracted = record.status !== "active" && record.owner === me.id;
  const marks = marksOf(record, isOwnRetracted ? await all(me.contracts.records.listMine) : []);
  const patient = me.role === "practitioner" ? await patientBanner(me, record.owner, purpose) : undefined;
  const about = facts([
    [t("Patient"), record.owner !== me.id && patientLink(me, record.owner, how)],
    [t("Type"), !isMessage(record) && said(ALL_KINDS, record.card?.kind)],
    [t("Date"), record.card?.date && day(record.card.date)],
    [t("Source"), !isMessage(record) && record.card?.source],
    [t("Added"), `${moment(record.created)} · ${me.authorOf(record)}`],
    [t("Updated"), changed && `${moment(changed.at)} · ${me.authorOf({ ...record, author: changed.author })}`],
  ]);
  const keyless = h(
    "p",
    { class: "notice bad" },
    isLost
      ? t("This record is permanently lost, and trying again will not open it. Ask its author for a new copy.")
      : t(
          "This record cannot be decrypted right now. A hospital may be unreachable, or the upload was interrupted. Try again later.",
        ),
  );
  const title = isMessage(record) ? t("Message") : titleOf(record);
  return {
    title: patient?.title ?? title,
    banner: patient?.banner,
    content: [
      patient && [...patient.warnings, h("h2", { dir: "auto" }, title)],
      marks.some(Boolean) && actions(marks),
      content ? await opened(me, record, { content, reading }, purpose) : keyless,
      h("div", { class: "card" }, about),
      content && purpose === "TREAT" && (await (await import("./clinician/issuing.js")).issuing(me, record, content)),
      record.owner === me.id && owners(me, record),
      me.role === "practitioner" && record.author === me.id && withdrawing(me, record.id),
    ],
  };
}

/** The record is shown even if the banner fails to load. @param {Session} me @param {string} patient @param {import("../model.js").Purpose} purpose */
const patientBanner = (me, patient, purpose) =>
  import("./clinician/banner.js")
    .then(({ recordBanner }) => recordBanner(me, patient, purpose))
    .catch(() => ({
      title: me.nameOf(patient),
      banner: undefined,
      warnings: [callout("warn", t("Could not be loaded: {part}", { part: t("Patient") }))],
    }));

/** A file that was added here is saved under the name that it had. @param {Session} me @param {Listed} record @param {{ content: import("../sdk.js").Bytes, reading?: import("../sdk.js").Bytes }} file @param {import("../model.js").Purpose} purpose */
async function opened(me, record, { content, reading }, purpose) {
  const { shown, ending } =
    record.card?.kind === "study"
      ? studySheet(content)
      : ((await referralLetter(me, record, content, purpose)) ?? (await shownOf(reading ?? content, titleOf(record))));
  const [message, source] = [isMessage(record) ? messageIn(me, record, content) : [], record.card?.source ?? ""];
  const name = !message.length && hasEnding(source) ? source : `${titleOf(record)}.${reading ? "xml" : ending}`;
  return h(
    "div",
    { class: "card" },
    message.length ? message : shown,
    actions(button(t("Download"), () => saveFile(content, name))),
  );
}

/**
 * The letter itself always says "active", so it is shown with the state of its request.
 * @param {Session} me @param {Listed} record @param {import("../sdk.js").Bytes} content @param {import("../model.js").Purpose} purpose
 */
async function referralLetter(me, record, content, purpose) {
  const letter = me.role !== "researcher" && record.size <= LETTER_BYTES_MAX && letterIn(record, content);
  if (!letter) return undefined;
  const records = purpose === "ETREAT" ? [record] : await chartOf(me, record.owner);
  const { tasks } = await referralsOf({
    me,
    patient: record.owner,
    records,
    contents: new Map([[record.id, { content }]]),
  });
  const task = tasks.find(({ id }) => id === record.id);
  return {
    shown: h("div", { class: "stack" }, task && stateBox(me, task), noteText(letter.reason ?? "")),
    ending: "json",
  };
}

/** @param {import("../sdk.js").Bytes} content */
function studySheet(content) {
  const sheet = plainText(content) ?? "";
  return { shown: noteText(text(object(jsonIn(sheet)).description) || sheet), ending: "json" };
}

/** What only its patient does with it. @param {Session} me @param {Listed} record */
function owners(me, record) {
  const { records } = me.person;
  const done = (/** @type {string} */ text) => () => go(text, "#/records");
  const custody =
    record.author !== record.owner &&
    t(
      "A hospital keeps what it wrote. Two of its records officers can open that without asking you, for example for a court. You see it afterwards.",
    );
  const hidden = [t("The record is hidden from everyone but you, even in an emergency."), custody].filter(Boolean);
  const hide = record.hidden
    ? button(t("Unhide"), () => records.unhide(record).then(done(t("The people you share with can open it again."))))
    : button(t("Hide"), () => records.hide(record).then(done(hidden.join(" "))));
  const erase = button(
    t("Erase"),
    () =>
      records
        .erase(record.id)
        .then(() => Promise.all([forgetRecord(me, record), isMessage(record) && forgetMessage(me, record.id)]))
        .then(done(t("The record was erased."))),
    {
      danger: true,
      sure: t("Erase this record permanently? This cannot be undone."),
    },
  );
  const state =
    record.hidden || record.status !== "active"
      ? t("It is not shared with anyone.")
      : t(
          "The people you share your chart with can open it. So can an authorised clinician in an emergency, unless you have restricted emergency access.",
        );
  const sharing =
    !record.hidden &&
    record.status === "active" &&
    !isMessage(record) &&
    h("a", { class: "button", href: `#/links/${record.id}` }, t("Share by link"));
  return [
    card(t("Who can open it"), faint(state), custody && faint(custody), actions(sharing, hide, erase)),
    !isMessage(record) && folded(t("Rename"), retitle(me, record)),
    !isMessage(record) && record.status === "active" && reporting(me, record),
  ];
}

/** For a scan or a photo, which has no entry of its own to ask from. @param {Session} me @param {Listed} record */
function reporting(me, record) {
  /** @type {import("../messages/compose.js").Purpose} */
  const purpose = {
    envelope: {
      kind: "correction",
      subject: t("Mistake in {name}", { name: titleOf(record) }),
      about: { record: record.id, key: WHOLE_RECORD },
    },
    likely: [record.author],
    label: t("What is wrong?"),
  };
  const warning = t(
    "You have hidden this entry. Clinicians cannot open it, but they will read your subject and message.",
  );
  const content = () => [record.hidden && callout("warn", warning), deferred(composer(me, me.id, purpose))];
  return onDemand(t("Report a mistake"), content, "card");
}

/** @param {Session} me @param {Listed} record */
function retitle(me, record) {
  const { id, card } = record;
  const kinds = Object.entries({ ...(card?.kind ? { [card.kind]: said(ALL_KINDS, card.kind) } : {}), ...KINDS });
  const fields = [
    field(t("Title"), "title", { maxlength: 200, dir: "auto", value: card?.title }),
    choice(t("Type"), "kind", kinds, card?.kind),
  ];
  return form(fields, t("Save"), async (typed) => {
    await me.person.records.setCard(id, { ...card, title: typed.text("title"), kind: typed.text("kind") }, me.purpose);
    me.forgetCards();
    await forgetRecord(me, record);
    await announceRename(me);
    go(t("Saved."), "#/records");
  });
}

/** @param {Session} me @param {string} id @param {string} [how] */
function patientLink(me, id, how) {
  const page = { practitioner: how === "emergency" ? how : "patient", patient: "family" }[me.role];
  return page && link(`#/${page}/${id}`, me.nameOf(id));
}
