// The organisations of the channel, and which role may call which function, as the contracts say it themselves.

import { h } from "../../dom.js";
import { card, folded, row, rows } from "../../parts.js";
import { textOf } from "../../sdk.js";
import { t } from "../../texts.js";
import { ROLES, said } from "../../words.js";

/** @typedef {{ name: string, description: string, "x-roles": string[] }} Declared */

/** @param {import("../../session.js").Session} me */
export async function page(me) {
  const asked = me.person.gateway.evaluate({ chaincode: "health", args: ["org.hyperledger.fabric:GetMetadata"] });
  const [organisations, metadata] = await Promise.all([me.contracts.identity.orgs(), asked]);
  /** @type {Record<string, { transactions: Declared[] }>} */
  const contracts = JSON.parse(textOf(metadata)).contracts;
  const kinds = { hospital: t("Hospital"), insurer: t("Insurer"), research: t("Research institute") };
  const members = rows(
    organisations,
    ({ msp, kind }) => row(h("strong", {}, me.organisation(msp)), [kinds[kind], me.portal.network.peers[msp]]),
    t("There are none."),
  );
  const line = (/** @type {Declared} */ it) =>
    row(
      [h("code", {}, it.name), " ", h("span", { lang: "en" }, it.description)],
      [it["x-roles"].map((role) => said(ROLES, role)).join(", ") || t("Every member")],
    );
  return {
    title: t("Permissions"),
    content: [
      card(t("Organisations"), members),
      h("h2", {}, t("Who may call what")),
      Object.entries(contracts).map(([name, { transactions }]) => folded(name, rows(transactions, line, ""))),
    ],
  };
}
