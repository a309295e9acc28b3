// Currencies and their minor units by ISO 4217. `Intl` has other decimals for some, and accepts any three letters.

import { invalid } from "../error.js";
import { CURRENCIES } from "./tables.js";

/** @param {string} letters @returns {{ code: string, decimals: number }} */
export function currency(letters) {
  const code = `${letters}`.toUpperCase();
  if (Object.hasOwn(CURRENCIES, code)) return { code, decimals: CURRENCIES[code] };
  throw invalid("the currency is not in ISO 4217", "give its three letters, such as USD or EUR");
}
