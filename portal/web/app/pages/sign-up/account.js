// The last step of sign-up: the details with which the account is created, and the recovery phrase.

import { registration } from "../../../../../sdk/javascript/src/health/registration.js";
import { filled, h } from "../../dom.js";
import { awaitingApproval, credentialsOf, enrol } from "../../enrolment.js";
import { choice, form, typedIn } from "../../forms.js";
import { callout, faint, link } from "../../parts.js";
import { passkeyProblem } from "../../passkeys.js";
import { checkPhrase, keepPhrase, phraseFields } from "../../phrase.js";
import { nameField, profileFields, saveProfile, typedName, typedProfile } from "../../profile.js";
import { handOver, takeDestination } from "../../return-to.js";
import { encryptionKey, secretsOf, signingKey } from "../../sdk.js";
import { signIn } from "../../session.js";
import { go } from "../../shell.js";
import { staySignedIn } from "../../stay-signed-in.js";
import { t } from "../../texts.js";
import { ROLES } from "../../words.js";
import { discardDraft, saveDraft } from "./draft.js";

/** @import { Typed } from "../../forms.js" */
/** @import { Flow, Step } from "../sign-up.js" */

/** A patient can save the phrase later only on a device that stays signed in. @type {Step} */
export function detailsStep(flow) {
  const { draft, isStaff } = flow;
  const details = draft.details ?? {};
  const [stays, phrase] = [staySignedIn(details.stays), h("div", { class: "stack" })];
  const later = t("You can save your recovery phrase later. We will remind you.");
  const showPhrase = () =>
    filled(
      phrase,
      !isStaff && stays.querySelector(":checked")
        ? callout("plain", later)
        : [
            !isStaff && faint(t("On your own device, tick this box to save your recovery phrase later.")),
            phraseFields(draft.words),
          ],
    );
  stays.addEventListener("change", showPhrase);
  const fields = isStaff ? [staffFields(flow), showPhrase()] : [profileFields(details), stays, showPhrase()];
  const whole = form(fields, isStaff ? t("Request account") : t("Create account"), (typed) => finish(flow, typed));
  whole.addEventListener("input", () => {
    // Saving while the account is created would bring the discarded draft back.
    if (whole.querySelector("[aria-disabled]") || document.querySelector("main[aria-busy=true]")) return;
    const { text, has } = typedIn(whole);
    saveDraft(draft, {
      details: { name: text("name"), birthDate: text("birthDate"), role: text("role"), stays: has("stays") },
    });
  });
  const known =
    draft.known &&
    callout(
      "plain",
      t("This number was used for an account before. Is that account yours?"),
      " ",
      link("#/sign-in", t("Sign in instead")),
    );
  return { title: t("Your details"), content: [known, whole] };
}

/** @param {Flow} flow */
function staffFields({ portal, draft: { details } }) {
  const roles = Object.entries(ROLES).filter(([role]) => role !== "patient" && portal.network.roles.includes(role));
  return [
    nameField(details?.name, t("Patients and colleagues will see this name.")),
    choice(t("Role"), "role", roles, details?.role || undefined),
  ];
}

/** Can be repeated after an interruption. @param {Flow} flow @param {Typed} typed */
async function finish(flow, typed) {
  if (!typed.has("stays")) checkPhrase(flow.draft.words, typed);
  await (flow.isStaff ? applyAsStaff : createPatient)(flow, typed).catch(async (error) => {
    if (error.code !== "CR-POR-003") throw error;
    await saveDraft(flow.draft, { registration: undefined, reference: undefined });
    go(t("Please confirm your number again. Your recovery phrase stays the same."), flow.addressOf("phone"));
  });
}

/** @param {Flow} flow @param {{ role: string, name?: string, encryption_key?: object }} who */
const register = async ({ portal, draft }, who) =>
  portal.signUp(draft.reference ?? "", await secretsOf(draft.words), who);

/** The portal registers it with the patient, which saves a transaction. The sign-up's reference becomes their id. @param {Flow} flow */
async function firstKey({ portal, draft }) {
  const secrets = await secretsOf(draft.words);
  const key = await encryptionKey(await secrets.encryption(0));
  return registration(portal.network.channel, draft.reference ?? "", key.public, await signingKey(secrets.signing));
}

/** @param {Flow} flow @param {Typed} typed */
async function applyAsStaff(flow, typed) {
  const { key } = await register(flow, { role: typed.text("role"), name: typedName(typed) });
  await discardDraft();
  go(awaitingApproval(key), "#/sign-in");
}

/** @param {Flow} flow @param {Typed} typed */
async function createPatient(flow, typed) {
  const profile = typedProfile(typed);
  await register(flow, { role: "patient", encryption_key: await firstKey(flow) });
  const { me } = await enrol(await credentialsOf(flow.draft.words), typed.has("stays"), flow.draft.token);
  const outcome = await saveProfile(me, profile).then(
    () => t("Your account is ready."),
    () => t("Your account is ready, but your name and date of birth were not saved. Please enter them under Account."),
  );
  if (typed.has("stays")) await keepPhrase(me, flow.draft.words);
  await signIn({ ...me.kept, hasUnsavedPhrase: typed.has("stays") });
  await discardDraft();
  go(outcome, handOver(profile.birthDate) || (await passkeyProblem()) ? takeDestination() : "#/account/passkey");
}
