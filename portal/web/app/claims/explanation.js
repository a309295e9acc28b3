// A claim's lines, history and benefits. The patient, the hospital and the insurer see the same figures.

import { billedMoney, dateOf, datesOf, isSettled, reasonsText, STATES, serviceDates, stateOf } from "../claim.js";
import { h } from "../dom.js";
import { callout, card, facts, faint, row, rows, table } from "../parts.js";
import { moment, t } from "../texts.js";

/** @import { Child } from "../dom.js" */
/** @import { Benefits, ClaimAmounts, ClaimEntry, ClaimExplanation, DeskBenefits, StatedLine } from "../model.js" */
/** @import { Session } from "../session.js" */

/** @param {Session} me @param {ClaimEntry} entry @param {ClaimExplanation} [explanation] */
export function claimFacts(me, entry, explanation) {
  const { claim, payee, version } = entry;
  const amount = (/** @type {"paid" | "overpaid"} */ part) =>
    explanation && billedMoney(explanation[part], explanation.currency);
  const details = facts([
    [t("Status"), stateOf(entry, explanation)],
    [t("Reason"), explanation?.reason],
    [t("Patient"), me.role !== "patient" && me.nameOf(claim.patient)],
    [t("Clinician"), `${me.nameOf(claim.practitioner)} · ${me.organisation(claim.provider)}`],
    [t("Date of service"), explanation && serviceDates(explanation)],
    [t("Submitted"), moment(claim.submitted)],
    [t("Version"), version > 1 && `${version}`],
    [t("Payee"), payee !== claim.practitioner && me.nameOf(payee)],
    [t("Insurer paid"), explanation?.paid === 0 ? t("Nothing so far") : amount("paid")],
  ]);
  const overpaid = Boolean(explanation?.overpaid) && amount("overpaid");
  return [
    overpaid &&
      callout(
        "warn",
        t("The insurer has overpaid {amount}. This is deducted from its next payment.", { amount: overpaid }),
      ),
    h("div", { class: "card" }, details),
  ];
}

/** @param {ClaimExplanation} explanation @param {{ names?: string[], isOwn?: boolean, isPreview?: boolean, stated?: StatedLine[] }} how */
export function lineTable(explanation, { names = [], isOwn, isPreview, stated = [] }) {
  const { lines, totals, currency, decided, entry } = explanation;
  const hasShares = decided && (isPreview || !entry.waiting);
  /** @type {[keyof ClaimAmounts, string][]} */
  const all = [
    ["submitted", t("Billed")],
    ["insurer", isOwn && isSettled(entry) ? t("Insurer paid") : t("Insurer's share")],
    ["otherPayer", t("Other insurer paid")],
    ["writeOff", t("Written off")],
    ["patient", isOwn ? t("You owe") : t("Patient's share")],
  ];
  const columns = hasShares ? all.filter(([part]) => part !== "otherPayer" || totals.otherPayer) : all.slice(0, 1);
  const cells = (/** @type {ClaimAmounts} */ amounts) => columns.map(([part]) => billedMoney(amounts[part], currency));
  const described = lines.map((line, at) => [
    h("strong", {}, names[at] ?? t("Service {number}", { number: at + 1 })),
    h("small", {}, datesOf(line.from, line.until), line.units > 1 && ` · ${t("{count} units", { count: line.units })}`),
  ]);
  const why = (/** @type {Child} */ cell) => (hasShares ? [cell] : []);
  const shown = table(
    t("Services"),
    [t("Service"), ...columns.map(([, heading]) => heading), ...(hasShares ? [t("Why")] : [])],
    [
      ...lines.map((line, at) => [
        described[at],
        ...cells(line.amounts),
        ...why(stated[at] ? statedReasons(stated[at], currency) : reasonsOf(line, currency)),
      ]),
      [t("Total"), ...cells(totals)].map((it) => h("strong", {}, it)),
    ],
  );
  return h("div", { class: "long-table claim-lines" }, shown);
}

/** @param {ClaimExplanation["lines"][0]} line @param {string} currency */
const reasonsOf = ({ reasons, amounts }, currency) =>
  reasons.map((it) => {
    const hasAmount = it === "copay" || it === "deductible" || it === "coinsurance";
    return h("div", { "data-reason": it }, reasonsText([it]), hasAmount && `: ${billedMoney(amounts[it], currency)}`);
  });

/** X12's reason codes for the parts of a member's share. @type {Record<string, "deductible" | "coinsurance" | "copay">} */
const COST_SHARING = { "PR-1": "deductible", "PR-2": "coinsurance", "PR-3": "copay" };

