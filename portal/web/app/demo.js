// The roles of `carecord portal demo`, and the bar that switches between them.

import { filled, h } from "./dom.js";
import { demoBar } from "./shell.js";
import { t } from "./texts.js";

/** Each is a user of the demo network. */
export const ROLES = [
  {
    user: "alice",
    name: "Alice",
    title: t("Alice Example, patient"),
    advice: t("Four years of diabetes care at two hospitals. Look at her results, pay a bill, and see who looked."),
  },
  {
    user: "ben",
    name: "Ben",
    title: t("Ben Sample, patient"),
    advice: t("He has a critical potassium result. See how the portal tells him."),
  },
  {
    user: "clara",
    name: "Clara",
    title: t("Clara Specimen, patient"),
    advice: t("She shares nothing. Come back here after a doctor has used emergency access."),
  },
  {
    user: "doctor-a",
    name: "Dr. Exemplar",
    title: t("Dr. Anna Exemplar, clinician"),
    advice: t("Open Alice's chart, or find Clara by her number A-101502 and use emergency access."),
  },
  {
    user: "doctor-b",
    name: "Dr. Muster",
    title: t("Dr. Bruno Muster, clinician at the second hospital"),
    advice: t("Read what the other hospital wrote about Ben."),
  },
  {
    user: "insurer-clerk",
    name: "Ingrid",
    title: t("Ingrid Beispiel, claims clerk"),
    advice: t("Look at the claim for Alice's check-up, and at the plan behind it."),
  },
  {
    user: "researcher",
    name: "Ravi",
    title: t("Ravi Prototype, researcher"),
    advice: t("Follow two studies, or publish a new one."),
  },
  {
    user: "ethics",
    name: "Elena",
    title: t("Elena Modelo, ethics board"),
    advice: t("Read a study's protocol, and approve or reject it."),
  },
  {
    user: "auditor",
    name: "Oscar",
    title: t("Oscar Tester, auditor"),
    advice: t("Read the access log that Alice has opened to him."),
  },
  {
    user: "officer-1",
    name: "Olga",
    title: t("Olga Primer, records officer"),
    advice: t("Find Alice by her number A-100231, and ask to open a record that the hospital wrote."),
  },
  {
    user: "officer-2",
    name: "Owen",
    title: t("Owen Placeholder, second records officer"),
    advice: t("One officer alone can open nothing. Sign what Olga has asked for."),
  },
  {
    user: "registrar-a",
    name: "Rosa",
    title: t("Rosa, registrar"),
    advice: t("Admit staff, confirm patients at the front desk, and sign approvals."),
  },
  {
    user: "registrar-b",
    name: "Rafael",
    title: t("Rafael, registrar at the second hospital"),
    advice: t("Give the second signature that guardianships and legal holds need."),
  },
  {
    user: "Admin@HospitalA",
    name: "Otto",
    title: t("Otto, operator"),
    advice: t("Check the nodes and browse the blocks, which hold no readable health data."),
  },
];

export function showDemoBar() {
  const links = ROLES.map(({ user, name, title }) => h("a", { href: `#/demo/${user}`, title }, name));
  filled(demoBar, h("a", { href: "#/demo" }, h("strong", {}, t("Demo"))), links);
}
