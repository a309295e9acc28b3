// A patient's own chart by topic, with refill requests, printing and downloads.

import { confirmed } from "../../confirm.js";
import { button } from "../../forms.js";
import { healthOf, healthWith } from "../../health/load.js";
import { section, topicLinks } from "../../health/sections.js";
import { markResultsSeen, newResults } from "../../health/seen.js";
import { hasPassed } from "../../health/tags.js";
import { TOPICS } from "../../health/topics.js";
import { actions, buttonLink } from "../../parts.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Health } from "../../health/load.js" */
/** @import { Entry } from "../../health/model.js" */
/** @import { Session } from "../../session.js" */

const BASE = "#/health";

/** @param {Session} me */
export async function page(me, topic = "", variant = "") {
  const health = await healthOf(me, me.id);
  if (topic === "print") return printPage(health, variant === "all");
  const view = {
    health,
    actionsFor: (/** @type {Entry} */ entry) => topic === "medications" && refillButton(health, entry),
    isNew: topic === "results" ? await newResults(health).catch(() => undefined) : undefined,
  };
  // If this fails, the results only stay marked as new.
  if (view.isNew) await markResultsSeen(health).catch(() => {});
  const exports = actions(
    buttonLink(`${BASE}/print`, t("Print or download the summary")),
    button(t("Download everything"), async () => (await import("../../health/export.js")).exportAll(me)),
  );
  return {
    title: TOPICS[topic]?.title ?? t("Health"),
    content: [topicLinks(BASE, topic), ...section(view, BASE, topic), !topic && exports],
  };
}

/** A summary is usually for somebody else, so hidden records are left out unless the patient asks. @param {Health} whole @param {boolean} withHidden */
async function printPage(whole, withHidden) {
  const { downloadSummary, printable } = await import("../../health/export.js");
  const health = await healthWith(whole, (it) => withHidden || !it.hidden);
  const other = withHidden
    ? buttonLink(`${BASE}/print`, t("Leave out hidden records"))
    : buttonLink(`${BASE}/print/all`, t("Include hidden records"));
  return {
    title: t("Health summary"),
    content: [
      actions(
        button(t("Print"), () => print(), { main: true }),
        button(t("Download"), () => downloadSummary(health)),
        whole.records.some((it) => it.hidden) && other,
      ),
      printable(health),
    ],
  };
}

/** @param {Health} health @param {Entry} entry */
function refillButton(health, entry) {
  const isDoubtful = entry.conflicts || entry.isProposal || hasPassed(entry.courseEnd);
  const isTaken = entry.statusCode === "active" && !entry.isProhibition && !entry.isDenial && !isDoubtful;
  return isTaken && button(t("Request a refill"), () => requestRefill(health, entry));
}

/** The request is a message, which every clinician with access can read. @param {Health} health @param {Entry} entry */
async function requestRefill({ me, byId }, { name, dose = [], sources }) {
  const { readersOf, send } = await import("../../message.js");
  const names = (await readersOf(me, me.id)).map((id) => me.nameOf(id)).join(", ");
  if (!names) throw new Mistake(t("No clinician can read your messages yet. Share your chart with your doctor first."));
  const isHidden = sources.every((it) => byId.get(it.record)?.hidden);
  const question = t("Send a refill request for {name} to {names}?", { name, names });
  const warning = isHidden ? `${t("You have hidden this medication. The request will reveal it.")} ` : "";
  if (!(await confirmed(warning + question, t("Send")))) return;
  await send(me, me.id, [t("Refill request: {name}", { name }), ...dose].join("\n"), undefined, {
    subject: t("Refill request"),
  });
  go(t("Your refill request was sent. You will find the reply under Messages."));
}
