// A records office in the portal. `officer-1` and `officer-2` exist already. Some second signatures come from the command line.

import assert from "node:assert/strict";
import { textOf, utf8 } from "../../../sdk/javascript/src/index.js";
import { bundle, newUser, share, store, userOf } from "../people.js";
import { upload } from "./cast.js";

const STORIES = [
  appointing,
  holding,
  retaining,
  linking,
  correcting,
  disclosing,
  reviewing,
  blocking,
  recovering,
  dying,
  growingUp,
];
const ORDER = "a second order";
const evidence = upload(ORDER);

export async function officeDay(tools) {
  const { stage } = tools;
  const cast = { ...tools, run: (line) => stage.net.run(...line.split(" ")), reader: await userOf(stage, "doctor-b") };
  stage.net.file("second.txt", ORDER);
  for (const [name, role] of [["erin"], ["twin"], ["mother"], ["surgeon", "practitioner"], ["third", "auditor"]])
    cast[name] = await newUser(stage, name, role);
  assert.match(await cast.erin.contracts.homes.channelOf(cast.erin.id), /-home-/);
  for (const [name, user] of Object.entries({
    one: "officer-1",
    two: "third",
    registrar: "registrar-a",
    witness: "registrar-insurer",
    clinician: "doctor-b",
  }))
    cast[name] = await stage.visitor(user);
  await share(cast.erin, cast.reader);
  cast.note = await store(cast.surgeon, cast.erin, utf8("left hip"), { title: "Hip note" });
  cast.misfiled = await store(cast.surgeon, cast.erin, utf8("somebody else"), { title: "Misfiled" });
  for (const story of STORIES) await story(cast);
  return STORIES.length;
}

const inFile = async (officer, patient, ...form) => (await officer.go(`#/file/${patient.id}`)).submit(...form);
const approving = async (registrar, ...form) => (await registrar.go("#/together")).submit(...form);
const read = async (who, { id }, purpose = "TREAT") => textOf((await who.records.open(id, purpose)).content);

async function byTwo({ one, two }, patient, ...form) {
  await inFile(one, patient, ...form.slice(0, 3));
  await one.sees(/second (records officer must|person)/);
  return inFile(two, patient, ...form);
}

async function appointing({ one, two, registrar, witness, third, erin, mother }) {
  await two.click("Records office");
  await two.sees("You are not a records officer");
  for (const it of [registrar, witness])
    await approving(it, "Appoint or dismiss", { officer: third.id }, "Save the appointment");
  await one.click("Records office");
  await one.sees("Lacks the records key");
  await one.click("Rotate the records key");
  await one.misses("Lacks the records key");
  await one.unfold("Records that are not in custody");
  await one.sees(/^0 of \d+ records/);
  await one.shot("office");
  await one.fill({ patient: "4711" });
  await one.click("Open");
  await one.sees("No account is linked to this record number");
  await (await registrar.go("#/desk")).fill({ patient: mother.id });
  await registrar.click("Find account");
  await registrar.fill({ name: "Test Mother", birthDate: "1970-02-03", number: "4711", again: "4711", checked: true });
  await registrar.click("Confirm account");
  await one.click("Open");
  await one.sees(mother.id, /^4711$/);
  await one.click("Records office");
  await one.fill({ patient: erin.id });
  await one.click("Open");
  await one.sees("In custody");
}

async function holding({ one, witness, erin, note, run }) {
  await inFile(one, erin, "legal hold", { evidence }, "Save the hold");
  const { holds } = await run("office hold erin --evidence second.txt --as officer-1");
  const [, date, time] = /(\d{4}-\d\d-\d\d).(\d\d:\d\d)/.exec(holds[0].state);
  const lastDay = new Date(`${date}T${time}Z`).getDate();
  await one.sees("Unconfirmed hold", new RegExp(`It ends on .*\\b${lastDay}\\b`));
  await approving(
    witness,
    "legal hold",
    { patient: erin.id, records: `${note.id} ${erin.id}`, evidence },
    "Save the hold",
  );
  await witness.sees("record 2 of the 2");
  await witness.go("#/");
  await approving(witness, "legal hold", { patient: erin.id, evidence }, "Save the hold");
  await witness.sees("Records under a confirmed hold: 2.");
  await inFile(one, erin, "legal hold", { evidence, step: { label: "Release the hold" } }, "Save the hold");
  await one.sees("until the other organisation releases them: 2.", "has released its part of the hold");
  await one.shot("office-file");
  await assert.rejects(erin.records.erase(note.id), { code: "CR-CC-053" });
  await run("office release erin --evidence second.txt --as registrar-insurer");
  assert.deepEqual((await erin.contracts.records.kept(note.id)).holds, []);
}

