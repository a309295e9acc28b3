// Proposals to set up the token or to issue some. A registrar of another organisation approves the proposal's file.

import { filled, h } from "../../dom.js";
import { amount, amountField, button, choice, fileField, fileText, form } from "../../forms.js";
import { accountIn } from "../../identity/matching.js";
import { patientField, patientFrom } from "../../identity/patient-field.js";
import { actions, callout, download, folded } from "../../parts.js";
import { jsonIn, object, randomId } from "../../sdk.js";
import { go, notice } from "../../shell.js";
import { money, t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { NewMoney, NewSettings } from "../../model.js" */
/** @import { Session } from "../../session.js" */
/** @typedef {{ rules: NewSettings } | { money: NewMoney }} Proposal as in the files of `carecord money` */

/** @param {Session} me */
export async function fundingForms(me) {
  const isSetUp = await me.usesToken();
  return [
    isSetUp ? folded(t("Issue funds"), issuing(me)) : folded(t("Set up payments"), settingUp(me)),
    folded(t("Review a proposal"), reviewing(me)),
  ];
}

/** @param {Session} me */
const settingUp = (me) =>
  form([amountField(t("Maximum supply (CARE)"), "cap", "10000000")], t("Create proposal"), ({ text }) =>
    propose(me, {
      rules: { id: randomId(), network: randomId(), careCap: amount(text("cap")), creditCap: amount(text("cap")) },
    }),
  );

/** @param {Session} me */
function issuing(me) {
  const staff = ["practitioner", "insurer", "researcher"].flatMap((role) => me.staff(role));
  const recipient = choice(t("Recipient"), "staff", [["", t("A patient or another account")], ...staff]);
  const account = patientField(me, t("Account"), "to");
  const other = h("div", {}, account);
  recipient.addEventListener("change", () => filled(other, !recipient.querySelector("select")?.value && account));
  return form([recipient, other, amountField(t("Amount (CARE)"), "amount")], t("Create proposal"), async ({ text }) => {
    const to = text("staff") || accountIn(text("to")) || (await patientFrom(me, text("to")));
    await propose(me, { money: { id: randomId(), to, currency: "CARE", amount: amount(text("amount")) } });
  });
}

/** @param {Session} me @param {Proposal} proposal */
const submit = ({ contracts: { token } }, proposal) =>
  "rules" in proposal ? token.init(proposal.rules) : token.mint(proposal.money);

/** @param {Session} me @param {Proposal} proposal */
async function propose(me, proposal) {
  await submit(me, proposal);
  download("proposal.json", JSON.stringify(proposal, null, 2));
  go(t("Proposal downloaded. Send the file to a registrar at another organisation for approval."));
}

/** @param {Session} me */
function reviewing(me) {
  const shown = h("div", { class: "stack" });
  const read = form([fileField(t("Proposal file"), "proposal")], t("Review"), async (typed) => {
    // "Proposal approved." must not stay above the next proposal.
    filled(notice);
    filled(shown);
    const said = object(jsonIn(await fileText(typed, "proposal")));
    if (!/^(rules|money)$/.test(`${Object.keys(said)}`))
      throw new Mistake(t("This is not a proposal file. Choose the file that the other registrar sent you."));
    const proposal = /** @type {Proposal} */ (said);
    const agree = () =>
      submit(me, proposal).then(({ done }) =>
        go(done ? t("Proposal approved.") : t("Saved. A registrar at another organisation must now approve it.")),
      );
    filled(shown, callout(undefined, sentenceOf(me, proposal)), actions(button(t("Approve"), agree, { main: true })));
  });
  return h("div", { class: "stack" }, read, shown);
}

/** @param {Session} me @param {Proposal} it */
const sentenceOf = (me, it) =>
  "rules" in it
    ? t("Set the maximum supply to {care} and {credit}.", {
        care: money(it.rules.careCap),
        credit: money(it.rules.creditCap, "CREDIT"),
      })
    : t("Issue {amount} to {name} (account ID {number}).", {
        amount: money(it.money.amount, it.money.currency),
        name: me.nameOf(it.money.to),
        number: it.money.to,
      });
