// Studies as researchers run them and ethics boards review them.

import { h } from "../dom.js";
import { button } from "../forms.js";
import { actions, card, deferred, empty, facts, folded, link, onDemand, row, rows, tag } from "../parts.js";
import { all } from "../sdk.js";
import { go } from "../shell.js";
import { dropProtocol, keepProtocol, protocolView } from "../studies/protocol.js";
import { publishing } from "../studies/publishing.js";
import { downloadSheet, lacksSheet, saveSheet, sheetForm, withSavedSheets } from "../studies/sheet.js";
import { studyCard } from "../studies/view.js";
import { moment, t } from "../texts.js";

/** @import { Session } from "../session.js" */
/** @import { Described } from "../studies/sheet.js" */

/** @param {Session} me */
export async function page(me) {
  const isResearcher = me.role === "researcher";
  const own = (await all(me.contracts.research.list)).filter((it) =>
    isResearcher ? it.researcher === me.id : it.ethics === me.person.org,
  );
  const studies = (await withSavedSheets(me, own)).sort((a, b) => b.published - a.published);
  const hint = isResearcher
    ? t("Submit your first study to an ethics board below.")
    : t("Studies that are submitted to your board appear here.");
  return {
    title: t("Studies"),
    content: [
      !studies.length && empty("study", t("No studies yet"), hint),
      studies.map((it) => studyCard(me, it, statusOf(me, it), isResearcher ? managing(me, it) : reviewing(me, it))),
      studies.some(lacksSheet) &&
        card(
          t("Import an information sheet"),
          sheetForm(own, async (sheet, protocol) => {
            if (protocol && !isResearcher) await keepProtocol(me, sheet, protocol);
            await saveSheet(me, sheet);
            go();
          }),
        ),
      isResearcher && folded(t("New study"), publishing(me)),
    ],
  };
}

/** @param {Session} me @param {Described} study */
function statusOf(me, { status, until }) {
  if (status === "rejected") return tag(t("Rejected"), "warn");
  if (status === "settled" || until <= me.now()) return tag(t("Ended"), "plain");
  return status === "approved" ? tag(t("Approved"), "good") : tag(t("Awaiting ethics approval"));
}

/** @param {Session} me @param {Described} study */
function reviewing(me, study) {
  const { sheet } = study;
  const decide = (/** @type {"permit" | "deny"} */ decision) => async () => {
    await me.contracts.research.approve(study.id, decision);
    if (sheet) await dropProtocol(me, sheet).catch(() => {});
    go(t("Your decision was recorded."));
  };
  const suspend = () => me.contracts.research.suspend(study.id).then(() => go(t("Your decision was recorded.")));
  const sure = t("This decision is final. Continue?");
  return [
    !lacksSheet(study) &&
      onDemand(t("Read the protocol"), () =>
        sheet ? deferred(protocolView(me, sheet)) : facts([["SHA-256", h("code", {}, study.protocol)]]),
      ),
    study.status === "proposed" &&
      me.now() < study.until &&
      actions(
        !lacksSheet(study) && button(t("Approve"), decide("permit"), { main: true, sure: t("Approve this study?") }),
        button(t("Reject"), decide("deny"), { sure }),
      ),
    study.status === "approved" &&
      me.now() < study.until &&
      actions(
        button(t("Suspend study"), suspend, {
          sure: t("Suspend this study? Researchers lose access to its data until you approve it again."),
        }),
      ),
  ];
}

/** @param {Session} me @param {Described} study */
function managing(me, { id, status, until, sheet, protocol }) {
  const isOver = status === "rejected" || (status !== "settled" && until <= me.now());
  const settle = () =>
    me.contracts.research.settle(id).then(() => go(t("Unused rewards were returned to your balance.")));
  return [
    !sheet && facts([["SHA-256", h("code", {}, protocol)]]),
    actions(
      sheet && button(t("Download information sheet"), () => downloadSheet(sheet)),
      isOver && button(t("Reclaim unused rewards"), settle),
    ),
    status === "approved" && deferred(contributions(me, id)),
  ];
}

/** @param {Session} me @param {string} study */
async function contributions(me, study) {
  const given = await all(me.contracts.research.collect, study);
  return [
    h("h3", {}, t("Collected data")),
    rows(
      given,
      ({ record, at }) =>
        row(link(`#/record/${record}`, t("Contribution {number}", { number: record.slice(0, 8) })), [moment(at)]),
      t("No data from current participants."),
    ),
  ];
}
