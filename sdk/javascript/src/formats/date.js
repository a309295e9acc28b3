// `Date` takes the 30th of February for a day in March.

/** Whether a year, a month or a day is written as ISO 8601 has it, and there is such a one. @param {string} date */
export const isDate = (date) => /^\d{4}(-\d\d){0,2}$/.test(date) && Boolean(new Date(date).toJSON()?.startsWith(date));

/** @param {string} date */
export const isDay = (date) => date.length === 10 && isDate(date);

/** Whether it has come somewhere on earth. @param {string} date @param {number} now seconds since 1970 */
export const hasCome = (date, now) => isDate(date) && Date.parse(date) / 1000 <= now + 14 * 3600;
