// The studies to which a patient was invited, and the cohorts that they can join.

import { chartOf } from "../../chart.js";
import { button } from "../../forms.js";
import { contentsOf } from "../../health/contents.js";
import { actions, card, empty, faint, folded, link, row, rows, tag } from "../../parts.js";
import { all, jsonIn, randomId, textOf, utf8 } from "../../sdk.js";
import { go } from "../../shell.js";
import { cohorts } from "../../studies/cohorts.js";
import { described, lacksSheet, SHEET_KIND, sheetForm } from "../../studies/sheet.js";
import { studyCard } from "../../studies/view.js";
import { day, t } from "../../texts.js";

/** @import { Party } from "../../model.js" */
/** @import { Session } from "../../session.js" */
/** @import { Described, Sheet } from "../../studies/sheet.js" */

/** @param {Session} me */
export async function page(me) {
  const [invited, pools] = await Promise.all([all(me.contracts.research.listMine), cohorts(me)]);
  const parties = invited.sort((a, b) => b.until - a.until);
  const plain = await Promise.all(parties.map((it) => me.person.agreed.research.get(it.study)));
  // A patient must be able to leave a study while the vaults are down.
  const copies = plain.some(lacksSheet) ? await sheetsInChart(me).catch(() => []) : [];
  const studies = await described(
    plain,
    copies.map((it) => it.sheet),
  );
  const keep = (/** @type {Sheet} */ sheet) =>
    me.person.records
      .add(utf8(JSON.stringify(sheet)), { card: { title: sheet.title, kind: SHEET_KIND } })
      .then(() => go());
  return {
    title: t("Research"),
    content: [
      faint(t("Taking part in research is voluntary, and you can leave at any time.")),
      !studies.length &&
        empty("study", t("No study invitations"), t("Ask your doctor if you would like to take part in a study.")),
      studies.map((it, at) => invitation(me, parties[at], it)),
      studies.some(lacksSheet) && card(t("Import an information sheet"), sheetForm(plain, keep)),
      pools,
      copies.length > 0 && copyList(copies),
    ],
  };
}

/** @param {Session} me */
async function sheetsInChart(me) {
  const records = (await chartOf(me, me.id)).filter((it) => it.card?.kind === SHEET_KIND && it.status === "active");
  const contents = await contentsOf(me, records);
  return records.map((it) => ({ ...it, sheet: jsonIn(textOf(contents.get(it.id)?.content ?? new Uint8Array())) }));
}

/** @param {import("../../sdk.js").Listed[]} copies */
const copyList = (copies) =>
  folded(
    t("Information sheets in your chart"),
    faint(t("Anyone who can see your chart can read these. Open one to hide or delete it.")),
    rows(copies, (it) => row(link(`#/record/${it.id}`, it.card?.title ?? ""), [day(it.created)]), ""),
  );

/** @param {Session} me @param {Party} party @param {Described} study */
function invitation(me, { status, until }, study) {
  if (study.status !== "approved" && me.now() < study.until && ["offered", "accepted"].includes(status))
    return studyCard(
      me,
      study,
      tag(t("Stopped by the ethics board"), "warn"),
      status === "accepted" && leaving(me, study),
    );
  if (status === "offered" && me.now() < until)
    return studyCard(me, study, tag(t("Reply by {day}", { day: day(until) })), joining(me, study));
  if (status === "accepted" && me.now() < study.until)
    return studyCard(me, study, tag(t("Taking part"), "good"), leaving(me, study));
  const expired = t("Invitation expired");
  const past = {
    offered: expired,
    expired,
    accepted: t("Ended"),
    declined: t("Declined"),
    withdrawn: t("You left this study"),
  };
  return studyCard(me, study, tag(past[status], "plain"));
}

/** A patient consents to exactly the use that the study states. @param {Session} me @param {Described} study */
function joining(me, study) {
  const [{ research }, { id, use }] = [me.contracts, study];
  const terms = { permission: use.purpose, diseases: use.disease ? [use.disease] : [], conditions: use.keeps };
  const join = () =>
    research.accept({ study: id, use: terms, grant: randomId() }).then(() => go(t("You have joined the study.")));
  return [
    faint(
      t(
        "If you join, you get the reward right away. The researchers see only the data that is sent to this study, under a code instead of your name. They cannot open your chart.",
      ),
    ),
    actions(
      !lacksSheet(study) && button(t("Join study"), join, { main: true }),
      button(t("Decline"), () => research.decline(id).then(() => go(t("Invitation declined.")))),
    ),
  ];
}

/** @param {Session} me @param {Described} study */
function leaving(me, { id }) {
  const leave = () =>
    me.contracts.research.withdraw(id).then(() => go(t("The researchers can no longer open your data.")));
  return [
    faint(
      t(
        "If you leave, you keep the reward and the researchers lose access. Copies that they have already saved are not deleted.",
      ),
    ),
    actions(button(t("Leave study"), leave, { sure: t("Leave this study? You cannot join it again.") })),
  ];
}
