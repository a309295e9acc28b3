// An insurer's plans. Each is a file that its hospital gets, too; the ledger has only its terms.

import { circlesOf, enter, keepPlan, loadPlans, planName, savePlan, serviceCode } from "../../circles.js";
import { deskOf, serviceName } from "../../claim.js";
import { filled, h } from "../../dom.js";
import { explained } from "../../explained.js";
import { amount, amountField, button, choice, countField, field, fileField, fileText, form } from "../../forms.js";
import { patientField, patientFrom } from "../../identity/patient-field.js";
import { actions, card, empty, facts, faint, folded, table } from "../../parts.js";
import { enroll, makePlan, readRequests } from "../../sdk/claims.js";
import { go } from "../../shell.js";
import { money, t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Typed } from "../../forms.js" */
/** @import { Paper } from "../../sdk/claims.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me */
export async function page(me) {
  await me.learnNames();
  const plans = me.kept.plans ?? [];
  return {
    title: t("Plans"),
    content: [
      card(
        t("On this device"),
        planTable(me, plans),
        faint(t("Keep the latest file of each plan. You need it to process claims.")),
      ),
      plans.length > 0 && [
        folded(t("Enrol a patient"), enrolling(me, plans)),
        folded(t("Review a prior authorisation request"), answering(me, plans)),
      ],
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
    return empty("shield", t("No plans on this device"), t("Create a plan, or import the file of an existing one."));
  return table(
    t("Plans"),
    [t("Plan"), t("Annual deductible"), t("Coinsurance (%)"), t("Members"), t("Plan file")],
    plans.map((it) => [
      planName(me, it),
      money(it.plan.terms.deductible, it.plan.terms.currency),
      `${it.plan.terms.coinsuranceBps / 100}`,
      `${Object.keys(it.members).length}`,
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
    countField(t("Coinsurance (%)"), "share", 20, 0, 100),
    amountField(t("Annual deductible"), "deductible", "0"),
    field(
      t("Service that needs prior authorisation (optional)"),
      "code",
      { required: false },
      t("A SNOMED CT code, or system|code"),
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
  return {
    terms: /** @type {const} */ ({
      currency: "CARE",
      deductible,
      coinsuranceBps: 100 * Number(text("share")),
      unscheduled: "charge",
      filingDays: 365,
    }),
    services: text("code") ? { [serviceCode(text("code"))]: service } : {},
  };
}

/** @param {Session} me @param {Paper[]} plans */
function enrolling(me, plans) {
  const fields = [
    choice(
      t("Plan"),
      "which",
      plans.map((it, at) => [`${at}`, planName(me, it)]),
    ),
    patientField(me, t("Patient"), "id"),
    faint(t("The patient must first give you access on their Bills page. Cover lasts one year from today.")),
  ];
  const unknown = explained(
    "CR-CC-030",
    t("This patient has not given you access yet. They can do so on their Bills page."),
  );
  return form(fields, t("Enrol"), async ({ text }) =>
    enroll(me.person, plans[Number(text("which"))], await patientFrom(me, text("id"))).then(
      (paper) => kept(me, paper),
      unknown,
    ),
  );
}

/** @param {Session} me @param {Paper} paper */
async function kept(me, paper) {
  savePlan(paper);
  await keepPlan(me, paper);
  go(t("The plan file was downloaded. It is confidential: send it only to the hospital."));
}

/** @param {Session} me @param {Paper[]} plans */
function answering(me, plans) {
  const asked = h("div", { class: "stack" });
  const read = form([fileField(t("Request file"), "request")], t("Open request"), async (typed) => {
    filled(
      asked,
      readRequests(await fileText(typed, "request")).map((it) => requestOf(me, plans, it)),
    );
  });
  return h("div", { class: "stack" }, read, asked);
}

/** @param {Session} me @param {Paper[]} plans @param {ReturnType<typeof readRequests>[0]} request */
function requestOf(me, plans, request) {
  const { enrolment } = request.asked.authorisation;
  const member = plans
    .flatMap((it) => Object.values(it.members))
    .find((it) => it.enrolment.id === enrolment)?.enrolment;
  const desk = member && deskOf(me, member.plan);
  if (!member || !desk)
    throw new Mistake(t("The patient in this request is not in any plan on this device. Import the latest plan file."));
  const answer = (/** @type {"permit" | "deny"} */ decision) => () =>
    desk.answer(request, decision).then(() => go(t("Your decision was recorded.")));
  return [
    facts([
      [t("Patient"), me.nameOf(member.member)],
      [t("Service"), serviceName(request.code)],
    ]),
    actions(button(t("Authorise for 90 days"), answer("permit"), { main: true }), button(t("Deny"), answer("deny"))),
  ];
}
