// A clinician bills a patient's insurer for one service. A hospital's own system hands in FHIR by `carecord claim submit`.

import { loadPlans, planName, serviceCode } from "../../circles.js";
import { claimName, stateOf } from "../../claim.js";
import { amount, amountField, choice, field, fileField, fileText, form } from "../../forms.js";
import { card, download, faint, folded, row, rows } from "../../parts.js";
import { askAuthorisation, atPlan, handIn, readRequests } from "../../sdk/claims.js";
import { all } from "../../sdk.js";
import { go } from "../../shell.js";
import { moment, t } from "../../texts.js";

/** @import { Typed } from "../../forms.js" */
/** @import { Paper } from "../../sdk/claims.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me @param {string} patient */
export async function page(me, patient) {
  // Amounts are typed in hundredths.
  const plans = (me.kept.plans ?? []).filter((it) => Object.hasOwn(it.members, patient) && (it.decimals ?? 2) === 2);
  const loading = form([fileField(t("The plan's file"), "plan")], t("Load"), (typed) =>
    loadPlans(me, typed).then(() => go()),
  );
  return {
    title: t("Billing: {name}", { name: me.nameOf(patient) }),
    content: plans.length
      ? [
          card(t("Hand in a claim"), claiming(me, patient, plans)),
          card(
            t("Claims"),
            rows(
              await handedIn(me, patient, plans),
              (it) => row(claimName(it), [moment(it.submitted)], stateOf(it)),
              t("There are none."),
            ),
          ),
          folded(t("Ask the insurer first"), asking(me, patient, plans)),
          folded(t("Load a plan's file"), loading),
        ]
      : [
          card(
            t("Load a plan's file"),
            faint(t("No plan on this device has this patient. Their insurer sends you the file.")),
            loading,
          ),
        ],
  };
}

/** The newest first. @param {Session} me @param {string} patient @param {Paper[]} plans */
async function handedIn(me, patient, plans) {
  const lists = plans.map(async (paper) =>
    (await all(atPlan(me.person, paper).contracts.claims.statement)).filter(
      (it) => it.patient === patient && it.plan === paper.plan.id,
    ),
  );
  return (await Promise.all(lists)).flat().sort((a, b) => b.submitted - a.submitted);
}

/** @param {Session} me @param {Paper[]} plans */
const serviceFields = (me, plans) => [
  choice(
    t("Plan"),
    "which",
    plans.map((it, at) => [`${at}`, planName(me, it)]),
  ),
  field(t("Service"), "code", {}, t("Its number in SNOMED CT, or system|code")),
];

/** @param {Session} me @param {string} patient @param {Paper[]} plans */
function claiming(me, patient, plans) {
  const fields = [
    serviceFields(me, plans),
    field(t("Date"), "day", { type: "date", value: new Date(1000 * me.now()).toISOString().slice(0, 10) }),
    amountField(t("Amount"), "charge"),
    fileField(t("The request's file, if you asked first"), "request", false),
  ];
  return form(fields, t("Hand it in"), async (typed) => {
    const items = [{ code: serviceCode(typed.text("code")), charge: Number(amount(typed.text("charge"))) }];
    const requests = typed.file("request") && readRequests(await fileText(typed, "request"));
    await handIn(me.person, plans[Number(typed.text("which"))], patient, { day: typed.text("day"), items, requests });
    go(t("The insurer has the claim."));
  });
}

/** @param {Session} me @param {string} patient @param {Paper[]} plans */
const asking = (me, patient, plans) =>
  form(serviceFields(me, plans), t("Ask"), async (/** @type {Typed} */ { text }) => {
    const request = await askAuthorisation(me.person, plans[Number(text("which"))], patient, serviceCode(text("code")));
    download(`request-${request.asked.authorisation.id.slice(0, 8)}.json`, JSON.stringify(request, null, 2));
    go(t("The request's file is saved. Send it to the insurer, and keep it for the claim."));
  });
