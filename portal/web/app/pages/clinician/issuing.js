// Beside a vaccination or a result: an issuer makes a passport of it.

import { oneLine, titleOf } from "../../chart.js";
import { h } from "../../dom.js";
import { dateOf, nameOf } from "../../fhir.js";
import { box, button, choice, field, form } from "../../forms.js";
import { actions, faint, folded } from "../../parts.js";
import { certifiable, isForEu, issuePassport, issuerOf, revokePassportsOf } from "../../sdk/passports.js";
import { jsonIn, savedText } from "../../sdk.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";

/** @import { Typed } from "../../forms.js" */
/** @import { Bytes, Json, Listed } from "../../sdk.js" */
/** @import { Session } from "../../session.js" */

const DOSES = { type: "number", min: 1, max: 9, required: false };

/** @param {Session} me @param {Listed} record @param {Bytes} content */
export async function issuing(me, record, content) {
  const { facts, holder } = certifiable(jsonIn(savedText(content)), me.now());
  const issuer = facts.length && record.author !== record.owner && (await issuerOf(me.person));
  if (!issuer) return undefined;
  const fields = [
    faint(t("You sign for your hospital that this is true of the person whose papers you have seen.")),
    field(t("Given names"), "given", { value: holder?.given, maxlength: 80, dir: "auto", required: false }),
    field(t("Family name"), "family", { value: holder?.family, maxlength: 80, dir: "auto" }),
    field(t("Date of birth"), "birthDate", { type: "date", value: holder?.birthDate }),
    choice(t("Of what"), "fact", factsToChoose(facts)),
    facts.some(isForEu) && euFields(),
  ];
  const issue = async (/** @type {Typed} */ typed) => {
    await issuePassport(me.person, record.id, { ...wishOf(me, record, typed), portal: me.portal });
    go(t("The passport is among the patient's records."), `#/patient/${record.owner}`);
  };
  const revoke = button(
    t("Revoke its passports"),
    () =>
      revokePassportsOf(me.person, record.id).then(() =>
        go(t("If you have made any of this record, they count no more.")),
      ),
    {
      sure: t("Revoke all passports that you have made of this record?"),
    },
  );
  return folded(
    t("Passport"),
    h(
      "div",
      { class: "stack" },
      issuer.standing === "active" && form(fields, t("Issue the passport"), issue),
      actions(revoke),
    ),
  );
}

/** @param {Json[]} facts @returns {[string, string][]} */
function factsToChoose(facts) {
  const each = facts.map((it, at) => /** @type {[string, string]} */ ([`${at}`, `${nameOf(it)}, ${dateOf(it)}`]));
  const vaccinations = facts.flatMap((it, at) => (it.resourceType === "Immunization" ? at : []));
  return vaccinations.length > 1 ? [[`${vaccinations}`, t("All vaccinations")], ...each] : each;
}

function euFields() {
  const more = h(
    "fieldset",
    { class: "stack", disabled: true, hidden: true },
    h("legend", {}, t("For the EU certificate")),
    field(t("Country"), "country", { maxlength: 2, pattern: "[A-Za-z]{2}" }, t("Two letters, such as DE")),
    field(t("Which dose, unless the record says"), "dose", DOSES),
    field(t("Of how many"), "doses", DOSES),
    field(
      t("The name in Latin capitals"),
      "standardName",
      { required: false, maxlength: 80 },
      t("Only if it is in another script: FAMILY<<GIVEN"),
    ),
  );
  const wanted = box(t("An EU certificate, in place of a SMART Health Card"), "eu");
  wanted.addEventListener("change", () => {
    more.hidden = more.disabled = !wanted.querySelector(":checked");
  });
  return [wanted, more];
}

/** @param {Session} me @param {Listed} record @param {Typed} typed */
function wishOf(me, record, { text, has }) {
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
