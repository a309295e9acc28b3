// The form with which a researcher submits a study to an ethics board.

import { amount, amountField, choice, countField, field, fileField, form, lines } from "../forms.js";
import { faint } from "../parts.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { downloadSubmission, protocolHash, protocolIn } from "./protocol.js";
import { commitmentOf, DESCRIPTION_MAX, newSheet, saveSheet, TITLE_MAX } from "./sheet.js";

/** @import { Typed } from "../forms.js" */
/** @import { Session } from "../session.js" */

const DAY_SECONDS = 86_400;
/** The research contract's limits. */
const [PLACES_MAX, DAYS_MAX] = [500, 3650];
/** "Health, medical or biomedical research" in the Data Use Ontology. */
const HEALTH_RESEARCH = "DUO:0000006";

/** @param {Session} me */
export function publishing(me) {
  const boards = Object.entries(me.portal.network.titles ?? {}).filter(([org]) => org !== me.person.org);
  const fields = [
    field(t("Title"), "title", { maxlength: TITLE_MAX, dir: "auto" }),
    lines(t("Description for patients"), "description", { maxlength: DESCRIPTION_MAX, rows: 6 }),
    faint(t("Explain in plain language what you want to find out, which data you need, and whom to contact.")),
    fileField(t("Study protocol"), "protocol"),
    choice(t("Ethics board"), "ethics", boards),
    countField(t("Maximum number of participants"), "places", 10, 1, PLACES_MAX),
    amountField(t("Reward per participant (CARE)"), "reward", "5"),
    countField(t("Duration in days"), "days", 90, 1, DAYS_MAX),
    faint(t("Nothing can be changed after you submit. All rewards are reserved from your balance now.")),
  ];
  return form(fields, t("Submit for approval"), (typed) => publish(me, typed));
}

/** @param {Session} me @param {Typed} typed */
async function publish(me, typed) {
  const file = await protocolIn(typed);
  const sheet = newSheet(typed.text("title"), typed.text("description"), await protocolHash(file));
  if (!sheet) throw new Mistake(t("Enter a title and a description in plain text."));
  const [protocol, reward] = [await commitmentOf(sheet), amount(typed.text("reward"))];
  // Saved first, because nobody can approve a study whose sheet is lost.
  await saveSheet(me, sheet);
  await me.contracts.research.publishStudy({
    id: protocol.slice(0, 32),
    protocol,
    reward,
    currency: "CARE",
    ethics: typed.text("ethics"),
    places: Number(typed.text("places")),
    until: me.now() + DAY_SECONDS * Number(typed.text("days")),
    use: { purpose: HEALTH_RESEARCH, keeps: [] },
  });
  downloadSubmission(sheet, file);
  go(
    t(
      "Study submitted. Send the downloaded file to the ethics board. It includes a protocol of up to 4 MB. Recruiting clinicians need only the information sheet.",
    ),
  );
}
