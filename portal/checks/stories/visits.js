// Publishing times, booking, cancelling, open requests, and a visit that is paid by the minute.

import assert from "node:assert/strict";
import { all, randomId } from "../../../sdk/javascript/src/index.js";
import { HOMES } from "../../../sdk/javascript/test/homes.js";
import { fund, setUpToken } from "./cast.js";
import { newDoctor, newPatient, whileFailing } from "./clinic.js";

const [ROOM, VIDEO] = ["Room 12, 1 Example Street", "https://video.example/{room}"];
/** With mixed channels, patients of a home channel use the shared pool. */
const IS_OWN_POOL = HOMES === "all";
const DATE = new Date(Date.now() + 5 * 86_400_000).toISOString().slice(0, 10);

export async function visits(stage) {
  const [ada, ben, doc] = [
    await newPatient(stage, "Ada Synthetic"),
    await newPatient(stage, "Ben Synthetic"),
    await newDoctor(stage, IS_OWN_POOL ? "A" : "B"),
  ];
  await setUpToken(stage, ben.person);
  const [patient, rival] = [await ada.open({ timezoneId: "Asia/Tokyo" }), await ben.open({ timezoneId: "UTC" })];
  const cast = { stage, ada, ben, doc, patient, rival, doctor: await doc.open({ timezoneId: "Asia/Kolkata" }) };
  for (const part of [publishing, booking, schedule, cancelling, moving, interrupted, paid, metered, requested])
    await part(cast);
}

const freeSlots = (user, doc) => all(user.person.contracts.appointments.listFreeSlots, doc.id);
const balance = async ({ stage, ada }) =>
  /"amount": ?"(\d+)"/.exec(await stage.net.text("money", "balance", "--as", ada.login))[1];

async function choose(visitor, doc, time, reason) {
  await visitor.go("#/visits");
  await visitor.click("Book a visit");
  await visitor.click("See times", doc.login);
  await visitor.click(time);
  await visitor.fill({ reason: visitor.stage.secret(reason) });
}

async function publishing({ doctor }) {
  await doctor.go("#/visits/times");
  await doctor.fill({ place: ROOM });
  await doctor.click("Add location");
  await doctor.submit(
    "Add a location",
    { mode: { label: "Video call" }, place: "javascript:alert(1)" },
    "Add location",
  );
  await doctor.sees("Enter a video link that starts with https://.");
  await doctor.fill({ place: VIDEO });
  await doctor.click("Add location");
  for (const [label, from, until, rate, outcome] of [
    [ROOM, "09:00", "10:00", "0", "Times published: 2"],
    [VIDEO, "09:45", "11:00", "0.60", "These times overlap"],
    [VIDEO, "14:00", "15:30", "0.60", "Times published: 3"],
  ]) {
    await doctor.fill({ location: { label }, date: DATE, from, until, rate });
    await doctor.click("Publish");
    await doctor.sees(outcome);
  }
  await doctor.shot("visit-times");
}

/** 09:00 in Kolkata is 03:30 UTC and 12:30 in Tokyo. Neither patient has any money. */
async function booking({ doc, patient, rival }) {
  await patient.go(`#/visits/book/${doc.id}`);
  await patient.shot("visit-choose-time");
  await choose(patient, doc, /^12:30/, "A mole <b>has grown</b>");
  await choose(rival, doc, /^0?3:30/, "Dry skin on both hands");
  await patient[HOMES === "mixed" ? "sees" : "misses"]("Every organisation in the network can see this booking");
  await patient.shot("visit-confirm");
  await patient.click("Book this visit");
  await patient.sees("Your visit is booked.", ROOM, "A mole <b>has grown</b>");
  await patient.shot("visits");
  await rival.click("Book this visit");
  await rival.sees("This time is no longer available.");
  await patient.go("#/");
  await patient.sees(ROOM);
}

async function schedule({ ada, doc, doctor }) {
  await ada.person.records.add(Buffer.from("Not for this doctor"));
  assert.equal((await doc.person.records.forMe("TREAT")).length, 2, "only the name and the reason are shared");
  await doctor.go("#/inbox");
  await doctor.sees("Ada Synthetic", "A mole <b>has grown</b>");
  await doctor.click("Mark as seen");
  await doctor.sees("No new bookings.");
  await doctor.go("#/visits");
  await doctor.sees("Ada Synthetic", "A mole <b>has grown</b>", /9:00/);
  await doctor.shot("visit-schedule");
  await doctor.go("#/visits/times");
  await doctor.page.locator("li", { hasText: ROOM }).getByText("Edit").click();
  await doctor.fill({ place: "Room 14, 1 Example Street" });
  await doctor.click("Save");
}

async function cancelling({ doc, patient }) {
  await patient.go("#/visits");
  const booked = `${(await patient.saved("Add to calendar")).buffer}`;
  assert.ok(booked.includes(`DTSTART:${DATE.replaceAll("-", "")}T033000Z`), booked);
  assert.match(booked, /LOCATION:Room 14\\, 1/);
  assert.doesNotMatch(booked, /mole|doctor|dermatology|Ada S/i);
  await patient.click("Cancel visit");
  await patient.sees("The visit has been cancelled.");
  const cancelled = `${(await patient.saved("Update calendar")).buffer}`;
  assert.ok(cancelled.includes(/UID:.+/.exec(booked)[0]) && cancelled.includes("STATUS:CANCELLED"));
  assert.deepEqual(await doc.person.records.forMe("TREAT"), []);
}

