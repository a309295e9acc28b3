// The pages are written in English; `texts/LANGUAGE.json` gives each sentence in another language.

const RIGHT_TO_LEFT = /[\p{sc=Arabic}\p{sc=Hebrew}\p{Bidi_Control}]/u;

export const language = localStorage.getItem("language") ?? navigator.language.split("-")[0];

/** @type {Record<string, string>} */
const texts = await (language === "en"
  ? {}
  : fetch(`/texts/${language}.json`)
      .then((answer) => answer.json())
      .catch(() => ({})));

document.documentElement.lang = Object.keys(texts).length ? language : "en";

export const locale =
  navigator.languages.find((it) => it.startsWith(document.documentElement.lang)) ?? document.documentElement.lang;
const DAY = new Intl.DateTimeFormat(locale, { dateStyle: "medium" });

/** @param {string} sentence with `{name}` for each value @param {Record<string, string | number>} [values] */
export const t = (sentence, values = {}) =>
  (texts[sentence] ?? sentence).replace(/\{(\w+)\}/g, (_, name) => apart(values[name].toLocaleString(locale)));

/** Somebody's text keeps its direction to itself. @param {string} text */
export const apart = (text) => (RIGHT_TO_LEFT.test(text) ? `\u2068${text}\u2069` : text);

/** @param {number} seconds since 1970 */
export const moment = (seconds) =>
  new Date(1000 * seconds).toLocaleString(locale, { dateStyle: "medium", timeStyle: "short" });

/** @param {number | string} when seconds since 1970, or `YYYY-MM-DD` */
export function day(when) {
  const date = new Date(typeof when === "number" ? 1000 * when : `${when}T12:00`);
  return Number.isNaN(date.getTime()) ? `${when}` : DAY.format(date);
}

/** `YYYY-MM-DD` in the browser's time zone. @param {number} seconds since 1970 */
export const isoDay = (seconds) =>
  new Date(1000 * (seconds - 60 * new Date(1000 * seconds).getTimezoneOffset())).toISOString().slice(0, 10);

/** The day as its source wrote it, in the source's time zone. A year, a month or an impossible date stays as it is. @param {string} written */
export function writtenDay(written) {
  const date = written.slice(0, 10);
  return date.length === 10 && new Date(date).toJSON()?.startsWith(date) ? day(date) : written || t("No date");
}

/** @param {string | bigint | number} minor units */
export function money(minor, currency = "CARE", decimals = 2) {
  const exact = /** @type {Intl.StringNumericLiteral} */ (`${minor}E-${decimals}`);
  return `${new Intl.NumberFormat(locale, { minimumFractionDigits: decimals }).format(exact)}\u00a0${currency}`;
}
