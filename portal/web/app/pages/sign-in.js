// Sign-in with a passkey, or with the recovery phrase.

import { SIGNED_OUT } from "../../../../sdk/javascript/src/portal.js";
import { browserProblem } from "../browser.js";
import { chartOf } from "../chart.js";
import { h } from "../dom.js";
import { credentialsOf, enrol } from "../enrolment.js";
import { explained } from "../explained.js";
import { button, form, lines } from "../forms.js";
import { unlessOutage } from "../outage.js";
import { actions, callout, faint, link, panel } from "../parts.js";
import { passkeyCredentials, passkeyProblem } from "../passkeys.js";
import { rememberDestination, takeDestination } from "../return-to.js";
import { preloadChart } from "../routes.js";
import { readWords } from "../sdk.js";
import { signIn } from "../session.js";
import { go } from "../shell.js";
import { staySignedIn } from "../stay-signed-in.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";

/** @import { Credentials } from "../enrolment.js" */
/** @import { CarecordError } from "../sdk.js" */
/** @typedef {(credentials: Credentials) => Promise<void>} Enter */

/** @param {string} [reason] */
export async function page(reason) {
  const [title, problem, noPasskeys] = [t("Sign in"), await browserProblem(), await passkeyProblem()];
  if (problem) return { title, content: [problem] };
  preloadChart();
  const stays = staySignedIn();
  /** @type {Enter} */
  const enter = (credentials) => start(credentials, Boolean(stays.querySelector(":checked")), !noPasskeys);
  const signUp = h("a", { href: "#/sign-up", click: rememberDestination }, t("Create an account"));
  const content = h(
    "div",
    { class: "stack entrance" },
    reason === "signed-out" && callout("warn", t("This device was signed out. Sign in again to continue.")),
    stays,
    !noPasskeys && passkeyPanel(enter),
    phrasePanel(enter, !noPasskeys),
    noPasskeys && callout("plain", noPasskeys),
    h("p", {}, link("#/recover", t("Lost your passkey and your recovery phrase?"))),
    h("p", {}, t("New to Carecord?"), " ", signUp),
  );
  return { title, content: [content] };
}

/** @param {Enter} enter */
const passkeyPanel = (enter) =>
  panel(
    { icon: "key", title: t("Use a passkey") },
    faint(t("Sign in with your fingerprint, face or screen lock.")),
    actions(button(t("Sign in with a passkey"), () => passkeyCredentials().then(enter), { main: true })),
  );

/** @param {Enter} enter @param {boolean} isSecondChoice */
function phrasePanel(enter, isSecondChoice) {
  const words = lines(t("Recovery phrase (12 words)"), "words", { autocapitalize: "none", spellcheck: "false" });
  const whole = form([words], t("Sign in"), async (typed) => {
    // People copy their paper with its numbers and commas.
    const phrase = await readWords(typed.text("words").replace(/[^\p{L}]+/gu, " ")).catch(misread);
    await enter(await credentialsOf(phrase)).catch(
      explained(
        SIGNED_OUT,
        t("Someone else may have taken over your account. Please contact your hospital right away."),
      ),
    );
  });
  whole.querySelector("button")?.classList.toggle("main", !isSecondChoice);
  return panel({ icon: "lock", title: t("Use your recovery phrase") }, whole);
}

/** @param {Credentials} credentials @param {boolean} stays @param {boolean} canAddPasskey */
async function start(credentials, stays, canAddPasskey) {
  const enrolled = await enrol(credentials, stays);
  const me = await signIn(enrolled.me.kept);
  const destination = takeDestination();
  // This finds the patient's name for the header, which Home and Health do themselves. If it fails, the next page says why.
  if (me.role === "patient" && !/^#\/($|health)/.test(destination))
    await unlessOutage(me, chartOf(me, me.id), async () => []).catch(() => {});
  const offer = [t("Sign in faster next time."), " ", link("#/account/passkey", t("Add a passkey"))];
  go(canAddPasskey && !enrolled.hasPasskey && offer, destination);
}

/** @param {CarecordError} error @returns {never} */
function misread({ pointer = "" }) {
  if (pointer === "/count") throw new Mistake(t("Enter all 12 words of your recovery phrase."));
  if (pointer === "/checksum") throw new Mistake(t("One of the words is wrong, or they are in the wrong order."));
  throw new Mistake(t("Check the spelling of word {number}.", { number: Number(pointer.slice(1)) + 1 }));
}
