// The channel's organisations, and the roles that may call each function according to the contracts' metadata.

import { h } from "../../dom.js";
import { faint, folded, panel, table } from "../../parts.js";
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
  const members = table(
    t("Organisations"),
    [t("Name"), t("Type"), t("Peer address")],
    organisations.map(({ msp, kind }) => [
      h("strong", {}, me.organisation(msp)),
      kinds[kind],
      me.portal.network.peers[msp],
    ]),
  );
  const headings = [t("Function"), t("Allowed roles")];
  return {
    title: t("Permissions"),
    wide: true,
    content: [
      panel({ icon: "people", title: t("Organisations") }, members),
      h("h2", {}, t("Permissions by contract")),
      faint(t("Open a contract to see which roles can call its functions.")),
      Object.entries(contracts).map(([name, { transactions }]) =>
        folded(name, table(name, headings, transactions.map(functionCells))),
      ),
    ],
  };
}

/** @param {Declared} declared */
const functionCells = (declared) => [
  [h("code", {}, declared.name), h("small", { lang: "en" }, declared.description)],
  declared["x-roles"].map((role) => said(ROLES, role)).join(", ") || t("All members"),
];
