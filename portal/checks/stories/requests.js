// Requests of every kind on both sides, their fallback, and an inbox whose sources fail.

import assert from "node:assert/strict";
import { share, store } from "../people.js";
import { allergy } from "../resources.js";
import { newDoctor, newPatient } from "./clinic.js";

const REFUSAL = { code: "CR-POR-007", class: "UNAVAILABLE", cause: "the portal could not do it", retryable: false };
const CALLS = /\/(relay|api)\//;
const NO_REQUESTS = "No open messages or requests.";
const NO_RESULTS = "No new results in the last 30 days.";

export async function requests(stage) {
  const eva = await newPatient(stage, "Eva Synthetic");
  const first = await newDoctor(stage, "A");
  const second = await newDoctor(stage, "A");
  const outsider = await newDoctor(stage);
  await share(eva.person, first, { verbs: ["read", "submit", "forward"], delegate: 1 });
  await share(eva.person, second);
  await share(eva.person, outsider);
  const cast = { stage, eva, first, second, outsider };
  Object.assign(cast, { patient: await eva.open(), doctor: await first.open(), colleague: await second.open() });
  for (const part of [correcting, covering, failing, referring, leaving]) await part(cast);
}

async function write({ stage, patient }, to, text) {
  await patient.go("#/messages");
  await patient.fill({ to: { label: to.login }, text: stage.secret(text) });
  await patient.click("Send");
}

async function correcting({ stage, eva, first, patient, doctor }) {
  await store(first.person, eva, allergy("Penicillin", "Hives"), { title: "Allergies" });
  await (await patient.go("#/health/allergies")).click("Ask or report a mistake", "Penicillin");
  const address = new URL(patient.page.url()).hash;
  await patient.fill({ text: stage.secret("It was my sister who had hives.") });
  await patient.page.getByLabel("Report a mistake").check();
  await patient.settled();
  await patient.shot("entry-mistake");
  await patient.click("Send");
  await patient.sees("Mistake in Penicillin", `Sent to ${first.login}`, "An answer is due by", "Not opened yet.");
  await (await doctor.go("#/inbox")).sees("Request for a correction", "It was my sister");
  await doctor.shot("inbox-correction");
  await doctor.click("Show the entry");
  assert.equal(new URL(doctor.page.url()).hash, address);
  await doctor.sees("Hives", "Waiting for an answer");
  await doctor.page.getByRole("link", { name: "Mistake in Penicillin" }).click();
  await doctor.sees("Send the decision");
  await (await patient.go(new URL(patient.page.url()).hash)).sees(`Opened by ${first.login}`);
  await patient.shot("request-waiting");
  // Reading a request does not deal with it.
  await (await doctor.go("#/inbox")).click("Answer the request");
  await doctor.fill({ decision: { label: "Decline" }, note: stage.secret("We saw the rash ourselves.") });
  await doctor.click("Send the decision");
  await (await doctor.go("#/inbox")).sees(NO_REQUESTS);
  await (await patient.go(address)).sees(`${first.login} declined it`);
}

async function covering(cast) {
  const { first, second, patient, doctor, colleague } = cast;
  await write(cast, first, "May I drive again?");
  await (await colleague.go("#/inbox")).sees(NO_REQUESTS);
  await colleague.unfold("Waiting for colleagues at your hospital (1)");
  await colleague.click("Take over");
  await (await doctor.go("#/inbox")).sees(NO_REQUESTS);
  await (await patient.go("#/messages")).sees(`${second.login} took it up`);
  await colleague.click("Pass to colleagues");
  await colleague.sees(NO_REQUESTS);
  await (await doctor.go("#/inbox")).click("Close without a reply");
  await (await patient.go("#/messages")).sees(`${first.login} read it and closed it`);
  await (await colleague.go("#/inbox")).misses("Waiting for colleagues");
}

