// What takes the registrars of two organisations: money, emergency access, guardians.

import { bytesOf } from "../../chart.js";
import { filled, h } from "../../dom.js";
import {
  amount,
  amountField,
  button,
  choice,
  field,
  fileField,
  fileText,
  form,
  person,
  personNumber,
} from "../../forms.js";
import { actions, download, faint, folded } from "../../parts.js";
import { hex, jsonIn, object, randomId, sha256 } from "../../sdk.js";
import { go } from "../../shell.js";
import { money, t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Typed } from "../../forms.js" */
/** @import { NewGuardian, NewMoney, NewSettings } from "../../model.js" */
/** @import { Session } from "../../session.js" */
/** @typedef {{ rules: NewSettings } | { money: NewMoney }} Proposal as in the files of `carecord money` */

/** @param {Session} me */
export async function page(me) {
  const begun = me.contracts.token
    .settings()
    .then(Boolean, (error) => (error.code.startsWith("CR-CC-") ? false : Promise.reject(error)));
  const [isBegun] = await Promise.all([begun, me.learnNames()]);
  return {
    title: t("Agreements"),
    content: [
      faint(t("No organisation does these alone: one registrar proposes, and one of another organisation agrees.")),
      isBegun ? folded(t("Issue money"), issuing(me)) : folded(t("Begin with money"), beginning(me)),
      folded(t("Agree to a proposal about money"), agreeing(me)),
      folded(t("Name a clinician for emergencies"), naming(me)),
      folded(t("Propose a guardian"), proposing(me)),
      folded(t("Approve or end a guardianship"), approving(me)),
    ],
  };
}

/** @param {Session} me */
const beginning = (me) =>
  form(
    [amountField(t("The most that is ever issued"), "cap", "10000000")],
    t("Propose"),
    ({ text }) =>
      propose(me, {
        rules: { id: randomId(), network: randomId(), careCap: amount(text("cap")), creditCap: amount(text("cap")) },
      }),
    t("Begin with money"),
  );

/** @param {Session} me */
const issuing = (me) =>
  form(
    [field(t("The receiver's number"), "to"), amountField(t("Amount"), "amount")],
    t("Propose"),
    ({ text }) =>
      propose(me, {
        money: { id: randomId(), to: personNumber(text("to")), currency: "CARE", amount: amount(text("amount")) },
      }),
    t("Issue money"),
  );

/** @param {Session} me @param {Proposal} proposal */
const say = ({ contracts: { token } }, proposal) =>
  "rules" in proposal ? token.init(proposal.rules) : token.mint(proposal.money);

/** @param {Session} me @param {Proposal} proposal */
async function propose(me, proposal) {
  await say(me, proposal);
  download("proposal.json", JSON.stringify(proposal, null, 2));
  go(t("The proposal's file is saved. Send it to a registrar of another organisation."));
}

/** @param {Session} me */
function agreeing(me) {
  const shown = h("div", { class: "stack" });
  const read = form([fileField(t("The proposal's file"), "proposal")], t("Read it"), async (typed) => {
    const said = object(jsonIn(await fileText(typed, "proposal")));
    if (!/^(rules|money)$/.test(`${Object.keys(said)}`)) throw new Mistake(t("This is not the file of a proposal."));
    const proposal = /** @type {Proposal} */ (said);
    const agree = () => say(me, proposal).then(() => go(t("Done.")));
    filled(
      shown,
      h("p", { class: "notice" }, sentenceOf(me, proposal)),
      actions(button(t("Agree"), agree, { main: true })),
    );
  });
  return h("div", { class: "stack" }, read, shown);
}

/** @param {Session} me @param {Proposal} it */
const sentenceOf = (me, it) =>
  "rules" in it
    ? t("At most {care} and {credit} are ever issued.", {
        care: money(it.rules.careCap),
        credit: money(it.rules.creditCap, "CREDIT"),
      })
    : t("{amount} for {name}, whose number is {number}.", {
        amount: money(it.money.amount, it.money.currency),
        name: me.nameOf(it.money.to),
        number: it.money.to,
      });

/** Their own organisation names them, any other approves. @param {Session} me */
function naming(me) {
  const { identity } = me.contracts;
  const fields = [
    person(t("Clinician"), "who", me.staff("practitioner")),
    faint(t("They can then read without consent. Their own organisation says so first.")),
  ];
  return form(fields, t("Name them"), async ({ text }) => {
    const isOwn = (await identity.get(text("who"))).msp === me.person.org;
    await (isOwn ? identity.nameEmergency : identity.approveEmergency)(text("who"));
    go(isOwn ? t("A registrar of another organisation has to agree.") : t("Done."));
  });
}

const pairFields = () => [field(t("The patient's number"), "patient"), field(t("The guardian's number"), "guardian")];

/** @param {Typed} typed */
const pairIn = ({ text }) => ({ patient: personNumber(text("patient")), guardian: personNumber(text("guardian")) });

/** The ledger gets a salted hash of the evidence. @param {Session} me */
function proposing(me) {
  const fields = [
    pairFields(),
    choice(t("Why"), "basis", [
      ["parent", t("A parent")],
      ["court", t("A court's order")],
    ]),
    field(t("Until"), "until", { type: "date" }, t("For a child: the day on which they come of age")),
    fileField(t("The document that shows it"), "evidence"),
  ];
  return form(fields, t("Propose the guardian"), async (typed) => {
    const [salt, document] = [randomId(), await bytesOf(typed.file("evidence") ?? new File([], ""))];
    await me.contracts.identity.addGuardian({
      ...pairIn(typed),
      id: randomId(),
      basis: /** @type {NewGuardian["basis"]} */ (typed.text("basis")),
      evidence: hex(await sha256([salt, document])),
      powers: ["records", "consent", "appointments", "trail"],
      untilDay: Date.parse(typed.text("until")) / 86_400_000,
    });
    go([
      t("A registrar of another organisation has to agree."),
      " ",
      t("Keep the document with this number, which proves it: {salt}", { salt }),
    ]);
  });
}

/** @param {Session} me */
function approving(me) {
  const { approveGuardian, endGuardian } = me.contracts.identity;
  const fields = [
    pairFields(),
    choice(t("What to do"), "step", [
      ["approve", t("Approve")],
      ["end", t("End it")],
    ]),
  ];
  return form(fields, t("Save"), async (typed) => {
    const { patient, guardian } = pairIn(typed);
    await (typed.text("step") === "end" ? endGuardian : approveGuardian)(patient, guardian);
    go(t("Done."));
  });
}
