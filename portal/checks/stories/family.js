// A parent writes and books for a child, and an adult invites a carer and ends that.

import assert from "node:assert/strict";
import { all, randomId } from "../../../sdk/javascript/src/index.js";
import { patiently } from "../../../sdk/javascript/src/wire/patience.js";
import { bundle, newUser, share, store } from "../people.js";
import { allergy, registration } from "../resources.js";
import { fund } from "./cast.js";
import { newDoctor, newPatient } from "./clinic.js";

export async function caring(stage) {
  const [mia, doc] = [await newPatient(stage, "Mia Synthetic"), await newDoctor(stage, "A")];
  const cast = { stage, mia, doc, parent: await mia.open(), doctor: await doc.open() };
  for (const part of [child, booking, writing, carer]) await part(cast);
}

/** The child has no profile. Only a record of their guardian names them. */
async function child(cast) {
  const { stage, mia, parent } = cast;
  cast.kid = await newUser(stage, "small-child");
  const guardian = (step, ...more) => stage.net.run("guardian", step, "small-child", ...more);
  const proof = ["--basis", "parent", "--evidence", stage.net.file("birth.txt", "birth certificate"), "--days", "3000"];
  await guardian("propose", "--by", mia.login, ...proof, "--as", "registrar-a");
  await guardian("approve", "--by", mia.login, "--as", "registrar-b");
  await guardian("accept", "--as", mia.login);
  cast.name = stage.secret("Noah Synthetic");
  await store(mia.person, cast.kid, bundle(registration(cast.name, "2020-05-06", "K-1")), {
    title: "Child health booklet",
  });
  await (await parent.go("#/family")).click(cast.name);
  await parent.shot("child");
}

/** The doctor has no access to the chart yet. */
async function booking({ stage, mia, kid, name, doc, parent, doctor }) {
  const start = 3600 * (Math.floor(Date.now() / 3_600_000) + 48);
  const slots = [0, 3600].map((it) => ({ id: randomId(), start: start + it, end: start + it + 900, mode: "phone" }));
  const offer = (person) => person.contracts.appointments.offerSlots(slots, { rate: 10 });
  await doc.person.contracts.appointments.setProfile({ dailyCap: 600, inNetwork: [], languages: ["en"], rate: 10 });
  await fund(stage, mia.person, 1000);
  // A guardian books for a patient of a home channel only in the hospital's own pool, so the earlier time is not offered.
  if (await kid.forPatient(kid.id, async (it) => it.gateway.home)) {
    const earlier = { ...slots[0], id: randomId(), start: start - 3600, end: start - 2700 };
    await doc.person.contracts.appointments.offerSlots([earlier], { rate: 10 });
    await doc.person.contracts.appointments.reserveSlots(slots);
    await patiently(
      10_000,
      () => doc.person.forOwnHospital(offer),
      () => true,
    );
  } else await offer(doc.person);
  const reason = stage.secret("He has had an earache for two days.");
  const choose = async () => {
    await parent.page.locator("main li a.button").first().click();
    await parent.settled();
  };
  await parent.click("Their visits");
  await parent.click("Book a visit");
  await parent.click("See times", doc.login);
  await choose();
  await parent.fill({ reason });
  await parent.shot("child-booking");
  await parent.click("Book this visit");
  await parent.sees("Your visit is booked.", `Visits of ${name}`, reason);
  await (await doctor.go("#/inbox")).sees(name, reason);
  await parent.click("Move visit");
  await choose();
  await parent.click("Move to this time");
  const visits = await all(kid.contracts.appointments.listVisits);
  assert.deepEqual(visits.map((it) => it.visit.status).sort(), ["cancelled", "confirmed"]);
  assert.equal((await mia.person.contracts.token.balanceOf(mia.id, "CARE")).amount, "850");
  await (await parent.go("#/visits")).sees("No upcoming visits");
}

async function writing({ stage, kid, name, doc, parent, doctor }) {
  const [question, answer] = ["May he go swimming?", "Not this week."].map((it) => stage.secret(it));
  await (await parent.go(`#/messages/${kid.id}`)).sees("No clinician has access");
  await (await parent.click("Documents and sharing")).unfold("Share with a clinician");
  await parent.page.getByLabel("Search by name").fill(doc.login);
  await parent.fill({ who: { label: `${doc.login} (HospitalA)` } });
  await (await parent.click("Give access")).sees("Access granted.");
  await (await doctor.go(`#/patient/${kid.id}/documents`)).unfold("Source data and earlier versions");
  await doctor.sees("Child health booklet");
  await parent.click("Their messages");
  await parent.sees(`Messages for ${name}`);
  await parent.fill({ subject: "Swimming", text: question });
  await parent.click("Send");
  await (await doctor.go("#/inbox")).sees(question, "Mia Synthetic (guardian or carer)");
  await doctor.click("Reply");
  await doctor.fill({ text: answer });
  await doctor.click("Send");
  await (await parent.go("#/")).sees("1 unread");
  await parent.click(`Messages for ${name}`);
  await (await parent.click("Swimming")).sees(answer);
  await parent.shot("child-messages");
}

async function carer({ stage, mia, doc, parent: daughter }) {
  const ida = await newPatient(stage, "Ida Synthetic");
  const known = await store(doc.person, ida, bundle(allergy("Penicillin", "Hives")), { title: "Visit" });
  await ida.person.records.hide(await store(doc.person, ida, bundle(allergy("Latex", "Hives")), { title: "Private" }));
  await share(ida.person, doc);
  await (await daughter.go("#/card")).click("Show short code");
  const mother = await (await ida.open()).go("#/family");
  const code = await daughter.page.locator(".short-code").textContent();
  await mother.submit("Invite a carer", { name: stage.secret("My daughter Mia"), carer: code }, "Invite");
  await mother.unfold("Invite a carer");
  await mother.shot("carers");
  await (await daughter.go("#/family")).click("Ida Synthetic");
  await daughter.misses("Their visits");
  await (await daughter.click("View health summary")).sees("Penicillin");
  await daughter.misses("Latex");
  await (await daughter.go(`#/messages/${ida.id}`)).fill({ text: stage.secret("My mother is dizzy.") });
  await (await daughter.click("Send")).sees("Message sent.");
  await (await mother.go("#/activity")).sees("My daughter Mia");
  await (await mother.go("#/family")).click("Revoke access", "My daughter Mia");
  await (await daughter.go("#/family")).misses("Ida Synthetic");
  await assert.rejects(mia.person.records.open(known.id, "PATRQT"));
}