/** What the insurer's own system has said, with the codes that its staff will ask for. @param {StatedLine} line @param {string} currency */
function statedReasons({ adjustments, remarks }, currency) {
  const parts = adjustments.map(({ group, reason, amount }) => {
    const values = { code: `${group}-${reason}`, amount: billedMoney(amount, currency) };
    const known = COST_SHARING[values.code];
    if (known) return `${reasonsText([known])}: ${values.amount}`;
    return group === "PR"
      ? t("Owed by the patient: {amount} (insurer's reason {code})", values)
      : t("Not owed by the patient: {amount} (insurer's reason {code})", values);
  });
  const all = [...parts, ...remarks.map((code) => t("Insurer's remark {code}", { code }))];
  return (all.length ? all : [reasonsText(["covered"])]).map((text) => h("div", {}, text));
}

/** @param {Session} me @param {ClaimExplanation} explanation */
export function historyCard(me, { history, settlements, currency }) {
  const steps = history.map(({ state, version, at, reason }) => {
    const filed = version > 1 ? t("Corrected") : t("Submitted");
    return { at, title: state === "submitted" ? filed : STATES[state], reason };
  });
  const payments = settlements
    .filter((it) => it.amount)
    .map(({ amount, payee, at }) => {
      const values = { amount: billedMoney(Math.abs(amount), currency), name: me.nameOf(payee) };
      const title = amount > 0 ? t("{amount} paid to {name}", values) : t("{amount} reclaimed from {name}", values);
      return { at: at ?? 0, title, reason: undefined };
    });
  const events = [...steps, ...payments].sort((a, b) => a.at - b.at);
  return (
    events.length > 0 &&
    card(
      t("Claim history"),
      rows(events, (it) => row(it.title, [it.at > 0 && moment(it.at), it.reason]), ""),
    )
  );
}

/** @param {Session} me @param {Benefits & { external?: DeskBenefits }} benefits */
export function benefitFacts(me, benefits) {
  const { plan, enrolment, elsewhereAsOf } = benefits;
  if (!plan || !enrolment) return faint(t("No insurance cover is recorded for today."));
  const { terms } = plan;
  const amount = (/** @type {number} */ minor) => billedMoney(minor, benefits.currency ?? terms.currency);
  const left = (/** @type {number | null | undefined} */ rest, /** @type {number} */ total) =>
    typeof rest === "number"
      ? t("{left} of {total} remaining", { left: amount(rest), total: amount(total) })
      : t("{total}, remaining amount not known", { total: amount(total) });
  /** @type {[string, Child][]} */
  const cover = [
    [t("Insurer"), me.organisation(plan.insurer)],
    [t("Current period ends"), dateOf(enrolment.until)],
    [t("Benefit year"), datesOf(benefits.yearStart, benefits.yearEnd)],
  ];
  if (benefits.external) return statedBenefits(cover, benefits.external, amount);
  return [
    facts([
      ...cover,
      [t("Deductible"), terms.deductible ? left(benefits.deductibleLeft, terms.deductible) : t("No deductible")],
      [t("Coinsurance"), t("{percent}% of the allowed amount", { percent: terms.coinsuranceBps / 100 })],
      [
        t("Out-of-pocket maximum"),
        typeof terms.outOfPocketMax === "number" && left(benefits.outOfPocketLeft, terms.outOfPocketMax),
      ],
    ]),
    !benefits.inNetwork && faint(t("This hospital is out of network, so other terms apply.")),
    elsewhereAsOf ? faint(t("Includes other hospitals as of {moment}.", { moment: moment(elsewhereAsOf) })) : undefined,
  ];
}

/** @param {[string, Child][]} cover @param {DeskBenefits} desk @param {(minor: number) => string} amount */
function statedBenefits(cover, { benefits, stated }, amount) {
  const { services = [], deductibleLeft, outOfPocketLeft } = benefits ?? {};
  /** @type {[string, Child][]} */
  const costs = services.map(({ name, sharing }) => {
    if (!sharing) return [name ?? "", t("Not covered")];
    const values = { copay: amount(sharing.copay), percent: sharing.coinsuranceBps / 100 };
    const cost = sharing.deductible
      ? t("Copay {copay}, the deductible, and {percent}% of the rest", values)
      : t("Copay {copay}, and {percent}% of the rest", values);
    return [name ?? "", cost];
  });
  return [
    facts([
      ...cover,
      [t("Deductible remaining"), typeof deductibleLeft === "number" && amount(deductibleLeft)],
      [t("Out-of-pocket remaining"), typeof outOfPocketLeft === "number" && amount(outOfPocketLeft)],
      ...costs,
    ]),
    faint(
      stated
        ? t("As stated by the insurer on {moment}. Ask the insurer about anything that is not shown.", {
            moment: moment(stated),
          })
        : t("The costs under this plan are not available here. Ask the insurer for them."),
    ),
  ];
}
