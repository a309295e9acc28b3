// The last two steps of sign-up: the recovery phrase, and the details with which the account is created.

import { h } from "../../dom.js";
import { awaitingApproval, credentialsOf, enrol } from "../../enrolment.js";
import { choice, field, form, typedIn } from "../../forms.js";
import { actions, buttonLink, callout, faint, link } from "../../parts.js";
import { passkeyProblem } from "../../passkeys.js";
import { nameField, profileFields, saveProfile, typedName, typedProfile } from "../../profile.js";
import { takeDestination } from "../../return-to.js";
import { secretsOf } from "../../sdk.js";
import { signIn } from "../../session.js";
import { go } from "../../shell.js";
import { staySignedIn } from "../../stay-signed-in.js";
import { t } from "../../texts.js";
import { Mistake } from "../../trouble.js";
import { ROLES } from "../../words.js";
import { discardDraft, saveDraft } from "./draft.js";

/** @import { Typed } from "../../forms.js" */
/** @import { Flow, Step } from "../sign-up.js" */

/** The positions of the words that the user has to repeat. */
const ASKED = [2, 6, 10];

/** @type {Step} */
export const phraseStep = ({ draft, addressOf }) => ({
  title: t("Write down your recovery phrase"),
  content: [
    draft.known &&
      callout(
        "plain",
        t("This number was used for an account before. Is that account yours?"),
        " ",
        link("#/sign-in", t("Sign in instead")),
      ),
    faint(
      t(
        "These 12 words get you back into your account on any device. Write them on paper, in order, and keep them safe.",
      ),
    ),
    h(
      "ol",
      { class: "words", lang: "en", translate: "no" },
      draft.words.map((word) => h("li", {}, word)),
    ),
    callout(
      "warn",
      t("Anyone who has these words can open your account. Nobody can send them to you again, not even your hospital."),
    ),
    actions(buttonLink(addressOf("details"), t("I have written them down"), { main: true })),
  ],
});

/** @type {Step} */
export function detailsStep(flow) {
  const { draft, isStaff } = flow;
  const details = draft.details ?? {};
  const fields = isStaff
    ? [staffFields(flow), wordFields()]
    : [profileFields(details), wordFields(), staySignedIn(details.stays)];
  const whole = form(fields, isStaff ? t("Request account") : t("Create account"), (typed) => finish(flow, typed));
  whole.addEventListener("input", () => {
    // Saving while the account is created would bring the discarded draft back.
    if (whole.querySelector("[aria-disabled]") || document.querySelector("main[aria-busy=true]")) return;
    const { text, has } = typedIn(whole);
    saveDraft(draft, {
      details: { name: text("name"), birthDate: text("birthDate"), role: text("role"), stays: has("stays") },
    });
  });
  return { title: t("Your details"), content: [whole] };
}

/** @param {Flow} flow */
function staffFields({ portal, draft: { details } }) {
  const roles = Object.entries(ROLES).filter(([role]) => role !== "patient" && portal.network.roles.includes(role));
  return [
    nameField(details?.name, t("Patients and colleagues will see this name.")),
    choice(t("Role"), "role", roles, details?.role || undefined),
  ];
}

function wordFields() {
  const fields = ASKED.map((at) =>
    field(t("Word {number}", { number: at + 1 }), `word${at}`, { autocapitalize: "none", spellcheck: "false" }),
  );
  return h(
    "fieldset",
    {},
    h("legend", {}, t("Confirm your recovery phrase")),
    h("div", { class: "asked-words" }, fields),
  );
}

/** Can be repeated after an interruption. @param {Flow} flow @param {Typed} typed */
async function finish(flow, typed) {
  const wrong = ASKED.find((at) => typed.text(`word${at}`).toLowerCase() !== flow.draft.words[at]);
  if (wrong !== undefined)
    throw new Mistake(
      t("Word {number} does not match. Go back to see your recovery phrase again.", { number: wrong + 1 }),
    );
  await (flow.isStaff ? applyAsStaff : createPatient)(flow, typed).catch(async (error) => {
    if (error.code !== "CR-POR-003") throw error;
    await saveDraft(flow.draft, { registration: undefined, reference: undefined });
    go(t("Please confirm your number again. Your recovery phrase stays the same."), flow.addressOf("phone"));
  });
}

/** @param {Flow} flow @param {{ role: string, name?: string }} who */
const register = async ({ portal, draft }, who) =>
  portal.signUp(draft.reference ?? "", await secretsOf(draft.words), who);

/** @param {Flow} flow @param {Typed} typed */
async function applyAsStaff(flow, typed) {
  const { key } = await register(flow, { role: typed.text("role"), name: typedName(typed) });
  await discardDraft();
  go(awaitingApproval(key), "#/sign-in");
}

/** @param {Flow} flow @param {Typed} typed */
async function createPatient(flow, typed) {
  const profile = typedProfile(typed);
  await register(flow, { role: "patient" });
  const { me } = await enrol(await credentialsOf(flow.draft.words), typed.has("stays"), flow.draft.token);
  const outcome = await saveProfile(me, profile).then(
    () => t("Your account is ready."),
    () => t("Your account is ready, but your name and date of birth were not saved. Please enter them under Account."),
  );
  await signIn(me.kept);
  await discardDraft();
  go(outcome, (await passkeyProblem()) ? takeDestination() : "#/account/passkey");
}
