// The payment QR code's text.

import assert from "node:assert/strict";
import { test } from "node:test";
import { transferCode } from "../web/app/bills/transfer.js";

const BILLING = { payee: "Klinikum Beispiel", iban: "DE89370400440532013000", bic: "COBADEFFXXX" };
const SUM = { amount: 5205, currency: "EUR" };

test("each field is on its line, whatever the reference holds", () => {
  assert.equal(
    transferCode(BILLING, SUM, "Claim 7\nEUR1"),
    "BCD\n002\n1\nSCT\nCOBADEFFXXX\nKlinikum Beispiel\nDE89370400440532013000\nEUR52.05\n\n\nClaim 7 EUR1",
  );
});

test("there is no code without an IBAN, for another currency or with nothing to pay", () => {
  assert.equal(transferCode({ ...BILLING, iban: null }, SUM, ""), undefined);
  assert.equal(transferCode(BILLING, { ...SUM, currency: "USD" }, ""), undefined);
  assert.equal(transferCode(BILLING, { ...SUM, amount: 0 }, ""), undefined);
});
