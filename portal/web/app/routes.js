// Which page is at which address, and for whom. A page is fetched when it is first shown.

import { t } from "./texts.js";

/** @import { Child } from "./dom.js" */
/** @import { Session } from "./session.js" */
/** @typedef {{ title: string, content: Child[] }} Page */
/** @typedef {{ load(): Promise<{ page(me: Session, ...parts: string[]): Promise<Page> | Page }>, label?: string }} Route with a label it is in the menu */
/** @typedef {() => Promise<{ page(...parts: string[]): Promise<Page> | Page }>} Public */

/** @type {Record<string, Public>} */
export const PUBLIC = {
  "": () => import("./pages/welcome.js"),
  "sign-up": () => import("./pages/sign-up.js"),
  "sign-in": () => import("./pages/sign-in.js"),
  open: () => import("./pages/open.js"),
  verify: () => import("./pages/verify.js"),
  shared: () => import("./pages/shared.js"),
  trust: () => import("./pages/trust.js"),
  outbox: () => import("./pages/outbox.js"),
};

/** @param {string} role @returns {Record<string, Route>} */
export function routesOf(role) {
  const record = { load: () => import("./pages/record.js") };
  const money = { label: t("Money"), load: () => import("./pages/money.js") };
  const studies = { label: t("Studies"), load: () => import("./pages/studies.js") };
  const ledger = {
    blocks: { label: t("Ledger"), load: () => import("./pages/operator/blocks.js") },
    block: { load: () => import("./pages/operator/block.js") },
    transaction: { load: () => import("./pages/operator/transaction.js") },
    permissions: { label: t("Permissions"), load: () => import("./pages/operator/permissions.js") },
  };
  const nodes = { label: t("Nodes"), load: () => import("./pages/operator/nodes.js") };
  /** @type {Record<string, Record<string, Route>>} */
  const roles = {
    patient: {
      "": { label: t("Overview"), load: () => import("./pages/patient/home.js") },
      records: { label: t("Records"), load: () => import("./pages/patient/records.js") },
      sharing: { label: t("Sharing"), load: () => import("./pages/patient/sharing.js") },
      messages: { label: t("Messages"), load: () => import("./pages/messages.js") },
      visits: { label: t("Visits"), load: () => import("./pages/patient/visits.js") },
      passports: { label: t("Passports"), load: () => import("./pages/patient/passports.js") },
      studies: { label: t("Studies"), load: () => import("./pages/patient/studies.js") },
      links: { load: () => import("./pages/patient/links.js") },
      insurance: { load: () => import("./pages/patient/insurance.js") },
      family: { load: () => import("./pages/patient/family.js") },
      money,
      record,
    },
    practitioner: {
      "": { label: t("Patients"), load: () => import("./pages/clinician/patients.js") },
      visits: { label: t("Visits"), load: () => import("./pages/clinician/visits.js") },
      patient: { load: () => import("./pages/clinician/chart.js") },
      billing: { load: () => import("./pages/clinician/billing.js") },
      messages: { load: () => import("./pages/messages.js") },
      money,
      record,
    },
    insurer: {
      "": { label: t("Claims"), load: () => import("./pages/insurer/claims.js") },
      claim: { load: () => import("./pages/insurer/claim.js") },
      plans: { label: t("Plans"), load: () => import("./pages/insurer/plans.js") },
      money,
    },
    researcher: { "": studies, money, record },
    regulator: { "": studies },
    auditor: { "": { label: t("Mandates"), load: () => import("./pages/mandates.js") } },
    "hospital-admin": {
      "": { label: t("People"), load: () => import("./pages/operator/people.js") },
      together: { label: t("Agreements"), load: () => import("./pages/operator/together.js") },
      passports: { label: t("Passports"), load: () => import("./pages/operator/issuers.js") },
      nodes,
      ...ledger,
    },
    operator: { "": nodes, ...ledger },
  };
  return { ...roles[role], account: { label: t("Account"), load: () => import("./pages/account.js") } };
}