/** With each source refused in turn, the parts that need it warn, and do not say that there is nothing. */
async function failing(cast) {
  const { first, doctor } = cast;
  await doctor.go("#/account");
  await write(cast, first, "Is the scan back?");
  // The page remembers a title and a message once it has read them, so those sources fail before that.
  const sources = [
    ["ListRecentCharts", NO_REQUESTS, NO_RESULTS],
    ["records:ListForMe", NO_REQUESTS, NO_RESULTS],
    ["records:Browse", NO_REQUESTS],
    ["records:Open", NO_REQUESTS],
    ["consent:Recipients", NO_REQUESTS],
    ["GetScreening", NO_RESULTS],
    ["ListOpenAlerts", "No open alerts."],
    ["ListReferrals", "No open referrals."],
    ["ListVisits", "No new bookings."],
    ["appointments:ListOpen", "No open requests in your specialties."],
    ["approvals:List"],
    ["/api/private/", NO_REQUESTS, NO_RESULTS, "No new bookings.", "No referral that you sent is open."],
  ];
  for (const [source, ...reassurances] of sources) {
    let refused = 0;
    await doctor.page.route(CALLS, (route) => {
      const request = route.request();
      if (!request.url().includes(source) && !request.postDataBuffer()?.includes(source)) return route.fallback();
      refused++;
      return route.fulfill({ status: 502, json: REFUSAL });
    });
    await doctor.go("#/inbox");
    assert.ok(refused > 0, `the inbox did not ask for ${source}`);
    assert.ok(await doctor.page.locator("main .callout.warn").count(), `no warning without ${source}`);
    for (const text of reassurances) await doctor.misses(text);
    await doctor.page.unroute(CALLS);
  }
  await (await doctor.go("#/inbox")).sees("Is the scan back?", NO_RESULTS);
}

async function referring({ stage, eva, outsider, patient, doctor }) {
  await doctor.go(`#/patient/${eva.id}/refer`);
  await doctor.page.locator("[name=to]").selectOption(outsider.id);
  await doctor.fill({ reason: stage.secret("Please test for the allergy."), priority: { label: "Urgent" } });
  await doctor.click("Send the referral");
  await (await patient.go("#/health/other")).sees("Urgent", "has not accepted the referral yet");
  const [offer] = (await outsider.person.contracts.consent.listReferrals("", 10)).items;
  await outsider.person.contracts.consent.endReferral(offer.grant.id);
  await (await patient.go("#/health/other")).sees(/^Declined$/, `${outsider.login} declined the referral`);
  await patient.misses(/^Urgent$/);
  await patient.shot("referral-in-chart");
  const letter = (await eva.person.records.mine()).find((record) => record.card.kind === "referral");
  await (await patient.go(`#/record/${letter.id}`)).sees("declined the referral");
  await (await doctor.go(`#/patient/${eva.id}/other`)).sees(/^Declined$/);
  await (await patient.go("#/messages")).click(`Referral to ${outsider.login}`);
  await patient.sees("declined the referral", "what happens next", "Please test for the allergy.");
  await patient.shot("referral-request");
}

/** Only colleagues at the same hospital take over. */
async function leaving({ stage, eva, first, second, outsider, patient, colleague }) {
  await stage.net.run("identity", "suspend", first.login, "--as", "registrar-a");
  await (await colleague.go("#/inbox")).sees("Is the scan back?", `${first.login} can no longer read this chart.`);
  await (await patient.go("#/messages")).sees(`It is now with ${second.login}.`);
  await eva.person.consent.endAccess(second.id);
  await (await patient.go("#/messages")).sees("No recipient", "Nobody has this request now");
  await patient.shot("requests");
  await patient.click("Is the scan back?");
  await patient.shot("request-undelivered");
  await patient.click("Send");
  await patient.sees(`Sent to ${outsider.login}`);
  const other = await outsider.open();
  await (await other.go("#/inbox")).sees("Is the scan back?");
  await patient.click("Withdraw the request");
  await (await other.go("#/inbox")).sees(NO_REQUESTS);
}
