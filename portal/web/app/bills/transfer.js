// The text of a payment QR code, as banking apps read it (EPC069-12, version 002).

/** @typedef {NonNullable<import("../sdk.js").Portal["network"]["billing"]>} Billing */

const EURO_CENTS_MAX = 99_999_999_999;
const BYTES_MAX = 331;

/** A line break would start the next field. @param {string} text @param {number} most */
const line = (text, most) => [...text.replace(/[\s\p{Cc}]+/gu, " ").trim()].slice(0, most).join("");

/** Only for euros. @param {Billing} billing @param {{ amount: number, currency: string }} sum in minor units @param {string} reference */
export function transferCode({ payee, iban, bic }, { amount, currency }, reference) {
  if (!iban || currency !== "EUR" || amount < 1 || amount > EURO_CENTS_MAX) return undefined;
  const euros = `EUR${Math.floor(amount / 100)}.${`${amount % 100}`.padStart(2, "0")}`;
  const fields = [
    "BCD",
    "002",
    "1",
    "SCT",
    line(bic ?? "", 11),
    line(payee, 70),
    iban,
    euros,
    "",
    "",
    line(reference, 140),
  ];
  const text = fields.join("\n");
  return new TextEncoder().encode(text).length <= BYTES_MAX ? text : undefined;
}
