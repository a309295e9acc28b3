// Which page is at which address, and for whom. A page is fetched when it is first shown.

import { t } from "./texts.js";

/** @import { Child } from "./dom.js" */
/** @import { IconName } from "./icons.js" */
/** @import { Session } from "./session.js" */
/** @typedef {{ title: string, content: Child[], wide?: boolean, banner?: HTMLElement }} Page a banner takes in the title */
/** @typedef {{ load(): Promise<{ page(me: Session, ...parts: string[]): Promise<Page> | Page }>, label?: string, icon?: IconName, under?: string }} Route `under` names the menu entry that it belongs to. One with a label and without that is in the menu */
/** @typedef {() => Promise<{ page(...parts: string[]): Promise<Page> | Page }>} Public */

const help = { load: () => import("./pages/help.js") };

/** @type {Record<string, Public>} */
export const PUBLIC = {
  "": () => import("./pages/welcome.js"),
  "sign-up": () => import("./pages/sign-up.js"),
  "sign-in": () => import("./pages/sign-in.js"),
  recover: () => import("./pages/recover.js"),
  open: () => import("./pages/open.js"),
  demo: () => import("./pages/demo.js"),
  invitation: () => import("./pages/invitation.js"),
  verify: () => import("./pages/verify.js"),
  shared: () => import("./pages/shared.js"),
  trust: () => import("./pages/trust.js"),
  outbox: () => import("./pages/outbox.js"),
  help: async () => ({ page: async () => (await help.load()).page() }),
};

/** Stands in for any page of a patient whose hospital is down. @param {Session} me @returns {Promise<Page>} */
export const outagePage = async (me) => (await import("./pages/patient/outage.js")).page(me);

/** For a page that needs the account's insurance plans. @param {Route["load"]} load @returns {Route["load"]} */
const withPlans = (load) => async () => {
  const [{ page }, { syncPlans }] = await Promise.all([load(), import("./circles.js")]);
  return { page: (me, ...parts) => syncPlans(me).then(() => page(me, ...parts)) };
};

/** @type {Record<string, Route>} */
const SHARED = {
  record: { under: "", load: () => import("./pages/record.js") },
  money: { label: t("Wallet"), icon: "wallet", load: () => import("./pages/money.js") },
  studies: { label: t("Studies"), icon: "study", load: () => import("./pages/studies.js") },
  desk: { label: t("Front desk"), icon: "card", load: () => import("./pages/desk.js") },
  nodes: { label: t("Nodes"), icon: "server", load: () => import("./pages/operator/nodes.js") },
  account: { label: t("Account"), icon: "user", load: () => import("./pages/account.js") },
};
const request = () => import("./pages/request.js");
const entry = () => import("./requests/entry-page.js");
const { record, money, studies, desk, nodes, account } = SHARED;

/** @type {Record<string, Route>} */
const LEDGER = {
  blocks: { label: t("Ledger"), icon: "blocks", load: () => import("./pages/operator/blocks.js") },
  block: { under: "blocks", load: () => import("./pages/operator/block.js") },
  transaction: { under: "blocks", load: () => import("./pages/operator/transaction.js") },
  permissions: { label: t("Permissions"), icon: "lock", load: () => import("./pages/operator/permissions.js") },
};

