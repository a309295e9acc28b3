// The first two steps of sign-up: a phone number, and the code that is sent to it.

import { h } from "../../dom.js";
import { explained } from "../../explained.js";
import { button, choice, field, form } from "../../forms.js";
import { actions, buttonLink, callout, faint } from "../../parts.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";
import { countries, likelyCountry } from "./countries.js";
import { saveDraft } from "./draft.js";

/** @import { Flow, Step } from "../sign-up.js" */

/** @type {Step} */
export function phoneStep(flow) {
  const { draft, portal, addressOf } = flow;
  const country = draft.country ?? portal.network.country ?? likelyCountry();
  const fields = [
    choice(t("Country"), "country", [["", t("Other (start the number with +)")], ...countries()], country),
    field(t("Mobile number"), "phone", { type: "tel", autocomplete: "tel", value: draft.phone }),
  ];
  const send = form(fields, t("Send code"), async (typed) => {
    const isConfirmed = draft.reference && typed.text("phone") === draft.phone;
    if (!isConfirmed) await sendCode(flow, typed.text("phone"), typed.text("country") || undefined);
    go(undefined, addressOf("code"));
  });
  return { title: t("Enter your mobile number"), content: [faint(t("We will text you a code to confirm it.")), send] };
}

/** @type {Step} */
export function codeStep(flow) {
  const { phone = "", country, reference } = flow.draft;
  const title = t("Confirm your number");
  if (reference) {
    const next = buttonLink(flow.addressOf("details"), t("Continue"), { main: true });
    return { title, content: [callout("good", t("{phone} is confirmed.", { phone })), actions(next)] };
  }
  const code = field(t("6-digit code"), "code", { inputmode: "numeric", autocomplete: "one-time-code" });
  const outbox = h("a", { href: "#/outbox", target: "_blank" }, t("Find your code in the outbox"));
  const resend = () => sendCode(flow, phone, country).then(() => go(t("We sent you a new code.")));
  return {
    title,
    content: [
      faint(t("Enter the code for {phone}. It is valid for five minutes.", { phone })),
      flow.portal.network.outbox && callout("plain", t("This portal does not send text messages."), " ", outbox),
      form([code], t("Continue"), (typed) => verify(flow, typed.text("code").replace(/\s/g, ""))),
      actions(button(t("Send a new code"), resend)),
    ],
  };
}

/** @param {Flow} flow @param {string} phone @param {string} [country] */
async function sendCode({ portal, draft }, phone, country) {
  const sent = await portal
    .sendCode(phone, { country, language: document.documentElement.lang })
    .catch(
      explained(
        "CR-POR-001",
        t("We cannot text this number. Check the number and the country. If you replied STOP, reply START."),
      ),
    );
  await saveDraft(draft, { ...sent, country, reference: undefined });
}

/** @param {Flow} flow @param {string} code */
async function verify({ portal, draft, addressOf }, code) {
  const verified = await portal
    .verify(draft.registration ?? "", code)
    .catch(explained("CR-POR-003", t("This code is wrong or has expired. Try again, or ask for a new code.")))
    .catch(
      explained(
        "CR-POR-004",
        t("This number was used for several new accounts recently. Use another number, or try again in 30 days."),
      ),
    );
  await saveDraft(draft, verified);
  go(undefined, addressOf("details"));
}
