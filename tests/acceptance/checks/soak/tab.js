// A clinician's own computer, on which the portal stays open.

import { writeFileSync } from "node:fs";
import { allergy } from "../../../../portal/checks/resources.js";
import { browser, Stage } from "../../../../portal/checks/stage.js";
import { numberOf, signIn, signUp } from "../../../../portal/checks/stories/sign-up.js";
import { commands } from "../../../../sdk/javascript/test/network.js";
import { idOf, on } from "./network.js";
import { commandLine, processIds, usageOf } from "./processes.js";

const PORTAL = "http://127.0.0.1:8080";
/** Pages that keep asking the ledger for news: the inbox every 30 seconds, and the schedule every 2. */
const PAGES = {
  inbox: { address: "#/inbox", shows: "Last checked" },
  schedule: { address: "#/visits", shows: "Your schedule" },
};
const ALLERGEN = "Penicillin";

export class Tab {
  #stage;
  #doctor;
  #devtools;
  #page;
  #openRequests = 0;

  /** Signs a new clinician up, and gives them one patient, whose chart never changes. @param {keyof typeof PAGES} page */
  static async open(page) {
    const stage = new Stage({ ...commands("HospitalA", "."), url: PORTAL }, await browser());
    const doctor = await stage.visitor(undefined, { serviceWorkers: "allow" });
    const words = await signUp(doctor, "+447700900102", { name: "Trial Clinician", role: { label: "Clinician" } });
    const registrar = await stage.visitor("registrar");
    await registrar.click("Approve");
    await registrar.page.context().close();
    await signIn(doctor, words, true);
    writeFileSync("chart.json", JSON.stringify(allergy(ALLERGEN, "Hives")));
    await on("HospitalA", "record", "add", "chart.json", "--title", "Allergy", "--as", "carol");
    await on("HospitalA", "consent", "grant", "--to", await numberOf(doctor), "--days", "90", "--as", "carol");
    const devtools = await doctor.page.context().newCDPSession(doctor.page);
    await devtools.send("Performance.enable");
    return new Tab(doctor, devtools, PAGES[page]);
  }

  /** @param {Awaited<ReturnType<Stage["visitor"]>>} doctor @param {import("playwright-core").CDPSession} devtools @param {typeof PAGES.inbox} page */
  constructor(doctor, devtools, page) {
    this.#stage = doctor.stage;
    this.#page = page;
    this.#doctor = doctor;
    this.#devtools = devtools;
    doctor.page.on("request", () => this.#openRequests++);
    doctor.page.on("requestfinished", () => this.#openRequests--);
    doctor.page.on("requestfailed", () => this.#openRequests--);
    // A reload would hide whatever the page has collected.
    doctor.page.on("load", () => this.#stage.wrong.push("the tab was loaded again"));
  }

  /** How many requests the tab has sent. */
  get requests() {
    return this.#stage.requests;
  }

  get isWaiting() {
    return this.#openRequests > 0;
  }

  /** Opens the patient's chart, and goes back to the page that stays open. */
  async readChart() {
    await this.#doctor.go(`#/patient/${idOf("carol")}`);
    await this.#doctor.sees(ALLERGEN);
    await this.#doctor.go(this.#page.address);
    await this.#doctor.sees(this.#page.shows);
  }

  /** The heap is in KiB. @returns {Promise<Record<string, number>>} */
  async gauges() {
    await this.#devtools.send("HeapProfiler.collectGarbage");
    const { metrics } = await this.#devtools.send("Performance.getMetrics");
    const page = Object.fromEntries(metrics.map(({ name, value }) => [name, value]));
    const renderer = processIds().find((pid) => commandLine(pid).includes("--type=renderer"));
    const { threads, descriptors } = usageOf("the tab", Number(renderer));
    return {
      threads,
      descriptors,
      requests: this.#openRequests,
      "DOM nodes": page.Nodes,
      "event listeners": page.JSEventListeners,
      "JavaScript heap": Math.round(page.JSHeapUsedSize / 1024),
    };
  }

  /** Returns what went wrong in the page. */
  async close() {
    await this.#stage.browser.close();
    return [...new Set(this.#stage.wrong)];
  }
}
