// The text of a payment QR code, as banking apps read it (EPC069-12, version 002).

/** @typedef {NonNullable<import("../sdk.js").Portal["network"]["billing"]>} Billing */

const EURO_CENTS_MAX = 99_999_999_999;
const BYTES_MAX = 331;

/** Without spaces, or undefined if its check digits are wrong (ISO 13616). @param {string | null} [written] */
export function ibanOf(written) {
  const iban = (written ?? "").replace(/\s/g, "").toUpperCase();
  if (!/^[A-Z]{2}\d\d[A-Z\d]{11,30}$/.test(iban)) return undefined;
  const digits = [...iban.slice(4), ...iban.slice(0, 4)].map((it) => Number.parseInt(it, 36)).join("");
  return BigInt(digits) % 97n === 1n ? iban : undefined;
}

/** A line break would start the next field. @param {string} text @param {number} most */
const line = (text, most) => [...text.replace(/[\s\p{Cc}]+/gu, " ").trim()].slice(0, most).join("");

/** Only for euros. @param {Billing} billing @param {{ amount: number, currency: string }} sum in minor units @param {string} reference */
export function transferCode({ payee, iban, bic }, { amount, currency }, reference) {
  const account = ibanOf(iban);
  if (!account || currency !== "EUR" || amount < 1 || amount > EURO_CENTS_MAX) return undefined;
  const euros = `EUR${Math.floor(amount / 100)}.${`${amount % 100}`.padStart(2, "0")}`;
  const fields = [
    "BCD",
    "002",
    "1",
    "SCT",
    line(bic ?? "", 11),
    line(payee, 70),
    account,
    euros,
    "",
    "",
    line(reference, 140),
  ];
  const text = fields.join("\n");
  return new TextEncoder().encode(text).length <= BYTES_MAX ? text : undefined;
}