/** @type {Record<string, Record<string, Route>>} */
const BY_ROLE = {
  patient: {
    "": { label: t("Home"), icon: "home", load: () => import("./pages/patient/home.js") },
    health: { label: t("Health"), icon: "heart", load: () => import("./pages/patient/health.js") },
    messages: { label: t("Messages"), icon: "message", load: () => import("./pages/messages.js") },
    visits: { label: t("Visits"), icon: "calendar", load: () => import("./pages/patient/visits.js") },
    sharing: { label: t("Sharing"), icon: "shield", load: () => import("./pages/patient/sharing.js") },
    insurance: { label: t("Bills"), icon: "bill", load: () => import("./pages/patient/insurance.js") },
    records: { under: "health", label: t("Documents"), icon: "file", load: () => import("./pages/patient/records.js") },
    monitoring: {
      under: "",
      label: t("Monitoring"),
      icon: "pulse",
      load: () => import("./pages/patient/monitoring.js"),
    },
    card: { under: "", label: t("Patient card"), icon: "qr", load: () => import("./pages/patient/card.js") },
    passports: {
      under: "",
      label: t("Health credentials"),
      icon: "badge",
      load: () => import("./pages/patient/passports.js"),
    },
    family: { under: "", label: t("Family"), icon: "people", load: () => import("./pages/patient/family.js") },
    studies: { under: "", label: t("Research"), icon: "study", load: () => import("./pages/patient/studies.js") },
    money: { ...money, under: "" },
    bill: { under: "insurance", load: () => import("./pages/patient/bill.js") },
    activity: { under: "sharing", load: () => import("./pages/patient/activity.js") },
    privacy: { under: "sharing", load: () => import("./pages/patient/privacy.js") },
    links: { under: "sharing", load: () => import("./pages/patient/links.js") },
    ward: { under: "", load: () => import("./pages/patient/ward.js") },
    record: { ...record, under: "health" },
    entry: { under: "health", load: entry },
    request: { under: "", load: request },
  },
  practitioner: {
    "": { label: t("Patients"), icon: "people", load: () => import("./pages/clinician/patients.js") },
    inbox: { label: t("Inbox"), icon: "inbox", load: () => import("./pages/clinician/inbox.js") },
    visits: { label: t("Visits"), icon: "calendar", load: () => import("./pages/clinician/visits.js") },
    desk,
    money,
    downtime: { label: t("Downtime copy"), icon: "alert", load: () => import("./pages/clinician/downtime.js") },
    patient: { under: "", load: () => import("./pages/clinician/chart.js") },
    emergency: { under: "", load: () => import("./pages/clinician/emergency.js") },
    billing: { under: "", load: withPlans(() => import("./pages/clinician/billing.js")) },
    claim: { under: "", load: withPlans(() => import("./pages/clinician/claim.js")) },
    messages: { under: "inbox", load: () => import("./pages/messages.js") },
    request: { under: "inbox", load: request },
    entry: { under: "", load: entry },
    record,
  },
  insurer: {
    "": { label: t("Claims"), icon: "bill", load: withPlans(() => import("./pages/insurer/claims.js")) },
    claim: { under: "", load: withPlans(() => import("./pages/insurer/claim.js")) },
    payments: { label: t("Payments"), icon: "check", load: withPlans(() => import("./pages/insurer/payments.js")) },
    members: { label: t("Members"), icon: "people", load: withPlans(() => import("./pages/insurer/members.js")) },
    member: { under: "members", load: withPlans(() => import("./pages/insurer/member.js")) },
    plans: { label: t("Plans"), icon: "shield", load: withPlans(() => import("./pages/insurer/plans.js")) },
    money,
  },
  researcher: { "": studies, money, record },
  regulator: { "": studies },
  auditor: {
    "": { label: t("Audits"), icon: "eye", load: () => import("./pages/mandates.js") },
    office: { label: t("Records office"), icon: "file", load: () => import("./pages/office/start.js") },
    file: { under: "office", load: () => import("./pages/office/patient.js") },
    request: { under: "office", load: request },
  },
  "hospital-admin": {
    "": { label: t("People"), icon: "people", load: () => import("./pages/operator/people.js") },
    desk,
    together: { label: t("Approvals"), icon: "check", load: () => import("./pages/operator/together.js") },
    request: { under: "together", load: request },
    nodes,
    ...LEDGER,
    passports: { label: t("Credential issuers"), icon: "badge", load: () => import("./pages/operator/issuers.js") },
  },
  operator: { "": nodes, ...LEDGER },
};

/** @param {string} role @returns {Record<string, Route>} */
export const routesOf = (role) => ({ ...BY_ROLE[role], account, help });

/** The address, icon and label of a patient's pages that are not in the menu. @param {string[]} names @returns {[string, IconName, string][]} */
export const patientPages = (names) =>
  names.map((name) => [`#/${name}`, BY_ROLE.patient[name].icon ?? "menu", BY_ROLE.patient[name].label ?? name]);

/** Fetches a page's code before the user's role is known, unless the page depends on the role. @param {string} name */
export function preload(name) {
  const loads = new Set(Object.values(BY_ROLE).flatMap((routes) => routes[name]?.load ?? []));
  if (loads.size === 1) for (const load of loads) load().catch(() => {});
}

/** Most people go on to a chart, so its code is fetched while they sign up or sign in. */
export const preloadChart = () =>
  Promise.allSettled([
    BY_ROLE.patient[""].load(),
    BY_ROLE.patient.health.load(),
    import("./health/model.js"),
    import("./pages/patient/glance.js"),
    import("./feed/view.js"),
  ]);

/** The same for a clinician, while they look for a patient. */
export const preloadWorkspace = () =>
  Promise.allSettled([BY_ROLE.practitioner.patient.load(), import("./health/model.js")]);
