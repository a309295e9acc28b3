// Changes that need the registrars of two organisations.

import { approve, opened, urgently } from "./queue.js";
import { numberOf, signUp } from "./sign-up.js";

export async function money({ alice, doctor, registrar, second }) {
  const agreed = async (title, fields, terms) => {
    await registrar.click("Approvals");
    await registrar.submit(`Propose to ${title}`, fields, "Create proposal");
    await (await opened(second, "#/together", title)).sees(terms);
    await second.shot("agreements");
    await second.click("Approve");
    await second.sees("The request is signed.");
    await registrar.go("#/");
  };
  await alice.misses("Wallet");
  await (await alice.go("#/visits/request")).misses(/\bCARE\b/);
  await agreed("Set up payments", {}, /^10,000,000\.00\sCARE/);
  for (const [who, fields, amount] of [
    [alice, { to: await numberOf(alice), amount: "100" }, /100\.00\sCARE/],
    [doctor, { to: await numberOf(doctor), amount: "20" }, /20\.00\sCARE/],
    [doctor, { staff: { label: "doctor-a (HospitalA)" }, amount: "30" }, /30\.00\sCARE/],
  ]) {
    await agreed("Issue funds", fields, amount);
    await who.go("#/money");
    await who.sees(amount);
    await (await who.go("#/")).sees(/^Wallet$/);
  }
}

export async function family({ stage, alice, registrar, second }) {
  const [child, name] = [await stage.visitor(), stage.secret("Trial Child Zk4")];
  await child.click("Sign up");
  await signUp(child, "+447700900103", { name });
  // A page delivers missing keys 3 s after sign-in. The guardian must come later, to need the emergency shares.
  await child.page.waitForTimeout(6_000);
  const pair = { patient: await numberOf(child), guardian: await numberOf(alice) };
  const evidence = { name: "birth.txt", mimeType: "text/plain", buffer: Buffer.from("birth certificate") };
  const until = new Date(Date.now() + 3000 * 86_400_000).toISOString().slice(0, 10);
  await registrar.go("#/together");
  const notice = { ...urgently(name, "HospitalB"), guardianName: "Alice" };
  await registrar.submit("Propose a guardian", { ...pair, until, evidence, ...notice }, "Submit for approval");
  await approve(second, "Appoint a guardian", name, "Parental responsibility");
  await (await alice.click("Home")).click("Family");
  await alice.shot("family-empty");
  await alice.click("Appoint a guardian");
  await alice.click("Accept");
  await alice.sees(name);
  await child.click("Sharing");
  await child.sees("Guardian or carer has access");
  await child.fill({ search: "doctor-b", who: { label: "doctor-b (HospitalB)" } });
  await child.click("Give access");
  await alice.go("#/family");
  await alice.shot("family");
  await alice.click(name);
  await alice.sees(`You are acting for ${name}`);
  await alice.click("Unlock older records");
  await alice.sees("You can open their older records.");
  await alice.submit("Add a document", { title: "Fever diary", text: "38.2 at noon" }, "Add document");
  await alice.shot("ward");
  await alice.click("View health summary");
  await alice.sees(`This is the chart of ${name}`);
  await alice.click("Documents and sharing");
  await alice.click("Revoke access", "doctor-b");
  await alice.sees("doctor-b is blocked");
  await alice.click("Fever diary");
  await alice.sees("38.2 at noon");
  await second.submit("End a guardianship", pair, "End guardianship");
  await alice.go(new URL(alice.page.url()).hash);
  await alice.sees("You do not have access to this record.");
}