async function retaining({ one, registrar, erin, note, run }) {
  const kind = { label: "Imaging" };
  await approving(
    registrar,
    "retention policy",
    { org: { label: "HospitalA" }, jurisdiction: "DE", kind, years: "30", evidence },
    "Sign the policy",
  );
  await run(
    "office policy HospitalA --jurisdiction DE --kind imaging --years 30 --evidence second.txt --as registrar-b",
  );
  await inFile(one, erin, "Set a retention period", { [note.id]: true, kind }, "Save the period");
  await one.sees(new RegExp(`Retained until .*${new Date(Date.now() + 86_400_000).getUTCFullYear() + 30}`));
}

async function linking(cast) {
  const { one, two, witness, clinician, erin, twin, surgeon, reader } = cast;
  const allergy = bundle({
    resourceType: "AllergyIntolerance",
    code: { text: "Penicillin" },
    patient: { reference: `Patient/${twin.id}` },
  });
  const [known, diary] = [
    await store(surgeon, twin, new Uint8Array(Buffer.from(JSON.stringify(allergy), "utf16le")), { title: "Allergy" }),
    await twin.records.add(utf8("diary")),
  ];
  await share(twin, reader);
  await inFile(one, twin, "Link this duplicate", { kept: erin.id, evidence }, "Link the accounts");
  const holder = await cast.stage.visitor("twin");
  await holder.sees("has proposed to close this account");
  await approving(witness, "duplicate account", { patient: twin.id, kept: erin.id, evidence }, "Link the accounts");
  await one.click("Withdraw the proposal");
  await one.sees("has changed in the meantime", "This account is a duplicate");
  await byTwo(cast, erin, "Restore lost keys", { evidence }, "Sign the restoration");
  await two.sees("The keys were restored.");
  await clinician.go(`#/patient/${twin.id}`);
  await clinician.click("Open the other account");
  await clinician.sees("Penicillin");
  const keeper = await cast.stage.visitor("erin");
  await (await keeper.go(`#/record/${diary.id}`)).sees(/^diary$/);
  await keeper.page.close();
  await erin.records.mine();
  assert.equal(await read(reader, diary), "diary");
  await one.go(`#/file/${twin.id}`);
  await one.shot("office-duplicate");
  await one.click("Reopen the account");
  await assert.rejects(read(reader, known), { code: "CR-VLT-031" });
  assert.equal(await read(twin, diary, "PATRQT"), "diary");
  await holder.go("#/activity");
  await holder.sees("The holder of a linked patient account");
  await holder.page.close();
  cast.allergy = known;
}

async function correcting(cast) {
  const { two, erin, twin, allergy, note, misfiled, reader, run } = cast;
  await run("identity suspend surgeon --as registrar-a");
  await byTwo(
    cast,
    erin,
    "Correct a record",
    { [note.id]: true, evidence: upload("right hip") },
    "Sign the correction",
  );
  assert.equal(await read(reader, note), "right hip");
  await byTwo(cast, twin, "Correct a record", { [allergy.id]: true, evidence }, "Sign the correction");
  await two.sees("would disappear from the chart");
  await assert.rejects(
    run(`office correct twin --record ${allergy.id} --file second.txt --as third`),
    /would disappear/,
  );
  await byTwo(cast, erin, "Withdraw a misfiled record", { [misfiled.id]: true }, "Withdraw the record");
  await assert.rejects(read(erin, misfiled, "PATRQT"), { code: "CR-VLT-031" });
}

