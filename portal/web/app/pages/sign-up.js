// Sign-up in three steps. Each has its own address, so Back and reload work. No account exists before the last step.

import { browserProblem } from "../browser.js";
import { h } from "../dom.js";
import { button } from "../forms.js";
import { actions, buttonLink, callout, link } from "../parts.js";
import { portal } from "../portal.js";
import { preloadChart } from "../routes.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { MARK } from "../user.js";
import { detailsStep } from "./sign-up/account.js";
import { discardDraft, loadDraft } from "./sign-up/draft.js";
import { codeStep, phoneStep } from "./sign-up/phone.js";

/**
 * @typedef {object} Flow
 * @property {import("../sdk.js").Portal} portal
 * @property {import("./sign-up/draft.js").Draft} draft
 * @property {boolean} isStaff
 * @property {(step: string) => string} addressOf
 */
/** @typedef {(flow: Flow) => import("../routes.js").Page} Step */

const STEPS = { phone: phoneStep, code: codeStep, details: detailsStep };
const NAMES = Object.keys(STEPS);

/** @param {string[]} parts an optional "staff", then the step */
export async function page(...parts) {
  const obstacle = (await browserProblem()) ?? (localStorage.getItem(MARK) && alreadySignedIn());
  if (obstacle) return { title: t("Create an account"), content: [obstacle] };
  const [at, draft] = await Promise.all([portal(), loadDraft()]);
  const isStaff = parts[0] === "staff" || !at.network.roles.includes("patient");
  /** @type {Flow} */
  const flow = { portal: at, draft, isStaff, addressOf: (step) => `#/sign-up/${isStaff ? "staff/" : ""}${step}` };
  const furthest = draft.reference ? "details" : draft.registration ? "code" : "phone";
  const index = Math.max(0, Math.min(NAMES.indexOf(parts.at(-1) ?? ""), NAMES.indexOf(furthest)));
  if (draft.reference && !isStaff) preloadChart();
  return { title: isStaff ? t("Request a staff account") : t("Create an account"), content: [framed(flow, index)] };
}

/** @param {Flow} flow @param {number} index */
function framed(flow, index) {
  const { title, content } = Object.values(STEPS)[index](flow);
  const position = t("Step {step} of {steps}", { step: index + 1, steps: NAMES.length });
  const progress = h(
    "div",
    { class: "sign-up-progress" },
    NAMES.map((_, at) => h("span", { class: at <= index && "reached" })),
  );
  const cancel = () => discardDraft().then(() => go(undefined, "#/"));
  return h(
    "div",
    { class: "stack entrance" },
    h("section", { class: "card" }, progress, h("small", {}, position), h("h2", {}, title), ...content),
    index > 0
      ? actions(buttonLink(flow.addressOf(NAMES[index - 1]), t("Back")), button(t("Cancel sign-up"), cancel))
      : h("p", {}, t("Already have an account?"), " ", link("#/sign-in", t("Sign in"))),
  );
}

const alreadySignedIn = () =>
  callout(
    "good",
    t("You are signed in. To create another account, sign out first."),
    " ",
    link("#/account", t("Go to your account")),
  );