async function moving({ ada, doc, patient }) {
  await choose(patient, doc, /^12:30/, "An itching scalp");
  await patient.click("Book this visit");
  await patient.click("Move visit");
  await patient.click(/^13:00/);
  await patient.click("Move to this time");
  await patient.sees("The earlier visit is cancelled.", "An itching scalp");
  assert.match(await patient.page.locator("li", { hasText: "Confirmed" }).innerText(), /13:00/);
  assert.equal((await freeSlots(ada, doc)).length, 4);
  await patient.click("Cancel visit");
}

/** The cancelled time is booked again while no vault takes the reason. The doctor then cancels, and is blocked. */
async function interrupted({ ben, doc, rival, doctor }) {
  await whileFailing(rival, /\/relay\/.*\/Put$/, () => rival.click("Book this visit"));
  await rival.sees("the reason may not have reached the doctor");
  await rival.submit("Add a reason for the visit", {}, "Send to the doctor");
  await ben.person.records.erase((await ben.person.records.mine()).find((it) => it.card.kind === "profile").id);
  await doctor.go("#/visits");
  await doctor.sees("Ben Synthetic", "Dry skin on both hands");
  await doctor.click("Cancel visit");
  await rival.sees("Cancelled by the doctor");
  await rival.misses("Waiting for an offer");
  assert.equal((await freeSlots(ben, doc)).length, 4);
  await ben.person.consent.endAccess(doc.id);
  await choose(rival, doc, /^0?4:00/, "Dry skin on both hands");
  await rival.click("Book this visit");
  await rival.sees("You have blocked this doctor");
}

async function paid(cast) {
  const { stage, ada, doc, patient } = cast;
  // This sets the token up, while Ada still has no money.
  await fund(stage, cast.ben.person, 100);
  await choose(patient, doc, /^17:30/, "Follow-up on the mole");
  await patient.misses("video.example");
  await patient.click("Book this visit");
  await patient.sees("Your balance is too low.");
  await fund(stage, ada.person, 10_000);
  await patient.click("Book this visit");
  const linkOf = ({ page }) => page.getByRole("link", { name: "Join the video call" }).getAttribute("href");
  assert.match(await linkOf(patient), /^https:\/\/video\.example\/[0-9a-f]{32}$/);
  await cast.doctor.go("#/visits");
  assert.equal(await linkOf(cast.doctor), await linkOf(patient));
  assert.equal(await balance(cast), "8200");
  await patient.click("Cancel visit");
  await patient.sees(/18\.00\sCARE refunded/);
  assert.equal(await balance(cast), "10000");
}

async function metered(cast) {
  const { ada, doc, patient, doctor } = cast;
  const [id, start] = [randomId(), Math.floor(Date.now() / 1000) + 900];
  const slots = [{ id, start, end: start + 1800, mode: "phone" }];
  if (IS_OWN_POOL) await doc.person.contracts.appointments.reserveSlots(slots);
  await doc.person.forOwnHospital((it) => it.contracts.appointments.offerSlots(slots, { rate: 60 }));
  await ada.person.contracts.appointments.book(randomId(), id);
  if (IS_OWN_POOL) await patient.click("Confirm with a deposit of 18.00 CARE");
  await patient.click("Check in");
  await doctor.click("Start visit");
  await patient.sees(/0:0[2-9] · 0\.60\sCARE/);
  await doctor.click("End visit");
  await doctor.click("Charge 0.60 CARE");
  await patient.sees("Payment due", /^Billed minutes: 1$/);
  await patient.shot("visit-invoice");
  await patient.click("Pay 0.60 CARE");
  await patient.sees(/0\.60\sCARE paid, 17\.40\sCARE refunded/);
  assert.equal(await balance(cast), "9940");
  await patient.go("#/money");
  await patient.sees(/99\.40\sCARE/, /\+100\.00\sCARE/, /−18\.00\sCARE/, /\+17\.40\sCARE/);
  await patient.go("#/visits");
}

async function requested(cast) {
  const { patient, doctor } = cast;
  await patient.click("Request any doctor");
  await patient.fill({ specialty: { label: "Dermatology" }, ...(HOMES === "mixed" && { shared: true }) });
  await patient.click("Send request");
  await doctor.go("#/inbox");
  await doctor.unfold("Offer a time");
  await doctor.page.locator("[name=slot]").selectOption({ index: 1 });
  await doctor.shot("visit-requests");
  await doctor.click("Offer this time");
  await patient.click("Confirm with a deposit of 18.00 CARE");
  assert.equal(await balance(cast), "8140");
  await doctor.go("#/visits");
  await doctor.click("Cancel visit");
  await doctor.click("Refund deposit");
  assert.equal(await balance(cast), "9940");
  await patient.click("Cancel request");
  // The page also redraws itself for the doctor's cancellation, which can end before this one does.
  await patient.page.getByText("Waiting for an offer").waitFor({ state: "detached" });
}