/** The portal's package verifies as the manual says, and equals the command's apart from its time and transactions. */
async function disclosing(cast) {
  const { stage, shell, verify, erin, run } = cast;
  const { buffer } = await byTwo(cast, erin, "Disclose records", { evidence }, "Sign the disclosure", "saved");
  await shell(`python3 -m zipfile -e ${stage.net.file("portal.zip", buffer)} portal/package; cd portal; ${verify}`);
  await run("office disclose erin --ground court-order --evidence second.txt --out command --as third");
  const lasting = (key, value) => (["made", "transaction"].includes(key) ? undefined : value);
  const described = async (dir) => [
    JSON.parse(await shell(`cat ${dir}/manifest.json`), lasting),
    await shell(`tail -n +2 ${dir}/index.txt; cat ${dir}/*-v?.txt`),
  ];
  const found = await described("portal/package");
  assert.deepEqual(found, await described("command"));
  assert.match(found[1], /left hipright hip$/);
}

async function reviewing({ one, erin, reader }) {
  const { grant } = await reader.consent.breakGlass(erin.id, "collapsed");
  await one.go("#/");
  await one.sees("Emergency accesses that await review");
  await one.shot("office-reviews");
  await one.click("Unjustified");
  assert.equal((await erin.contracts.consent.getEmergency(grant.id)).review.outcome, "unjustified");
}

async function blocking({ erin, reader }) {
  await erin.consent.endAccess(reader.id);
  assert.equal((await share(erin, reader)).liftedBlock, true);
}

async function recovering({ stage, erin, run }) {
  await run("key trust mother doctor-b --as erin");
  await run("key recover erin --to erin-again --as registrar-a");
  const patient = await stage.visitor("erin");
  await patient.shot("recovery");
  await patient.click("Stop the recovery");
  await assert.rejects(erin.contracts.identity.getRecovery(erin.id), { code: "CR-CC-030" });
  await patient.go("#/activity");
  await patient.unfold("Changes to your account");
  await patient.sees(
    "started an account recovery",
    "which lifted the block",
    "placed or confirmed a legal hold",
    "changed a record",
  );
  await patient.page.close();
}

async function appointGuardian({ stage, registrar, witness, mother }, ward, basis) {
  const [pair, until] = [
    { patient: ward.id, guardian: mother.id },
    new Date(Date.now() + 2 * 86_400_000).toISOString().slice(0, 10),
  ];
  await approving(
    registrar,
    "Propose a guardian",
    { ...pair, basis: { label: basis }, until, evidence },
    "Submit for approval",
  );
  await approving(witness, "Approve or end a guardianship", pair, "Save");
  const guardian = await stage.visitor("mother");
  return (await guardian.click("Family")).submit("Accept a guardianship", { id: ward.id }, "Accept");
}

async function dying(cast) {
  const { clinician, erin, mother, note, reader } = cast;
  await byTwo(cast, erin, "Record a death", { evidence }, "Sign the report");
  await assert.rejects(read(reader, note), { code: "CR-VLT-031" });
  await assert.rejects(read(erin, note, "PATRQT"), { code: "CR-CC-022" });
  await clinician.go(`#/patient/${erin.id}`);
  await clinician.sees("has recorded this patient's death");
  await clinician.submit("Add a document", { title: "Final report", text: "autopsy" }, "Add document");
  const representative = await appointGuardian(cast, erin, "Court order");
  await representative.go(`#/family/${erin.id}`);
  await representative.click("Final report");
  await representative.sees("autopsy");
  assert.equal(await read(mother, note, "PATRQT"), "right hip");
}

async function growingUp(cast) {
  const { stage, twin, mother, run, passDays } = cast;
  await appointGuardian(cast, twin, "Parental responsibility");
  const contacts = async () => {
    const officer = await (await stage.visitor("officer-1")).go(`#/file/${twin.id}`);
    const shown = await officer.page.locator("dt:text('Recovery contacts') + dd").textContent();
    return [(await run("office account twin --as officer-1")).account.recoveryContacts, shown === "None"];
  };
  assert.deepEqual(await contacts(), [[mother.id], false]);
  await Promise.all(stage.browser.contexts().map((it) => it.close()));
  await passDays(3);
  assert.deepEqual(await contacts(), [[], true]);
  await assert.rejects(run("key recover twin --to twin-again --as registrar-a"), /comes of age/);
}
