// Lets a designated issuer create a health credential from a vaccination or a test result.

import { oneLine, titleOf } from "../../chart.js";
import { describeFact } from "../../credential-facts.js";
import { h } from "../../dom.js";
import { box, button, choice, field, form } from "../../forms.js";
import { actions, faint, folded } from "../../parts.js";
import { exactJsonIn } from "../../sdk/decimals.js";
import { certifiable, isForEu, issuePassport, issuerOf, revokePassportsOf } from "../../sdk/passports.js";
import { savedText } from "../../sdk.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";

/** @import { Typed } from "../../forms.js" */
/** @import { Bytes, Json, Listed } from "../../sdk.js" */
/** @import { Session } from "../../session.js" */

const DOSES = { type: "number", min: 1, max: 9, required: false };

/** @param {Session} me @param {Listed} record @param {Bytes} content */
export async function issuing(me, record, content) {
  const { facts, holder } = certifiable(exactJsonIn(savedText(content)), me.now());
  const issuer = facts.length && record.author !== record.owner && (await issuerOf(me.person));
  if (!issuer) return undefined;
  const fields = [
    faint(
      t("You sign on behalf of your hospital. Enter the name and date of birth as they appear on the patient's ID."),
    ),
    field(t("Given names"), "given", { value: holder?.given, maxlength: 80, dir: "auto", required: false }),
    field(t("Family name"), "family", { value: holder?.family, maxlength: 80, dir: "auto" }),
    field(t("Date of birth"), "birthDate", { type: "date", value: holder?.birthDate }),
    choice(t("Vaccination or test"), "fact", factsToChoose(facts)),
    facts.some(isForEu) && euFields(),
  ];
  const issue = async (/** @type {Typed} */ typed) => {
    await issuePassport(me.person, record.id, { ...requestOf(me, record, typed), portal: me.portal });
    go(t("Credential issued and added to the patient's records."), `#/patient/${record.owner}`);
  };
  const revoke = button(
    t("Revoke credentials"),
    () =>
      revokePassportsOf(me.person, record.id).then(() =>
        go(t("Any credentials you issued from this record are now revoked.")),
      ),
    {
      sure: t("Revoke all credentials you issued from this record?"),
    },
  );
  return folded(
    t("Health credential"),
    h(
      "div",
      { class: "stack" },
      issuer.standing === "active" && form(fields, t("Issue credential"), issue),
      actions(revoke),
    ),
  );
}

/** @param {Json[]} facts @returns {[string, string][]} */
function factsToChoose(facts) {
  const each = facts
    .map(describeFact)
    .map(({ name, date }, at) => /** @type {[string, string]} */ ([`${at}`, `${name}, ${date}`]));
  const vaccinations = facts.flatMap((it, at) => (it.resourceType === "Immunization" ? at : []));
  return vaccinations.length > 1 ? [[`${vaccinations}`, t("All vaccinations")], ...each] : each;
}

function euFields() {
  const more = h(
    "fieldset",
    { class: "stack", disabled: true, hidden: true },
    h("legend", {}, t("EU certificate details")),
    field(t("Country"), "country", { maxlength: 2, pattern: "[A-Za-z]{2}" }, t("Two-letter code, such as DE")),
    field(t("Dose number (if not in the record)"), "dose", DOSES),
    field(t("Total doses in the series"), "doses", DOSES),
    field(
      t("Name in Latin capital letters"),
      "standardName",
      { required: false, maxlength: 80 },
      t("Only needed for names in other scripts. Format: FAMILY<<GIVEN"),
    ),
  );
  const wanted = box(t("Issue an EU Digital COVID Certificate instead of a SMART Health Card"), "eu");
  wanted.addEventListener("change", () => {
    more.hidden = more.disabled = !wanted.querySelector(":checked");
  });
  return [wanted, more];
}

/** @param {Session} me @param {Listed} record @param {Typed} typed */
function requestOf(me, record, { text, has }) {
  const eu = {
    hospital: me.organisation(me.person.org),
    country: text("country").toUpperCase(),
    dose: Number(text("dose")),
    doses: Number(text("doses")),
    standardName: text("standardName").toUpperCase() || undefined,
  };
  const of = { title: titleOf(record) };
  return {
    holder: { given: text("given"), family: text("family"), birthDate: text("birthDate") },
    title: oneLine(has("eu") ? t("EU certificate: {title}", of) : t("Health card: {title}", of)),
    facts: text("fact").split(",").map(Number),
    eu: has("eu") ? eu : undefined,
  };
}
