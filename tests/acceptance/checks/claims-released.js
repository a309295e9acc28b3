// claims-released: each release stores a paid, a decided and a waiting claim. The current program then takes over its network.

import assert from "node:assert/strict";
import { report, withOffice } from "./claims/support.js";

/** 0.1.0 has no circles, and its decisions cannot be rebuilt without the books. Those of 0.2.0 are rebuilt. */
const RELEASES = [
  { commit: "543fc2c", witness: "--witness HospitalB", books: "--books books", hasRandomIds: true },
  { commit: "145e6ad", witness: "", books: "", hasRandomIds: false },
  { commit: "afdb3a80", witness: "", books: "", hasRandomIds: false },
];
const [CLERK, MEMBER] = ["--plan plan --as insurer-clerk", "--patient member --plan plan"];
const today = new Date().toISOString().slice(0, 10);

/** @typedef {import("./claims/support.js").Office} Office */

/** @param {string} code @param {number} charge */
const bill = (code, charge) => ({ number: `claim-${code}`, items: [{ code, from: today, charge }] });

/** @param {Office} office @param {number} cents @param {string} when */
async function assertReceived(office, cents, when) {
  const { balance } = await office.run("money balance --as doctor-a");
  assert.equal(Number(balance.amount), cents, `${when}, the hospital has ${balance.amount}, not ${cents}`);
}

/** @param {Office} office The plan has a deductible of 100.00 and pays 80 percent. */
async function store(office) {
  await office.up();
  await office.text("claim plan --hospital HospitalA --deductible 10000 --share 20 --out plan --as insurer-clerk");
  await office.insure("member", "--plan plan --back 2");
  const paid = await office.submit(bill("99213", 30000), MEMBER);
  await office.text(`claim adjudicate --books books ${CLERK}`);
  await office.text("claim clear --as insurer-clerk");
  await office.text(`claim remit --books books ${CLERK}`);
  const decided = await office.submit(bill("99214", 20000), MEMBER);
  await office.text(`claim adjudicate --books books ${CLERK}`);
  const waiting = await office.submit(bill("99215", 10000), MEMBER);
  await assertReceived(office, 16000, "before the upgrade");
  await office.text("network down");
  return { paid, decided, waiting };
}

/** @param {Office} office @param {(typeof RELEASES)[number]} release */
async function upgrade(office, { commit, witness, books, hasRandomIds }) {
  office.program = process.env[`CARECORD_BIN_${commit}`];
  const { paid, decided, waiting } = await store(office);
  office.program = process.env.CARECORD_BIN;
  await office.text("network up --detach");
  const submit = (claim, options = "") => office.submit(claim, `${MEMBER} ${witness} ${options}`);
  const settle = async (cents, when) => {
    await office.text(`claim adjudicate ${books} ${witness} ${CLERK}`);
    await office.text("claim clear --all --as insurer-clerk");
    await office.text(`claim remit ${books} ${witness} ${CLERK}`);
    await assertReceived(office, cents, when);
  };
  if (witness) await assert.rejects(office.text(`claim adjudicate ${books} ${CLERK}`), /CR-CIR-001/);
  const resent = submit(bill("99213", 30000));
  // A claim with a random id and no number can only be recognised by its services.
  if (hasRandomIds) await assert.rejects(resent, new RegExp(`claimed before.*${paid.id}`));
  else assert.equal((await resent).id, paid.id, "a stored claim that is sent again became a new one");
  await settle(16000 + 16000 + 8000, "after the stored claims are settled");
  await submit(bill("99213", 25000), `--replaces ${paid.id}`);
  await submit(bill("99215", 40000), `--replaces ${waiting.id}`);
  await settle(12000 + 16000 + 32000, "after two corrections");
  await office.text(`claim void ${decided.id} --plan plan ${witness} --as doctor-a`);
  await submit(bill("99223", 50000));
  await settle(12000 + 32000 + 40000, "after a void and a new claim");
}

const wrong = [];
for (const release of RELEASES)
  await withOffice((office) => upgrade(office, release)).catch((error) =>
    wrong.push(`${release.commit}: ${error.message}`),
  );
report(
  `the claims of ${RELEASES.length - wrong.length} of ${RELEASES.length} releases are decided, corrected, voided and paid to the cent`,
  wrong,
);
