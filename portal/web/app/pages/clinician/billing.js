// A clinician bills a patient's insurer. A hospital's own system submits FHIR with `carecord claim submit`.

import { unlessAbsent } from "../../../../../sdk/javascript/src/health/refusals.js";
import { loadPlans, serviceCode } from "../../circles.js";
import { datesOf } from "../../claim.js";
import { billFields, UNITS_MAX } from "../../claims/bill-form.js";
import { claimCells } from "../../claims/cells.js";
import { benefitFacts } from "../../claims/explanation.js";
import { submit } from "../../claims/filing.js";
import { planName } from "../../claims/names.js";
import { h } from "../../dom.js";
import { explained } from "../../explained.js";
import { choice, countField, field, fileField, fileText, form } from "../../forms.js";
import { longTable } from "../../long-table.js";
import { card, download, empty, faint, folded } from "../../parts.js";
import { askAuthorisation, atPlan, eligibility, listClaims, readRequests } from "../../sdk/claims.js";
import { go } from "../../shell.js";
import { isoDay, t } from "../../texts.js";

/** @import { ClaimEntry } from "../../model.js" */
/** @import { Paper } from "../../sdk/claims.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me @param {string} patient @param {string} [chosen] a plan's id */
export async function page(me, patient, chosen) {
  const known = await Promise.all((me.kept.plans ?? []).map((it) => underPlan(me, it, patient)));
  const plans = known.filter((it) => it.covers.length || it.entries.length);
  const plan =
    plans.find((it) => it.paper.plan.id === chosen) ??
    plans.find((it) => it.benefits?.plan?.id === it.paper.plan.id) ??
    plans[0];
  const loading = form([fileField(t("Plan file"), "plan")], t("Import"), (typed) =>
    loadPlans(me, typed).then(() => go()),
  );
  const missing = t("This patient is not in any of your plans. Ask their insurer for the latest plan file.");
  const entries = plans.flatMap(({ paper, entries }) => entries.map((it) => ({ ...it, paper })));
  return {
    title: t("Billing: {name}", { name: me.nameOf(patient) }),
    wide: true,
    content: plan
      ? [
          plan.benefits && card(t("Insurance cover"), benefitFacts(me, plan.benefits)),
          card(
            t("Claims"),
            claimTable(
              me,
              entries.sort((a, b) => b.receivedMicros - a.receivedMicros),
            ),
          ),
          card(
            t("New claim"),
            plans.length > 1 && switching(me, patient, plans, plan.paper),
            claiming(me, patient, plan.paper),
          ),
          folded(t("Request prior authorisation"), asking(me, patient, plan.paper)),
          folded(t("Import a plan file"), loading),
        ]
      : [card(t("Import a plan file"), faint(missing), loading)],
  };
}

/** @param {Session} me @param {Paper} paper @param {string} patient */
async function underPlan(me, paper, patient) {
  const [there, plan] = [atPlan(me.person, paper), paper.plan.id];
  const [all = [], entries] = await Promise.all([
    there.contracts.claims.coverage(patient).catch(unlessAbsent),
    listClaims(there, { plan, patient }),
  ]);
  const covers = all.filter((it) => it.plan === plan);
  return { paper, covers, entries, benefits: covers.length ? await eligibility(me.person, paper, patient) : undefined };
}

/** @param {Session} me @param {(ClaimEntry & { paper: Paper })[]} entries */
function claimTable(me, entries) {
  if (!entries.length)
    return empty("bill", t("No claims yet"), t("Claims that you submit for this patient appear here."));
  const headings = [t("Claim"), t("Status"), t("Billed"), t("Insurer's share"), t("Patient's share")];
  return longTable(t("Claims"), headings, entries, (entry) => {
    const { name, status, amount } = claimCells(me, entry, entry.paper);
    return [name, status, amount("submitted"), amount("insurer"), amount("patient")];
  });
}

/** @param {Session} me @param {string} patient @param {Awaited<ReturnType<typeof underPlan>>[]} plans @param {Paper} current */
function switching(me, patient, plans, current) {
  /** @type {[string, string][]} */
  const options = plans.map(({ paper, covers }) => [
    paper.plan.id,
    [planName(me, paper), ...covers.map((it) => datesOf(it.from, it.until))].join(" · "),
  ]);
  const select = form([choice(t("Plan"), "which", options, current.plan.id)], t("Use this plan"), ({ text }) =>
    go(undefined, `#/billing/${patient}/${text("which")}`),
  );
  return [
    faint(options.find(([id]) => id === current.plan.id)?.[1]),
    h("details", {}, h("summary", {}, t("Use another plan")), select),
  ];
}

/** @param {Session} me @param {string} patient @param {Paper} paper */
function claiming(me, patient, paper) {
  const { fields, read } = billFields(me, paper);
  const number = field(
    t("Claim number (optional)"),
    "number",
    { required: false },
    t("Reusing a number replaces that claim."),
  );
  const request = h(
    "details",
    {},
    h("summary", {}, t("Attach an older prior authorisation")),
    field(
      t("Request file"),
      "request",
      { type: "file", required: false },
      t("Needed only for requests that an earlier version of Carecord created."),
    ),
  );
  const noConsent = explained("CR-CC-030", t("The patient must first give the insurer access on their Bills page."));
  return form([number, fields, request], t("Submit claim"), async (typed) => {
    const requests = typed.file("request") && readRequests(await fileText(typed, "request"));
    await submit(me, paper, patient, { ...read(typed), number: typed.text("number") || undefined, requests }).catch(
      noConsent,
    );
  });
}

/** @param {Session} me @param {string} patient @param {Paper} paper */
function asking(me, patient, paper) {
  const fields = [
    field(t("Service code"), "code", {}, t("A SNOMED CT code, or another code with its system, such as cpt|99213")),
    field(t("First day"), "from", { type: "date", value: isoDay(me.now()) }),
    countField(t("Number of units"), "units", 1, 1, UNITS_MAX),
  ];
  return form(fields, t("Create request"), async ({ text }) => {
    const limits = { from: text("from"), units: Number(text("units")) };
    const request = await askAuthorisation(me.person, paper, patient, serviceCode(text("code")), limits);
    download(`request-${request.asked.authorisation.id.slice(0, 8)}.json`, JSON.stringify(request, null, 2));
    go(t("The request was downloaded. Send it to the insurer."));
  });
}
