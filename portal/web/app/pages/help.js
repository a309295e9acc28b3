// Whom to call, and where to find things. It needs no sign-in, because people who cannot sign in need it most.

import { h } from "../dom.js";
import { phoneLink } from "../help.js";
import { actions, callout, card, facts, faint, link, row, rows, tiles } from "../parts.js";
import { patientPages } from "../routes.js";
import { t } from "../texts.js";
import { httpsLink } from "../visits/locations.js";

/** @import { Portal } from "../sdk.js" */
/** @import { Session } from "../session.js" */

const SERVICES = ["records", "card", "family", "monitoring", "passports", "studies"];

/** @param {Session} [me] */
export async function page(me) {
  /** @type {Portal["network"]} */
  const network = me?.portal.network ?? (await (await fetch("/api/network")).json());
  return {
    title: t("Help and contact"),
    content: [
      callout("warn", t("In an emergency, call your local emergency number. Do not send a message.")),
      contact(network),
      me?.role === "patient" && patientHelp(),
      !me && card(t("If you cannot sign in"), actions(link("#/recover", t("Recover your account")))),
    ],
  };
}

/** @param {Portal["network"]} network */
function contact({ help, organisation, titles }) {
  const hospital = titles?.[organisation] ?? organisation;
  if (!help)
    return card(
      hospital,
      faint(t("No phone number has been published here. Use the one on a letter from the hospital.")),
    );
  const url = httpsLink(help.link ?? "");
  return card(
    hospital,
    facts([
      [t("Phone"), phoneLink(help)],
      [t("Hours"), help.hours],
      [t("Website"), url && h("a", { href: url.href, target: "_blank", rel: "noopener noreferrer" }, url.host)],
    ]),
  );
}

function patientHelp() {
  const questions = [
    ["#/messages", t("Ask your doctor a question"), t("For anything that can wait a few days.")],
    ["#/health", t("Report a mistake in your chart"), t("Open the entry under Health, and report it from there.")],
    ["#/health/medications", t("Ask for more of a medicine"), t("Each current prescription has a button for it.")],
    [
      "#/insurance",
      t("Ask about a bill"),
      t("Each bill says whom to ask. It has a receipt once the insurer has decided."),
    ],
    ["#/sharing", t("Decide who can read your chart"), t("You can also see who has looked.")],
  ];
  return [
    card(
      t("What do you need?"),
      rows(questions, ([href, question, answer]) => row(link(href, question), [answer]), ""),
    ),
    h("nav", { "aria-label": t("More pages") }, tiles(patientPages(SERVICES))),
  ];
}
