// A clinician bills a patient's insurer for one service. A hospital's own system hands in FHIR by `carecord claim submit`.

import { savedStatements, statementForm, statementOf } from "../../bills/statements.js";
import { loadPlans, planName, serviceCode } from "../../circles.js";
import { stateOf } from "../../claim.js";
import { amount, amountField, choice, field, fileField, fileText, form } from "../../forms.js";
import { longTable } from "../../long-table.js";
import { card, download, empty, faint, folded } from "../../parts.js";
import { askAuthorisation, atPlan, handIn, readRequests } from "../../sdk/claims.js";
import { all } from "../../sdk.js";
import { go } from "../../shell.js";
import { moment, money, t } from "../../texts.js";

/** @import { Typed } from "../../forms.js" */
/** @import { Paper } from "../../sdk/claims.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me @param {string} patient */
export async function page(me, patient) {
  // Amounts are typed in hundredths.
  const plans = (me.kept.plans ?? []).filter((it) => Object.hasOwn(it.members, patient) && (it.decimals ?? 2) === 2);
  const loading = form([fileField(t("Plan file"), "plan")], t("Import"), (typed) =>
    loadPlans(me, typed).then(() => go()),
  );
  return {
    title: t("Billing: {name}", { name: me.nameOf(patient) }),
    wide: true,
    content: plans.length
      ? [
          card(t("New claim"), claiming(me, patient, plans)),
          await claimCards(me, await handedIn(me, patient, plans)),
          folded(t("Request prior authorisation"), asking(me, patient, plans)),
          folded(t("Import a plan file"), loading),
        ]
      : [
          card(
            t("Import a plan file"),
            faint(t("This patient is not in any plan on this device. Ask their insurer for the latest plan file.")),
            loading,
          ),
        ],
  };
}

/** @param {Session} me @param {import("../../model.js").Claim[]} claims */
async function claimCards(me, claims) {
  if (!claims.length)
    return card(
      t("Claims"),
      empty("bill", t("No claims yet"), t("Claims that you submit for this patient appear here.")),
    );
  const saved = await savedStatements(me);
  const headings = [t("Submitted"), t("Status"), t("Billed"), t("Insurer's share"), t("Patient's share")];
  const list = longTable(t("Claims"), headings, claims, (claim) => {
    const known = statementOf(saved, claim);
    const parts = /** @type {const} */ (["submitted", "insurer", "patient"]);
    return [
      moment(claim.submitted),
      stateOf(claim, known),
      ...parts.map((it) => (known ? money(known.totals[it], known.currency) : faint(t("Not known")))),
    ];
  });
  const note = t(
    "A processed claim may have been denied. Add the insurer's statement to see the result. Payments appear in your balance.",
  );
  return [card(t("Claims"), list, faint(note)), statementForm(me, claims)];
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
  field(t("Service"), "code", {}, t("A SNOMED CT code, or system|code")),
];

/** @param {Session} me @param {string} patient @param {Paper[]} plans */
function claiming(me, patient, plans) {
  const fields = [
    serviceFields(me, plans),
    field(t("Date of service"), "day", { type: "date", value: new Date(1000 * me.now()).toISOString().slice(0, 10) }),
    amountField(t("Amount"), "charge"),
    fileField(t("Prior authorisation request (optional)"), "request", false),
  ];
  return form(fields, t("Submit claim"), async (typed) => {
    const items = [{ code: serviceCode(typed.text("code")), charge: Number(amount(typed.text("charge"))) }];
    const requests = typed.file("request") && readRequests(await fileText(typed, "request"));
    await handIn(me.person, plans[Number(typed.text("which"))], patient, { day: typed.text("day"), items, requests });
    go(t("Claim submitted."));
  });
}

/** @param {Session} me @param {string} patient @param {Paper[]} plans */
const asking = (me, patient, plans) =>
  form(serviceFields(me, plans), t("Create request"), async (/** @type {Typed} */ { text }) => {
    const request = await askAuthorisation(me.person, plans[Number(text("which"))], patient, serviceCode(text("code")));
    download(`request-${request.asked.authorisation.id.slice(0, 8)}.json`, JSON.stringify(request, null, 2));
    go(t("The request was downloaded. Send it to the insurer, and attach it to the claim later."));
  });
