// An insurer's plans. Each is a file that its hospital gets, too; the ledger has only its terms.

import { circlesOf, enter, keepPlan, loadPlans, planName, savePlan, serviceCode } from "../../circles.js";
import { deskOf, serviceName } from "../../claim.js";
import { filled, h } from "../../dom.js";
import {
  amount,
  amountField,
  button,
  choice,
  countField,
  field,
  fileField,
  fileText,
  form,
  personNumber,
} from "../../forms.js";
import { actions, card, facts, faint, folded, row, rows } from "../../parts.js";
import { enroll, makePlan, readRequests } from "../../sdk/claims.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Typed } from "../../forms.js" */
/** @import { Paper } from "../../sdk/claims.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me */
export async function page(me) {
  await me.learnNames();
  const plans = me.kept.plans ?? [];
  const planRow = (/** @type {Paper} */ it) =>
    row(
      h("strong", {}, planName(me, it)),
      [t("members: {count}", { count: Object.keys(it.members).length })],
      button(t("Save as a file"), () => savePlan(it)),
    );
  return {
    title: t("Plans"),
    content: [
      card(
        t("On this device"),
        rows(plans, planRow, t("There are none.")),
        faint(t("Keep each plan's newest file: without it no claim is decided.")),
      ),
      plans.length > 0 && [
        folded(t("Enrol a patient"), enrolling(me, plans)),
        folded(t("Answer a hospital's request"), answering(me, plans)),
      ],
      folded(
        t("Load a plan's file"),
        form([fileField(t("The plan's file"), "plan")], t("Load"), (typed) =>
          loadPlans(me, typed).then(() => go(t("Done."))),
        ),
      ),
      folded(t("Make a plan"), making(me)),
    ],
  };
}

/** @param {Session} me */
function making(me) {
  const circles = circlesOf(me);
  if (!circles.length)
    return faint([
      t("Your operator first makes a circle with the hospital:"),
      " ",
      h("code", {}, "carecord circle create"),
    ]);
  const fields = [
    choice(
      t("Hospital"),
      "circle",
      circles.map((it) => [it.channel, me.organisation(it.other)]),
    ),
    countField(t("The patient's share, in percent"), "share", 20, 0, 100),
    amountField(t("What a patient pays first each year"), "deductible", "0"),
    field(
      t("A service that needs your yes beforehand"),
      "code",
      { required: false },
      t("Its number in SNOMED CT, or system|code"),
    ),
    amountField(t("The most that is allowed for it"), "allowed", "0"),
  ];
  return form(fields, t("Make the plan"), async (typed) => {
    const wish = { hospital: circles.find((it) => it.channel === typed.text("circle"))?.other ?? "", ...planIn(typed) };
    await kept(me, await makePlan(await enter(me, typed.text("circle")), wish));
  });
}

/** @param {Typed} typed */
function planIn({ text }) {
  const [deductible, allowed] = [text("deductible"), text("allowed")].map((it) => Number(amount(it)));
  if (text("code") && !allowed) throw new Mistake(t("Say what is allowed for the service."));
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
    field(
      t("Their number"),
      "id",
      {},
      t("They allow it first, under Sharing and Insurance. The cover lasts a year from today."),
    ),
  ];
  const unknown = new Mistake(t("Nobody with this number has allowed it yet, under Sharing and Insurance."));
  return form(fields, t("Enrol"), ({ text }) =>
    enroll(me.person, plans[Number(text("which"))], personNumber(text("id"))).then(
      (paper) => kept(me, paper),
      (error) => Promise.reject(error.code === "CR-CC-030" ? unknown : error),
    ),
  );
}

/** @param {Session} me @param {Paper} paper */
async function kept(me, paper) {
  savePlan(paper);
  await keepPlan(me, paper);
  go(t("The plan's file is saved. Send it to the hospital, and to nobody else."));
}

/** @param {Session} me @param {Paper[]} plans */
function answering(me, plans) {
  const asked = h("div", { class: "stack" });
  const read = form([fileField(t("The request's file"), "request")], t("Read it"), async (typed) => {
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
  if (!member || !desk) throw new Mistake(t("The request is for no member of the plans on this device."));
  const answer = (/** @type {"permit" | "deny"} */ decision) => () =>
    desk.answer(request, decision).then(() => go(t("Done.")));
  return [
    facts([
      [t("Patient"), me.nameOf(member.member)],
      [t("Service"), serviceName(request.code)],
    ]),
    actions(button(t("Authorise for 90 days"), answer("permit"), { main: true }), button(t("Refuse"), answer("deny"))),
  ];
}
