// An insurer's plans. Each is a file that its hospital gets, too; the ledger has only its terms.

import { dayText, today } from "../../../../../sdk/javascript/src/claims/days.js";
import { unlessAbsent } from "../../../../../sdk/javascript/src/health/refusals.js";
import { circlesOf, enter, keepPlan, loadPlans, savePlan, serviceCode } from "../../circles.js";
import { billedMoney, datesOf, serviceName } from "../../claim.js";
import { UNITS_MAX } from "../../claims/bill-form.js";
import { desksOf, memberName } from "../../claims/desks.js";
import { planName } from "../../claims/names.js";
import { filled, h } from "../../dom.js";
import { amount, amountField, button, choice, countField, field, fileField, fileText, form } from "../../forms.js";
import { actions, card, empty, facts, faint, folded, table } from "../../parts.js";
import { authorisations, makePlan, readRequests } from "../../sdk/claims.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Typed } from "../../forms.js" */
/** @import { Paper } from "../../sdk/claims.js" */
/** @import { Session } from "../../session.js" */

const AUTHORISED_DAYS = 90;

/** @param {Session} me */
export async function page(me) {
  await Promise.all([me.learnNames(), me.usesToken()]);
  const plans = me.kept.plans ?? [];
  return {
    title: t("Plans"),
    content: [
      card(
        t("Your plans"),
        planTable(me, plans),
        faint(t("Your account keeps these plans, encrypted. Keep their files too: each colleague imports them once.")),
      ),
      plans.length > 0 && folded(t("Review a prior authorisation request"), answering(me)),
      folded(
        t("Import a plan file"),
        form([fileField(t("Plan file"), "plan")], t("Import"), (typed) =>
          loadPlans(me, typed).then(() => go(t("Plan imported."))),
        ),
      ),
      folded(t("New plan"), making(me)),
    ],
  };
}

/** @param {Session} me @param {Paper[]} plans */
function planTable(me, plans) {
  if (!plans.length)
    return empty("shield", t("No plans yet"), t("Create a plan, or import the file of an existing one."));
  return table(
    t("Plans"),
    [t("Plan"), t("Annual deductible"), t("Coinsurance (%)"), t("Payment method"), t("Plan file")],
    plans.map((it) => [
      planName(me, it),
      billedMoney(it.plan.terms.deductible, it.billed),
      `${it.plan.terms.coinsuranceBps / 100}`,
      it.plan.terms.currency === "CARE" ? "CARE" : t("Bank transfer"),
      button(t("Download"), () => savePlan(it)),
    ]),
  );
}

/** @param {Session} me */
function making(me) {
  const circles = circlesOf(me);
  if (!circles.length)
    return faint([
      t("No hospital is connected yet. Ask your operator to run:"),
      " ",
      h("code", {}, "carecord circle create"),
    ]);
  const fields = [
    choice(
      t("Hospital"),
      "circle",
      circles.map((it) => [it.channel, me.organisation(it.other)]),
    ),
    choice(t("Currency"), "billed", [
      ["USD", "USD"],
      ["EUR", "EUR"],
    ]),
    choice(t("Payment method"), "method", [
      ...(me.kept.usesToken ? [/** @type {[string, string]} */ (["CARE", "CARE"])] : []),
      ["bank", t("Bank transfer")],
    ]),
    countField(t("Coinsurance (%)"), "share", 20, 0, 100),
    amountField(t("Annual deductible"), "deductible", "0"),
    field(
      t("Service that needs prior authorisation (optional)"),
      "code",
      { required: false },
      t("A SNOMED CT code, or another code with its system, such as cpt|99213"),
    ),
    amountField(t("Allowed amount for this service"), "allowed", "0"),
  ];
  return form(fields, t("Create plan"), async (typed) => {
    const wish = { hospital: circles.find((it) => it.channel === typed.text("circle"))?.other ?? "", ...planIn(typed) };
    await kept(me, await makePlan(await enter(me, typed.text("circle")), wish));
  });
}

/** @param {Typed} typed */
function planIn({ text }) {
  const [deductible, allowed] = [text("deductible"), text("allowed")].map((it) => Number(amount(it)));
  if (text("code") && !allowed) throw new Mistake(t("Enter the allowed amount for the service."));
  const service = { allowed, copay: 0, deductible: true, authorisation: true, excluded: false };
  const billed = text("billed") === "EUR" ? "EUR" : "USD";
  return {
    billed,
    terms: /** @type {const} */ ({
      currency: text("method") === "bank" ? billed : "CARE",
      deductible,
      coinsuranceBps: 100 * Number(text("share")),
      unscheduled: "charge",
      filingDays: 365,
    }),
    services: text("code") ? { [serviceCode(text("code"))]: service } : {},
  };
}

/** @param {Session} me @param {Paper} paper */
async function kept(me, paper) {
  savePlan(paper);
  await keepPlan(me, paper);
  go(t("The plan file was downloaded. It is confidential: send it only to the hospital."));
}

/** @param {Session} me */
function answering(me) {
  const asked = h("div", { class: "stack" });
  const read = form([fileField(t("Request file"), "request")], t("Open request"), async (typed) => {
    filled(asked, await Promise.all(readRequests(await fileText(typed, "request")).map((it) => requestOf(me, it))));
  });
  return h("div", { class: "stack" }, read, asked);
}

/** The ledger's details of a request, and the plan that it is for. @param {Session} me @param {string} id */
async function findRequest(me, id) {
  for (const desk of desksOf(me)) {
    const asked = await desk.contract.authorisation(id).catch(unlessAbsent);
    const cover = asked && (await desk.members.list()).find((it) => it.id === asked.enrolment);
    if (!cover) continue;
    const details = (await authorisations(me.person, desk.paper, cover.member)).find(
      (it) => it.authorisation.id === id,
    );
    if (details) return { desk, details };
  }
  throw new Mistake(t("The patient in this request is not in any of your plans. Import the latest plan file."));
}

/** @param {Session} me @param {ReturnType<typeof readRequests>[0]} request */
async function requestOf(me, request) {
  const { desk, details } = await findRequest(me, request.asked.authorisation.id);
  const answer = (/** @type {"permit" | "deny"} */ decision, limits = {}) =>
    desk.answer(request, decision, limits).then(() => go(t("Your decision was recorded.")));
  const until = details.until ?? Math.max(details.from ?? 0, today(me.person)) + AUTHORISED_DAYS;
  const fields = [
    field(t("Authorised until"), "until", { type: "date", value: dayText(until) }),
    countField(t("Number of units"), "units", details.units ?? 1, 1, UNITS_MAX),
  ];
  return [
    facts([
      [t("Patient"), await memberName(me, desk.paper.plan.id, details.patient)],
      [t("Service"), serviceName(request.code)],
      [t("First day"), datesOf(details.from)],
    ]),
    form(fields, t("Authorise service"), ({ text }) =>
      answer("permit", { until: text("until"), units: Number(text("units")) }),
    ),
    actions(button(t("Deny"), () => answer("deny"))),
  ];
}
